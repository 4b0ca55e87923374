// `<earlybird-seat-map>`: see docs/api/seat-map.md for its attributes, events and parts.
//
//   api.ts ──► sale.ts, buyer.ts ──► panel.ts, notices.ts, list.ts ──► dom.ts    what there is, in words
//                                └─► looks.ts, marks.ts ──► ../map/              and on the canvas

import { isStanding } from "../hall/standing";
import { SeatMap } from "../map/seat-map";
import { SeatState } from "../seat-state";
import { readTheme, spreadPrices, THEMES } from "../tokens";
import { Allotments } from "./allotments";
import { connect, createTransport, sleep, type Failure } from "./api";
import { describeBar, describeZoom } from "./bar";
import { Buyer, type Notice } from "./buyer";
import { namePartner } from "./companions";
import type { SeatMapAttributes, SeatMapElement, SeatMapEventMap } from "./contract";
import { nameLeftInBlock } from "./counts";
import { colorOf, money, nameSeat, nameState, partyOf, seatsMaxOf, type PanelState } from "./describe";
import { h, update } from "./dom";
import { describeList } from "./list";
import { createSkin, lookOf, setLooks, styleStanding } from "./looks";
import { pressKey } from "./keyboard";
import { drawMarks, type Spot } from "./marks";
import { Overview } from "./overview";
import { describePanel, tickClocks } from "./panel";
import { Sale } from "./sale";
import { Speech } from "./speech";
import { findAreaOfCategory } from "./standing";
import { Streams } from "./streams";
import { getStyleSheet } from "./style";
import { showTip } from "./tip";
import { TokenRequests } from "./token-requests";
import { formatSpan, readWords, type Language, type Words } from "./words";

/** How often counts and lists are brought up to date. Seats on the map change at once. */
const PANEL_MS = 250;
/** To paint 50,000 seats takes some milliseconds, and nobody looks at the small hall for the last change. */
const OVERVIEW_MS = 1_000;
/** One press of the buttons on the map. */
const ZOOM = 1.8;
/** A call without an answer is sent again after so long. */
const CALL_MS_MAX = 10_000;

/** A token that says nothing else is good for so many seconds: `browsers.session_ttl`, if it is not set. */
const TOKEN_LASTS_S = 600;
/** The part of that time after which the page is asked for the next one. */
const RENEWED_AT = 0.8;

/** A hall that is not there by then may never come, and the author of the page is told what to look at. */
const LOADING_MS = 5_000;

const NOWHERE: Spot = { seat: -1, block: -1 };

/** An object, so that the compiler reports a missing attribute. `token-lasts` and `claims` are read when they are needed. */
const OBSERVED: Record<Exclude<keyof SeatMapAttributes, "token-lasts" | "claims">, true> = {
  server: true, performance: true, buyer: true, lang: true, theme: true, "time-zone": true, token: true,
  "access-code": true, allotment: true, mode: true, "pick-max": true, "pick-prices": true, texts: true, counts: true,
};

/** Server-side rendering has no `HTMLElement`. There the class is declared, but never used. */
const BaseElement: typeof HTMLElement = globalThis.HTMLElement ?? Object;

export class EarlybirdSeatMap extends BaseElement implements SeatMapElement {
  static readonly observedAttributes = Object.keys(OBSERVED);

  /** Narrowed, so that the element can read only the attributes that its types declare. */
  declare getAttribute: SeatMapElement["getAttribute"];

  private readonly root = this.attachShadow({ mode: "open" });
  private readonly bar = h("div", { class: "bar", part: "bar" });
  private readonly host = h("div", { class: "map", part: "map" });
  private readonly list = h("div", { class: "list", part: "list", hidden: true });
  private readonly panel = h("div", { class: "panel", part: "panel" });
  private readonly tip = h("div", { class: "tip", part: "tip", hidden: true });
  private readonly zoom = h("div", { class: "zoom" });
  private readonly message = h("p", { class: "message" });
  private readonly speech = new Speech();
  private readonly dark = matchMedia("(prefers-color-scheme: dark)");
  private stop: AbortController | null = null;
  private map: SeatMap | null = null;
  private overview: Overview | null = null;
  private state: PanelState | null = null;
  private streams: Streams | null = null;
  private allotments: Allotments | null = null;
  /** The selection that `earlybird-pick` last told, joined by commas. */
  private picked = "";
  /** The notice at the last change, so that each refusal fires one event. */
  private notice: Notice | null = null;
  private looks = new Uint8Array();
  private pointed = NOWHERE;
  private reached = NOWHERE;
  private isList = false;
  private openBlock = 0;
  private isStale = false;
  /** Whether the map has moved since `openBlock` was chosen. */
  private hasMoved = false;
  /** Whether it has to begin anew with the next token. */
  private hasFailed = false;
  /** Not `theme`: frameworks would set a property of that name instead of the attribute. */
  private palette = THEMES.light;
  private tokenAt = 0;
  private readonly tokenRequests = new TokenRequests(() => this.tell("earlybird-token", {}), failure => this.showFailure(failure));

