// `<earlybird-waiting-room>`: see docs/api/waiting-room-element.md for its attributes, events and parts.

import type { Failure } from "../element/api";
import { h, update } from "../element/dom";
import { TokenRequests } from "../element/token-requests";
import type { WaitingRoomAttributes, WaitingRoomEventMap } from "./contract";
import { Queue } from "./queue";
import { createStyleSheet } from "./style";
import { describeRoom, summarise, type View } from "./view";
import { readWords } from "./words";

/** How often the countdown is written. */
const CLOCK_MS = 500;

/** The effect of a change of each attribute. */
const EFFECTS: Record<keyof WaitingRoomAttributes, "restart" | "wake" | "render"> = {
  server: "restart", room: "restart", buyer: "restart", "access-code": "restart", performance: "wake", token: "wake",
  theme: "render", lang: "render", "time-zone": "render", texts: "render",
};

/** Server-side rendering has no `HTMLElement`. There the class is declared, but never used. */
const BaseElement: typeof HTMLElement = globalThis.HTMLElement ?? Object;

export class EarlybirdWaitingRoom extends BaseElement {
  static readonly observedAttributes = Object.keys(EFFECTS);

  private readonly root = this.attachShadow({ mode: "open" });
  private readonly content = h("div", { class: "room" });
  private readonly spoken = h("p", { class: "spoken", role: "status" });
  private readonly tokenRequests = new TokenRequests(() => this.tell("earlybird-token", {}), failure => this.giveUpToken(failure));
  private stop: AbortController | null = null;
  private queue: Queue | null = null;
  private tokenFailure: Failure | null = null;
  private isAskingToLeave = false;
  private wasAdmitted = false;

  constructor() {
    super();
    this.root.adoptedStyleSheets = [createStyleSheet()];
    this.root.append(this.content, this.spoken);
    this.root.addEventListener("click", event => this.run(event));
  }

  connectedCallback() {
    this.restart();
  }

  disconnectedCallback() {
    this.close();
  }

  attributeChangedCallback(name: keyof WaitingRoomAttributes, before: string | null, after: string | null) {
    if (before === after || !this.stop) return;
    if (name === "token" || name === "performance") this.tokenRequests.stop();
    if (name === "performance") this.tokenRequests.forgive();
    if (EFFECTS[name] === "restart" || !this.queue) return this.restart();
    if (EFFECTS[name] === "wake") this.queue.wake();
    this.render();
  }

  private read(name: keyof WaitingRoomAttributes): string {
    return this.getAttribute(name) ?? "";
  }

  private close() {
    this.stop?.abort();
    this.tokenRequests.stop();
    this.tokenRequests.forgive();
    this.stop = this.queue = this.tokenFailure = null;
    this.isAskingToLeave = this.wasAdmitted = false;
    update(this.content, []);
  }

  private restart() {
    this.close();
    this.stop = new AbortController();
    const { signal } = this.stop;
    // Several attributes may change at once.
    queueMicrotask(() => signal.aborted || this.start(signal));
  }

  private start(signal: AbortSignal) {
    if (!this.read("room") || !this.read("buyer") || !this.read("performance")) return;
    const queue = new Queue({
      server: (this.read("server") || location.origin).replace(/\/+$/, ""),
      room: this.read("room"),
      buyer: this.read("buyer"),
      accessCode: this.read("access-code"),
      readPerformance: () => this.read("performance"),
      readToken: () => this.getAttribute("token"),
      needToken: refusal => (refusal ? this.tokenRequests.replace(refusal) : this.tokenRequests.renew()),
      tokenAccepted: () => {
        this.tokenFailure = null;
        this.tokenRequests.forgive();
      },
      changed: () => this.follow(queue),
      failed: ({ reason, message }) => this.tell("earlybird-error", { reason, message }),
    }, signal);
    this.queue = queue;
    document.addEventListener("visibilitychange", () => document.hidden || queue.refresh(), { signal });
    window.addEventListener("online", () => queue.refresh(), { signal });
    const clock = setInterval(() => document.hidden || this.render(), CLOCK_MS);
    signal.addEventListener("abort", () => clearInterval(clock));
    this.render();
    void queue.run();
  }

  private giveUpToken(failure: Failure) {
    this.tokenFailure = failure;
    this.tell("earlybird-error", { reason: failure.reason, message: failure.message });
  }

  private follow({ entrant, isPostponed }: Queue) {
    this.render();
    // An admission for another date, as from a second device, waits for the buyer to press its button.
    const isAdmitted = entrant?.state === "ADMITTED" && !isPostponed && entrant.performance === this.read("performance");
    const isNew = isAdmitted && !this.wasAdmitted;
    this.wasAdmitted = isAdmitted;
    if (isNew) this.tellAdmitted();
  }

  private tellAdmitted() {
    const { entrant, remainingMs = 0 } = this.queue ?? {};
    this.tell("earlybird-admitted", { performance: entrant?.performance ?? "", remainingMs: Math.floor(remainingMs) });
  }

  private tell<Name extends keyof WaitingRoomEventMap>(name: Name, detail: WaitingRoomEventMap[Name]["detail"]) {
    this.dispatchEvent(new CustomEvent(name, { detail, bubbles: true, composed: true }));
  }

  private render() {
    const { queue, isAskingToLeave } = this;
    if (!queue) return;
    const language = (this.closest("[lang]")?.getAttribute("lang") ?? navigator.language).startsWith("ko") ? "ko" : "en";
    const failure = queue.failure ?? this.tokenFailure;
    const view: View = { queue, failure, isAskingToLeave, language, words: readWords(language, this.read("texts"), this.closest("[lang]")?.getAttribute("lang") || undefined), performance: this.read("performance"), timeZone: this.read("time-zone") };
    const focused = this.root.activeElement;
    update(this.content, describeRoom(view));
    // The pressed button is gone, so the keyboard continues at its result.
    if (focused && !focused.isConnected) (this.root.querySelector<HTMLElement>("[data-do=stay]") ?? this.root.querySelector("h3"))?.focus();
    const summary = summarise(view);
    if (this.spoken.textContent !== summary) this.spoken.textContent = summary;
  }

  private selectDate(performance: string) {
    if (performance === this.read("performance")) return;
    // A session is for one performance.
    this.removeAttribute("token");
    this.setAttribute("performance", performance);
    this.tell("earlybird-date", { performance });
  }

  private run({ target }: Event) {
    const { do: action, key = "" } = (target as Element).closest<HTMLElement>("[data-do]")?.dataset ?? {};
    if (!action) return;
    this.isAskingToLeave = action === "ask";
    if (action === "leave" || action === "rejoin") this.queue?.request(action);
    if (action === "waitlist") this.queue?.askForWaitlist();
    if (action === "date") this.selectDate(key);
    if (action === "admitted") this.tellAdmitted();
    this.render();
  }
}
