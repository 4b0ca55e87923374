// Runs calls: chooses the endpoint and the token for each attempt, and retries.

import { randomUUID } from "node:crypto";
import { create, type DescMethod, type DescMethodStreaming, type Message } from "@bufbuild/protobuf";
import { Code } from "@connectrpc/connect";
import { type ConnectionOptions, TIMEOUT_MS_MAX } from "./connection.js";
import { type Endpoint, Endpoints } from "./endpoints.js";
import { EarlybirdError, fromStatus } from "./errors.js";
import { checkFields } from "./fields.js";
import { addToJson } from "./json.js";
import type { Pauses } from "./pauses.js";
import type { Resume } from "./resume.js";
import { blamesNode, chooseDelayMs, classify, hasRequestId, isReadOnly, isRepeatable } from "./retries.js";
import { type TokenSource, Tokens, writeHeaders } from "./tokens.js";

export interface ClientOptions extends ConnectionOptions {
  /** A function is called again shortly before its token expires, and when a node refuses the token. */
  token?: TokenSource;
  /** The time for a call with all its retries. Default: 30,000. */
  timeoutMs?: number;
  /** Called before each retry and reconnection, for logs and metrics. */
  onRetry?: (error: EarlybirdError) => void;
}

export interface CallOptions {
  /** Replaces the client's `timeoutMs`. A stream has this time to connect, and then runs without a limit. */
  timeoutMs?: number;
  signal?: AbortSignal;
  /** Retries a method without a `requestId` even after an unknown outcome. Its comment says whether that is safe. */
  idempotent?: boolean;
}

/** The place and the limits of one attempt. */
export interface Attempt {
  endpoint: Endpoint;
  token: string;
  timeoutMs: number;
  signal?: AbortSignal;
}

/** Makes one attempt. It fails only with an `EarlybirdError`. */
export type Send = (request: Message, attempt: Attempt) => Promise<Message>;

/** The state of one call across its attempts. */
interface Retries {
  deadlineMs: number;
  isIdempotent: boolean;
  signal?: AbortSignal;
  failures: number;
  hasRenewedToken: boolean;
}

const TIMEOUT_MS = 30_000;

export function sendUnary(method: DescMethod): Send {
  return async (request, { endpoint, token, timeoutMs, signal }) => {
    try {
      const unary = method as DescMethod & { methodKind: "unary" };
      return (await endpoint.transport.unary(unary, signal, timeoutMs, writeHeaders(token), request)).message;
    } catch (error) {
      throw fromStatus(error, endpoint.address);
    }
  };
}

export class Caller {
  readonly #endpoints: Endpoints;
  readonly #tokens: Tokens;
  readonly #options: ClientOptions;
  readonly #pauses: Pauses;

  constructor(addresses: readonly string[], options: ClientOptions, pauses: Pauses) {
    this.#endpoints = new Endpoints(addresses, options);
    this.#tokens = new Tokens(pauses, options.token);
    this.#pauses = pauses;
    this.#options = options;
  }

  /** Calls a method that has one request and one reply. Every attempt has the same request id and body. */
  async call(method: DescMethod, send: Send, fields: object, options: CallOptions = {}): Promise<Message> {
    checkFields(method.input, fields);
    const requestId = hasRequestId(method) ? Reflect.get(fields, "requestId") || randomUUID() : undefined;
    const request = create(method.input, { ...fields, requestId });
    const retries = this.#begin(options, requestId !== undefined || (options.idempotent ?? isRepeatable(method)));
    let wasUnknown = false;
    let previous: EarlybirdError | undefined;
    try {
      for (;;) {
        const attempt = this.#prepare(retries, await this.#tokens.get());
        try {
          return addToJson(method.output, await send(request, attempt));
        } catch (error) {
          if (!(error instanceof EarlybirdError)) throw error;
          const outcome = classify(error);
          wasUnknown ||= outcome === "unknown" || error.outcomeUnknown;
          // The node remembers successes, so its rejection of a retry settles the earlier attempts too.
          if (outcome === "final" && isDecision(error)) wasUnknown = false;
          // A reason such as PAYMENT_UNKNOWN says more than the timeout of the last attempt.
          const isTimeout = !error.reason && error.code === Code.DeadlineExceeded;
          if (isTimeout && previous?.reason) throw previous;
          previous = error;
          await this.#waitOrThrow(error, attempt, retries);
        }
      }
    } catch (error) {
      if (error instanceof EarlybirdError) Object.assign(error, { requestId, outcomeUnknown: wasUnknown && !isReadOnly(method) });
      throw error;
    }
  }

