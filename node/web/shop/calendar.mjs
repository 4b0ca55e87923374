// The date picker of a show with many dates: a calendar for each month, with a link for each start time.

import { html } from "./html.mjs";

/**
 * @import { Performance } from "@earlybird/sdk"
 * @typedef {{ language: string, timeZone: string }} Locale
 * @typedef {{ performance: Performance, venue?: { timeZone: string } }} ShowDate
 * @typedef {{ label: string, note: string, isClosed: boolean }} Status
 */

const DAY_MS = 86_400_000;
const A_SUNDAY_MS = Date.UTC(2023, 0, 1);

/**
 * The day and time of the start at the venue, such as `["2027-05-01", "19:30"]`. Empty if the performance has no date.
 * @type {(date: ShowDate, locale: Locale) => string[]}
 */
export function findLocalStart({ performance: { startTime }, venue }, { timeZone }) {
  if (!startTime) return [];
  // Swedish dates have the ISO form.
  return new Date(Number(startTime.seconds) * 1000).toLocaleString("sv", { dateStyle: "short", timeStyle: "short", timeZone: venue?.timeZone || timeZone }).split(" ");
}

/**
 * Weeks without a date are left out. The dates must have a start time, and be sorted by it.
 * @template {ShowDate} Item
 * @param {Locale} locale
 * @param {Item[]} dates
 * @param {(date: Item) => Status} describe
 */
export function calendar(locale, dates, describe) {
  const isKorean = locale.language === "ko";
  const firstWeekday = isKorean ? 0 : 1;
  /** @type {(ms: number, options: Intl.DateTimeFormatOptions) => string} */
  const format = (ms, options) => new Date(ms).toLocaleDateString(isKorean ? "ko" : "en-GB", { ...options, timeZone: "UTC" });
  /** @type {(ms: number) => string} */
  const nameMonth = ms => format(ms, { year: "numeric", month: "long" });
  /** @type {(startMs: number) => number[]} */
  const listWeek = startMs => Array.from({ length: 7 }, (_, day) => startMs + day * DAY_MS);
  const starts = dates.map(date => {
    const [day, time] = findLocalStart(date, locale);
    const dayMs = Date.parse(day);
    return { date, time, dayMs, month: nameMonth(dayMs), weekMs: dayMs - ((new Date(dayMs).getUTCDay() - firstWeekday + 7) % 7) * DAY_MS };
  });
  /** @type {(start: (typeof starts)[number]) => object} */
  const link = ({ date, time }) => {
    const { label, note, isClosed } = describe(date);
    return html`<a href="/${date.performance.name}" class="${isClosed && "closed"}" title="${label}">${time}${note && html` <small>${note}</small>`}<span class="spoken">, ${label}</span></a>`;
  };
  const weekdays = listWeek(A_SUNDAY_MS + firstWeekday * DAY_MS).map(ms => html`<th scope="col">${format(ms, { weekday: "short" })}</th>`);
  const months = [...new Set(starts.map(({ month }) => month))].map(month => {
    const ofMonth = starts.filter(start => start.month === month);
    /** @type {(ms: number) => object} */
    const cell = ms => html`<td>${nameMonth(ms) === month && html`<b>${new Date(ms).getUTCDate()}</b>${ofMonth.filter(({ dayMs }) => dayMs === ms).map(link)}`}</td>`;
    const weeks = [...new Set(ofMonth.map(({ weekMs }) => weekMs))].map(weekMs => html`<tr>${listWeek(weekMs).map(cell)}</tr>`);
    return html`<table><caption>${month}</caption><thead><tr>${weekdays}</tr></thead><tbody>${weeks}</tbody></table>`;
  });
  return html`<div class="calendar">${months}</div>`;
}
