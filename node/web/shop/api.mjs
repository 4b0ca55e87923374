// Calls to the node, as a shop's backend makes them.

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Code, ConnectError, createClient } from "@connectrpc/connect";
import { createGrpcWebTransport } from "@connectrpc/connect-web";
import { Browsers } from "../api/earlybird/v1/browsers_pb.js";
import { Catalog } from "../api/earlybird/v1/catalog_pb.js";
import { Coupons } from "../api/earlybird/v1/coupons_pb.js";
import { Orders } from "../api/earlybird/v1/orders_pb.js";
import { Seating } from "../api/earlybird/v1/seating_pb.js";
import { Shows } from "../api/earlybird/v1/shows_pb.js";
import { ErrorInfoSchema } from "../api/google/rpc/error_details_pb.js";

const ATTEMPTS_MAX = 6;
const PAUSE_MS = 200;

/** `node` is the address of its gRPC port. `token` has the role `bff`, where the node asks for tokens. */
export function connect(node, token) {
  const authorize = next => request => {
    if (token) request.header.set("authorization", `Bearer ${token}`);
    return next(request);
  };
  const transport = createGrpcWebTransport({ baseUrl: node, interceptors: [authorize] });
  const client = service => createClient(service, transport);
  return { browsers: client(Browsers), catalog: client(Catalog), coupons: client(Coupons), orders: client(Orders), seating: client(Seating), shows: client(Shows) };
}

/** Sends a request again while the node is away. Every attempt has the same `request_id`, so it has one effect. */
export async function send(call, requestId = randomUUID()) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await call(requestId);
    } catch (error) {
      const isDown = ConnectError.from(error).code === Code.Unavailable && reasonOf(error) !== "PAYMENT_UNKNOWN";
      if (!isDown || attempt === ATTEMPTS_MAX) throw error;
    }
    await sleep(PAUSE_MS * 2 ** attempt * Math.random());
  }
}

/** All of a list, page by page. `read` has the token of a page, and `pick` takes the items out of it. */
export async function readPages(read, pick) {
  const items = [];
  for (let pageToken = ""; ; ) {
    const page = await read(pageToken);
    items.push(...pick(page));
    if (!page.nextPageToken) return items;
    pageToken = page.nextPageToken;
  }
}

/** Why a call failed, such as `HOLD_EXPIRED`: see docs/api/errors-and-retries.md. Empty when the node was not reached. */
export const reasonOf = error => ConnectError.from(error).findDetails(ErrorInfoSchema)[0]?.reason ?? "";
