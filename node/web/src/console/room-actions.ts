// The operator's actions on a waiting room. Each is a part of the room's page with its own request and message.

import { type WaitingRoom, type WaitingRoomStatus, WaitingRoomStatus_State as State } from "../../api/earlybird/v1/waiting_rooms_pb.js";
import { explain } from "../element/api";
import { h, update } from "../element/dom";
import { formatSpan } from "../element/words";
import { toMs } from "../time";
import type { ConsoleApi } from "./api";
import { button, onPress } from "./controls";
import { describeQuestion } from "./door-context";
import { clock, count, day, language, roomWords as text } from "./format";
import { nameForPeople } from "./room-figures";
import { RoomForm, type RoomInput } from "./room-form";
import { CALL, Sender } from "./sender";

/** The largest `uint32`. */
const CAP_MAX = 2 ** 32 - 1;

export interface RoomContext {
  api: ConsoleApi;
  /** As last read. */
  room: WaitingRoom;
  /** As last read; null until the room's owner has answered. */
  status: WaitingRoomStatus | null;
  /** Reads the page again after a change. Never fails. */
  refresh(): Promise<void>;
}

export interface Part {
  element: HTMLElement;
  render(): void;
}

/** Sends no etag: the mask names only the operator's own change, so another change cannot be overwritten. */
async function changeRoom({ api, room: { name }, refresh }: RoomContext, waitingRoom: RoomInput["waitingRoom"], paths: string[]): Promise<void> {
  if (paths.length) await api.waitingRooms.updateWaitingRoom({ name, waitingRoom, updateMask: { paths } }, CALL);
  await refresh();
}

/** A button for the head of the page, and a band across it during a pause. */
export function createPause(context: RoomContext): Part & { toggle: HTMLElement } {
  const toggle = h("button", { type: "button", class: "main", "data-key": "pause" });
  const element = h("div", { "data-key": "pause", class: "room-pause", tabindex: -1 });
  const render = (): void => {
    const { paused } = context.room;
    toggle.textContent = paused ? text.resume : text.pause;
    update(element, [h("p", { class: "pause on", role: "status", hidden: !paused }, text.pausedNote), sender.describe()]);
  };
  const sender = new Sender(render);
  toggle.addEventListener("click", event => {
    const paused = !context.room.paused;
    // The second half of a double click would undo the first.
    if (event.detail <= 1) void sender.run(() => changeRoom(context, { paused }, ["paused"]));
  });
  onPress(element, () => void sender.retry());
  return { element, render, toggle };
}

/** A section whose form sends one request. */
function createForm(key: string, describe: () => HTMLElement[], submit: (fields: FormData) => Promise<void>): Part {
  const element = h("form", { class: "part", "data-key": key, tabindex: -1 }) as HTMLFormElement;
  const render = (): void => update(element, [...describe(), sender.describe()]);
  const sender = new Sender(render);
  onPress(element, () => void sender.retry());
  element.addEventListener("submit", event => {
    event.preventDefault();
    const fields = new FormData(element);
    void sender.run(() => submit(fields));
  });
  return { element, render };
}

export function createCap(context: RoomContext): Part {
  const input = h("input", { name: "cap", type: "number", min: 1, max: CAP_MAX, autocomplete: "off" }) as HTMLInputElement;
  const field = h("div", { class: "typed" }, h("label", {}, text.capField, input), h("button", {}, text.setCap));
  let shown = 0;
  const describe = (): HTMLElement[] => {
    const cap = context.room.admissionsPerMinuteMax;
    // The field follows a change by another operator, and otherwise keeps typed text.
    if (cap !== shown) input.value = cap ? String(cap) : "";
    shown = cap;
    return [h("h2", {}, text.cap), h("p", { role: "status" }, cap ? text.capped(count(cap)) : text.noCap), field];
  };
  return createForm("cap", describe, fields => changeRoom(context, { admissionsPerMinuteMax: Number(fields.get("cap")) }, ["admissions_per_minute_max"]));
}