  constructor() {
    super();
    this.root.adoptedStyleSheets = [getStyleSheet()];
    this.root.append(h("div", { class: "frame" }, this.bar, this.host, this.list, h("div", { class: "side" }, h("slot", { name: "head" }), this.panel)), this.speech.element);
    this.root.addEventListener("click", event => this.run(event));
    this.list.addEventListener("change", event => {
      this.openBlock = Number((event.target as HTMLSelectElement).value);
      this.render();
    });
  }

  connectedCallback() {
    this.dark.addEventListener("change", this.restyle);
    this.tokenRequests.forgive();
    this.restart();
  }

  disconnectedCallback() {
    this.dark.removeEventListener("change", this.restyle);
    this.tokenRequests.stop();
    this.close();
  }

  attributeChangedCallback(name: keyof typeof OBSERVED, before: string | null, after: string | null) {
    if (before === after) return;
    if (name === "token") {
      this.tokenAt = performance.now();
      this.tokenRequests.stop();
    }
    if (name === "buyer" || name === "performance") this.tokenRequests.forgive();
    if (!this.isConnected) return;
    if (name === "theme" || name === "lang" || name === "texts") this.restyle();
    // The first token does not wait for the next try.
    else if (name !== "token" || this.hasFailed || (before === null && !this.state)) this.restart();
    // What is open goes on with the new token, before the old one is over.
    else this.streams?.resume();
  }

  /** Reads anew what the buyer has. Call it after a payment. */
  async refresh() {
    await this.state?.buyer?.refresh();
  }

  private get language(): Language {
    const language = this.closest("[lang]")?.getAttribute("lang") ?? navigator.language;
    return language.startsWith("ko") ? "ko" : "en";
  }

  private get words(): Words {
    return readWords(this.language, this.getAttribute("texts") ?? "", this.closest("[lang]")?.getAttribute("lang") || undefined);
  }

  private applyTheme() {
    const theme = this.getAttribute("theme") ?? (this.dark.matches ? "dark" : "light");
    this.dataset.theme = theme;
    // At an element that the page's rules do not reach: a transition would delay the colours that are tried on it.
    this.palette = readTheme(this.speech.element);
  }

  private restart() {
    this.close();
    // Several attributes may change at once.
    const stop = (this.stop = new AbortController());
    queueMicrotask(() => {
      if (!stop.signal.aborted) void this.start(stop.signal);
    });
  }

  private close() {
    this.stop?.abort();
    this.streams?.close();
    this.hasFailed = false;
    this.map?.close();
    this.map = this.overview = this.state = this.streams = this.allotments = null;
    this.pointed = this.reached = NOWHERE;
    this.openBlock = 0;
    this.speech.clear();
    for (const part of [this.panel, this.bar, this.host, this.list]) update(part, []);
    [this.host.hidden, this.list.hidden] = [false, true];
  }

