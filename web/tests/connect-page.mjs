// The script of a page that calls the browser port with the Connect transport. connect.test.mjs bundles it.

import { Code, ConnectError, createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-web";
import { Orders } from "../api/earlybird/v1/orders_pb.js";
import { Seating } from "../api/earlybird/v1/seating_pb.js";
import { ErrorInfoSchema } from "../api/google/rpc/error_details_pb.js";

/** Returns the seats of the reply, or the code and reason of the error. The deadline adds a header that CORS must allow. */
window.callNode = async ({ baseUrl, useBinaryFormat, token, method, request }) => {
  const transport = createConnectTransport({ baseUrl, useBinaryFormat });
  const client = { ...createClient(Seating, transport), ...createClient(Orders, transport) };
  try {
    const { seats } = await client[method](request, { headers: { authorization: `Bearer ${token}` }, timeoutMs: 30_000 });
    return { seats };
  } catch (thrown) {
    const error = ConnectError.from(thrown);
    return { code: Code[error.code], reason: error.findDetails(ErrorInfoSchema)[0]?.reason ?? error.rawMessage };
  }
};
