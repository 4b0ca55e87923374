// The scanner's calls to the node that serves it.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { MessageInitShape } from "@bufbuild/protobuf";
import { createClient, type Client } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-web";
import { CheckIns, type ScanSchema } from "../../api/earlybird/v1/check_ins_pb.js";
import { explain } from "../element/api";
import type { Pairing, ScanEntry } from "./records";

/** Long enough for the complete table of a large hall over a mobile network. */
const TIMEOUT_MS = 20_000;

export type DoorApi = Client<typeof CheckIns>;

export const connectDoor = (token: string): DoorApi =>
  createClient(CheckIns, createConnectTransport({
    // A proxy may serve the browser port under a path.
    baseUrl: new URL("..", location.href).href,
    defaultTimeoutMs: TIMEOUT_MS,
    interceptors: [next => request => {
      request.header.set("authorization", `Bearer ${token}`);
      return next(request);
    }],
  }));

export type Reading = Pick<ScanEntry, "id" | "text" | "direction" | "scanMs">;

export const toScan = ({ id, text, direction, scanMs }: Reading, offlineVerdict?: ScanEntry["verdict"]): MessageInitShape<typeof ScanSchema> =>
  ({ id, ticket: { case: "code", value: text }, direction, scanTime: timestampFromMs(Math.max(0, scanMs)), offlineVerdict });

const STOPS: Record<string, Pairing["stop"]> = {
  SCANNER_REVOKED: "revoked", TOKEN_EXPIRED: "revoked", UNAUTHENTICATED: "unknown", PERMISSION_DENIED: "unknown", PERFORMANCE_NOT_FOUND: "unknown",
};

/** Whether an error means that the scanner must stop. An error without a reason comes from a proxy or a Wi-Fi portal, and does not. */
export const findStop = (error: unknown): Pairing["stop"] => STOPS[explain(error).reason];
