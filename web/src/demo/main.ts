// The page of `make demo`: a hall that sells out, as it was recorded, from its first second.

import { readPlan, type SeatingPlan } from "../hall/plan";
import { SeatMap } from "../map/seat-map";
import { SeatState } from "../seat-state";
import { FONT, THEMES, themeRules } from "../tokens";
import { setOver, showEnd } from "./end";
import { Playback, Recording } from "./recording";
import { Track } from "./track";
import { createSkin, showSparks } from "./hall";

const dark = matchMedia("(prefers-color-scheme: dark)");
const sheet = new CSSStyleSheet();
sheet.replaceSync(`:root{${themeRules(THEMES.light)};--font:${FONT}}@media(prefers-color-scheme:dark){:root{${themeRules(THEMES.dark)}}}`);
document.adoptedStyleSheets = [sheet];

const theme = () => THEMES[dark.matches ? "dark" : "light"];
const element = (id: string) => document.getElementById(id)!;
const format = (value: number) => Math.round(value).toLocaleString("en");

const recording = new Recording();
const hall = readPlan((await (await fetch("arena.json")).json()) as SeatingPlan);
const track = new Track(element("track"), theme);
let playback = new Playback(recording, hall.count);
let startedAt = 0;

/** The colours of the seats follow their states. */
const looks = new Uint8Array(hall.count);
const map = new SeatMap(element("hall"), {
  hall, looks, skin: createSkin(theme()), inset: [16, 8, 16, 8],
  drawOver: (pen, shown) => showSparks(pen, shown, hall, playback, theme(), now()),
});
dark.addEventListener("change", () => {
  map.skin = createSkin(theme());
  track.draw();
  if (playback.isOver) showEnd(recording, hall, theme(), track);
});

element("seats").textContent = format(hall.count);
element("again").addEventListener("click", begin);
recording.read("sale", () => {
  element("buyers").textContent = format(recording.buyers);
  if (!startedAt && recording.hasBegun) begin();
  if (playback.isOver && recording.outcome) showEnd(recording, hall, theme(), track);
}).catch(() => (element("elapsed").textContent = "The demo has ended. Start it again with: earlybird demo"));

/** Milliseconds since the opening, as played. */
function now(): number {
  return performance.now() - startedAt;
}

function begin() {
  setOver(false);
  playback = new Playback(recording, hall.count);
  looks.fill(SeatState.FREE);
  map.update();
  track.clear();
  startedAt = performance.now();
  requestAnimationFrame(play);
}

function play() {
  const changed = playback.playTo(now());
  for (const seat of changed) looks[seat] = playback.states[seat];
  if (changed.length) map.update(changed);
  track.add(now(), playback.counts, hall.count);
  say();
  if (playback.isOver) showEnd(recording, hall, theme(), track);
  else requestAnimationFrame(play);
}

function say() {
  const { counts } = playback;
  element("sold").textContent = format(counts[SeatState.SOLD]);
  element("elapsed").textContent = `sold in ${(now() / 1000).toFixed(1)} seconds`;
  const rate = recording.answers.findLast(answer => answer.atMs <= now())?.perSecond ?? 0;
  element("rate").textContent = `${format(rate)} requests per second. Most are rejected because the seat is already taken.`;
  element("count-paying").textContent = format(counts[SeatState.PAYING]);
  element("count-held").textContent = format(counts[SeatState.HELD]);
  element("count-free").textContent = format(counts[SeatState.FREE]);
}
