// All performances with how their sale stands, long work with its progress, and what people did by hand.

import type { AdminCall } from "../../api/earlybird/v1/admin_pb.js";
import type { Performance, Venue } from "../../api/earlybird/v1/catalog_pb.js";
import { Job_State, type Job } from "../../api/earlybird/v1/jobs_pb.js";
import type { SeatCounts } from "../../api/earlybird/v1/seating_pb.js";
import { explain, readPages, sleep } from "../element/api";
import { h, update } from "../element/dom";
import { toSearchKey } from "../names";
import { toMs } from "../time";
import type { ConsoleApi } from "./api";
import { clock, count, day, reason, shorten, STATES, words } from "./format";
import { JobList } from "./jobs";

const REFRESH_MS = 3_000;
/** Counting the seats of a performance loads it, so only the next ones are counted. */
const COUNTED_MAX = 50;
/** How much is shown of what has been, and how much more with each press. */
const FIRST = { over: 5, jobs: 5, calls: 20 };
const MORE = 50;
/** The largest page of a list. */
const PAGE = 1000;

export interface Page {
  head: Element;
  main: Element;
}

export const brand = () => h("a", { class: "brand", href: "#/", "aria-label": words.allSales }, h("img", { src: "icon.svg", alt: "", width: 28, height: 28 }));

const PAGES = { "": words.sales, waitingRooms: words.waitingRooms, nodes: words.nodes };

/** What stands over the pages that are not about one performance. */
export const describeMenu = (page: keyof typeof PAGES, ...tools: HTMLElement[]) => [
  brand(), h("h1", { class: "spoken" }, PAGES[page]),
  h("nav", { "aria-label": words.pages }, Object.entries(PAGES).map(([name, text]) => h("a", { href: `#/${name}`, "aria-current": name === page && "page" }, text))),
  ...tools,
  h("a", { class: "language", href: `?language=${words.other}#/${page}`, lang: words.other }, words.otherName),
];

export async function openSales(api: ConsoleApi, { head, main }: Page, signal: AbortSignal) {
  const input = h("input", { type: "search", "aria-label": words.searchPerformances, placeholder: words.searchPerformances, autocomplete: "off", spellcheck: "false" }) as HTMLInputElement;
  update(head, describeMenu("", h("div", { class: "find", role: "search" }, input)));
  const work = new JobList(api);
  const shown = { ...FIRST };
  /** Draws the last loaded data, so typing in the search box sends no requests. */
  let render = (): void => {};
  input.addEventListener("input", () => render());
  main.addEventListener("click", event => {
    const list = (event.target as HTMLElement).dataset.more as keyof typeof shown | undefined;
    if (!list) return;
    shown[list] += MORE;
    void refresh();
  }, { signal });

  async function refresh() {
    try {
      const [performances, venues, jobs, { calls, nextPageToken }] = await Promise.all([
        readPages(pageToken => api.catalog.listPerformances({ pageSize: PAGE, pageToken }), page => page.performances),
        readPages(pageToken => api.catalog.listVenues({ pageSize: PAGE, pageToken }), page => page.venues),
        readPages(pageToken => api.jobs.listJobs({ pageSize: PAGE, pageToken }), page => page.jobs),
        api.admin.listAdminCalls({ pageSize: Math.min(shown.calls, PAGE) }),
      ]);
      const findMatches = () => sortOut(searchPerformances(performances, venues, input.value));
      const timeZones = new Map(venues.map(({ name, timeZone }) => [name, timeZone]));
      const next = findMatches().coming.slice(0, COUNTED_MAX);
      // Who cannot be counted at the moment is listed all the same.
      const counted = await Promise.allSettled(next.map(each => api.seating.getSeatMap({ performance: each.name })));
      if (signal.aborted) return;
      const counts = new Map(counted.map((each, index) => [next[index].name, each.status === "fulfilled" ? each.value.counts : undefined]));
      const ended = jobs.filter(hasEnded);
      const hidden = new Set(ended.slice(shown.jobs));
      work.show(jobs.filter(job => !hidden.has(job)));
      render = () => {
        const { coming, over } = findMatches();
        const isSearching = input.value.trim() !== "";
        const empty = h("p", { class: "empty", role: "status" }, isSearching && !over.length ? words.noMatches : words.nothingOnSale);
        update(main, [
          coming.length ? h("ul", { class: "shows", "data-key": "coming" }, coming.map(each => describe(each, timeZones, counts.get(each.name)))) : empty,
          ...(jobs.length && !isSearching ? [heading(words.longWork), work.element, more("jobs", words.earlierWork, hidden.size > 0)] : []),
          ...(over.length ? [heading(words.over), h("ul", { class: "shows", "data-key": "over" }, over.slice(0, shown.over).map(each => describe(each, timeZones))), more("over", words.earlierPerformances, over.length > shown.over)] : []),
          ...(isSearching ? [] : [
            heading(words.byHand),
            calls.length ? describeCalls(calls) : h("p", { class: "empty", "data-key": "no-calls" }, words.nothingYet),
            more("calls", words.earlierCalls, nextPageToken !== "" && shown.calls < PAGE),
          ]),
        ]);
      };
      render();
    } catch (error) {
      render = () => {};
      if (!signal.aborted) update(main, [h("p", { class: "empty", role: "alert" }, words.noAnswer(explain(error).message))]);
    }
  }
  while (!signal.aborted) {
    await refresh();
    await sleep(REFRESH_MS);
  }
}

