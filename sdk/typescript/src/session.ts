// The commands that can share a stream. They have the same requests, replies, errors and retries as the unary methods.

import type { DescMethod, Message } from "@bufbuild/protobuf";
import { type Attempt, type Caller, type CallOptions, type Send, sendUnary } from "./caller.js";
import { CommandStream } from "./command-stream.js";
import type { Endpoint } from "./endpoints.js";
import { Orders } from "./generated/earlybird/v1/orders_pb.js";
import { Seating, type SessionRequest, SessionRequestSchema } from "./generated/earlybird/v1/seating_pb.js";
import { Waitlist } from "./generated/earlybird/v1/waitlist_pb.js";
import type { ServiceClient } from "./service.js";

type Command = SessionRequest["command"];
type Methods = ServiceClient<typeof Seating> & ServiceClient<typeof Waitlist> & ServiceClient<typeof Orders>;

export type Session = Pick<Methods, NonNullable<Command["case"]>>;

export function createSession(caller: Caller): Session {
  const streams = new Streams();
  const isCommand = (method: DescMethod): boolean => method.localName in SessionRequestSchema.field;
  const methods = [Seating, Waitlist, Orders].flatMap(service => service.methods).filter(isCommand);
  const entries = methods.map(method => {
    const unary = sendUnary(method);
    const send: Send = (request, attempt) => {
      const command = { case: method.localName, value: request } as Command;
      return (isUnaryOnly(command) ? undefined : streams.send(command, attempt)) ?? unary(request, attempt);
    };
    return [method.localName, (request: object, options?: CallOptions) => caller.call(method, send, request, options)];
  });
  return Object.fromEntries(entries);
}

/** A node refuses these in a stream, because they wait for the store. */
function isUnaryOnly({ case: name, value }: Command): boolean {
  return (name === "payHold" && value.coupon !== "") || (name === "refundOrder" && value.refundAccount !== undefined);
}

/** Keeps one stream for each endpoint, and opens a new one when it has ended. */
class Streams {
  readonly #streams = new Map<Endpoint, CommandStream>();

  /** Returns nothing if the command is too large for a stream. */
  send(command: Command, attempt: Attempt): Promise<Message> | undefined {
    const { endpoint, token } = attempt;
    let stream = this.#streams.get(endpoint);
    // A stream with an older token answers its commands, and then closes for being idle.
    if (!stream?.isOpen || stream.token !== token) {
      stream = new CommandStream(endpoint, token);
      this.#streams.set(endpoint, stream);
    }
    return stream.send(command, attempt);
  }
}
