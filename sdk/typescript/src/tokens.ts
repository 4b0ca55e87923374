// The caller's token, and its renewal.

import { Code } from "@connectrpc/connect";
import { EarlybirdError } from "./errors.js";

/** A JWT, or a function that fetches a new one. */
export type TokenSource = string | (() => string | Promise<string>);

const RENEW_EARLY_MS = 30_000;
const FETCH_MS_MAX = 10_000;

export class Tokens {
  readonly #source: TokenSource;
  #token = "";
  #renewAtMs = 0;
  #fetching?: Promise<string>;

  constructor(source: TokenSource = "") {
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
    let timer: NodeJS.Timeout | undefined;
    // Without this limit, one fetch that hangs would block all later calls.
    const limit = new Promise<never>((_, reject) => {
      const message = `the token function did not return within ${FETCH_MS_MAX} ms`;
      timer = setTimeout(() => reject(new EarlybirdError(message, { code: Code.Unauthenticated })), FETCH_MS_MAX);
    });
    try {
      this.#token = await Promise.race([source(), limit]);
    } finally {
      clearTimeout(timer);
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
