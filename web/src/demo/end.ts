// What is left to see when all is sold: the hall at six moments, and the facts once they are checked.

import type { Hall } from "../hall/types";
import { measureSeats, paintPicture } from "../map/picture";
import { formatMoney } from "../money.mjs";
import { SeatState } from "../seat-state";
import type { Theme } from "../tokens";
import { createSkin } from "./hall";
import { Playback, type Outcome, type Recording } from "./recording";
import type { Track } from "./track";

/** When the pictures were taken, as shares of the whole sale: closer together while much happens. */
const MOMENTS = [0.1, 0.22, 0.36, 0.52, 0.72, 1];
const PICTURE_PX = 228;

const element = (id: string) => document.getElementById(id)!;
const format = (value: number) => Math.round(value).toLocaleString("en");

export function showEnd(recording: Recording, hall: Hall, theme: Theme, track: Track) {
  const lengthMs = findEnd(recording, hall);
  const seconds = Math.round(lengthMs / 1000);
  setOver(true);
  const playback = new Playback(recording, hall.count);
  playback.playTo(lengthMs);
  const sold = playback.isSoldOut ? "Sold out" : `${format(playback.counts[SeatState.SOLD])} seats sold`;
  element("outcome").textContent = `${sold} in ${seconds} seconds.`;
  element("summary").textContent = summarize(recording, hall);
  element("moments").replaceChildren(...MOMENTS.map(share => describeMoment(recording, hall, theme, share * lengthMs)));
  element("facts").replaceChildren(...(recording.outcome ? listFacts(recording.outcome) : []));
  track.isOver = true;
  track.draw();
}

/** Whether the end is shown, or the hall as it sells out. */
export function setOver(isOver: boolean) {
  document.body.classList.toggle("over", isOver);
  for (const part of document.querySelectorAll<HTMLElement>(".end, #moments, #facts, #again")) part.hidden = !isOver;
}

function summarize({ buyers, outcome }: Recording, hall: Hall): string {
  const people = `${format(buyers)} people wanted ${format(hall.count)} seats.`;
  if (!outcome) return `${people} Checking every response against the server, the payment provider and the journal.`;
  return `${people} ${outcome.isProven ? "No seat was sold twice, and no buyer jumped the queue." : "Some checks failed. See the terminal for details."}`;
}

function findEnd(recording: Recording, hall: Hall): number {
  const playback = new Playback(recording, hall.count);
  for (const { atMs } of recording.changes) {
    playback.playTo(atMs);
    if (playback.isSoldOut) return atMs;
  }
  return recording.changes.at(-1)?.atMs ?? 0;
}

function describeMoment(recording: Recording, hall: Hall, theme: Theme, atMs: number): HTMLElement {
  const playback = new Playback(recording, hall.count);
  playback.playTo(atMs);
  const item = document.createElement("li");
  const time = document.createElement("b");
  time.textContent = `${Math.round(atMs / 1000)} s`;
  const canvas = document.createElement("canvas");
  paintPicture(canvas.getContext("2d")!, hall, playback.states, createSkin(theme).seats, theme.ground, PICTURE_PX * 2, measureSeats(hall));
  item.append(canvas, time, ` ${format(playback.counts[SeatState.SOLD])} sold`);
  return item;
}

function listFacts(outcome: Outcome): HTMLElement[] {
  const facts = [
    [format(outcome.requests), "requests answered"],
    [`${format(outcome.latencyMedianMs)} ms`, `median latency; p99 ${format(outcome.latencyP99Ms)} ms`],
    [formatMoney(outcome.soldMinor, outcome.currency, "en"), outcome.doLedgersAgree ? "in sales; orders, payment provider and journal match" : "in sales confirmed to buyers; the payment records do not match"],
    [format(outcome.waited), `joined a waitlist; ${format(outcome.offered)} were offered a seat`],
  ];
  return facts.map(([figure, words]) => {
    const fact = document.createElement("div");
    const [dt, dd] = [document.createElement("dt"), document.createElement("dd")];
    [dt.textContent, dd.textContent] = [words, figure];
    fact.append(dt, dd);
    return fact;
  });
}
