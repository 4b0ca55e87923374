// One performance as its sale happens: left the hall, right the numbers.

import type { SalePhase } from "../../api/earlybird/v1/catalog_pb.js";
import type { ClusterView } from "../../api/earlybird/v1/cluster_pb.js";
import { Allotments } from "../element/allotments";
import { explain, sleep } from "../element/api";
import { h, update } from "../element/dom";
import { Sale } from "../element/sale";
import { SeatMap } from "../map/seat-map";
import { SeatState } from "../seat-state";
import { toMs } from "../time";
import { DEMAND } from "../tokens";
import type { ConsoleApi } from "./api";
import { caller } from "./caller";
import { Cancellation } from "./cancellation";
import { button, onPress } from "./controls";
import { createDateCopy } from "./date-copy";
import { Demand } from "./demand";
import { Desk } from "./desk";
import { ALLOTTED, count, counterWords, day, doorWords, duration, money, officeWords, reason, roomWords, setTimeZone, shorten, STATES, words } from "./format";
import { createSkin, lookOf, LOOKS, stateOf, type Look } from "./looks";
import { followRates, type Rates } from "./meters";
import { Pause } from "./pause";
import { createPostponement } from "./postponement";
import { brand, describeBar, type Page } from "./sales";
import { Strips } from "./strips";
import { Takings } from "./takings";
import { Terms } from "./terms";

const CLUSTER_MS = 2_000;
const dark = matchMedia("(prefers-color-scheme: dark)");
const scheme = () => (dark.matches ? "dark" : "light");

