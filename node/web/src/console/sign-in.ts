// Signs in with a mailed code, an API key or a token.

import { h, update } from "../element/dom";
import type { ConsoleApi } from "./api";
import { button, onPress } from "./controls";
import { field } from "./form";
import { explainFailure, language, officeWords as text, shorten, words } from "./format";
import { CALL } from "./sender";

/** A browser that has signed in before is not delayed by other people's wrong codes. */
const PROOFS_KEY = "earlybird-browser-proofs";
const PROOFS_MAX = 16;

/** `notice` says why the last token no longer works; it may be empty. */
export function createSignIn(api: ConsoleApi, notice: string, onToken: (token: string) => void): HTMLElement {
  const element = h("div", { class: "token" });
  let [email, message, isBusy] = ["", notice, false];
  /** The tokens of an address that works for several organisers, by account. */
  let accounts: [string, string][] = [];

  const form = (key: string, ...children: HTMLElement[]): HTMLElement => h("form", { "data-key": key }, children);
  const render = (): void => update(element, [
    h("h1", {}, words.whoAreYou),
    h("p", { "data-key": "message", role: "alert", class: "danger", hidden: !message }, message),
    ...(accounts.length ? accounts.map(([name, token]) => form(name, h("input", { type: "hidden", name: "token", value: token }), h("button", {}, text.continueAs(shorten(name))))) : email ? [
      form("code", h("p", { role: "status" }, text.codeSent(email)), field("code", text.code, { required: true, inputmode: "numeric", autocomplete: "one-time-code" }),
        h("button", { class: "main" }, words.openConsole), button("back", words.keep)),
    ] : [
      form("email", field("email", text.email, { required: true, inputmode: "email", autocomplete: "email", maxlength: 254 }), h("button", { class: "main" }, text.sendCode)),
      form("token", field("token", words.yourToken, { type: "password", required: true, pattern: "\\s*[!-~]+\\s*" }), h("button", {}, words.openConsole)),
    ]),
    h("a", { class: "language", href: `?language=${words.other}${location.hash}`, lang: words.other }, words.otherName),
  ]);

  const submit = async ({ name, value }: HTMLInputElement): Promise<void> => {
    const typed = value.normalize("NFKC").trim();
    if (name === "token") return onToken(typed);
    const browserProofs = localStorage.getItem(PROOFS_KEY)?.split(" ") ?? [];
    if (name === "code") {
      const { token, accountTokens, browserProof } = await api.staff.completeStaffSignIn({ email, code: typed, browserProofs }, CALL);
      localStorage.setItem(PROOFS_KEY, [...new Set([browserProof, ...browserProofs])].slice(0, PROOFS_MAX).join(" "));
      accounts = Object.entries(accountTokens).sort();
      return accounts.length ? undefined : onToken(token);
    }
    await api.staff.beginStaffSignIn({ email: typed, language, browserProofs }, CALL);
    email = typed;
  };
  element.addEventListener("submit", async event => {
    event.preventDefault();
    if (isBusy) return;
    isBusy = true;
    message = await submit((event.target as HTMLFormElement).querySelector("input") as HTMLInputElement).then(() => "", explainFailure);
    isBusy = false;
    render();
    element.querySelector("input")?.focus();
  });
  onPress(element, () => {
    [email, message] = ["", ""];
    render();
  });
  render();
  return element;
}
