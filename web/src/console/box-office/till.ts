// Sends the counter's requests, so that each takes effect once. A request stays in the tab's storage until it has a
// definite answer: after a lost reply, a reload or a new sign-in, the only way on is the same request with the same id.
// It is no draft of a form, because the next person must learn of it when a sign-in merely ends.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { explain } from "../../element/api";
import { caller, readCaller } from "../api/caller";
import { type Answer, callNode, type TillRequest } from "./requests";

/** The node remembers a request id for 30 minutes. */
const RETRY_MS_MAX = 25 * 60_000;
const PREFIX = "earlybird-till-request ";

export interface Pending {
  request: TillRequest;
  requestId: string;
  sentAt: number;
  /** The subject of the only person under whom it is sent. */
  sender: string;
}

export interface Till {
  /** A request has no definite answer yet, so no other may begin. */
  isLocked: boolean;
  /** That request, once its first attempt has ended without an answer. */
  unanswered: (Pending & { isTooOld: boolean }) | null;
  /** The `run` of an `Action`. It throws a refusal, and leaves an unknown outcome in `unanswered`. */
  send(requestId: string, request: TillRequest): Promise<void>;
  resend(): Promise<void>;
  /** Makes the request of another person one's own. */
  adopt(): void;
  forget(): void;
}

interface Listener {
  answered(request: TillRequest, answer: Answer): void;
  /** With `isLate`, the form that made the request is no longer there to show the error. */
  refused(request: TillRequest, error: unknown, isLate: boolean): void;
}

const isTooOld = ({ sentAt }: Pending): boolean => Date.now() > sentAt + RETRY_MS_MAX;

const listKeys = (): string[] => Object.keys(sessionStorage).filter(key => key.startsWith(PREFIX));

/** Of all dates in this tab. */
export const listPending = (): (Pending & { performance: string })[] =>
  listKeys().map(key => ({
    ...JSON.parse(sessionStorage.getItem(key) ?? "{}"),
    performance: key.slice(PREFIX.length),
  }));

export function clearPending(): void {
  for (const key of listKeys()) sessionStorage.removeItem(key);
}

export function useTill(performance: string, listener: Listener): Till {
  const key = PREFIX + performance;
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

  function keep(next: Pending, isFirstAttempt: boolean): void {
    sessionStorage.setItem(key, JSON.stringify(next));
    setState({ pending: next, isFirstAttempt });
  }

  async function attempt({ request, requestId }: Pending, isLate: boolean): Promise<void> {
    try {
      const answer = await callNode(performance, request, requestId);
      if (!on.current) return;
      on.current.answered(request, answer);
      forget();
    } catch (error) {
      if (on.current && !explain(error).isTransient) {
        on.current.refused(request, error, isLate);
        forget();
      }
      throw error;
    }
  }

  return {
    isLocked: pending !== null,
    unanswered: pending && !isFirstAttempt ? { ...pending, isTooOld: isTooOld(pending) } : null,
    forget,
    adopt: () => void (pending && keep({ ...pending, sender: caller.subject }, false)),
    async send(requestId: string, request: TillRequest): Promise<void> {
      if (read()) return;
      const next = { request, requestId, sentAt: Date.now(), sender: caller.subject };
      keep(next, true);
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
      // Another person may sign in between two repetitions, before `caller` knows of it.
      else if ((await readCaller()).subject === pending.sender) await attempt(pending, true);
    },
  };
}
