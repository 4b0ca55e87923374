// Verifies the code of a ticket without a node. proto/earlybird/v1/tickets.proto defines its bytes.

import { createHash, createPublicKey, verify } from "node:crypto";
import { timestampMs } from "@bufbuild/protobuf/wkt";
import type { TicketKey } from "./generated/earlybird/v1/tickets_pb.js";

export type TicketRefusal = "MALFORMED" | "UNKNOWN_KEY" | "WRONG_SIGNATURE" | "OUTSIDE_KEY_PERIOD" | "OTHER_PERFORMANCE";

export type TicketVerification = { genuine: true; seat: number; issueTime: Date } | { genuine: false; cause: TicketRefusal };

const ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
/** The last character has four unused bits, which must be zero. */
const CODE = /^[A-Z2-7]{131}[AQ]$/i;
const CODE_BYTES = 82;
const HEAD_BYTES = 18;
const SIGNATURE_CONTEXT = Buffer.from("earlybird ticket");

/**
 * Checks that a node has signed `code` for `performance`, such as `performances/carmen`. `keys` are all keys of `listTicketKeys`.
 * A genuine ticket may since have been refunded, replaced or used: only `checkIn` knows that.
 */
export function verifyTicket(code: string, keys: readonly TicketKey[], performance: string): TicketVerification {
  if (!/^performances\/[^/]+$/.test(performance)) throw new TypeError(`expected a name such as "performances/carmen", not ${JSON.stringify(performance)}`);
  const text = code.trim();
  if (!CODE.test(text)) return { genuine: false, cause: "MALFORMED" };
  const bytes = decodeBase32(text.toUpperCase());

  const key = keys.find(each => each.number === bytes[0]);
  if (!key) return { genuine: false, cause: "UNKNOWN_KEY" };
  const publicKey = createPublicKey({ format: "jwk", key: { kty: "OKP", crv: "Ed25519", x: Buffer.from(key.publicKey).toString("base64url") } });
  const message = Buffer.concat([SIGNATURE_CONTEXT, bytes.subarray(0, HEAD_BYTES)]);
  if (!verify(null, message, publicKey, bytes.subarray(HEAD_BYTES))) return { genuine: false, cause: "WRONG_SIGNATURE" };

  const issueTimeMs = bytes.readUIntBE(12, 6);
  const hasStarted = ({ startTime }: TicketKey): boolean => !startTime || timestampMs(startTime) <= issueTimeMs;
  if (!hasStarted(key) || keys.some(later => later.number > key.number && hasStarted(later))) return { genuine: false, cause: "OUTSIDE_KEY_PERIOD" };

  const hash = createHash("sha256").update(performance).digest().subarray(0, 8);
  if (!hash.equals(bytes.subarray(1, 9))) return { genuine: false, cause: "OTHER_PERFORMANCE" };
  return { genuine: true, seat: bytes.readUIntBE(9, 3), issueTime: new Date(issueTimeMs) };
}

function decodeBase32(code: string): Buffer {
  const bits = [...code].reduce((sum, character) => (sum << 5n) | BigInt(ALPHABET.indexOf(character)), 0n);
  return Buffer.from((bits >> 4n).toString(16).padStart(2 * CODE_BYTES, "0"), "hex");
}