export async function openShow(api: ConsoleApi, name: string, { head, main }: Page, signal: AbortSignal) {
  let sale: Sale;
  try {
    sale = await Sale.load(api.buyers, name, null, signal);
  } catch (error) {
    if (signal.aborted) return;
    update(head, [brand()]);
    return update(main, [h("p", { class: "empty", role: "alert" }, explain(error).message)]);
  }
  if (signal.aborted) return;
  setTimeZone(sale.venue.timeZone);
  const { hall, performance } = sale;
  const host = h("div", { class: "hall", "data-key": "hall" });
  const tools = h("div", { class: "tools", "data-key": "tools" });
  const numbers = h("div", { "data-key": "numbers" });
  const side = h("section", { "data-key": "side" }, numbers);
  const takings = new Takings(api, name, signal);
  const desk = new Desk(api, sale, signal, seats => {
    if (seats.length) map.showSeat(seats[seats.length >> 1]);
    map.redraw();
  });
  const cancellation = new Cancellation(api, sale, takings, signal);
  side.prepend(cancellation.band, desk.element);
  const pause = new Pause(api, sale);
  const terms = new Terms(api, sale);
  const [postponement, copy] = [createPostponement(api, sale), createDateCopy(api, sale)];
  const technical = h("div", { hidden: true });
  const toggle = button("technical", officeWords.showTechnical, { "aria-expanded": "false", class: "plain-link" });
  const togglePart = h("p", {}, toggle);
  numbers.className = "brief";
  onPress(togglePart, () => {
    technical.hidden = numbers.classList.toggle("brief");
    toggle.textContent = technical.hidden ? officeWords.showTechnical : officeWords.hideTechnical;
    toggle.setAttribute("aria-expanded", String(!technical.hidden));
  });
  const settlement = h("a", { class: "door", href: `#/${name}/settlement` }, officeWords.settlement);
  side.append(togglePart, technical, h("div", { class: "manage" }, settlement, terms.element, copy, postponement), cancellation.door);
  const strips = new Strips();
  /** Its name and times may change. */
  const showPerformance = () => {
    const { displayName, startTime, phases } = sale.performance;
    update(head, [brand(), h("h1", {}, displayName, h("span", {}, day(startTime))), desk.search, desk.ordersButton, h("a", { class: "door", href: `#/${name}/box-office` }, counterWords.title),
      h("a", { class: "door", href: `#/${name}/door` }, doorWords.title), describeRoomLink(phases), pause.door]);
    copy.hidden = !startTime;
    strips.openings = phases.map(phase => ({ at: toMs(phase.openTime), name: phase.grades.length ? words.members : words.everyone }));
  };
  showPerformance();
  update(main, [pause.band, h("div", { class: "left", "data-key": "left" }, tools, host), side]);

  let look: Look = "state";
  let demand = new Demand();
  const looks = new Uint8Array(hall.count);
  const repaint = (seats: number[] | null) => {
    // New prices may need further colours.
    if (!seats) map.skin = createSkin(scheme(), sale);
    for (const seat of seats ?? looks.keys()) looks[seat] = lookOf(look, sale, demand, seat);
    map.update(seats);
  };
  const map = new SeatMap(host, {
    hall, looks, skin: createSkin(scheme(), sale), inset: [12, 24, 24, 24], labels: {},
    drawOver: (pen, shown) => {
      for (const seat of desk.seats) if (seat < hall.seated) ring(pen(), shown.locate(seat), Math.max(12, hall.pitch * shown.view.scale * 0.72), shown.skin.ink);
      return false;
    },
    on: { press: seat => desk.showPlace(seat), openBlock: block => map.showBlock(block), point: () => {}, move: () => {} },
  });
  repaint(null);
  pause.render();
  const showTools = () => {
    const buttons = LOOKS.map(each => h("button", { type: "button", "data-look": each, "aria-pressed": String(each === look) }, words.looks[each]));
    update(tools, [h("div", { class: "choice" }, buttons), ...(look === "demand" ? [demand.describe(DEMAND[scheme()].colors)] : []), h("button", { type: "button", class: "whole" }, words.wholeHall)]);
  };
  /** How the sale goes; how often each seat was asked for is told only while somebody looks at it. */
  const readFigures = async () => {
    const showRequests = look === "demand";
    const figures = await api.admin.getSaleFigures({ performance: name, showRequests });
    if (showRequests && look === "demand") {
      demand = new Demand(figures.requests);
      const changed: number[] = [];
      looks.forEach((shown, seat) => shown !== lookOf(look, sale, demand, seat) && changed.push(seat));
      if (changed.length) repaint(changed);
      showTools();
    }
    return figures;
  };
  tools.addEventListener("click", event => {
    const pressed = event.target as HTMLElement;
    if (pressed.className === "whole") return map.showHall();
    const chosen = LOOKS.find(each => each === pressed.dataset.look);
    if (!chosen) return;
    look = chosen;
    showTools();
    repaint(null);
    if (look === "demand") readFigures().catch(() => {});
  });
  showTools();
  const restyle = () => {
    map.skin = createSkin(scheme(), sale);
    showTools();
  };
  dark.addEventListener("change", restyle);
  signal.addEventListener("abort", () => {
    dark.removeEventListener("change", restyle);
    map.close();
  });

  let cluster: { view: ClusterView; owner: string } | null = null;
  if (caller.isOperator) void followCluster(api, name, signal, found => (cluster = found));
  // The stream shows the free seats of allotments as blocked.
  const allotments = new Allotments(api.buyers, sale, { buyerId: "", accessCode: "", id: null }, {
    seats: seats => repaint([...seats, ...sale.allotments.flatMap(each => each.freeSeats)]), fail: () => {},
  });
  await allotments.read();
  if (signal.aborted) return;
  /** Negative while it is not known. */
  let soldBefore = -1;
  void followRates(readFigures, signal, rates => {
    const byCategory = countStates(sale);
    const totals = STATES.map((_, state) => byCategory.reduce((sum, counts) => sum + counts[state], 0));
    const refused = [...rates.refused.values()].reduce((sum, rate) => sum + rate, 0);
    const sold = soldBefore < 0 ? 0 : Math.max(0, totals[SeatState.SOLD] - soldBefore);
    soldBefore = totals[SeatState.SOLD];
    desk.render();
    pause.render();
    allotments.tick();
    terms.element.hidden = sale.isCancelled;
    postponement.hidden = sale.isCancelled || !sale.performance.startTime;
    strips.add([
      { name: words.states.SOLD, values: [sold], text: count(sold), unit: words.aSecond, isFilled: true },
      { name: words.refused, values: [refused], text: count(refused), unit: words.aSecond, isFilled: true },
      { name: words.inLine, values: [rates.waiting], text: count(rates.waiting), unit: words.people(rates.waiting) },
      { name: words.answeredIn, values: [rates.medianMs, rates.p99Ms], text: rates.medianMs === null ? "–" : formatMs(rates.medianMs), unit: rates.p99Ms === null ? "" : words.slowest(formatMs(rates.p99Ms)), isRatio: true },
      { name: words.moneyKept, values: [takings.total === null ? null : Number(takings.total)], text: takings.total === null ? "–" : money(takings.total, performance.currencyCode), unit: "", isFilled: true },
    ]);
    update(numbers, [describePlaces(totals), strips.element, describePrices(sale, takings, byCategory), ...(takings.isMixed ? takings.describe(sale) : [])]);
    update(technical, [describeRefusals(rates), ...(cluster ? [describeNodes(cluster)] : [])]);
  });
  const failure = await sale.follow(signal, seats => {
    // New terms may come when another page is open.
    if (signal.aborted) return;
    repaint(seats);
    pause.render();
    if (seats) return;
    showPerformance();
    // The map has begun anew: what was sold before was not sold in this second.
    soldBefore = -1;
  });
  if (failure && !signal.aborted) update(numbers, [h("p", { class: "empty", role: "alert" }, failure.message)]);
}