const hasEnded = ({ state }: Job): boolean => state > Job_State.RUNNING;
const heading = (text: string) => h("h2", { "data-key": text }, text);
const more = (list: keyof typeof FIRST, text: string, isThere: boolean) =>
  h("p", { "data-key": `more-${list}`, hidden: !isThere }, h("button", { type: "button", "data-more": list }, text));

/** Keeps the performances whose name, id or venue contains every word of `text`. Ignores case and accents. */
function searchPerformances(performances: Performance[], venues: Venue[], text: string): Performance[] {
  const terms = toSearchKey(text).split(" ");
  const venueNames = new Map(venues.map(({ name, displayName }) => [name, displayName]));
  return performances.filter(({ name, displayName, venue }) => {
    const key = toSearchKey(`${displayName} ${shorten(name)} ${venueNames.get(venue) ?? ""}`);
    return terms.every(term => key.includes(term));
  });
}

/** What is sold or still to take place, the next one first and those without a date last; and what is over, the latest first. */
function sortOut(performances: Performance[]) {
  const startOf = ({ startTime }: Performance) => (startTime ? toMs(startTime) : Infinity);
  const endOf = ({ startTime, phases }: Performance) => Math.max(toMs(startTime), ...phases.map(phase => toMs(phase.closeTime)));
  const now = Date.now();
  return {
    coming: performances.filter(each => endOf(each) > now).sort((a, b) => startOf(a) - startOf(b)),
    over: performances.filter(each => endOf(each) <= now).sort((a, b) => endOf(b) - endOf(a)),
  };
}

function describeCalls(calls: AdminCall[]) {
  const rows = calls.map(call => h("tr", {}, h("td", {}, clock(call.callTime)), h("td", {}, call.caller || call.address), h("td", {}, h("b", {}, call.method.split("/").at(-1))),
    h("td", { class: "request" }, call.request), h("td", {}, call.outcome === "OK" ? words.done : reason(call.outcome))));
  return h("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": words.byHand, "data-key": "calls" },
    h("table", { class: "calls" }, h("thead", {}, h("tr", {}, [words.when, words.who, words.what, words.about, words.outcome].map(text => h("th", {}, text)))), h("tbody", {}, rows)));
}

/** `timeZones` are those of the venues, by name. */
function describe(performance: Performance, timeZones: Map<string, string>, counts?: SeatCounts) {
  const timeZone = timeZones.get(performance.venue);
  const numbers = counts && [counts.free, counts.held, counts.paying, counts.sold, counts.blocked];
  return h("li", { "data-key": performance.name }, h("a", { href: `#/${performance.name}` },
    h("b", {}, performance.displayName), h("span", {}, day(performance.startTime, timeZone)),
    h("strong", {}, counts ? words.sold(count(counts.sold)) : ""), h("span", { class: "state" }, nameState(performance, timeZone, counts)), numbers && describeBar(numbers)));
}

function nameState({ cancellation, pause, phases }: Performance, timeZone?: string, counts?: SeatCounts): string {
  if (cancellation) return words.cancelled;
  const [phase] = phases.filter(each => toMs(each.closeTime) > Date.now()).sort((a, b) => toMs(a.openTime) - toMs(b.openTime));
  if (!phase) return words.saleClosed;
  if (toMs(phase.openTime) > Date.now()) return words.opens(day(phase.openTime, timeZone));
  if (pause) return words.paused;
  if (!counts) return "";
  return counts.free ? words.left(count(counts.free)) : words.soldOut;
}

/** One bar for all seats, by the numbers of their states. */
export const describeBar = (counts: number[]) =>
  h("span", { class: "split", "aria-hidden": true, "data-key": "split" }, STATES.map(({ state, color }) => counts[state] > 0 && h("i", { "--color": `var(--${color})`, "--share": counts[state], "data-key": color })));