  private async start(signal: AbortSignal) {
    this.applyTheme();
    const words = this.words;
    const performance = this.getAttribute("performance");
    if (!performance) return this.tokenRequests.stop();
    update(this.host, [this.message]);
    this.message.textContent = words.loading;
    const server = this.getAttribute("server") ?? location.origin;
    const api = connect(createTransport(server, {
      read: () => this.getAttribute("token"),
      refused: (token, failure) => signal.aborted || token !== this.getAttribute("token") || this.tokenRequests.replace(failure),
      denied: (token, failure) => signal.aborted || this.replaceForeignToken(token, failure),
    }, CALL_MS_MAX));
    let delayText = words.stillLoading;
    const slow = setTimeout(() => {
      // The first picture is public, so it also loads on an origin that may make no call.
      if (this.state ? this.state.sale.liveSince < Infinity || document.hidden : this.message.textContent !== words.loading) return;
      this.message.textContent = delayText;
      console.warn(`earlybird-seat-map: not connected. Check that ${server} is reachable, its browsers.origins lists ${location.origin} (CORS), and the page sets "token" on the "earlybird-token" event.`);
    }, LOADING_MS);
    signal.addEventListener("abort", () => clearTimeout(slow));
    try {
      const sale = await Sale.load(api, performance, server, signal, ({ reason }) => {
        const isShown = this.message.textContent === delayText;
        // A browser does not tell a page whether the network or CORS made a call fail.
        delayText = reason ? words.stillLoading : words.unreachable;
        if (isShown) this.message.textContent = delayText;
      });
      if (signal.aborted) return;
      const id = this.getAttribute("buyer");
      const accessCode = this.getAttribute("access-code") ?? "";
      const pickMax = this.getAttribute("mode") === "pick" ? Math.max(0, Math.floor(Number(this.getAttribute("pick-max")))) || seatsMaxOf(sale) : 0;
      sale.deriveStates(this.getAttribute("pick-prices")?.split(" ").map(Number));
      const buyer = id ? new Buyer(api, sale, id, () => this.changed(), { accessCode, pickMax }) : null;
      const area = sale.hall.seated ? -1 : Math.max(0, sale.freeOfBlock.findIndex(free => free > 0));
      this.state = { sale, buyer, words, language: this.language, timeZone: this.getAttribute("time-zone") ?? "", countsFew: this.getAttribute("counts") === "few", colors: [], party: 2, category: -1, area, asked: -1, openRow: -1, isOffline: false, hasPicture: false };
      this.open(this.state);
      this.tellPicked();
      this.allotments = buyer && new Allotments(api, sale, { buyerId: buyer.id, accessCode, id: this.getAttribute("allotment") || (pickMax ? "" : null) }, {
        seats: seats => signal.aborted || this.follow(seats),
        fail: failure => signal.aborted || buyer.report(failure),
      });
      this.allotments?.tick();
      const clocks = setInterval(() => this.tick(), PANEL_MS);
      signal.addEventListener("abort", () => clearInterval(clocks));
      // Lets the browser paint first. Not by waiting for a frame: a hidden page gets none.
      await sleep(0);
      if (signal.aborted) return;
      this.streams = new Streams(sale, buyer, { seats: seats => this.follow(seats), fail: failure => signal.aborted || this.fail(failure) }, this.getAttribute("claims") === "none");
      this.removeAttribute("claims");
    } catch (error) {
      if (!signal.aborted) this.fail(error as Failure);
    }
  }

  /** A call had a token for another buyer or performance. All begins anew with the next token, which may be there already. */
  private replaceForeignToken(token: string, failure: Failure) {
    if (token !== this.getAttribute("token")) return this.restart();
    this.hasFailed = true;
    this.tokenRequests.replace(failure);
  }

  /** Asks for the next token while the present one is still good. */
  private renewToken() {
    const token = this.getAttribute("token");
    const lastsMs = 1_000 * (Number(this.getAttribute("token-lasts")) || TOKEN_LASTS_S);
    if (token && performance.now() > this.tokenAt + lastsMs * RENEWED_AT) this.tokenRequests.renew();
  }

  private fail(failure: Failure) {
    this.hasFailed ||= !this.map;
    // That is an error only if the next tokens are no better.
    if (failure.reason !== "PERMISSION_DENIED" || !this.hasAttribute("token")) this.showFailure(failure);
  }

  private showFailure({ reason, message }: Failure) {
    if (!this.map) this.message.textContent = this.words.failures[reason] ?? this.words.failed;
    this.tell("earlybird-error", { reason, message });
  }

  private tell<Name extends keyof SeatMapEventMap>(name: Name, detail: SeatMapEventMap[Name]["detail"]) {
    this.dispatchEvent(new CustomEvent(name, { detail, bubbles: true, composed: true }));
  }

