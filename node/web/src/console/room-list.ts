// All waiting rooms with their state and queue length, and the form for a new one.

import type { WaitingRoom, WaitingRoomStatus } from "../../api/earlybird/v1/waiting_rooms_pb.js";
import { readPages, sleep } from "../element/api";
import { h, update } from "../element/dom";
import type { ConsoleApi } from "./api";
import { count, explainFailure, roomWords as text, shorten, words } from "./format";
import { nameForPeople, nameRoomState } from "./room-figures";
import { countWaiting } from "./room-forecast";
import { RoomForm } from "./room-form";
import { describeMenu, type Page } from "./sales";
import { CALL } from "./sender";

const REFRESH_MS = 3_000;
/** Reading the status of a room loads it, so only the first rooms are read. */
const COUNTED_MAX = 50;

export const listRooms = (api: ConsoleApi): Promise<WaitingRoom[]> =>
  readPages(pageToken => api.waitingRooms.listWaitingRooms({ pageSize: 1000, pageToken }, CALL), page => page.waitingRooms);

export async function openRooms(api: ConsoleApi, { head, main }: Page, signal: AbortSignal): Promise<void> {
  const list = h("div", { "data-key": "list" });
  const form = new RoomForm(async ({ id, waitingRoom }) => {
    const { name } = await api.waitingRooms.createWaitingRoom({ name: `waitingRooms/${id}`, waitingRoom }, CALL);
    if (!signal.aborted) location.hash = `#/${name}`;
  });
  update(head, describeMenu("waitingRooms"));
  update(main, [list, form.element]);
  for (; !signal.aborted; await sleep(REFRESH_MS)) {
    update(list, [await describeRooms(api).catch(error => h("p", { class: "empty", role: "alert" }, words.noAnswer(explainFailure(error))))]);
  }
}

async function describeRooms(api: ConsoleApi): Promise<HTMLElement> {
  const rooms = await listRooms(api);
  if (!rooms.length) return h("p", { class: "empty" }, text.noRooms);
  // A room whose owner does not answer is listed without figures.
  const statuses = await Promise.all(rooms.slice(0, COUNTED_MAX).map(({ name }) => api.waitingRooms.getWaitingRoomStatus({ name }, { timeoutMs: REFRESH_MS }).catch(() => undefined)));
  return h("ul", { class: "shows" }, rooms.map((room, index) => describeRoom(room, statuses[index])));
}

function describeRoom({ name, displayName }: WaitingRoom, status?: WaitingRoomStatus): HTMLElement {
  return h("li", { "data-key": name }, h("a", { href: `#/${name}` },
    h("b", {}, nameForPeople(name, displayName)), h("span", {}, shorten(name), status && ` · ${text.countDates(status.dates.length)}`),
    h("strong", {}, status && text.countWaiting(count(countWaiting(status)))), h("span", { class: "state" }, status && nameRoomState(status.state))));
}
