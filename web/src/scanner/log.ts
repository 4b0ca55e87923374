// The scans and undos of one performance, in their order, and their upload.

import { RecordedScan_Conflict as Conflict, Scan_Verdict as Verdict, type RecordedScan } from "../../api/earlybird/v1/check_ins_pb.js";
import { explain } from "../element/api";
import { connectDoor, toScan, type DoorApi } from "./api";
import type { Entry, Pairing, ScanEntry, UndoEntry } from "./records";
import { saveEntries, type Database } from "./storage";

/** The most scans in a `CheckIn` request. */
const BATCH_MAX = 200;
const UNDO_REFUSALS = ["SCAN_NOT_FOUND", "SCAN_NOT_UNDOABLE", "SCANNER_REVOKED", "PERMISSION_DENIED"];

export class Log {
  readonly api: DoorApi;
  private uploading?: Promise<void>;

  constructor(private readonly database: Database, readonly pairing: Pairing, readonly entries: Entry[]) {
    this.api = connectDoor(pairing.token);
  }

  static async load(database: Database, pairing: Pairing): Promise<Log> {
    return new Log(database, pairing, await database.getAllFromIndex("log", "performance", pairing.performance));
  }

  get waiting(): number {
    return this.entries.filter(entry => !entry.isSent).length;
  }

  get conflicts(): number {
    return this.entries.filter(entry => entry.kind === "scan" && entry.receipt?.isConflict).length;
  }

  /** The entries before the first one that the node lacks. */
  get sent(): Entry[] {
    const end = this.entries.findIndex(entry => !entry.isSent);
    return this.entries.slice(0, end < 0 ? undefined : end);
  }

  /** The last scan that let a ticket pass, unless an undo follows it. */
  get undoable(): ScanEntry | undefined {
    const last = this.entries.findLast(entry => entry.kind === "undo" || entry.verdict === Verdict.VALID);
    return last?.kind === "scan" ? last : undefined;
  }

  async append(entry: Entry): Promise<void> {
    await saveEntries(this.database, [entry]);
    this.entries.push(entry);
  }

  makeReceipt({ scanner, conflict }: RecordedScan): ScanEntry["receipt"] {
    return { pairingId: this.pairing.id, scanner, isConflict: conflict !== Conflict.CONFLICT_UNSPECIFIED };
  }

  /** Makes all entries wait for their upload again. The node ignores those that it has. */
  async rewind(): Promise<void> {
    for (const entry of this.entries) entry.isSent = false;
    await saveEntries(this.database, this.entries);
  }

  /** Returns when no entry waits. Callers share one upload, which keeps the order. */
  upload(): Promise<void> {
    this.uploading ??= this.sendAll().finally(() => (this.uploading = undefined));
    return this.uploading;
  }

  private async sendAll(): Promise<void> {
    for (;;) {
      const waiting = this.entries.filter(entry => !entry.isSent).slice(0, BATCH_MAX);
      if (!waiting.length) return;
      // An undo must arrive between the scans around it, so it ends a batch.
      const undoAt = waiting.findIndex(entry => entry.kind === "undo");
      const batch = waiting.slice(0, undoAt < 0 ? undefined : Math.max(undoAt, 1));
      if (batch[0].kind === "undo") await this.sendUndo(batch[0]);
      else await this.sendScans(batch as ScanEntry[]);
      for (const entry of batch) entry.isSent = true;
      await saveEntries(this.database, batch);
    }
  }

  private async sendScans(batch: ScanEntry[]): Promise<void> {
    const { scans } = await this.api.checkIn({ performance: this.pairing.performance, scans: batch.map(entry => toScan(entry, entry.verdict)) });
    for (const [index, entry] of batch.entries()) entry.receipt = this.makeReceipt(scans[index]);
  }

  private async sendUndo(entry: UndoEntry): Promise<void> {
    try {
      await this.api.undoCheckIn({ performance: this.pairing.performance, scanId: entry.id });
    } catch (error) {
      if (!UNDO_REFUSALS.includes(explain(error).reason)) throw error;
      entry.isRefused = true;
    }
  }
}
