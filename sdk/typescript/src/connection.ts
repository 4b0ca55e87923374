// The connection to one node, with time limits for a node that does not answer.

import type { ClientHttp2Stream } from "node:http2";
import { connect as connectTcp, isIP, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as connectTls, type SecureContextOptions } from "node:tls";
import { Code, ConnectError } from "@connectrpc/connect";
import { Http2SessionManager } from "@connectrpc/connect-node";

/** Options of `node:tls`, such as `ca` for a private authority, and `cert` and `key` for mutual TLS. */
export type TlsOptions = SecureContextOptions & { servername?: string };

export interface ConnectionOptions {
  /** For `https://` endpoints. */
  tls?: TlsOptions;
  /** The time for a node to accept a connection and answer on it. Then the call moves to the next endpoint. Default: 2,000, or 5,000 with one endpoint. */
  connectTimeoutMs?: number;
  /** After this long without a response, a ping checks that the node is not frozen or cut off. Default: 500, or 5,000 with one endpoint. */
  pingIntervalMs?: number;
  /** The time for a node to answer a ping. Then its calls move to the next endpoint. Default: 1,000, or 5,000 with one endpoint. */
  pingTimeoutMs?: number;
}

const DEFAULT_MS = 5_000;
/** With another endpoint to go to, a client gives a silent node about as long as the cluster does. */
const FAILOVER_DEFAULTS_MS = { connectTimeoutMs: 2_000, pingIntervalMs: 500, pingTimeoutMs: 1_000 };
/** The longest delay of `setTimeout`. */
export const TIMEOUT_MS_MAX = 2 ** 31 - 1;
const POLL_MS_MAX = 50;

/** Opens sockets, and destroys them on demand. Ending an HTTP/2 session would wait for a silent peer. */
class Sockets {
  readonly #open = new Set<Socket>();
  #isClosed = false;
  /** Settles when the node has answered on the newest socket. */
  greeting: Promise<void> = Promise.resolve();

  open(url: URL, timeoutMs: number, tls?: TlsOptions): Socket {
    if (this.#isClosed) throw new ConnectError("the client is closed", Code.Canceled);
    const host = url.hostname.replace(/^\[|\]$/g, "");
    const socket =
      url.protocol === "https:"
        ? connectTls({ host, port: Number(url.port || 443), servername: isIP(host) ? undefined : host, ALPNProtocols: ["h2"], ...tls })
        : connectTcp({ host, port: Number(url.port || 80) });
    this.#open.add(socket);
    socket.once("close", () => this.#open.delete(socket));
    this.greeting = waitForGreeting(socket, timeoutMs);
    // A failure to connect is reported by the session, and then nobody waits for the greeting.
    this.greeting.catch(() => {});
    return socket;
  }

  close(): void {
    this.#isClosed = true;
    for (const socket of this.#open) socket.destroy();
  }
}

/** The kernel of a frozen node still accepts connections, so only its first bytes show that it runs. The session hides them, except for their count. */
async function waitForGreeting(socket: Socket, timeoutMs: number): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  for (let pauseMs = 1; !socket.bytesRead; pauseMs = Math.min(pauseMs * 1.2, POLL_MS_MAX)) {
    if (!socket.destroyed && performance.now() >= deadlineMs) socket.destroy(connectFailure(`no answer within ${timeoutMs} ms`));
    if (socket.destroyed) throw ConnectError.from(socket.errored ?? connectFailure("closed without an answer"), Code.Unavailable);
    await sleep(pauseMs);
  }
}

/** Like the errors of the system call, it tells a retry that nothing was sent. */
function connectFailure(message: string): Error {
  return Object.assign(new Error(`cannot connect: ${message}`), { code: "ETIMEDOUT", syscall: "connect" });
}

function readSpanMs(options: ConnectionOptions, name: Exclude<keyof ConnectionOptions, "tls">, isAlone: boolean): number {
  const spanMs = options[name] ?? (isAlone ? DEFAULT_MS : FAILOVER_DEFAULTS_MS[name]);
  if (!(spanMs > 0)) throw new RangeError(`${name} must be a positive number, not ${spanMs}`);
  return Math.min(spanMs, TIMEOUT_MS_MAX);
}

export class Connection extends Http2SessionManager {
  readonly #sockets: Sockets;

  constructor(address: string, options: ConnectionOptions, isAlone: boolean) {
    const sockets = new Sockets();
    const timeoutMs = readSpanMs(options, "connectTimeoutMs", isAlone);
    const pings = { pingIntervalMs: readSpanMs(options, "pingIntervalMs", isAlone), pingTimeoutMs: readSpanMs(options, "pingTimeoutMs", isAlone) };
    super(address, pings, { createConnection: url => sockets.open(url, timeoutMs, options.tls) });
    this.#sockets = sockets;
  }

  /** Sends nothing before the node has answered, so that any call can move to another endpoint. */
  override async request(...call: Parameters<Http2SessionManager["request"]>): Promise<ClientHttp2Stream> {
    if ((await this.connect()) === "error") throw this.error() ?? new ConnectError("the connection was closed", Code.Unavailable);
    await this.#sockets.greeting;
    return super.request(...call);
  }

  close(): void {
    this.abort();
    this.#sockets.close();
  }
}
