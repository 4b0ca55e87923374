// The connections to the nodes, and the choice among them.

import type { Transport } from "@connectrpc/connect";
import { createGrpcTransport } from "@connectrpc/connect-node";
import { Connection, type ConnectionOptions } from "./connection.js";

export interface Endpoint {
  readonly address: string;
  readonly transport: Transport;
  readonly connection: Connection;
}

/** All calls go to one endpoint until it fails, and then to the next. */
export class Endpoints {
  readonly #all: Endpoint[];
  #index = 0;

  constructor(addresses: readonly string[], options: ConnectionOptions) {
    if (addresses.length === 0) throw new TypeError("at least one endpoint is required");
    this.#all = addresses.map(address => {
      if (!/^https?:\/\//.test(address) || !URL.canParse(address)) {
        throw new TypeError(`the endpoint "${address}" must be a URL such as http://127.0.0.1:50051`);
      }
      if (options.tls && !address.startsWith("https:")) throw new TypeError(`with the option tls, the endpoint "${address}" must start with https://`);
      const connection = new Connection(address, options, addresses.length === 1);
      return { address, connection, transport: createGrpcTransport({ baseUrl: address, sessionManager: connection }) };
    });
  }

  get current(): Endpoint {
    return this.#all[this.#index];
  }

  /** Moves on once, however many calls report the same endpoint. */
  leave(failed: Endpoint): void {
    if (failed === this.current) this.#index = (this.#index + 1) % this.#all.length;
  }

  close(): void {
    for (const { connection } of this.#all) connection.close();
  }
}
