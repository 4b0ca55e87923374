// Signs in with a mailed code, an API key or a token.

import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { api } from "../api/client";
import { signIn } from "../api/token";
import { shorten } from "../text/format";
import { language } from "../text/language";
import { words } from "../text/words";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { EmailField, Field } from "../ui/fields";
import { useForm } from "../ui/form";
import { Alert, Status } from "../ui/notices";
import { LanguageLink } from "./language-link";

/** A browser that has signed in before is not delayed by other people's wrong codes. */
const PROOFS_KEY = "earlybird-browser-proofs";
const PROOFS_MAX = 16;

const readProofs = (): string[] => localStorage.getItem(PROOFS_KEY)?.split(" ") ?? [];

/** `notice` says why the last token no longer works; it may be empty. */
export function SignIn({ notice }: { notice: string }): JSX.Element {
  const form = useForm("sign-in", { email: "", code: "", token: "" }, "page");
  const read = (name: keyof typeof form.values): string => form.text(name).normalize("NFKC");
  const [isSent, setSent] = useState(false);
  /** The tokens of an address that works for several organisers, by account. */
  const [accounts, setAccounts] = useState<[string, string][]>([]);
  const main = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    if (isSent) main.current?.querySelector("input")?.focus();
  }, [isSent]);

  async function begin(): Promise<void> {
    await api.staff.beginStaffSignIn({ email: read("email"), language, browserProofs: readProofs() });
    setSent(true);
  }

  async function complete(): Promise<void> {
    const { token, accountTokens, browserProof } = await api.staff.completeStaffSignIn({
      email: read("email"),
      code: read("code"),
      browserProofs: readProofs(),
    });
    localStorage.setItem(PROOFS_KEY, [...new Set([browserProof, ...readProofs()])].slice(0, PROOFS_MAX).join(" "));
    if (Object.keys(accountTokens).length) setAccounts(Object.entries(accountTokens).sort());
    else signIn(token);
  }

  return (
    <main class="sign-in" ref={main}>
      <h1>{words.signIn}</h1>
      {notice && <Alert>{notice}</Alert>}
      {accounts.map(([name, token]) => (
        <Button key={name} onPress={() => signIn(token)}>
          {words.continueAs(shorten(name))}
        </Button>
      ))}
      {isSent && !accounts.length && (
        <Action
          label={words.signIn}
          run={complete}
          isRead
          extra={<Button onPress={() => setSent(false)}>{words.back}</Button>}
        >
          <Status>{words.codeSent(read("email"))}</Status>
          <Field
            form={form}
            name="code"
            label={words.code}
            refusals="SIGN_IN_CODE_INVALID code"
            required
            inputMode="numeric"
            autocomplete="one-time-code"
          />
        </Action>
      )}
      {!isSent && (
        <>
          <Action label={words.sendCode} run={begin} isRead>
            <EmailField form={form} name="email" label={words.email} required autocomplete="email" />
          </Action>
          <Action label={words.signIn} kind="plain" run={async () => signIn(read("token"))} isRead>
            <Field form={form} name="token" label={words.token} type="password" required pattern="\s*[!-~]+\s*" />
          </Action>
        </>
      )}
      <LanguageLink />
    </main>
  );
}
