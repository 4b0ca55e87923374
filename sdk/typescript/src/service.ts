// Builds the client of a service from its descriptor.

import type { DescMessage, DescMethod, DescService, Message, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import { type Caller, type CallOptions, sendUnary } from "./caller.js";
import { RESUMES } from "./resume.js";

/** A method with one request and one reply. */
export type Unary<I extends DescMessage, O extends DescMessage> = (request: MessageInitShape<I>, options?: CallOptions) => Promise<MessageShape<O>>;

/** The items of all pages. A page is fetched when the loop reaches it. */
export interface Items<Item> extends AsyncIterable<Item> {
  toArray(): Promise<Item[]>;
}

type ItemOf<Page> = { [K in Exclude<keyof Page, "$unknown">]: Page[K] extends (infer Item extends Message)[] ? Item : never }[Exclude<keyof Page, "$unknown">];

type Paging<I extends DescMessage, O extends DescMessage> =
  MessageShape<O> extends { nextPageToken: string }
    ? { all(request: MessageInitShape<I>, options?: CallOptions): Items<ItemOf<MessageShape<O>>> }
    : unknown;

type Method<M extends Pick<DescMethod, "input" | "output" | "methodKind">> = M["methodKind"] extends "unary"
  ? Unary<M["input"], M["output"]> & Paging<M["input"], M["output"]>
  : M["methodKind"] extends "server_streaming"
    ? (request: MessageInitShape<M["input"]>, options?: CallOptions) => AsyncGenerator<MessageShape<M["output"]>>
    : (requests: AsyncIterable<MessageInitShape<M["input"]>>, options?: CallOptions) => AsyncGenerator<MessageShape<M["output"]>>;

/** All methods of a service. A list method also has `all`, which reads every page. */
export type ServiceClient<S extends DescService> = { [Name in keyof S["method"]]: Method<S["method"][Name]> };

type Call = (request?: object, options?: CallOptions) => Promise<Message>;

export function createService<S extends DescService>(service: S, caller: Caller): ServiceClient<S> {
  return Object.fromEntries(service.methods.map(method => [method.localName, createMethod(method, caller)])) as ServiceClient<S>;
}

function createMethod(method: DescMethod, caller: Caller): unknown {
  if (method.methodKind === "server_streaming") {
    return (request: object, options?: CallOptions) => caller.read(method, request, RESUMES.get(method), options);
  }
  if (method.methodKind !== "unary") {
    return (requests: AsyncIterable<object>, options?: CallOptions) => caller.exchange(method, requests, options);
  }
  const send = sendUnary(method);
  const call: Call = (request = {}, options) => caller.call(method, send, request, options);
  const list = method.output.fields.find(field => field.fieldKind === "list" && field.message);
  if (!list || !("nextPageToken" in method.output.field)) return call;
  return Object.assign(call, { all: (request: object, options?: CallOptions) => readItems(call, list.localName, request, options) });
}

function readItems(call: Call, list: string, first: object, options?: CallOptions): Items<Message> {
  async function* iterate(): AsyncGenerator<Message> {
    for (let request = first; ; ) {
      const page = await call(request, options);
      yield* Reflect.get(page, list);
      const pageToken: string = Reflect.get(page, "nextPageToken");
      if (!pageToken) return;
      request = { ...first, pageToken };
    }
  }
  return {
    [Symbol.asyncIterator]: iterate,
    async toArray() {
      const items = [];
      for await (const item of iterate()) items.push(item);
      return items;
    },
  };
}
