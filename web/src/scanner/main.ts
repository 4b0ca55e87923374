// The scanner page: pairs the device, and connects camera, keyboard and buttons to the door.

import { Scan_Direction as Direction, Scan_Verdict as Verdict } from "../../api/earlybird/v1/check_ins_pb.js";
import { sleep } from "../element/api";
import { FONT, THEMES, themeRules } from "../tokens";
import { Camera } from "./camera";
import { chooseReading, isForPerformance, parseCode } from "./code";
import { Door, type Outcome } from "./door";
import { listenToKeys } from "./keyboard";
import { Log } from "./log";
import { enableSound, giveSignal } from "./signals";
import { forgetPerformance, openDatabase, savePairings, type Database } from "./storage";
import { draw, find, findSignal, type Screen } from "./view";

const POLL_MS = 2000;
/** A stopped scanner still polls, since a node may refuse a token only until it has caught up. */
const STOPPED_POLL_MS = 10_000;
/** The other dates of a pairing keep their tables, so that the steward can change the date offline. */
const OTHER_DATE_POLL_MS = 60_000;
const VERDICT_MS = 6000;
const SETTINGS_KEY = "earlybird-scanner";

interface Settings extends Pick<Screen, "language" | "direction" | "hasSound"> {
  usesCamera: boolean;
}

const settings = loadSettings();
let database: Database | undefined;
/** One for each date of the pairing. */
let doors: Door[] = [];
/** That of the chosen date. */
let door: Door | undefined;
/** The logs of earlier performances, until they are uploaded. */
let earlierLogs: Log[] = [];
let halt: Screen["stop"];
let last: Screen["last"];
let checks = 0;
let fading = 0;
const camera = new Camera(find("video"), text => read([text]), () => {
  if (camera.state === "on") enableSound();
  show();
});

function loadSettings(): Settings {
  const asked = new URLSearchParams(location.search).get("language");
  const defaults: Settings = { language: (asked ?? navigator.language).startsWith("ko") ? "ko" : "en", direction: Direction.ENTRY, hasSound: true, usesCamera: true };
  try {
    return { ...defaults, ...JSON.parse(localStorage.getItem(SETTINGS_KEY) ?? "{}"), ...(asked && { language: defaults.language }) };
  } catch {
    return defaults;
  }
}

function changeSettings(change: Partial<Settings>): void {
  Object.assign(settings, change);
  show();
  localStorage.setItem(SETTINGS_KEY, JSON.stringify(settings));
}

function show(): void {
  const waiting = [...earlierLogs, ...doors.map(({ log }) => log)].reduce((sum, log) => sum + log.waiting, 0);
  draw({ ...settings, door, doors, stop: halt ?? door?.log.pairing.stop, camera: camera.state, waiting, isChecking: checks > 0, last });
}

async function present(work: Promise<Outcome>): Promise<void> {
  checks++;
  show();
  const outcome = await work;
  checks--;
  const shown = { outcome, number: (last?.number ?? 0) + 1, isOld: false };
  last = shown;
  show();
  giveSignal(findSignal(outcome), settings.hasSound);
  clearTimeout(fading);
  fading = window.setTimeout(() => {
    shown.isOld = true;
    show();
  }, VERDICT_MS);
}

function read(readings: string[]): void {
  const link = readings.find(text => text.startsWith(new URL("./#", location.href).href));
  // A working scanner ignores a pairing link: its own may still be in view, and one that a visitor shows must not unpair it.
  if (link && (halt === "unpaired" || door?.log.pairing.stop)) void pairAgain(new URL(link).hash);
  else if (!link && door && !halt) void present(check(door, chooseReading(readings, door.table?.keys ?? [])));
}

async function check(at: Door, text: string): Promise<Outcome> {
  const outcome = await at.scan(text, settings.direction);
  const code = parseCode(text);
  if (!code || outcome.kind !== "verdict" || outcome.verdict !== Verdict.OTHER_PERFORMANCE) return outcome;
  return { ...outcome, ticketDate: doors.find(({ log }) => isForPerformance(code, log.pairing.performance))?.table };
}

function chooseDate(performance: string): void {
  door = doors.find(({ log }) => log.pairing.performance === performance) ?? door;
  last = undefined;
  show();
  database?.put("settings", performance, "performance").catch(() => {});
}

/** Removes the fragment, which has the token, from the address bar and the tab's history. */
function takeFragment(): string {
  const { hash, pathname, search } = location;
  if (hash) history.replaceState(null, "", pathname + search);
  return hash;
}

