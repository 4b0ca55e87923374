// The token of the person who has signed in. It is kept only in open tabs, so nothing stays on a shared till.

import { sleep } from "../../element/api";

const KEY = "earlybird-token";
/** How long a new tab waits for an open one. A later answer still signs it in. */
const ANSWER_MS = 150;

type Message = { kind: "ask" } | { kind: "give"; token: string } | { kind: "sign-out" };

/** `refused`: the node wants another token. */
export type TokenEvent = "changed" | "refused" | "signed-out";

const tabs = new BroadcastChannel(KEY);
const post = (message: Message): void => tabs.postMessage(message);
let notify = (_event: TokenEvent, _hadToken: boolean): void => {};

export const readToken = (): string | null => sessionStorage.getItem(KEY);

function store(token: string | null, event: TokenEvent): void {
  const hadToken = readToken() !== null;
  if (token) sessionStorage.setItem(KEY, token);
  else sessionStorage.removeItem(KEY);
  notify(event, hadToken);
}

export function watchToken(listener: typeof notify): void {
  notify = listener;
}

/** Also signs in the tabs that wait for a sign-in. */
export function signIn(token: string): void {
  store(token, "changed");
  post({ kind: "give", token });
}

/** Signs out all tabs. */
export function signOut(): void {
  post({ kind: "sign-out" });
  store(null, "signed-out");
}

export function refuseToken(token: string | null): void {
  // A request with an earlier token may still be answered.
  if (token === readToken()) store(null, "refused");
}

export async function askOpenTabs(): Promise<void> {
  if (readToken()) return;
  post({ kind: "ask" });
  await sleep(ANSWER_MS);
}

tabs.onmessage = ({ data }: MessageEvent<Message>): void => {
  const token = readToken();
  if (data.kind === "ask" && token) post({ kind: "give", token });
  if (data.kind === "give" && !token) store(data.token, "changed");
  if (data.kind === "sign-out") store(null, "signed-out");
};
