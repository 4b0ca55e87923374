// Describes the page for a state of the scanner.

import { Scan_Direction as Direction, Scan_Verdict as Verdict } from "../../api/earlybird/v1/check_ins_pb.js";
import { h, update } from "../element/dom";
import type { Language } from "../element/words";
import { expiresEarly, mayBeDeleted } from "../pairing-life";
import type { CameraState } from "./camera";
import type { Door, Judged, Outcome } from "./door";
import type { Signal } from "./signals";
import { findPlace, type Place, type Table } from "./table";
import { WORDS } from "./words";

/** Polls come every two seconds, so an older table means that they get no answer. */
const FRESH_MS = 8000;

export interface Screen {
  language: Language;
  door?: Door;
  /** The dates of the pairing, including `door`. */
  doors: Door[];
  stop?: keyof typeof WORDS.en.stops;
  direction: Direction;
  camera: CameraState;
  hasSound: boolean;
  /** The scans of all performances that wait for their upload. */
  waiting: number;
  isChecking: boolean;
  /** `number` counts outcomes. An old one loses its colour, so that it is not taken for the next visitor's. */
  last?: { outcome: Outcome; number: number; isOld: boolean };
}

/** An outline and the mark in it, on a grid of 100. */
const CIRCLE = "M50 2a48 48 0 1 0 0 96a48 48 0 1 0 0-96z";
const SQUARE = "M18 6h64q12 0 12 12v64q0 12-12 12h-64q-12 0-12-12v-64q0-12 12-12z";
const SHAPES = {
  tick: [CIRCLE, "M27 52l16 16l31-34"],
  arrow: [SQUARE, "M26 50h46M53 30l20 20l-20 20"],
  triangle: ["M44 7q6-9 12 0l42 77q4 10-6 10h-84q-10 0-6-10z", "M50 35v25M50 78v.1"],
  cross: ["M30 2h40l28 28v40l-28 28h-40l-28-28v-40z", "M33 33l34 34M67 33l-34 34"],
  back: [SQUARE, "M40 28l-14 14l14 14M28 42h30a15 15 0 0 1 0 30h-12"],
  question: ["M50 0l50 50l-50 50l-50-50z", "M38 40a12 12 0 1 1 17 11q-5 2-5 7M50 73v.1"],
  pause: [SQUARE, "M39 32v36M61 32v36"],
};

function drawShape(name: keyof typeof SHAPES): Element {
  const make = (tag: string): Element => document.createElementNS("http://www.w3.org/2000/svg", tag);
  const svg = make("svg");
  svg.setAttribute("viewBox", "0 0 100 100");
  svg.setAttribute("aria-hidden", "true");
  for (const path of SHAPES[name]) svg.appendChild(make("path")).setAttribute("d", path);
  return h("div", { class: "shape", "data-key": name }, svg);
}

export function findSignal(outcome: Outcome): Signal {
  if (outcome.kind !== "verdict") return outcome.kind === "stopped" ? "refuse" : "warn";
  if (outcome.verdict === Verdict.VALID) return "pass";
  return [Verdict.ALREADY_INSIDE, Verdict.NOT_INSIDE, Verdict.OTHER_ZONE].includes(outcome.verdict) ? "warn" : "refuse";
}

function formatAgo(ms: number, language: Language): string {
  if (ms < FRESH_MS) return WORDS[language].justNow;
  const [unit, unitMs] = ms < 60_000 ? (["second", 1000] as const) : ms < 7_200_000 ? (["minute", 60_000] as const) : (["hour", 3_600_000] as const);
  return new Intl.RelativeTimeFormat(language).format(-Math.floor(ms / unitMs), unit);
}

/** In the venue's time, as on the tickets. */
const formatDate = (ms: number, table: Table | undefined, language: Language): string =>
  new Date(ms).toLocaleString(language, { weekday: "short", day: "numeric", month: "short", hour: "2-digit", minute: "2-digit", hourCycle: "h23", timeZone: table?.timeZone || undefined });

const nameDate = (table: Table, language: Language): string => (table.startMs ? formatDate(table.startMs, table, language) : table.title);

