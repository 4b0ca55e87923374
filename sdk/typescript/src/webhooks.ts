// Verifies and reads the webhooks that a node sends.

import { fromJson, type JsonValue } from "@bufbuild/protobuf";
import { Webhook } from "standardwebhooks";
import { type Change, ChangeSchema } from "./generated/earlybird/v1/changes_pb.js";
import { addToJson } from "./json.js";

export { WebhookVerificationError } from "standardwebhooks";

export interface WebhookEvent {
  /** The same for every delivery of this event. Use it to skip duplicates. */
  id: string;
  /** The name of the change's type, such as `PAID`, or `TEST`. */
  type: string;
  /** Empty for the type `TEST`. */
  change: Change;
}

/**
 * Returns the event of a request, or throws `WebhookVerificationError` if its signature is wrong or older than five minutes.
 * `secret` is the one from `putReceiver`. `body` must be the bytes that arrived, not parsed JSON.
 */
export function verifyWebhook(secret: string, body: string | Uint8Array, headers: Headers | Record<string, string | string[] | undefined>): WebhookEvent {
  if (typeof body !== "string" && !(body instanceof Uint8Array)) throw new TypeError("the body of a webhook must be the raw text or bytes, not parsed JSON");
  const entries = headers instanceof Headers ? [...headers] : Object.entries(headers);
  const texts = Object.fromEntries(entries.map(([name, value]) => [name.toLowerCase(), String(value ?? "")]));
  const text = typeof body === "string" ? body : Buffer.from(body).toString();
  const { type, data } = new Webhook(secret).verify(text, texts) as { type: string; data: JsonValue };
  return { id: texts["webhook-id"], type, change: addToJson(ChangeSchema, fromJson(ChangeSchema, data, { ignoreUnknownFields: true })) };
}
