// One `BatchSession` stream: it batches commands and matches replies to them by tag.

import { setImmediate as nextTurn } from "node:timers/promises";
import { create, type Message, toBinary } from "@bufbuild/protobuf";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { Code, ConnectError } from "@connectrpc/connect";
import type { Attempt } from "./caller.js";
import type { Endpoint } from "./endpoints.js";
import { EarlybirdError, fromSessionError, fromStatus, invalidRequest } from "./errors.js";
import {
  type BatchSessionRequest,
  BatchSessionRequestSchema,
  Seating,
  type SessionRequest,
  SessionRequestSchema,
  type SessionResponse,
} from "./generated/earlybird/v1/seating_pb.js";
import { classify } from "./retries.js";
import { writeHeaders } from "./tokens.js";

const MESSAGE_BYTES_MAX = 64 * 1024;
/** The most that a command's field number and length add to a batch. */
const FRAME_BYTES = 4;
/** Small batches let the node work on one while this process encodes the next. */
const BATCH_COMMANDS_MAX = 64;
/** An idle stream is closed, so that it does not keep the process alive. */
const IDLE_MS = 1_000;

interface Command {
  bytes: Uint8Array;
  resolve(reply: Message): void;
  reject(error: EarlybirdError): void;
  timer: NodeJS.Timeout;
  /** Removes the listener from the caller's signal. */
  unlisten?: () => void;
}

export class CommandStream {
  readonly #endpoint: Endpoint;
  readonly #controller = new AbortController();
  readonly #unanswered = new Map<number, Command>();
  readonly #unsent = new Set<Command>();
  readonly #idleTimer = setTimeout(() => this.#unanswered.size === 0 && this.#end(), IDLE_MS).unref();
  #lastTag = 0;
  #wake?: () => void;
  #isOpen = true;

  constructor(
    endpoint: Endpoint,
    readonly token: string,
  ) {
    this.#endpoint = endpoint;
    this.#receive().then(
      () => this.#fail(new ConnectError("the node ended the session", Code.Unavailable)),
      error => this.#fail(error),
    );
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Sends a command once. Returns nothing if the command is too large for a stream. */
  send(command: SessionRequest["command"], { timeoutMs, signal }: Attempt): Promise<Message> | undefined {
    const tag = ++this.#lastTag;
    const request: SessionRequest = { $typeName: SessionRequestSchema.typeName, tag: BigInt(tag), timeoutMs, command };
    let bytes: Uint8Array;
    try {
      // Encoding here fails one invalid command alone. In the transport, it would end the stream for all.
      bytes = toBinary(SessionRequestSchema, request);
    } catch (error) {
      throw invalidRequest(error instanceof Error ? error.message : String(error));
    }
    if (bytes.length + FRAME_BYTES > MESSAGE_BYTES_MAX) return undefined;
    return new Promise((resolve, reject) => {
      const giveUp = (): void => {
        const message = `${this.#endpoint.address}: no reply to the command in time`;
        this.#take(tag)?.reject(new EarlybirdError(message, { code: Code.DeadlineExceeded }));
      };
      const waiting: Command = { bytes, resolve, reject, timer: setTimeout(giveUp, timeoutMs) };
      if (signal) {
        signal.addEventListener("abort", giveUp);
        waiting.unlisten = () => signal.removeEventListener("abort", giveUp);
      }
      this.#unanswered.set(tag, waiting);
      this.#unsent.add(waiting);
      this.#wake?.();
    });
  }

  async #receive(): Promise<void> {
    const { transport } = this.#endpoint;
    const { signal } = this.#controller;
    const headers = writeHeaders(this.token);
    const batches = this.#writeBatches();
    const { message } = await transport.stream(Seating.method.batchSession, signal, undefined, headers, batches);
    for await (const { replies } of message) for (const reply of replies) this.#answer(reply);
  }

  async *#writeBatches(): AsyncGenerator<BatchSessionRequest> {
    const { number } = BatchSessionRequestSchema.field.commands;
    for await (const commands of this.#gather()) {
      // Unknown fields are written as they are, so the commands are not encoded a second time.
      const batch = create(BatchSessionRequestSchema);
      batch.$unknown = commands.map(({ bytes }) => ({ no: number, wireType: WireType.LengthDelimited, data: new BinaryWriter().bytes(bytes).finish() }));
      yield batch;
    }
  }

  /** Yields the commands that are ready, in groups that fit into a message. */
  async *#gather(): AsyncGenerator<Command[]> {
    while (this.#isOpen) {
      if (this.#unsent.size === 0) {
        await new Promise<void>(resolve => {
          this.#wake = resolve;
        });
        this.#wake = undefined;
        await nextTurn();
        continue;
      }
      const commands: Command[] = [];
      let size = 0;
      for (const command of this.#unsent) {
        size += command.bytes.length + FRAME_BYTES;
        if (size > MESSAGE_BYTES_MAX || commands.length === BATCH_COMMANDS_MAX) break;
        commands.push(command);
        this.#unsent.delete(command);
      }
      yield commands;
    }
  }

  #answer({ tag, result }: SessionResponse): void {
    const command = this.#take(Number(tag));
    if (result.case === "error") command?.reject(fromSessionError(result.value));
    else if (result.case) command?.resolve(result.value);
    else command?.reject(new EarlybirdError("the node sent a reply of an unknown kind", { code: Code.Internal }));
  }

  #take(tag: number): Command | undefined {
    const command = this.#unanswered.get(tag);
    if (!command) return undefined;
    this.#unanswered.delete(tag);
    this.#unsent.delete(command);
    clearTimeout(command.timer);
    command.unlisten?.();
    if (this.#unanswered.size === 0 && this.#isOpen) this.#idleTimer.refresh();
    return command;
  }

  /** Fails every unanswered command. Its caller resends it on a new stream. */
  #fail(thrown: unknown): void {
    this.#end();
    for (const tag of this.#unanswered.keys()) {
      const error = fromStatus(thrown, this.#endpoint.address);
      // The status of a stream, such as DRAINING, says nothing about the commands that were on their way.
      error.outcomeUnknown = error.reason !== "" && classify(error) !== "final";
      this.#take(tag)?.reject(error);
    }
  }

  #end(): void {
    this.#isOpen = false;
    clearTimeout(this.#idleTimer);
    this.#wake?.();
    this.#controller.abort();
  }
}
