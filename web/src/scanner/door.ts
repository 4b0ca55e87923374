// The scanner's state: it asks the node or decides offline, and keeps its table and its log in step with the node.

import { Scan_Direction as Direction, Scan_Verdict as Verdict, type RecordedScan, type ScannerTable } from "../../api/earlybird/v1/check_ins_pb.js";
import { createUuid, explain } from "../element/api";
import { toMs } from "../time";
import { findStop, toScan, type Reading } from "./api";
import { parseCode } from "./code";
import { decide, type Decision } from "./decide";
import type { Log } from "./log";
import type { Entry, Pairing, Passage, ScanEntry } from "./records";
import type { Database } from "./storage";
import { updateTable, type Table } from "./table";

const ANSWER_MS = 300;
/** The wait of a scanner that cannot decide by itself. */
const ONLINE_ONLY_ANSWER_MS = 5000;
/** The table of a large hall has a megabyte, so it is not written after each poll. */
const SAVE_TABLE_MS = 15_000;
/** A request may have 4,096 bytes of text, and a UTF-16 unit takes up to three. */
const TEXT_MAX = 1000;

export interface Judged extends Decision {
  kind: "verdict";
  direction: Direction;
  isOffline: boolean;
  /** For `OTHER_PERFORMANCE`: the table of the ticket's date, if this device is paired for it too. */
  ticketDate?: Table;
  /** For `ALREADY_INSIDE`. `timeMs` is set if the time is the node's. */
  entered?: { agoMs: number; timeMs?: number; scanner: number };
}

export type Outcome = Judged | { kind: "undone" | "unanswered" | "unsaved" | "stopped"; seat?: number };

export class Door {
  /** Not set until the first call has ended. */
  isOnline?: boolean;
  /** The node's message, if it refuses calls for a cause that the page has no words for. */
  problem = "";
  /** The node had lost scans, and the scanner has sent them again. */
  wasRestored = false;
  private queue: Promise<unknown> = Promise.resolve();
  /** The ids of scans without a verdict. The node may have recorded them, so a second try must be the same scan. */
  private readonly unanswered = new Map<string, string>();
  private saved?: { table: Table; atMs: number };

  constructor(private readonly database: Database, readonly log: Log, public table: Table | undefined) {}

  get canDecide(): boolean {
    return this.table !== undefined && !this.table.scanner.isOnlineOnly;
  }

  scan(text: string, direction: Direction): Promise<Outcome> {
    // Encoding replaces half of a surrogate pair, for which the node would refuse the whole upload.
    const cleaned = new TextDecoder().decode(new TextEncoder().encode(text.trim().slice(0, TEXT_MAX)));
    return this.enqueue(() => this.judge(cleaned, direction));
  }

  undo({ id, performance, passage }: ScanEntry): Promise<Outcome> {
    return this.enqueue(async () => {
      if (this.log.entries.every(entry => entry.kind !== "undo" || entry.id !== id)) {
        await this.log.append({ kind: "undo", id, performance, passage: passage && { ...passage, isInside: !passage.isInside }, isSent: false });
      }
      // The next `sync` retries it.
      if (this.isOnline) this.log.upload().catch(() => {});
      return { kind: "undone", seat: passage?.seat };
    });
  }

  /** Uploads the waiting entries, and updates the table. */
  async sync(): Promise<void> {
    try {
      // Also after a failed upload the table must stay fresh, and tell of a revocation.
      const failure = await this.log.upload().catch((error: unknown) => error);
      await this.poll();
      if (failure) throw failure;
      this.isOnline = true;
      this.problem = "";
    } catch (error) {
      await this.noteFailure(error);
    }
    await this.saveTable();
  }

  /** Runs one scan or undo at a time, so that each sees the one before. Only storage makes a task fail. */
  private enqueue(task: () => Promise<Outcome>): Promise<Outcome> {
    const outcome = this.queue.then(task).catch((): Outcome => ({ kind: "unsaved" }));
    this.queue = outcome;
    return outcome;
  }

  private async judge(text: string, direction: Direction): Promise<Outcome> {
    const { pairing } = this.log;
    const attempt = `${direction} ${text}`;
    const reading = { id: this.unanswered.get(attempt) ?? createUuid(), text, direction, scanMs: Date.now() };
    // The table may come to show this very scan while its answer is late, so the offline decision comes first.
    const decision = this.table && this.canDecide ? decide(text, direction, pairing.performance, this.table, this.log.entries) : undefined;
    const asks = !pairing.stop && (this.isOnline !== false || !decision);
    const recorded = asks ? await this.ask(reading, decision ? ANSWER_MS : ONLINE_ONLY_ANSWER_MS).catch(error => this.noteFailure(error)) : undefined;
    this.unanswered.delete(attempt);
    if (recorded) return this.acceptAnswer(reading, recorded);
    if (pairing.stop) return { kind: "stopped" };
    // The id also stays if the scan cannot be stored.
    this.unanswered.set(attempt, reading.id);
    if (!decision) return { kind: "unanswered" };
    const outcome = await this.acceptDecision(reading, decision);
    this.unanswered.delete(attempt);
    return outcome;
  }

  private async ask(reading: Reading, waitMs: number): Promise<RecordedScan> {
    const signal = AbortSignal.timeout(waitMs);
    // Without the earlier scans the node would admit a ticket that entered here offline.
    await Promise.race([this.log.upload(), new Promise(resolve => signal.addEventListener("abort", resolve))]);
    signal.throwIfAborted();
    const { scans } = await this.log.api.checkIn({ performance: this.log.pairing.performance, scans: [toScan(reading)] }, { signal });
    this.isOnline = true;
    return scans[0];
  }

