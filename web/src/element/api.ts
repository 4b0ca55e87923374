// Calls of a node by gRPC-Web, and what their errors mean.

import { Code, ConnectError, createClient, type Client, type Transport } from "@connectrpc/connect";
import { createGrpcWebTransport } from "@connectrpc/connect-web";
import { Allotments } from "../api/earlybird/v1/allotments_pb";
import { Catalog } from "../api/earlybird/v1/catalog_pb";
import { Seating } from "../api/earlybird/v1/seating_pb";
import { Waitlist } from "../api/earlybird/v1/waitlist_pb";
import { ErrorInfoSchema, RetryInfoSchema } from "../api/google/rpc/error_details_pb";
import { toMs } from "../time";
import { type Failure, isOwnerChange } from "./failure";

export interface Api {
  allotments: Client<typeof Allotments>;
  catalog: Client<typeof Catalog>;
  seating: Client<typeof Seating>;
  waitlist: Client<typeof Waitlist>;
}

/** What calls need to know of their page. */
export interface Credentials {
  /** Asked for before each call, as it may be renewed. */
  read(): string | null;
  /** The node has refused a token, or wants one. */
  refused(token: string | null, failure: Failure): void;
  /** A token is good, but does not allow the call. */
  denied?(token: string, failure: Failure): void;
}

/** `timeoutMs` is for calls that give none of their own. */
export function createTransport(baseUrl: string, credentials: Credentials, timeoutMs?: number): Transport {
  return createGrpcWebTransport({
    baseUrl,
    defaultTimeoutMs: timeoutMs,
    interceptors: [next => async request => {
      const token = credentials.read();
      if (token) request.header.set("authorization", `Bearer ${token}`);
      const fail = (error: unknown) => {
        const failure = explain(error);
        if (failure.isTokenRefused) credentials.refused(token, failure);
        else if (token && failure.reason === "PERMISSION_DENIED") credentials.denied?.(token, failure);
        throw error;
      };
      const response = await next(request).catch(fail);
      return response.stream ? { ...response, message: passOn(response.message, fail) } : response;
    }],
  });
}

export function connect(transport: Transport): Api {
  return {
    allotments: createClient(Allotments, transport),
    catalog: createClient(Catalog, transport),
    seating: createClient(Seating, transport),
    waitlist: createClient(Waitlist, transport),
  };
}

/** The messages of a stream. `fail` is told what ends it. */
async function* passOn<T>(messages: AsyncIterable<T>, fail: (error: unknown) => never): AsyncIterable<T> {
  try {
    yield* messages;
  } catch (error) {
    fail(error);
  }
}

export type { Failure };

/** Errors that stay, also when a proxy or a plain web server tells them, which give no reason. */
const FINAL = [Code.InvalidArgument, Code.NotFound, Code.PermissionDenied, Code.Unauthenticated, Code.Unimplemented];

/** `cause` may be a `Failure` already. */
export function explain(cause: unknown): Failure {
  if (isFailure(cause)) return cause;
  const error = ConnectError.from(cause);
  const [info] = error.findDetails(ErrorInfoSchema);
  const [retry] = error.findDetails(RetryInfoSchema);
  const reason = info?.reason ?? "";
  const isTokenRefused = reason === "TOKEN_EXPIRED" || reason === "UNAUTHENTICATED";
  const isTransient = reason
    ? [Code.Unavailable, Code.DeadlineExceeded].includes(error.code) || reason === "OVERLOADED" || isTokenRefused
    : !FINAL.includes(error.code);
  return { reason, metadata: info?.metadata ?? {}, message: error.rawMessage, retryMs: toMs(retry?.retryDelay), isTransient, isTokenRefused };
}

const isFailure = (cause: unknown): cause is Failure => typeof cause === "object" && cause !== null && "isTokenRefused" in cause;

const ATTEMPTS_MAX = 6;
const BACKOFF_MS = 200;

/**
 * Sends a request until it has a definite answer. All attempts have one `request_id`, so it has one effect.
 * Throws a `Failure`.
 */
export async function send<T>(call: (requestId: string) => Promise<T>): Promise<T> {
  const requestId = createUuid();
  for (let attempt = 1; ; attempt++) {
    try {
      return await call(requestId);
    } catch (error) {
      const failure = explain(error);
      if (!failure.isTransient || attempt === ATTEMPTS_MAX) throw failure;
      await sleep((isOwnerChange(failure) ? failure.retryMs : BACKOFF_MS * 2 ** (attempt - 1)) * (0.5 + Math.random()));
    }
  }
}

/** Reads a list page by page, to its end or until there are `wanted`. `read` has the token of a page, and `pick` takes the items out of it. */
export async function readPages<Page extends { nextPageToken: string }, Item>(read: (pageToken: string) => Promise<Page>, pick: (page: Page) => Item[], wanted = Infinity): Promise<Item[]> {
  const items: Item[] = [];
  for (let pageToken = ""; ; ) {
    const page = await read(pageToken);
    items.push(...pick(page));
    if (!page.nextPageToken || items.length >= wanted) return items;
    pageToken = page.nextPageToken;
  }
}

export const sleep = (ms: number): Promise<void> => new Promise(resolve => setTimeout(resolve, ms));

/** `crypto.randomUUID` is missing on pages without https. */
export function createUuid(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes[6] = (bytes[6] & 0x0f) | 0x40;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  const hex = Array.from(bytes, byte => byte.toString(16).padStart(2, "0")).join("");
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
