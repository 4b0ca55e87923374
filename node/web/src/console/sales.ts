// The first page: today's dates and takings, what needs attention, and all other performances with how their sale stands.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { Performance, Venue } from "../../api/earlybird/v1/catalog_pb.js";
import type { SeatCounts } from "../../api/earlybird/v1/seating_pb.js";
import { explain, readPages, sleep } from "../element/api";
import { h, update } from "../element/dom";
import { toSearchKey } from "../names";
import { toLocal, toMs } from "../time";
import { type ConsoleApi, TOKEN_KEY } from "./api";
import { caller } from "./caller";
import { button } from "./controls";
import { ballotWords, count, counterWords, day, doorWords, officeWords, setUpWords, shorten, STATES, words } from "./format";
import { listVenues } from "./takings-of-days";
import { Today } from "./today";

const REFRESH_MS = 3_000;
/** Counting the seats of a performance loads it, so only the next ones are counted. */
const COUNTED_MAX = 50;
/** How many past performances are shown, and how many more with each press. */
const OVER = { first: 5, more: 50 };
/** How many days the list reaches back. It takes the next span while it has too few past performances, and the last one for a search. */
const DAYS_BACK = [7, 60, 400, Infinity];
/** The largest page of a list. */
const PAGE = 1000;

export interface Page {
  head: Element;
  main: Element;
}

export const brand = () => h("a", { class: "brand", href: "#/", "aria-label": words.allSales }, h("img", { src: "icon.svg", alt: "", width: 28, height: 28 }));

const PAGES = {
  "": [words.sales, "isCashier"], "cash-up": [officeWords.cashUp, "isCashier"], staff: [officeWords.staff, "isAdmin"], waitingRooms: [words.waitingRooms, "isAdmin"],
  ballots: [ballotWords.ballots, "isAdmin"], activity: [officeWords.activity, "isOperator"], nodes: [words.nodes, "isOperator"],
} as const;

/** What stands over the pages that are not about one performance. */
export const describeMenu = (page: keyof typeof PAGES, ...tools: HTMLElement[]) => [
  brand(), h("h1", { class: "spoken" }, PAGES[page][0]),
  h("nav", { "aria-label": words.pages }, Object.entries(PAGES).map(([name, [text, right]]) => caller[right] && h("a", { href: `#/${name}`, "aria-current": name === page && "page" }, text))),
  ...tools,
  h("a", { class: "language", href: `?language=${words.other}#/${page}`, lang: words.other }, words.otherName),
  ...(caller.subject ? [createSignOut()] : []),
];

function createSignOut(): HTMLElement {
  const element = button("sign-out", officeWords.signOut, { title: caller.subject });
  element.addEventListener("click", () => {
    sessionStorage.removeItem(TOKEN_KEY);
    location.reload();
  });
  return element;
}