/** The start of the performance, or a choice among the dates of the pairing. */
function describeDate({ language, door, doors }: Screen): HTMLElement[] {
  const words = WORDS[language];
  if (doors.length < 2) return door?.table?.startMs ? [h("p", { class: "date" }, nameDate(door.table, language))] : [];
  const options = doors.toSorted((a, b) => (a.table?.startMs ?? Infinity) - (b.table?.startMs ?? Infinity) || 0).map(date => {
    const { table, log: { pairing: { performance } } } = date;
    const parts = table ? [nameDate(table, language), table.startMs && table.title !== door?.table?.title && table.title] : [performance.split("/")[1], words.noTable];
    return h("option", { value: performance, "data-key": performance, selected: date === door }, parts.filter(Boolean).join(" · "));
  });
  return [h("select", { class: "date", "aria-label": words.date }, options)];
}

const placeOf = ({ door }: Screen, seat?: number): Place | undefined => (door?.table && seat !== undefined ? findPlace(door.table, seat) : undefined);

function describePlace(screen: Screen, seat?: number): HTMLElement | undefined {
  const words = WORDS[screen.language];
  const place = placeOf(screen, seat);
  const facts = place && [[words.zone, place.zone], [words.row, place.row], [place.isStanding ? words.entryNumber : words.seat, place.number]];
  return facts && h("dl", {}, facts.filter(([, value]) => value).map(([name, value]) => h("div", {}, h("dt", {}, name), h("dd", {}, value))));
}

function explainVerdict({ language, door }: Screen, { verdict, entered, hasNewerKey, ticketDate }: Judged): string | undefined {
  const words = WORDS[language];
  if (hasNewerKey) return words.newerKey;
  if (ticketDate) return words.ticketDate(nameDate(ticketDate, language));
  if (verdict === Verdict.VOID && door?.table?.isCancelled) return words.cancelled;
  if (!entered) return words.refusals[verdict]?.[1];
  const ago = formatAgo(entered.agoMs, language);
  const when = entered.timeMs ? words.atTime(new Date(entered.timeMs).toLocaleTimeString(language, { timeStyle: "short", hourCycle: "h23", timeZone: door?.table?.timeZone || undefined }), ago) : ago;
  return words.entered(when, entered.scanner === door?.table?.scanner.number ? words.here : entered.scanner ? words.atScanner(entered.scanner) : words.byStaff);
}

function describeVerdict(screen: Screen): HTMLElement {
  const words = WORDS[screen.language];
  const { stop, last } = screen;
  if (stop) {
    const [title, advice] = words.stops[stop];
    return h("div", { class: "verdict stopped", "data-key": stop }, drawShape("pause"), h("h2", {}, title), h("p", {}, advice));
  }
  if (screen.isChecking || !last || last.outcome.kind === "stopped") {
    const ready = screen.direction === Direction.EXIT ? words.readyForExit : words.readyForEntry;
    return h("div", { class: "verdict ready" }, h("h2", {}, screen.isChecking ? words.checking : ready));
  }
  const { outcome, number, isOld } = last;
  const frame = (look: string, remarks: (string | false)[], ...parts: (Node | string | false | undefined)[]): HTMLElement =>
    h("div", { class: `verdict ${isOld ? "old" : look}`, "data-key": number }, parts,
      h("small", { "aria-hidden": "true" }, [isOld && words.lastScan, ...remarks].filter(Boolean).join(" · ")));
  if (outcome.kind !== "verdict") {
    const [title, advice] = words.outcomes[outcome.kind as keyof typeof words.outcomes];
    return frame("plain", [], drawShape(outcome.kind === "undone" ? "back" : "question"), h("h2", {}, title), describePlace(screen, outcome.seat), h("p", {}, advice));
  }
  const signal = findSignal(outcome);
  const isExit = signal === "pass" && outcome.direction === Direction.EXIT;
  const title = isExit ? words.exited : signal === "pass" ? words.admit : (words.refusals[outcome.verdict]?.[0] ?? words.refused);
  const { ticketType: type } = outcome;
  const advice = explainVerdict(screen, outcome);
  return frame(isExit ? "exit" : signal, [outcome.isOffline && words.decidedOffline],
    drawShape(isExit ? "arrow" : ({ pass: "tick", warn: "triangle", refuse: "cross" } as const)[signal]),
    h("h2", {}, title),
    describePlace(screen, outcome.seat),
    type !== undefined && h("p", { class: type ? "type special" : "type" }, Object.hasOwn(words.types, type) ? words.types[type] : type),
    advice && h("p", {}, advice));
}