/** Links to the waiting room of the current or next phase that has one, or else of the last. */
function describeRoomLink(phases: SalePhase[]): HTMLElement {
  const withRoom = phases.filter(phase => phase.waitingRoom).sort((a, b) => toMs(a.openTime) - toMs(b.openTime));
  const phase = withRoom.find(each => toMs(each.closeTime) > Date.now()) ?? withRoom.at(-1);
  return h("a", { class: "door", href: phase && `#/${phase.waitingRoom}`, hidden: !phase }, roomWords.room);
}

const formatMs = (ms: number): string => (ms < 10 ? ms.toFixed(1) : count(ms));

function ring(context: CanvasRenderingContext2D, [x, y]: [number, number], radius: number, color: string) {
  context.strokeStyle = color;
  context.lineWidth = 2.5;
  context.beginPath();
  context.arc(x, y, radius, 0, 7);
  context.stroke();
}

/** For each category, how many of its seats are in each state. */
function countStates(sale: Sale): number[][] {
  const counts = sale.prices.map(() => STATES.map(() => 0));
  for (const [seat, category] of sale.hall.category.entries()) counts[category][stateOf(sale, seat)]++;
  return counts;
}

async function followCluster(api: ConsoleApi, performance: string, signal: AbortSignal, onView: (found: { view: ClusterView; owner: string }) => void) {
  while (!signal.aborted) {
    const found = await Promise.all([api.cluster.getCluster({}), api.cluster.getRouting({ performance })]).catch(() => null);
    if (found) onView({ view: found[0], owner: found[1].node });
    await sleep(CLUSTER_MS);
  }
}

const describePlaces = (totals: number[]) =>
  h("div", { class: "places", "data-key": "places" }, describeBar(totals),
    h("dl", {}, STATES.filter(({ state }) => state !== ALLOTTED || totals[state] > 0).map(({ state, name, color }) => h("div", {}, h("dt", { "--color": `var(--${color})` }, name), h("dd", {}, count(totals[state]))))));

const head = (...names: string[]) => h("thead", {}, h("tr", {}, names.map(name => h(name ? "th" : "td", {}, name))));

function describePrices({ prices, performance }: Sale, takings: Takings, byCategory: number[][]) {
  const rows = prices.map(({ category }, index) => {
    const counts = byCategory[index];
    const taken = takings.total === null ? "–" : money(takings.byCategory.get(category) ?? 0, performance.currencyCode);
    return h("tr", {}, h("td", {}, h("b", {}, category)), h("td", { class: "wide" }, describeBar(counts)), h("td", {}, count(counts[SeatState.SOLD])), h("td", {}, count(counts[SeatState.FREE])), h("td", {}, taken));
  });
  return h("table", { "data-key": "prices" }, head(words.price, "", words.states.SOLD, words.seatsLeft, words.money), h("tbody", {}, rows));
}

function describeRefusals({ refused }: Rates) {
  const reasons = [...refused].sort(([, a], [, b]) => b - a).slice(0, 5);
  const rows = reasons.map(([name, rate]) => h("tr", {}, h("td", {}, reason(name)), h("td", {}, count(rate))));
  return h("table", { "data-key": "refused" }, head(words.refusedBecause, words.aSecond), h("tbody", {}, rows.length ? rows : h("tr", {}, h("td", {}, words.nobodyRefused), h("td", {}))));
}

function describeNodes(cluster: { view: ClusterView; owner: string } | null) {
  const rows = cluster?.view.nodes.map(node => h("tr", {},
    h("td", {}, h("b", {}, shorten(node.name)), node.name === cluster.owner && h("span", {}, words.sellsThis), node.suspected && h("span", { class: "danger" }, ` ${words.silent}`)),
    h("td", {}, count(node.commandsPerS)), h("td", {}, count(node.performancesActive)), h("td", {}, duration(node.leaseRemaining))));
  return h("table", { "data-key": "nodes" }, head(words.node, words.commands, words.inMemory, words.leaseLeft), h("tbody", {}, rows ?? []));
}