export async function openSales(api: ConsoleApi, { head, main }: Page, signal: AbortSignal) {
  const input = h("input", { type: "search", "aria-label": words.searchPerformances, placeholder: words.searchPerformances, autocomplete: "off", spellcheck: "false" }) as HTMLInputElement;
  update(head, describeMenu("", h("div", { class: "find", role: "search" }, input)));
  const today = new Today(api);
  let shownOver = OVER.first;
  let span = 0;
  let hasAll = false;
  /** Draws the last loaded data, so only the first letter of a search sends requests. */
  let render = (): void => {};
  let wake = (): void => {};
  input.addEventListener("input", () => {
    render();
    if (!hasAll) wake();
  });
  main.addEventListener("click", event => {
    if (!(event.target as HTMLElement).dataset.more) return;
    shownOver += OVER.more;
    render();
    wake();
  }, { signal });

  async function listPerformances(): Promise<Performance[]> {
    for (; ; span++) {
      const days = input.value.trim() ? Infinity : DAYS_BACK[span];
      const fromTime = timestampFromMs(Math.max(0, Date.now() - days * 86_400_000));
      const listed = await readPages(pageToken => api.catalog.listPerformances({ pageSize: PAGE, pageToken, fromTime }), page => page.performances);
      hasAll = days === Infinity;
      // Those of today are not listed as past ones.
      if (hasAll || listed.filter(each => endOf(each) < Date.now() - 86_400_000).length > shownOver) return listed;
    }
  }

  async function refresh() {
    try {
      const [performances, venues] = await Promise.all([listPerformances(), listVenues(api)]);
      void today.refresh(performances, venues);
      const timeZones = new Map(venues.map(({ name, timeZone }) => [name, timeZone]));
      const findMatches = () => sortOut(searchPerformances(performances, venues, input.value), timeZones);
      const matches = findMatches();
      const next = [...matches.ofToday, ...matches.coming].slice(0, COUNTED_MAX);
      // Who cannot be counted at the moment is listed all the same.
      const counted = await Promise.allSettled(next.map(each => api.seating.getSeatMap({ performance: each.name })));
      if (signal.aborted) return;
      const counts = new Map(counted.map((each, index) => [next[index].name, each.status === "fulfilled" ? each.value.counts : undefined]));
      const list = (key: string, listed: Performance[]): HTMLElement =>
        h("ul", { class: "shows", "data-key": key, hidden: !listed.length }, listed.map(each => describe(each, timeZones, counts.get(each.name), key === "today")));
      render = () => {
        const { ofToday, coming, over } = findMatches();
        const isSearching = input.value.trim() !== "";
        const empty = h("p", { class: "empty", role: "status" }, isSearching && !over.length && !ofToday.length ? words.noMatches : words.nothingOnSale);
        const create = caller.isAdmin && h("a", { class: "door", href: "#/new-show" }, setUpWords.newShow);
        update(main, [
          ...(isSearching ? [] : [heading(officeWords.today), today.takings]), list("today", ofToday), ...(isSearching ? [] : [today.attention]),
          h("div", { class: "heading", "data-key": "upcoming" }, h("h2", {}, officeWords.upcoming), create), coming.length ? list("coming", coming) : empty,
          ...(over.length ? [heading(words.over), list("over", over.slice(0, shownOver)), describeMore("over", words.earlierPerformances, over.length > shownOver)] : []),
        ]);
      };
      render();
    } catch (error) {
      render = () => {};
      if (!signal.aborted) update(main, [h("p", { class: "empty", role: "alert" }, words.noAnswer(explain(error).message))]);
    }
  }

  while (!signal.aborted) {
    const woken = new Promise<void>(resolve => {
      wake = resolve;
    });
    await refresh();
    await Promise.race([sleep(REFRESH_MS), woken]);
  }
}

export const heading = (text: string) => h("h2", { "data-key": text }, text);
export const describeMore = (list: string, text: string, isThere: boolean) =>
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

const endOf = ({ startTime, phases }: Performance) => Math.max(toMs(startTime), ...phases.map(phase => toMs(phase.closeTime)));

/** What starts today at its venue; what is sold or still to take place, the next one first and those without a date last; and what is over, the latest first. */
function sortOut(all: Performance[], timeZones: Map<string, string>) {
  const startOf = ({ startTime }: Performance) => (startTime ? toMs(startTime) : Infinity);
  const now = Date.now();
  const isToday = ({ startTime, venue }: Performance): boolean =>
    Math.abs(toMs(startTime) - now) < 2 * 86_400_000 && new Set([toMs(startTime), now].map(ms => toLocal(ms, timeZones.get(venue) || undefined).slice(0, 10))).size === 1;
  const performances = all.filter(each => !isToday(each));
  return {
    ofToday: all.filter(isToday).sort((a, b) => startOf(a) - startOf(b)),
    coming: performances.filter(each => endOf(each) > now).sort((a, b) => startOf(a) - startOf(b)),
    over: performances.filter(each => endOf(each) <= now).sort((a, b) => endOf(b) - endOf(a)),
  };
}

/** `timeZones` are those of the venues, by name. */
function describe(performance: Performance, timeZones: Map<string, string>, counts: SeatCounts | undefined, isToday: boolean) {
  const timeZone = timeZones.get(performance.venue);
  const numbers = counts && [counts.free, counts.held, counts.paying, counts.sold, counts.blocked];
  return h("li", { "data-key": performance.name }, h("a", { href: `#/${performance.name}` },
    h("b", {}, performance.displayName), h("span", {}, day(performance.startTime, timeZone)),
    h("strong", {}, counts ? words.sold(count(counts.sold)) : ""), h("span", { class: "state" }, nameState(performance, timeZone, counts)), numbers && describeBar(numbers)),
    isToday && h("div", { class: "acts" },
      h("a", { class: "door", href: `#/${performance.name}/box-office` }, counterWords.title), h("a", { class: "door", href: `#/${performance.name}/door` }, doorWords.title)));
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
