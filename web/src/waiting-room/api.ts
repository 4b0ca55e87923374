// Calls of a node as plain HTTP with JSON. The seat map's protocol client would be three times the size of this whole element.

import type { Failure } from "../element/api";

/** A request without an answer is sent again after this time. */
const REQUEST_MS_MAX = 10_000;
/** These statuses stay, also when a proxy sends them without a reason. */
const FINAL = [400, 401, 403, 404, 405, 409, 415, 501];

interface ErrorBody {
  reason?: string;
  message?: string;
  metadata?: Record<string, string>;
  retryDelayMs?: number;
}

/** `status` is 0 if no complete answer came. */
function explain(status: number, { reason = "", message = `HTTP status ${status}`, metadata = {}, retryDelayMs = 0 }: ErrorBody): Failure {
  const isTokenRefused = ["TOKEN_EXPIRED", "UNAUTHENTICATED", "PERMISSION_DENIED"].includes(reason);
  const isTransient = !FINAL.includes(status) && reason !== "LIMIT_REACHED";
  return { reason, message, metadata, retryMs: retryDelayMs, isTransient, isTokenRefused };
}

/** Throws a `Failure`. */
export async function fetchJson<Answer>(url: string, init: RequestInit = {}): Promise<Answer> {
  const failUnanswered = ({ message }: Error): never => {
    throw explain(0, { message });
  };
  const response = await fetch(url, { ...init, signal: AbortSignal.timeout(REQUEST_MS_MAX) }).catch(failUnanswered);
  if (response.ok) return response.json().catch(failUnanswered);
  // The errors of the status document are plain text.
  const plain = response.status === 404 ? { reason: "WAITING_ROOM_NOT_FOUND" } : {};
  throw explain(response.status, (await response.json().catch(() => null)) ?? plain);
}

/** Calls a method of `WaitingRooms`. Throws a `Failure`. */
export const callRoom = <Answer>(server: string, token: string, method: string, request: object): Promise<Answer> =>
  fetchJson(`${server}/earlybird.v1.WaitingRooms/${method}`, {
    method: "POST",
    headers: { "content-type": "application/json", authorization: `Bearer ${token}` },
    body: JSON.stringify(request),
  });