export function createAdmission(context: RoomContext): Part {
  let result = "";
  const listDates = () => (context.status?.dates ?? []).filter(({ state }) => state !== State.CLOSED).map(({ performance, displayName, startTime, timeZone }) =>
    ({ performance, label: [nameForPeople(performance, displayName), day(startTime, timeZone)].filter(Boolean).join(", ") }));
  const describe = (): HTMLElement[] => {
    const dates = listDates();
    part.element.hidden = !dates.length;
    return [
      h("h2", {}, text.admit), h("p", { class: "hint" }, text.admitNote),
      h("label", {}, text.performance, h("select", { name: "performance" }, dates.map(({ performance, label }) => h("option", { value: performance, "data-key": performance }, label)))),
      h("div", { class: "typed" }, h("label", {}, text.buyer, h("input", { name: "buyer", required: true, autocomplete: "off", spellcheck: "false" })), h("button", {}, text.admitNow)),
      h("p", { role: "status", class: "result", hidden: !result }, result),
    ];
  };
  const part = createForm("admit", describe, async fields => {
    result = "";
    const request = { name: context.room.name, buyerId: String(fields.get("buyer")).trim(), performance: String(fields.get("performance")) };
    const { buyerId, performance, remaining } = await context.api.waitingRooms.admitBuyer(request, CALL);
    const { displayName = "" } = context.status?.dates.find(date => date.performance === performance) ?? {};
    result = text.admitted(buyerId, nameForPeople(performance, displayName), formatSpan(toMs(remaining) / 1000, language));
  });
  return part;
}

/** A section with an action that cannot be undone. `describe` gets whether the operator is being asked to confirm it. */
function createConfirmed(key: string, describe: (isAsked: boolean, sender: Sender) => HTMLElement[], act: () => Promise<void>): Part {
  const element = h("section", { class: "part", "data-key": key, tabindex: -1 });
  let isAsked = false;
  const render = (): void => update(element, [...describe(isAsked, sender), sender.describe()]);
  const sender = new Sender(render);
  onPress(element, does => {
    isAsked = does === "ask";
    sender.dismiss();
    if (does === "confirm") void sender.run(act);
    if (does === "retry") void sender.retry();
    render();
  });
  return { element, render };
}

export function createDraw(context: RoomContext): Part {
  const describe = (isAsked: boolean, sender: Sender): HTMLElement[] => {
    const { status } = context;
    if (!status) return [];
    const action = isAsked ? describeQuestion(sender, text.askDraw, text.drawNow) : button("ask", text.drawLocally);
    return [h("h2", {}, text.draw), h("p", { role: "status" }, explainDraw(status)), ...(status.state === State.DRAWING ? [action] : [])];
  };
  return createConfirmed("draw", describe, async () => {
    await context.api.waitingRooms.drawLocally({ name: context.room.name }, CALL);
    await context.refresh();
  });
}

function explainDraw({ state, drawTime, draw }: WaitingRoomStatus): string {
  if (!drawTime) return text.noDraw;
  if (draw?.randomness.length) return draw.beacon ? text.drawnByBeacon(count(draw.count), String(draw.beacon.round)) : text.drawnLocally(count(draw.count));
  if (draw?.beacon) return text.awaitsRound(count(draw.count), String(draw.beacon.round), clock(draw.beacon.roundTime));
  return state === State.DRAWING ? text.drawDue : text.drawAt(day(drawTime));
}

export function createSettings(context: RoomContext): Part {
  const summary = h("p");
  const form = new RoomForm(({ waitingRoom, paths }) => changeRoom(context, waitingRoom, paths), () => context.room);
  const render = (): void => {
    const { openTime, grades, admissionTtl } = context.room;
    const sentences = [text.openTo(grades.join(", ")), openTime && text.opens(day(openTime)), admissionTtl && text.lasts(formatSpan(toMs(admissionTtl) / 1000, language))];
    update(summary, [new Text(sentences.filter(Boolean).join(" "))]);
  };
  return { element: h("section", { class: "part", "data-key": "settings" }, h("h2", {}, text.settings), summary, form.element), render };
}

export function createDeletion(context: RoomContext, onDeleted: () => void): Part {
  const describe = (isAsked: boolean, sender: Sender): HTMLElement[] =>
    [isAsked ? describeQuestion(sender, text.askRemove(nameForPeople(context.room.name, context.room.displayName)), text.removeNow) : button("ask", text.remove, { class: "bad" })];
  return createConfirmed("delete", describe, async () => {
    await context.api.waitingRooms.deleteWaitingRoom({ name: context.room.name }, CALL).catch(error => {
      // A retry after a lost reply finds no room.
      if (explain(error).reason !== "WAITING_ROOM_NOT_FOUND") throw error;
    });
    onDeleted();
  });
}