  /** Reads a stream of the node. With `resume`, it reconnects and continues after the last message. */
  async *read(method: DescMethod, fields: object, resume: Resume | undefined, options: CallOptions = {}): AsyncGenerator<Message> {
    checkFields(method.input, fields);
    let request = create(method.input, { ...fields });
    const retries = this.#begin(options, resume !== undefined);
    for (;;) {
      const attempt = this.#prepare(retries, await this.#tokens.get());
      let hasReceived = false;
      const onOpen = (): void => {
        if (resume) Object.assign(retries, { deadlineMs: Infinity, hasRenewedToken: false });
      };
      try {
        for await (const message of openStream(method, once(request), attempt, onOpen)) {
          hasReceived = true;
          retries.failures = 0;
          if (resume) request = resume(request, message);
          yield message;
        }
        return;
      } catch (error) {
        if (!(error instanceof EarlybirdError)) throw error;
        error.outcomeUnknown = !isReadOnly(method) && (hasReceived || classify(error) === "unknown");
        if (hasReceived && !resume) throw error;
        await this.#waitOrThrow(error, attempt, retries);
      }
    }
  }

  /** Runs a stream in both directions. It is not retried, because the requests cannot be read twice. */
  async *exchange(method: DescMethod, requests: AsyncIterable<object>, options: CallOptions = {}): AsyncGenerator<Message> {
    const attempt = this.#prepare(this.#begin(options, false), await this.#tokens.get());
    try {
      yield* openStream(method, requests, attempt);
    } catch (error) {
      if (error instanceof EarlybirdError) {
        error.outcomeUnknown = true;
        if (error.code === Code.Unauthenticated) this.#tokens.discard(attempt.token);
        if (classify(error) !== "final") this.#endpoints.leave(attempt.endpoint);
      }
      this.#throwIfCancelled(options.signal);
      throw error;
    }
  }

  close(): void {
    this.#pauses.close();
    this.#endpoints.close();
  }

  #begin({ timeoutMs = this.#options.timeoutMs ?? TIMEOUT_MS, signal }: CallOptions, isIdempotent: boolean): Retries {
    if (!(timeoutMs > 0)) throw new RangeError(`timeoutMs must be a positive number, not ${timeoutMs}`);
    return { deadlineMs: performance.now() + timeoutMs, isIdempotent, signal, failures: 0, hasRenewedToken: false };
  }

  #prepare({ deadlineMs, signal }: Retries, token: string): Attempt {
    this.#throwIfCancelled(signal);
    const timeoutMs = Math.min(Math.max(Math.ceil(deadlineMs - performance.now()), 1), TIMEOUT_MS_MAX);
    return { endpoint: this.#endpoints.current, token, timeoutMs, signal };
  }

  /** Waits until the next attempt is due, or throws the error if there must be none. */
  async #waitOrThrow(error: EarlybirdError, { endpoint, token }: Attempt, retries: Retries): Promise<void> {
    this.#throwIfCancelled(retries.signal);
    if (error.code === Code.Unauthenticated) {
      if (!this.#tokens.discard(token) || retries.hasRenewedToken) throw error;
      retries.hasRenewedToken = true;
    } else {
      const outcome = classify(error);
      if (outcome === "final") throw error;
      if (blamesNode(error, retries.failures)) this.#endpoints.leave(endpoint);
      if (outcome === "unknown" && !retries.isIdempotent) throw error;
    }
    const delayMs = chooseDelayMs(error, ++retries.failures);
    if (performance.now() + delayMs >= retries.deadlineMs) throw error;
    this.#options.onRetry?.(error);
    // The next attempt reports an abort.
    await this.#pauses.wait(delayMs, retries.signal);
  }

  #throwIfCancelled(signal?: AbortSignal): void {
    this.#pauses.throwIfClosed();
    if (signal?.aborted) throw new EarlybirdError("the call was aborted", { code: Code.Canceled, cause: signal.reason });
  }
}

/** Whether the node has judged the request itself, and not only its caller. */
function isDecision({ reason, code }: EarlybirdError): boolean {
  return reason !== "" && ![Code.Unauthenticated, Code.PermissionDenied, Code.Internal, Code.Unavailable].includes(code);
}

async function* once(request: Message): AsyncGenerator<Message> {
  yield request;
}

/** One attempt at a stream. Leaving the loop over its messages cancels the call. */
async function* openStream(method: DescMethod, requests: AsyncIterable<object>, attempt: Attempt, onOpen?: () => void): AsyncGenerator<Message> {
  const { endpoint, token, signal, timeoutMs } = attempt;
  const controller = new AbortController();
  const abort = (): void => controller.abort();
  signal?.addEventListener("abort", abort);
  const timer = setTimeout(() => controller.abort(new Error("the stream did not open in time")), timeoutMs);
  try {
    const streaming = method as DescMethodStreaming;
    const response = await endpoint.transport.stream(streaming, controller.signal, undefined, writeHeaders(token), requests as AsyncIterable<Message>);
    clearTimeout(timer);
    if (!response.header.has("grpc-status")) onOpen?.();
    for await (const message of response.message) yield addToJson(method.output, message);
  } catch (error) {
    throw fromStatus(error, endpoint.address);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
    abort();
  }
}
