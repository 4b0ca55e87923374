// Shows the console to a caller whom the node knows, and else the sign-in. When a sign-in ends, the page waits behind the new one.

import { QueryClientProvider } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { sleep } from "../../element/api";
import { caller, readCaller } from "../api/caller";
import { readProblem } from "../api/problem";
import { queryClient } from "../api/queries";
import { askOpenTabs, readToken, watchToken } from "../api/token";
import { clearPending } from "../box-office/till";
import { words } from "../text/words";
import { clearDrafts } from "../ui/drafts";
import { Alert } from "../ui/notices";
import { Shell } from "./shell";
import { SignIn } from "./sign-in";

const RETRY_MS = 2_000;

function forgetPerson(): void {
  clearDrafts();
  clearPending();
}

export function App(): JSX.Element {
  /** Tells callers apart; empty before the first. */
  const [identity, setIdentity] = useState("");
  /** The notice of the sign-in while it is shown. */
  const [notice, setNotice] = useState<string | null>(null);
  const [failure, setFailure] = useState("");

  useLayoutEffect(() => {
    async function identify(): Promise<void> {
      const token = readToken();
      try {
        const next = await readCaller();
        if (token !== readToken()) return;
        if (JSON.stringify(next) === JSON.stringify(caller)) void queryClient.invalidateQueries();
        else queryClient.clear();
        setIdentity(JSON.stringify(Object.assign(caller, next)));
        setNotice(null);
        setFailure("");
      } catch (error) {
        const { reason, message } = readProblem(error);
        if (reason === "UNAUTHENTICATED" || reason === "TOKEN_EXPIRED") return;
        setFailure(message);
        await sleep(RETRY_MS);
        if (token === readToken()) await identify();
      }
    }
    watchToken((event, hadToken) => {
      if (event === "changed") void identify();
      if (event === "refused") setNotice(shown => (hadToken ? words.signedOut : (shown ?? "")));
      if (event === "signed-out") {
        forgetPerson();
        // A late answer may still write a draft before the page is gone.
        addEventListener("pagehide", forgetPerson);
        location.reload();
      }
    });
    void askOpenTabs().then(identify);
  }, []);

  return (
    <QueryClientProvider client={queryClient}>
      {identity && (
        <div class="frame" hidden={notice !== null}>
          <Shell key={identity} />
        </div>
      )}
      {notice !== null && <SignIn notice={notice} />}
      {!identity && notice === null && failure && (
        <main class="sign-in">
          <h1>{words.title}</h1>
          <Alert>{failure}</Alert>
        </main>
      )}
    </QueryClientProvider>
  );
}
