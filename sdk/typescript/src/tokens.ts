// The caller's token, and its renewal.

import { Code } from "@connectrpc/connect";
import { EarlybirdError } from "./errors.js";
import type { Pauses } from "./pauses.js";

/** A JWT, or a function that fetches a new one. */
export type TokenSource = string | (() => string | Promise<string>);

const RENEW_EARLY_MS = 30_000;
const FETCH_MS_MAX = 10_000;

export class Tokens {
  readonly #source: TokenSource;
  readonly #pauses: Pauses;
  #token = "";
  #renewAtMs = 0;
  #fetching?: Promise<string>;

  constructor(pauses: Pauses, source: TokenSource = "") {
    this.#pauses = pauses;
    this.#source = source;
  }

  /** The token to send, or an empty string. Concurrent calls share one fetch. */
  get(): string | Promise<string> {
    if (typeof this.#source === "string") return this.#source;
    if (Date.now() < this.#renewAtMs) return this.#token;
    this.#fetching ??= this.#fetch(this.#source).finally(() => {
      this.#fetching = undefined;
    });
    return this.#fetching;
  }

  /** Forgets a token that a node has refused. Returns whether another one can be fetched. */
  discard(token: string): boolean {
    if (token === this.#token) this.#renewAtMs = 0;
    return typeof this.#source !== "string";
  }

  async #fetch(source: () => string | Promise<string>): Promise<string> {
    const fetched = new AbortController();
    // Without this limit, one fetch that hangs would block all later calls.
    const limit = async (): Promise<never> => {
      await this.#pauses.wait(FETCH_MS_MAX, fetched.signal);
      this.#pauses.throwIfClosed();
      throw new EarlybirdError(`the token function did not return within ${FETCH_MS_MAX} ms`, { code: Code.Unauthenticated });
    };
    try {
      this.#token = await Promise.race([source(), limit()]);
    } finally {
      fetched.abort();
    }
    const lifeMs = readExpiryMs(this.#token) - Date.now();
    this.#renewAtMs = Date.now() + Math.max(lifeMs - RENEW_EARLY_MS, lifeMs / 2);
    return this.#token;
  }
}

/** A token without a readable expiry is used until a node refuses it. */
function readExpiryMs(token: string): number {
  try {
    return Number(JSON.parse(Buffer.from(token.split(".")[1], "base64url").toString()).exp) * 1000 || Infinity;
  } catch {
    return Infinity;
  }
}

export const writeHeaders = (token: string): Record<string, string> => (token ? { authorization: `Bearer ${token}` } : {});