  private async acceptAnswer(reading: Reading, recorded: RecordedScan): Promise<Judged> {
    const { verdict, seat, entryTime } = recorded;
    const entry: ScanEntry = { ...this.makeEntry(reading, verdict), isSent: true, receipt: this.log.makeReceipt(recorded) };
    // The node has the scan, so its verdict counts even if the device cannot store it.
    await this.log.append(entry).catch(() => this.log.entries.push(entry));
    const entered = entryTime && { timeMs: toMs(entryTime), agoMs: toMs(recorded.recordTime) - toMs(entryTime), scanner: recorded.entryScanner };
    const ticketType = seat === undefined || verdict === Verdict.VOID ? undefined : recorded.ticketType;
    return { kind: "verdict", verdict, direction: reading.direction, isOffline: false, seat, ticketType, entered };
  }

  private async acceptDecision(reading: Reading, decision: Decision): Promise<Judged> {
    const last = this.log.entries.findLast(entry => entry.passage?.seat === decision.seat && (entry.kind === "undo" || entry.verdict === Verdict.VALID));
    const enteredHere = decision.verdict === Verdict.ALREADY_INSIDE && last?.kind === "scan" && last.direction === Direction.ENTRY;
    await this.log.append(this.makeEntry(reading, decision.verdict));
    const entered = enteredHere ? { agoMs: reading.scanMs - last.scanMs, scanner: this.table?.scanner.number ?? 0 } : undefined;
    return { ...decision, kind: "verdict", direction: reading.direction, isOffline: true, entered };
  }

  private makeEntry(reading: Reading, verdict: Verdict): ScanEntry {
    const code = parseCode(reading.text);
    const tellsPresence = [Verdict.VALID, Verdict.ALREADY_INSIDE, Verdict.NOT_INSIDE].includes(verdict);
    const passage = code && tellsPresence ? { seat: code.seat, issueMs: code.issueMs, isInside: reading.direction === Direction.ENTRY } : undefined;
    return { ...reading, kind: "scan", performance: this.log.pairing.performance, verdict, passage, isSent: false };
  }

  private async poll(): Promise<void> {
    const { table: old, log } = this;
    // Only entries that were acknowledged before the call are sure to be in its answer.
    const { sent } = log;
    const { performance } = log.pairing;
    const answer = await log.api.getScannerTable({ performance, version: old?.version, withRows: !old });
    const table = updateTable(old, answer, sent.length);
    const isRestored = old ? hasFewerScans(answer, sent, log.pairing) : lacksEntry(table, sent);
    this.table = isRestored ? { ...table, logLength: 0 } : table;
    if (isRestored) {
      this.wasRestored ||= old !== undefined;
      await log.rewind();
    }
    await this.setStop(undefined);
  }

  private async noteFailure(error: unknown): Promise<undefined> {
    const { reason, isTransient, message } = explain(error);
    const stop = findStop(error);
    this.isOnline = stop !== undefined;
    this.problem = reason && !isTransient && !stop ? message : "";
    if (stop) await this.setStop(stop);
  }

  private async setStop(stop: Pairing["stop"]): Promise<void> {
    const { pairing } = this.log;
    if (pairing.stop === stop) return;
    pairing.stop = stop;
    const { store } = this.database.transaction("pairings", "readwrite");
    // The device may have been paired again during the call.
    if ((await store.get(pairing.performance))?.id === pairing.id) await store.put(pairing);
  }

  private async saveTable(): Promise<void> {
    const { table, saved } = this;
    if (!table || table === saved?.table) return;
    const isDue = !saved || !this.isOnline || performance.now() - saved.atMs > SAVE_TABLE_MS
      || table.logLength < saved.table.logLength || table.keys.length !== saved.table.keys.length || table.isCancelled !== saved.table.isCancelled
      || table.startMs !== saved.table.startMs;
    if (!isDue) return;
    const { performance: name, id } = this.log.pairing;
    const change = this.database.transaction(["pairings", "tables"], "readwrite");
    if ((await change.objectStore("pairings").get(name))?.id === id) await change.objectStore("tables").put(table, name);
    await change.done;
    this.saved = { table, atMs: performance.now() };
  }
}

/** Whether the node has fewer scans of this scanner than it acknowledged, which means that a backup was restored. */
function hasFewerScans({ scanner }: ScannerTable, sent: Entry[], pairing: Pairing): boolean {
  const acknowledged = sent.filter(entry => entry.kind === "scan" && entry.receipt?.pairingId === pairing.id && entry.receipt.scanner === scanner?.number);
  return (scanner?.scans ?? 0) < acknowledged.length;
}

/**
 * Whether a ticket that entered here is outside in the table. A backup from before a scanner's creation removes the scanner with its count of
 * scans, so after pairing again this is the only sign of lost scans. An exit at another door looks the same, and costs a needless upload.
 */
function lacksEntry(table: Table, sent: Entry[]): boolean {
  const latest = new Map<number, Passage>(sent.flatMap(({ passage }) => (passage ? [[passage.seat, passage]] : [])));
  return [...latest.values()].some(({ seat, issueMs, isInside }) => isInside && table.issueMs[seat] === issueMs && !table.inside[seat]);
}