/** Returns whether the fragment is that of a pairing link with a new token. */
async function pair(fragment: string): Promise<boolean> {
  const fields = new URLSearchParams(fragment.slice(1));
  const tokens = fields.getAll("token").map(token => token.trim());
  const dates = fields.getAll("performance").map((id, index) => ({ performance: id && `performances/${id}`, token: tokens[index] ?? "" }));
  const isValid = dates.every(({ performance, token }) => performance && /^[!-~]+$/.test(token));
  if (!database || !isValid || dates.every(({ token }) => doors.some(({ log }) => log.pairing.token === token))) return false;
  await savePairings(database, dates);
  return true;
}

async function pairAgain(fragment: string): Promise<void> {
  if (await pair(fragment)) location.reload();
}

/** Two tabs would not see each other's offline scans, so the newest one takes over. */
function takeOverFromOtherTabs(): void {
  const tabs = new BroadcastChannel("earlybird-scanner");
  tabs.postMessage("opened");
  tabs.onmessage = () => {
    halt = "otherTab";
    camera.stop();
  };
}

async function load(fragment: string): Promise<void> {
  const opened = await openDatabase();
  database = opened;
  await pair(fragment);
  const current = await opened.get("settings", "performance");
  const logs = await Promise.all((await opened.getAll("pairings")).map(pairing => Log.load(opened, pairing)));
  const chosen = logs.find(each => each.pairing.performance === current);
  const paired = logs.filter(each => each === chosen || (each.pairing.group && each.pairing.group === chosen?.pairing.group));
  earlierLogs = logs.filter(each => !paired.includes(each));
  doors = await Promise.all(paired.map(async log => new Door(opened, log, await opened.get("tables", log.pairing.performance))));
  door = doors.find(({ log }) => log === chosen);
  if (!door) halt = "unpaired";
}

async function keepInStep(date: Door): Promise<void> {
  let syncedMs = -Infinity;
  while (!halt) {
    const { log } = date;
    const isUrgent = log.waiting > 0 || (!log.pairing.stop && (date === door || !date.table));
    const pauseMs = isUrgent ? 0 : date === door ? STOPPED_POLL_MS : OTHER_DATE_POLL_MS;
    if (performance.now() - syncedMs >= pauseMs) {
      // A full disk must not end the loop. The next scan reports it.
      await date.sync().catch(() => {});
      syncedMs = performance.now();
      show();
    }
    await sleep(POLL_MS);
  }
}

async function uploadEarlierLogs(database: Database): Promise<void> {
  while (!halt && earlierLogs.length) {
    for (const log of earlierLogs) {
      await log.upload().then(async () => {
        if (!halt) await forgetPerformance(database, log.pairing.performance);
        earlierLogs = earlierLogs.filter(each => each !== log);
      }).catch(() => {});
    }
    show();
    await sleep(POLL_MS);
  }
}

function keepScreenOn(): void {
  if (!document.hidden) navigator.wakeLock?.request().catch(() => {});
}

const ACTIONS: Record<string, () => void> = {
  entry: () => changeSettings({ direction: Direction.ENTRY }),
  exit: () => changeSettings({ direction: Direction.EXIT }),
  sound: () => changeSettings({ hasSound: !settings.hasSound }),
  language: () => changeSettings({ language: settings.language === "en" ? "ko" : "en" }),
  camera() {
    const usesCamera = camera.state !== "on" && camera.state !== "starting";
    if (usesCamera) void camera.start();
    else camera.stop();
    changeSettings({ usesCamera });
  },
  undo() {
    if (door?.log.undoable) void present(door.undo(door.log.undoable));
  },
};

async function start(): Promise<void> {
  const fragment = takeFragment();
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(`:root{${themeRules(THEMES.light)};--font:${FONT}}@media(prefers-color-scheme:dark){:root{${themeRules(THEMES.dark)}}}`);
  document.adoptedStyleSheets = [sheet];
  takeOverFromOtherTabs();
  await load(fragment).catch(() => (halt = "noStorage"));
  show();

  addEventListener("hashchange", () => void pairAgain(takeFragment()));
  addEventListener("click", event => ACTIONS[(event.target as Element).closest("button")?.dataset.action ?? ""]?.());
  find("header").addEventListener("change", event => {
    const picker = event.target as HTMLSelectElement;
    chooseDate(picker.value);
    // Otherwise the keys of the next scan could choose another date.
    picker.blur();
  });
  for (const gesture of ["click", "keyup"]) addEventListener(gesture, enableSound);
  document.addEventListener("visibilitychange", keepScreenOn);
  listenToKeys(find("input"), read);
  setInterval(show, 1000);
  keepScreenOn();
  navigator.serviceWorker?.register("service-worker.js").catch(() => {});
  navigator.storage?.persist?.().catch(() => {});
  if (settings.usesCamera && (!halt || halt === "unpaired")) void camera.start();
  if (database) await Promise.all([...doors.map(keepInStep), uploadEarlierLogs(database)]);
}

void start();