function describeHead(screen: Screen): HTMLElement[] {
  const { language, door, stop, waiting } = screen;
  const words = WORDS[language];
  const table = door?.table;
  const ageMs = table ? Date.now() - table.receivedMs : 0;
  const state = door?.isOnline === undefined ? "connecting" : door.isOnline && (stop || ageMs < FRESH_MS) ? "online" : "offline";
  const zones = table?.scanner.zones.join(", ");
  const conflicts = door?.log.conflicts ?? 0;
  return [
    h("h1", {}, table?.title || words.title, h("span", {}, [table?.scanner.name, zones && words.zones(zones)].filter(Boolean).join(" · "))),
    ...(door ? [
      h("p", { class: `connection ${state}`, role: "status" }, words[state]),
      ...describeDate(screen),
      h("ul", {},
        h("li", { class: "age" }, table ? words.tableAge(formatAgo(ageMs, language)) : words.noTable),
        conflicts > 0 && h("li", { class: "conflicts" }, words.conflicts(conflicts)),
        waiting > 0 && h("li", { class: "waiting" }, words.waiting(waiting))),
    ] : []),
  ];
}

/** The table's time stands in for the present, because the device's clock may be wrong. */
function warnOfPairing(table: Table | undefined, language: Language): (string | false)[] {
  if (!table?.startMs || !table.scanner.expireMs) return [];
  const { startMs, timeMs, scanner: { expireMs } } = table;
  const words = WORDS[language];
  return [expiresEarly(startMs, expireMs) && words.expiresEarly(formatDate(expireMs, table, language)), mayBeDeleted(startMs, timeMs) && words.mayBeDeleted];
}

function listNotices({ language, door, stop, camera, waiting }: Screen): HTMLElement[] {
  const words = WORDS[language];
  const lastUndo = door?.log.entries.slice(-3).findLast(entry => entry.kind === "undo");
  const notices = stop ? [waiting > 0 && stop !== "otherTab" && words.keepOpen] : [
    door?.table?.isCancelled && words.cancelled,
    door?.isOnline === false && !door.canDecide && (door.table ? words.onlineOnly : words.needsTable),
    door?.wasRestored && words.restored,
    lastUndo?.isRefused && words.undoRefused,
    ...warnOfPairing(door?.table, language),
  ];
  return [...notices, door?.problem && words.problem(door.problem), words.cameras[camera]].flatMap(text => (text ? [h("p", {}, text)] : []));
}

function describeControls(screen: Screen): HTMLElement[] {
  const words = WORDS[screen.language];
  const toggle = (action: string, text: string, isOn: boolean): HTMLElement => h("button", { "data-action": action, "aria-pressed": String(isOn) }, text);
  const undoable = screen.stop ? undefined : screen.door?.log.undoable;
  const place = placeOf(screen, undoable?.passage?.seat);
  const label = place && [place.zone, place.row, place.number].filter(Boolean).join(" ");
  return [
    h("div", { class: "modes", role: "group", "aria-label": words.mode },
      toggle("entry", words.entry, screen.direction === Direction.ENTRY), toggle("exit", words.exit, screen.direction === Direction.EXIT)),
    h("button", { "data-action": "undo", disabled: !undoable }, label ? (undoable?.direction === Direction.EXIT ? words.undoExit : words.undoEntry)(label) : words.undo),
    h("div", { class: "options" },
      toggle("camera", words.camera, screen.camera === "on" || screen.camera === "starting"),
      toggle("sound", words.sound, screen.hasSound),
      h("button", { "data-action": "language", lang: screen.language === "en" ? "ko" : "en" }, words.otherLanguage)),
  ];
}

/** Returns an element of index.html. */
export const find = <Found extends HTMLElement>(selector: string): Found => document.querySelector(selector) as Found;

export function draw(screen: Screen): void {
  const words = WORDS[screen.language];
  document.documentElement.lang = screen.language;
  document.title = words.title;
  update(find("header"), describeHead(screen));
  update(find("#verdict"), [describeVerdict(screen)]);
  update(find("#notices"), listNotices(screen));
  update(find("#controls"), describeControls(screen));
  find("video").hidden = screen.camera !== "on" && screen.camera !== "starting";
  Object.assign(find("input"), { placeholder: words.code }).setAttribute("aria-label", words.code);
  update(find("form button"), [new Text(words.check)]);
}