  private open(state: PanelState) {
    const { sale } = state;
    this.looks = new Uint8Array(sale.hall.count);
    setLooks(this.looks, sale, -1);
    update(this.host, []);
    this.map = new SeatMap(this.host, {
      hall: sale.hall,
      looks: this.looks,
      skin: this.createSkin(state),
      labels: { freeOfBlock: sale.freeOfBlock },
      drawOver: (pen, map, now) => {
        const marks = { hall: sale.hall, theme: this.palette, buyer: state.buyer, pointed: this.pointed, reached: this.reached };
        return drawMarks(pen, map, marks, now);
      },
      on: {
        press: seat => this.press(seat),
        openBlock: block => this.showBlock(block),
        point: (seat, block) => this.point(seat, block),
        move: () => {
          this.tip.hidden ||= true;
          this.overview?.follow();
          this.isStale = this.hasMoved = true;
        },
      },
    });
    this.overview = new Overview(this.map, sale.hall, this.looks);
    this.host.append(this.overview.element, this.zoom, this.tip);
    const { surface } = this.map;
    surface.tabIndex = 0;
    surface.setAttribute("role", "application");
    surface.addEventListener("keydown", event => this.pressKey(event));
    surface.addEventListener("focus", () => surface.matches(":focus-visible") && this.reach({ seat: -1, block: this.openBlock }));
    surface.addEventListener("blur", () => this.reach(NOWHERE));
    this.render();
    requestAnimationFrame(() => setTimeout(() => {
      state.hasPicture = true;
      this.render();
    }));
  }

  private createSkin(state: PanelState) {
    const prices = spreadPrices(this.palette, state.sale.colors);
    state.colors = prices.prices;
    const { sale, words } = state;
    const styleArea = (block: number) => {
      const { first } = sale.hall.blocks[block];
      const [free, category] = [sale.freeOfBlock[block], sale.hall.category[first]];
      const isLit = free > 0 && (state.category < 0 || state.category === category);
      const facts = [nameLeftInBlock(state, block), money(state, sale.amountOf(first))].filter(Boolean);
      return styleStanding(this.palette, isLit ? colorOf(state, category) : undefined, facts);
    };
    return { ...createSkin({ ...this.palette, ...prices }), formatSeatsLeft: this.getAttribute("counts") === "few" ? undefined : words.left, styleStanding: styleArea };
  }

  /** Seats have changed: all of them if none are named. */
  private follow(seats: number[] | null) {
    const { state, map } = this;
    if (!state || !map) return;
    const { sale, category } = state;
    if (sale.colors > state.colors.length) map.skin = this.createSkin(state);
    if (seats) for (const seat of seats) this.looks[seat] = lookOf(sale, seat, category);
    else setLooks(this.looks, sale, category);
    map.update(seats);
    state.buyer?.checkSeats(seats);
    this.isStale = true;
  }

  /** The buyer has done something, or something has happened to them. */
  private changed() {
    const buyer = this.state?.buyer;
    if (!buyer) return;
    this.render();
    this.map?.redraw();
    this.tell("earlybird-change", { seats: [...buyer.chosen], hold: buyer.hold?.name ?? null, offers: buyer.offers.map(offer => offer.name) });
    this.tellPicked();
    const { notice } = buyer;
    const isRefused = notice !== this.notice && notice?.kind === "failed" && notice.failure.reason === "NOT_ADMITTED";
    this.notice = notice;
    if (isRefused) this.tell("earlybird-not-admitted", { waitingRoom: notice.failure.metadata.waiting_room });
  }

  /** Also after a restart, which empties the selection. */
  private tellPicked() {
    const buyer = this.state?.buyer;
    const seats = buyer?.isPicking ? [...buyer.chosen] : [];
    if (seats.join() === this.picked) return;
    this.picked = seats.join();
    this.tell("earlybird-pick", { seats });
  }

  private tick() {
    const { state, streams } = this;
    if (!state || !streams) return;
    this.renewToken();
    state.buyer?.tick();
    this.allotments?.tick();
    const isOffline = streams.tick();
    if (isOffline !== state.isOffline) this.isStale = true;
    state.isOffline = isOffline;
    const isMoving = this.map?.isMoving;
    if (this.isStale && !isMoving) this.render();
    // The cross on a lost seat goes after a while.
    if (state.buyer?.notice?.kind === "lost") this.map?.redraw();
    this.overview?.refresh(isMoving ? Infinity : OVERVIEW_MS);
    if (state.buyer) tickClocks(this.panel, state.buyer, seconds => this.speech.say(state.words.timeLeft(formatSpan(seconds, state.language))));
  }

