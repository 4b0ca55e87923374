// A relay between a shop and its node, which makes the node slow, frozen or unreachable, or loses some calls.

import { once } from "node:events";
import { connect, createServer } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { findFreePort } from "./house.mjs";

const DEADLINE_EXCEEDED = 4;
const ignore = () => {};

export class NodeRelay {
  /** The methods of the calls so far, such as `Catalog/GetVenue`. */
  calls = [];
  /** Each call waits this long. With `Infinity`, the node is frozen. */
  delayMs = 0;
  /** The calls of this method time out at once, and never reach the node. */
  lostMethod = "";
  /** The calls of this method have their effect, and then time out. */
  unansweredMethod = "";
  #node = "";
  #port = 0;
  #server = createServer();
  #sessions = new Set();

  constructor() {
    this.#server.on("session", session => {
      const upstream = connect(this.#node).on("error", ignore);
      this.#sessions.add(session);
      session.on("error", ignore).on("close", () => {
        this.#sessions.delete(session);
        upstream.destroy();
      });
      session.on("stream", (stream, headers) => {
        this.#pass(upstream, stream.on("error", ignore), headers).catch(() => stream.destroy());
      });
    });
  }

  /** Returns the relay's address. */
  async open(node = this.#node) {
    this.#node = node;
    this.#port ||= await findFreePort();
    await once(this.#server.listen(this.#port, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${this.#port}`;
  }

  async close() {
    for (const session of this.#sessions) session.destroy();
    await new Promise(resolve => this.#server.close(resolve));
  }

  async #pass(upstream, stream, headers) {
    const method = headers[":path"].replace("/earlybird.v1.", "");
    const timeOut = () =>
      stream.respond({ "content-type": "application/grpc", "grpc-status": DEADLINE_EXCEEDED }, { endStream: true });
    this.calls.push(method);
    if (this.delayMs === Infinity) return;
    if (method === this.lostMethod) return timeOut();
    if (this.delayMs) await sleep(this.delayMs);
    const call = stream.pipe(upstream.request(headers).on("error", () => stream.destroy()));
    const trailers = new Promise(resolve => call.once("trailers", resolve));
    const [response] = await once(call, "response");
    const body = Buffer.concat(await call.toArray());
    if (method === this.unansweredMethod) return timeOut();
    if ("grpc-status" in response) return stream.respond(response, { endStream: true });
    const ending = await trailers;
    stream.respond(response, { waitForTrailers: true });
    stream.once("wantTrailers", () => stream.sendTrailers(ending)).end(body);
  }
}
