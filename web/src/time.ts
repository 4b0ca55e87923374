/** A time or a duration of the API in milliseconds; 0 if there is none. */
export const toMs = (time?: { seconds: bigint; nanos: number }): number => (time ? Number(time.seconds) * 1000 + time.nanos / 1e6 : 0);

/** What the clocks of a time zone show at a time in milliseconds, as a field for times has it: `2026-11-14T19:00`. Without a zone, those of the browser. */
export const toLocal = (ms: number, timeZone?: string): string =>
  // Swedish writes times in this order.
  new Date(ms).toLocaleString("sv", { dateStyle: "short", timeStyle: "short", timeZone }).replace(" ", "T");

const DAY_MS = 86_400_000;

/** The time in milliseconds at which the clocks of a time zone show this: the earlier one if they show it twice, and null if they skip it. */
export function fromLocal(text: string, timeZone?: string): number | null {
  const wanted = Date.parse(`${text}Z`);
  // The zone's offset from UTC is that of the day before, or that of the day after. The first is the larger when clocks go back.
  const candidates = [wanted - DAY_MS, wanted + DAY_MS].map(ms => wanted - (Date.parse(`${toLocal(ms, timeZone)}Z`) - ms));
  return candidates.find(ms => toLocal(ms, timeZone) === text) ?? null;
}
