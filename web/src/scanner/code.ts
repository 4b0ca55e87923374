// Reads and verifies the code of a ticket. proto/earlybird/v1/tickets.proto defines its bytes.

// WebCrypto is missing on pages without HTTPS.
import { ed25519 } from "@noble/curves/ed25519.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { concatBytes, utf8ToBytes } from "@noble/hashes/utils.js";
import { base32nopad } from "@scure/base";

export const CODE_LENGTH = 132;
/** The last character has four unused bits, which must be zero. */
const CODE = /^[A-Z2-7]{131}[AQ]$/i;
/** The most characters that a scanner may add around a code. */
const AFFIX_MAX = 32;
const SIGNED_BYTES = 18;
const PREFIX = utf8ToBytes("earlybird ticket");

export interface Key {
  number: number;
  publicKey: Uint8Array;
  startMs: number;
}

export interface Code {
  keyNumber: number;
  seat: number;
  issueMs: number;
  bytes: Uint8Array;
}

const readNumber = (bytes: Uint8Array): number => bytes.reduce((sum, byte) => sum * 256 + byte, 0);

/** Returns null for a text that does not have the form of a code. It does not check the signature. */
export function parseCode(text: string): Code | null {
  if (!CODE.test(text.trim())) return null;
  const bytes = base32nopad.decode(text.trim().toUpperCase());
  return { keyNumber: bytes[0], seat: readNumber(bytes.subarray(9, 12)), issueMs: readNumber(bytes.subarray(12, SIGNED_BYTES)), bytes };
}

/** Whether the code has the signature of the key that covers its issue time. */
export function isSigned({ keyNumber, issueMs, bytes }: Code, keys: Key[]): boolean {
  const key = keys.findLast(each => each.startMs <= issueMs);
  if (key?.number !== keyNumber) return false;
  return ed25519.verify(bytes.subarray(SIGNED_BYTES), concatBytes(PREFIX, bytes.subarray(0, SIGNED_BYTES)), key.publicKey, { zip215: false });
}

/** `performance` is `performances/{performance}`. */
export const isForPerformance = ({ bytes }: Code, performance: string): boolean =>
  sha256(utf8ToBytes(performance)).subarray(0, 8).every((byte, index) => byte === bytes[1 + index]);

/** The parts of a text that have the length of a code, the last first. Scanners can be set to add a prefix, such as `]Q1`, or a suffix. */
function listParts(text: string): string[] {
  const extra = text.length - CODE_LENGTH;
  return extra > AFFIX_MAX ? [] : Array.from({ length: extra + 1 }, (_, index) => text.slice(extra - index).slice(0, CODE_LENGTH));
}

/** Of several readings of the same keystrokes, returns the code of a ticket in one of them, or else the first. */
export function chooseReading(readings: string[], keys: Key[]): string {
  const codes = [...new Set(readings.flatMap(text => listParts(text.trim())))].filter(parseCode);
  const isTicket = (text: string): boolean => {
    const code = parseCode(text);
    return code !== null && isSigned(code, keys);
  };
  return (codes.length > 1 && codes.find(isTicket)) || codes[0] || readings[0];
}