  private restyle = () => {
    this.applyTheme();
    if (!this.state || !this.map) return;
    this.state.language = this.language;
    this.state.words = this.words;
    this.map.skin = this.createSkin(this.state);
    this.overview?.refresh(0);
    this.render();
  };

  private render() {
    const { state, map } = this;
    if (!state || !map) return;
    this.isStale = map.isMoving;
    const { words } = state;
    if (!this.isList && this.hasMoved && !map.isMoving) {
      this.hasMoved = false;
      if (this.reached.seat < 0 || !map.showsSeat(this.reached.seat)) this.openBlock = map.findBlockInSight(this.openBlock);
    }
    const focused = this.root.activeElement;
    const part = [this.panel, this.bar, this.list].find(each => each.contains(focused));
    const shown = [...this.panel.children];
    update(this.panel, describePanel(state));
    // A phone's panel scrolls, so a new notice, offer or step could appear out of sight.
    const added = shown.length > 0 && [...this.panel.querySelectorAll<HTMLElement>(":scope > section:not(.best)")].find(each => !shown.includes(each));
    if (added) this.panel.scrollTop = added.offsetTop - this.panel.offsetTop - 16;
    if (!this.tip.hidden) showTip(this.tip, map, state, this.pointed);
    update(this.bar, describeBar(state, map, this.openBlock, this.isList));
    update(this.zoom, describeZoom(words));
    map.surface.setAttribute("aria-label", words.map);
    this.host.hidden = this.isList;
    this.list.hidden = !this.isList;
    update(this.list, this.isList ? describeList(state, this.openBlock) : []);
    // Who has pressed a button that is gone goes on with what follows from it.
    if (part && !focused!.isConnected) (findNextStep(part) ?? map.surface).focus();
    this.speech.tell(state);
  }

  private nameSeat = (seat: number) => (this.state ? nameSeat(this.state.sale.hall, this.state.words, seat) : "");

  private showBlock(block: number) {
    this.openBlock = block;
    this.map?.showBlock(block, this.overview?.insets);
    this.isStale = true;
  }

  /** A seat of the map or the list was pressed. */
  private press(seat: number) {
    const { state } = this;
    if (state && isStanding(state.sale.hall, seat)) return this.openArea(state.sale.hall.block[seat]);
    if (!state?.buyer) return;
    const { sale, buyer } = state;
    if (!buyer.isPicking) state.area = -1;
    const isFree = sale.states[seat] === SeatState.FREE;
    const isMine = buyer.chosen.has(seat) || buyer.bought.has(seat) || buyer.hasClaim(seat);
    state.asked = isFree || isMine || sale.states[seat] === SeatState.BLOCKED ? -1 : seat;
    if ((isFree && !buyer.hold) || buyer.chosen.has(seat)) buyer.toggle(seat);
    this.speech.say(this.describeSeat(seat));
    this.render();
  }

  /** Opens the picker of a standing area, and moves the focus there. -1 closes it. */
  private openArea(block: number) {
    const { state } = this;
    if (!state) return;
    state.area = block;
    state.asked = -1;
    this.render();
    if (block < 0) return;
    this.speech.say(this.describeBlock(state, block));
    this.panel.querySelector<HTMLElement>(".standing [aria-pressed=true]")?.focus();
  }

  private describeBlock(state: PanelState, block: number): string {
    const { sale, words } = state;
    const { name, first, corners } = sale.hall.blocks[block];
    const facts = corners ? [words.standing, money(state, sale.amountOf(first))] : [];
    return [name, ...facts, nameLeftInBlock(state, block)].filter(Boolean).join(", ");
  }

  private describeSeat(seat: number): string {
    const { state } = this;
    if (!state) return "";
    const price = state.sale.prices[state.sale.hall.category[seat]];
    const facts = [this.nameSeat(seat), price.category, money(state, state.sale.amountOf(seat))];
    const remarks = [state.sale.notes.get(seat), nameState(state, seat), namePartner(state, seat)];
    return [...facts, ...remarks].filter(Boolean).join(", ");
  }

  private point(seat: number, block: number) {
    this.pointed = { seat, block };
    if (this.state && this.map) showTip(this.tip, this.map, this.state, this.pointed);
  }

