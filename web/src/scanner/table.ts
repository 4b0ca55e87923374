// The scanner's copy of the valid tickets, as plain data that IndexedDB can store.

import type { ScannerRow, ScannerTable } from "../../api/earlybird/v1/check_ins_pb.js";
import { toMs } from "../time";
import type { Key } from "./code";

export interface Table {
  version: string;
  /** The table has every ticket that was issued before this time of the server. */
  timeMs: number;
  /** When it arrived, by the scanner's clock. It is only for showing the table's age. */
  receivedMs: number;
  /** How many entries of the scanner's log the node had when it made the table. */
  logLength: number;
  /** By seat, as are the next two. 0 for a seat without a ticket. */
  issueMs: Float64Array;
  inside: Uint8Array;
  typeNumbers: Uint16Array;
  types: string[];
  keys: Key[];
  rows: ScannerRow[];
  title: string;
  /** 0 for a performance without a start time. */
  startMs: number;
  /** That of the venue; empty for the device's. */
  timeZone: string;
  isCancelled: boolean;
  scanner: { number: number; name: string; zones: string[]; isOnlineOnly: boolean; expireMs?: number };
}

export interface Place {
  zone: string;
  row: string;
  /** The number of the seat, or the entry number of a standing place. */
  number: string;
  isStanding: boolean;
}

const findEnd = (row: ScannerRow): number => row.firstSeat + row.numbers.length + row.standingPlaces;

/** Applies an answer of `GetScannerTable`. The result reuses the arrays of `old`. */
export function updateTable(old: Table | undefined, answer: ScannerTable, logLength: number): Table {
  const rows = old?.rows ?? answer.rows;
  const size = rows.reduce((most, row) => Math.max(most, findEnd(row)), 0);
  const { issueMs, inside, typeNumbers } = old && !answer.isComplete ? old : { issueMs: new Float64Array(size), inside: new Uint8Array(size), typeNumbers: new Uint16Array(size) };
  answer.seats.forEach((seat, index) => {
    issueMs[seat] = Number(answer.issueTimesMs[index]);
    inside[seat] = Number(answer.inside[index]);
    typeNumbers[seat] = answer.ticketTypeNumbers[index];
  });
  const { number = 0, displayName = "", zones = [], onlineOnly = false, expireTime } = answer.scanner ?? {};
  return {
    version: answer.version, timeMs: toMs(answer.tableTime), receivedMs: Date.now(), logLength,
    issueMs, inside, typeNumbers, types: answer.ticketTypes, rows,
    keys: answer.keys.map(key => ({ number: key.number, publicKey: key.publicKey, startMs: toMs(key.startTime) })),
    title: answer.displayName, startMs: toMs(answer.startTime), timeZone: old?.timeZone ?? answer.timeZone, isCancelled: answer.cancelled,
    scanner: { number, name: displayName, zones, isOnlineOnly: onlineOnly, expireMs: toMs(expireTime) },
  };
}

export function findPlace({ rows }: Table, seat: number): Place | undefined {
  const row = rows.find(each => each.firstSeat <= seat && seat < findEnd(each));
  if (!row) return undefined;
  const isStanding = row.standingPlaces > 0;
  return { zone: row.zone, row: row.row, number: isStanding ? String(seat - row.firstSeat + 1) : row.numbers[seat - row.firstSeat], isStanding };
}
