// The door of one performance: left the counts, check-in by hand and conflicts, right the scanners and the latest scans.

import type { DoorStatus } from "../../api/earlybird/v1/check_ins_pb.js";
import { IssuedTicket_Presence as Presence } from "../../api/earlybird/v1/tickets_pb.js";
import { sleep } from "../element/api";
import { h, update } from "../element/dom";
import { Sale } from "../element/sale";
import { toMs } from "../time";
import type { ConsoleApi } from "./api";
import { caller } from "./caller";
import { button, onPress } from "./controls";
import type { DoorContext } from "./door-context";
import { DoorDesk, PRESENCE_COLORS } from "./door-desk";
import { downloadDoorList } from "./door-list";
import { count, counterWords, day, doorWords as text, explainFailure, setTimeZone } from "./format";
import { Pairing } from "./pairing";
import { brand, type Page } from "./sales";
import { ScanList } from "./scan-list";
import { ScannerList } from "./scanner-list";
import { SeatNames } from "./seat-names";
import { CALL, Sender } from "./sender";

const REFRESH_MS = 2_000;

export async function openDoor(api: ConsoleApi, name: string, { head, main }: Page, signal: AbortSignal): Promise<void> {
  const sale = await Sale.load(api.buyers, name, null, signal).catch(error => {
    if (signal.aborted) return;
    update(head, [brand()]);
    update(main, [h("p", { class: "empty", role: "alert" }, explainFailure(error))]);
  });
  if (!sale || signal.aborted) return;
  setTimeZone(sale.venue.timeZone);
  const counts = h("div", { class: "counts" });
  const stale = h("p", { class: "band danger", role: "alert", hidden: true });
  const conflictsTitle = h("h2", {}, text.conflicts);
  /** Counts the reads, so that a late answer is ignored. */
  let reads = 0;

  const readStatus = async (turn: number): Promise<void> => {
    const status = await api.checkIns.getDoorStatus({ performance: name }, CALL);
    if (turn !== reads) return;
    door.scanners = status.scanners;
    update(counts, describeCounts(status));
    conflictsTitle.textContent = status.conflicts ? `${text.conflicts} (${count(status.conflicts)})` : text.conflicts;
    scanners.render(toMs(status.serverTime));
    pairing.render();
  };
  const refresh = async (): Promise<void> => {
    const turn = ++reads;
    // The lists need the names of the scanners.
    const message = await readStatus(turn).then(() => Promise.all([latest.read(), conflicts.read(), desk.readScans()])).then(() => "", error => text.stale(explainFailure(error)));
    if (turn !== reads || message === stale.textContent) return;
    stale.textContent = message;
    stale.hidden = !message;
  };
  const door: DoorContext = { api, sale, names: new SeatNames(sale.hall), scanners: [], refresh };
  const desk = new DoorDesk(door);
  const latest = new ScanList(door, {}, seat => desk.showUndo(seat));
  const conflicts = new ScanList(door, { conflictsOnly: true }, seat => desk.showUndo(seat));
  const scanners = new ScannerList(door);
  const pairing = new Pairing(door);

  const { displayName, startTime } = sale.performance;
  update(head, [brand(), h("h1", {}, `${text.title}: ${displayName}`, h("span", {}, day(startTime))),
    h("div", { class: "links" }, h("a", { class: "door", href: `#/${name}/box-office` }, counterWords.title), caller.isAdmin && h("a", { class: "door", href: `#/${name}` }, counterWords.liveSale))]);
  update(main, [
    h("div", { "data-key": "left" }, stale, counts, desk.element, h("section", { class: "part", "data-key": "conflicts" }, conflictsTitle, conflicts.element)),
    h("div", { "data-key": "right" },
      h("section", { class: "part", "data-key": "scanners" }, h("h2", {}, text.scanners), caller.isAdmin && pairing.element, scanners.element),
      h("section", { class: "part", "data-key": "latest" }, h("h2", {}, text.latest), latest.element),
      createDownload(door)),
  ]);
  for (; !signal.aborted; await sleep(REFRESH_MS)) await refresh();
}

function describeCounts({ tickets, inside, exited, peopleInside }: DoorStatus): HTMLElement[] {
  const shares: [Presence, number][] = [[Presence.INSIDE, inside], [Presence.EXITED, exited], [Presence.NOT_ENTERED, tickets - inside - exited]];
  const color = (presence: Presence): string => `var(--${PRESENCE_COLORS[presence]})`;
  return [
    h("p", {}, h("b", {}, count(inside)), ` ${text.insideOf(count(tickets))}`),
    h("div", { class: "split" }, shares.filter(([, share]) => share > 0).map(([presence, share]) => h("i", { "--share": share, "--color": color(presence) }))),
    h("div", { class: "legend" }, shares.map(([presence, share]) => h("span", { "--color": color(presence) }, `${text.presence[Presence[presence]]} ${count(share)}`))),
    h("p", { class: "people" }, h("strong", {}, text.people(count(peopleInside))), ` ${text.peopleHint}`),
  ];
}

function createDownload(door: DoorContext): HTMLElement {
  const element = h("section", { class: "part download", tabindex: -1 });
  const render = (): void => update(element, [button("download", text.download, { disabled: sender.isLocked }), sender.describe()]);
  const sender = new Sender(render);
  onPress(element, does => void (does === "retry" ? sender.retry() : sender.run(() => downloadDoorList(door))));
  render();
  return element;
}