  /** Moves the keyboard's ring, and says what it has reached. */
  private reach(to: Spot) {
    this.reached = to;
    this.map?.redraw();
    const { state } = this;
    if (!state || to.block < 0) return;
    this.openBlock = to.block;
    this.isStale = true;
    this.speech.say(to.seat >= 0 && !isStanding(state.sale.hall, to.seat) ? this.describeSeat(to.seat) : this.describeBlock(state, to.block));
  }

  private pressKey(event: KeyboardEvent) {
    const { map, state, openBlock } = this;
    if (!map || !state || event.altKey || event.ctrlKey || event.metaKey) return;
    const isKnown = pressKey(event.key, {
      hall: state.sale.hall, map, at: this.reached, openBlock,
      reach: to => this.reach(to), open: block => this.showBlock(block), press: seat => this.press(seat),
    });
    if (isKnown) event.preventDefault();
  }

  private run(event: Event) {
    const target = event.composedPath().find(node => node instanceof HTMLElement && node.dataset.do);
    const { state, map } = this;
    if (!(target instanceof HTMLElement) || target.getAttribute("aria-disabled") || !state || !map) return;
    const { buyer } = state;
    const seats = (target.dataset.seat ?? "").split(",").map(Number);
    const claim = buyer?.claims.get(target.dataset.claim ?? "");
    const actions: Record<string, () => unknown> = {
      hall: () => map.showHall(),
      list: () => (this.isList = !this.isList),
      closer: () => map.zoomBy(ZOOM),
      further: () => map.zoomBy(1 / ZOOM),
      price: () => this.choosePrice(Number(target.dataset.category)),
      fewer: () => this.changeParty(state, -1),
      more: () => this.changeParty(state, 1),
      area: () => this.openArea(Number(target.dataset.block)),
      stand: () => buyer?.takeStanding(partyOf(state), state.area),
      best: () => this.findBest(partyOf(state), state.category),
      replace: () => this.findBest(Number(target.dataset.count), Number(target.dataset.category)),
      row: () => (state.openRow = state.openRow === seats[0] ? -1 : seats[0]),
      toggle: () => seats.forEach(seat => (isStanding(state.sale.hall, seat) ? buyer?.toggle(seat) : this.press(seat))),
      hold: () => buyer?.holdChosen(),
      wait: () => {
        state.asked = -1;
        void buyer?.wait(seats, this.askToWait);
      },
      leave: () => buyer?.stopWaiting(seats[0]),
      group: () => buyer?.waitAsGroup(target.dataset.name!, partyOf(state), this.askToWait),
      ungroup: () => buyer?.leaveGroup(target.dataset.name!),
      extend: () => claim && buyer?.extend(claim),
      release: () => claim && buyer?.release(claim),
      pay: () => claim && this.tell("earlybird-pay", { hold: claim.name, seats: claim.seats, amountMinor: claim.amount, currency: state.sale.performance.currencyCode }),
    };
    actions[target.dataset.do!]?.();
    this.render();
  }

  private readonly askToWait = async (): Promise<boolean> => {
    const answers: Promise<boolean>[] = [];
    this.tell("earlybird-wait", { waitUntil: answer => answers.push(answer) });
    return !(await Promise.all(answers)).includes(false);
  };

  private changeParty(state: PanelState, more: number) {
    state.party = partyOf(state, more);
    this.speech.say((state.area < 0 ? state.words.places : state.words.standingPlaces)(state.party));
  }

  private choosePrice(category: number) {
    if (!this.state) return;
    const area = findAreaOfCategory(this.state.sale.hall, category);
    if (area >= 0) return this.openArea(area);
    this.state.category = this.state.category === category ? -1 : category;
    this.follow(null);
  }

  private async findBest(count: number, category: number) {
    const { state, map } = this;
    if (!state?.buyer || !map) return;
    await state.buyer.holdBest(count, state.sale.prices[category]?.category ?? "");
    const seat = state.buyer.hold?.seats[0];
    if (seat === undefined) return;
    this.openBlock = state.sale.hall.block[seat];
    map.showSeat(seat);
  }
}

const findNextStep = (part: Element): HTMLElement | null =>
  [".main", "[data-do=best]", ".price", "select"].map(selector => part.querySelector<HTMLElement>(selector)).find(found => found) ?? null;
