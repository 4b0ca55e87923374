// One waiting room: left its figures, right the operator's actions.

import { sleep } from "../element/api";
import { h, update } from "../element/dom";
import type { ConsoleApi } from "./api";
import { doorWords, explainFailure, roomWords as text, shorten, words } from "./format";
import { createAdmission, createCap, createDeletion, createDraw, createPause, createSettings, type RoomContext } from "./room-actions";
import { nameForPeople, RoomFigures } from "./room-figures";
import { brand, describeMenu, type Page } from "./sales";
import { CALL } from "./sender";

const REFRESH_MS = 1_000;
const LIST = "#/waitingRooms";

export async function openRoom(api: ConsoleApi, name: string, { head, main }: Page, signal: AbortSignal): Promise<void> {
  const first = await api.waitingRooms.getWaitingRoom({ name }, CALL).catch(error => {
    if (signal.aborted) return;
    update(head, describeMenu("waitingRooms"));
    update(main, [h("p", { class: "empty", role: "alert" }, explainFailure(error))]);
  });
  if (!first || signal.aborted) return;
  const figures = new RoomFigures();
  const stale = h("p", { class: "band danger", role: "alert", hidden: true });
  /** Counts the reads, so that a late answer is ignored. */
  let reads = 0;

  const refresh = async (): Promise<void> => {
    const turn = ++reads;
    // Any node answers for the settings, but only the room's owner for the status.
    const [room, status] = await Promise.allSettled([api.waitingRooms.getWaitingRoom({ name }, CALL), api.waitingRooms.getWaitingRoomStatus({ name }, CALL)]);
    if (turn !== reads || signal.aborted) return;
    if (room.status === "fulfilled") context.room = room.value;
    if (status.status === "fulfilled") {
      context.status = status.value;
      figures.add(status.value);
    }
    const failure = [room, status].find(result => result.status === "rejected");
    stale.hidden = !failure;
    update(stale, failure ? [new Text(doorWords.stale(explainFailure(failure.reason)))] : []);
    render();
  };
  const context: RoomContext = { api, room: first, status: null, refresh };
  const pause = createPause(context);
  const parts = [createDraw(context), createCap(context), createAdmission(context), createSettings(context), createDeletion(context, () => signal.aborted || location.assign(LIST))];
  const title = h("h1");
  const render = (): void => {
    update(title, [new Text(nameForPeople(name, context.room.displayName)), h("span", {}, `${text.room} ${shorten(name)}`)]);
    for (const part of [pause, ...parts]) part.render();
  };

  update(head, [brand(), title, h("div", { class: "links" }, h("a", { class: "door", href: LIST }, words.waitingRooms), pause.toggle)]);
  update(main, [pause.element, h("div", { class: "entrance" }, h("div", {}, stale, figures.element), h("div", {}, parts.map(part => part.element)))]);
  render();
  for (; !signal.aborted; await sleep(REFRESH_MS)) await refresh();
}
