// Sends the counter's requests, so that each takes effect once. A request stays in the tab's storage until it has a
// definite answer: after a lost reply, a reload or a new sign-in, the only way on is the same request with the same id.
// It is no draft of a form, because it must also outlast a sign-out and a change of cashier.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { explain } from "../../element/api";
import { type Answer, callNode, type TillRequest } from "./requests";

/** The node remembers a request id for 30 minutes. */
const RETRY_MS_MAX = 25 * 60_000;

export interface Pending {
  request: TillRequest;
  requestId: string;
  sentAt: number;
}

export interface Till {
  /** A request has no definite answer yet, so no other may begin. */
  isLocked: boolean;
  /** That request, once its first attempt has ended without an answer. */
  unanswered: (Pending & { isTooOld: boolean }) | null;
  /** The `run` of an `Action`. It throws a refusal, and leaves an unknown outcome in `unanswered`. */
  send(requestId: string, request: TillRequest): Promise<void>;
  resend(): Promise<void>;
  forget(): void;
}

interface Listener {
  answered(request: TillRequest, answer: Answer): void;
  /** With `isLate`, the form that made the request is no longer there to show the error. */
  refused(error: unknown, isLate: boolean): void;
}

const isTooOld = ({ sentAt }: Pending): boolean => Date.now() > sentAt + RETRY_MS_MAX;

export function useTill(performance: string, listener: Listener): Till {
  const key = `earlybird-till-request ${performance}`;
  const read = (): Pending | null => JSON.parse(sessionStorage.getItem(key) ?? "null");
  const [{ pending, isFirstAttempt }, setState] = useState(() => ({ pending: read(), isFirstAttempt: false }));
  /** Null once the page is closed. The request then stays, and the next page asks for its answer. */
  const on = useRef<Listener | null>(null);
  on.current = listener;
  useLayoutEffect(
    () => () => {
      on.current = null;
    },
    [],
  );

  function forget(): void {
    sessionStorage.removeItem(key);
    setState({ pending: null, isFirstAttempt: false });
  }

  async function attempt({ request, requestId }: Pending, isLate: boolean): Promise<void> {
    try {
      const answer = await callNode(performance, request, requestId);
      if (!on.current) return;
      on.current.answered(request, answer);
      forget();
    } catch (error) {
      if (on.current && !explain(error).isTransient) {
        on.current.refused(error, isLate);
        forget();
      }
      throw error;
    }
  }

  return {
    isLocked: pending !== null,
    unanswered: pending && !isFirstAttempt ? { ...pending, isTooOld: isTooOld(pending) } : null,
    forget,
    async send(requestId: string, request: TillRequest): Promise<void> {
      if (read()) return;
      const next = { request, requestId, sentAt: Date.now() };
      sessionStorage.setItem(key, JSON.stringify(next));
      setState({ pending: next, isFirstAttempt: true });
      try {
        await attempt(next, false);
      } catch (error) {
        if (!explain(error).isTransient) throw error;
        setState({ pending: next, isFirstAttempt: false });
      }
    },
    async resend(): Promise<void> {
      if (!pending) return;
      if (isTooOld(pending)) setState({ pending, isFirstAttempt: false });
      else await attempt(pending, true);
    },
  };
}
