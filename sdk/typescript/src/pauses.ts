// The pauses of a client's calls. Closing the client ends them, so that no timer keeps the process alive.

import { Code } from "@connectrpc/connect";
import { EarlybirdError } from "./errors.js";

export class Pauses {
  readonly #ends = new Set<() => void>();
  #isClosed = false;

  /** Returns early, and without an error, if the signal aborts or the client is closed. */
  wait(delayMs: number, signal?: AbortSignal): Promise<void> {
    return new Promise(resolve => {
      if (this.#isClosed || signal?.aborted) return resolve();
      const end = (): void => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", end);
        this.#ends.delete(end);
        resolve();
      };
      const timer = setTimeout(end, delayMs);
      signal?.addEventListener("abort", end);
      this.#ends.add(end);
    });
  }

  throwIfClosed(): void {
    if (this.#isClosed) throw new EarlybirdError("the client is closed", { code: Code.Canceled });
  }

  close(): void {
    this.#isClosed = true;
    for (const end of this.#ends) end();
  }
}

const BY_CLIENT = new WeakMap<object, Pauses>();

/** Lets functions outside a client pause with it, without a public property. */
export function pausesOf(client: object): Pauses {
  const pauses = BY_CLIENT.get(client) ?? new Pauses();
  BY_CLIENT.set(client, pauses);
  return pauses;
}
