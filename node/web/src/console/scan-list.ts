// A list of scans, the latest first: all, the conflicts, or those of one seat. The last passage of a ticket can be undone.

import { Scan_Direction, type RecordedScan } from "../../api/earlybird/v1/check_ins_pb.js";
import { h, update } from "../element/dom";
import { button, onPress } from "./controls";
import { describeQuestion, type DoorContext } from "./door-context";
import { clock, doorWords as text } from "./format";
import { explainScan, hasPassed, hasPassedOnlyOffline, nameOutcome, nameSource } from "./scan-text";
import { CALL, Sender } from "./sender";

const FIRST_SCANS = 10;
/** The largest page of `ListCheckIns`. */
const SCANS_MAX = 5_000;

export class ScanList {
  readonly element = h("div", { class: "scans", tabindex: -1 });
  /** Null until they are read. */
  private scans: RecordedScan[] | null = null;
  private pageSize = FIRST_SCANS;
  private hasOlder = false;
  /** The id of the scan whose undoing waits for a second press. */
  private asked = "";
  /** Counts the reads, so that a late answer is ignored. */
  private reads = 0;
  private readonly sender = new Sender(() => this.render());

  constructor(private readonly door: DoorContext, private readonly filter: { conflictsOnly?: boolean; seat?: number }, private readonly onUndo: (seat?: number) => void) {
    this.element.dataset.key = `scans-${filter.seat ?? "all"}`;
    onPress(this.element, (does, id) => {
      const { asked } = this;
      this.asked = does === "undo" ? id : "";
      this.sender.dismiss();
      if (does === "confirm") void this.sender.run(() => this.undo(asked));
      if (does === "retry") void this.sender.retry();
      if (does === "older") this.pageSize = Math.min(SCANS_MAX, this.pageSize * 4);
      if (does === "older" || does === "keep") void door.refresh();
      this.render();
    });
  }

  async read(): Promise<void> {
    const turn = ++this.reads;
    const page = await this.door.api.checkIns.listCheckIns({ parent: this.door.sale.performance.name, pageSize: this.pageSize, ...this.filter }, CALL);
    // At a busy door the list moves fast, so it stands still during a question.
    if (turn !== this.reads || this.asked) return;
    Object.assign(this, { scans: page.scans, hasOlder: page.nextPageToken !== "" && this.pageSize < SCANS_MAX });
    this.render();
  }

  private async undo(scanId: string): Promise<void> {
    const { seat } = await this.door.api.checkIns.undoCheckIn({ performance: this.door.sale.performance.name, scanId }, CALL);
    this.onUndo(seat);
    await this.door.refresh();
  }

  private render(): void {
    const { scans, filter: { conflictsOnly } } = this;
    if (!scans) return;
    const passed = new Set<number | undefined>();
    const rows = scans.map(scan => {
      const isUndoable = hasPassed(scan) && !passed.has(scan.seat);
      if (isUndoable) passed.add(scan.seat);
      return this.describe(scan, isUndoable || hasPassedOnlyOffline(scan));
    });
    update(this.element, [
      this.sender.describe(),
      rows.length ? h("ul", { class: "rows" }, rows) : h("p", { class: "hint" }, conflictsOnly ? text.noConflicts : text.noScans),
      ...(this.hasOlder ? [button("older", text.olderScans)] : []),
    ]);
  }

  private describe(scan: RecordedScan, isUndoable: boolean): HTMLElement {
    const { id, seat, conflict, undone, direction, recordTime } = scan;
    const { names, scanners } = this.door;
    const name = seat === undefined ? "" : names.name(seat);
    const outcome = [name, nameOutcome(scan)].filter(Boolean).join(" · ");
    const ask = hasPassedOnlyOffline(scan) ? () => text.askUndoConflict : direction === Scan_Direction.EXIT ? text.askUndoExit : text.askUndoEntry;
    return h("li", { "data-key": id },
      h("p", {},
        h("b", { class: conflict ? "danger" : undefined }, undone ? [h("s", {}, outcome), ` ${text.undone}`] : outcome),
        h("span", { class: "plain" }, explainScan(scan, scanners)),
        h("span", {}, [clock(recordTime), nameSource(scan, scanners)].filter(Boolean).join(" · "))),
      id === this.asked
        ? describeQuestion(this.sender, ask(name), text.undoNow)
        : isUndoable && button("undo", text.undo, { "data-id": id, "aria-label": `${text.undo}: ${outcome}`, disabled: this.sender.isLocked }));
  }
}
