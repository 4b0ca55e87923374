// Whether a scanner's pairing lasts until it is needed. The console and the scanner page both warn if it may not.

/** A door is needed for about this long after the start, for latecomers and the interval. */
export const DOOR_OPEN_MS = 4 * 3_600_000;
/** Safari deletes the data of a site that was not used for seven days. */
const SAFARI_KEEPS_MS = 7 * 86_400_000;

/** `startMs` is 0 for a performance without a start time, which gets no warning. */
export const expiresEarly = (startMs: number, expireMs: number): boolean => expireMs < startMs + DOOR_OPEN_MS && startMs > 0;

export const mayBeDeleted = (startMs: number, nowMs: number): boolean => startMs > nowMs + SAFARI_KEEPS_MS;
