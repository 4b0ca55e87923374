// The offline verdict. It follows from the code, the table and the scanner's own log, and never from a clock.

import { Scan_Direction as Direction, Scan_Verdict as Verdict } from "../../api/earlybird/v1/check_ins_pb.js";
import { isForPerformance, isSigned, parseCode } from "./code";
import type { Entry } from "./records";
import { findPlace, type Table } from "./table";

export interface Decision {
  verdict: Verdict;
  seat?: number;
  /** Empty for an ordinary ticket, and not set if the table does not have the ticket. */
  ticketType?: string;
  /** The code names a key that is newer than the table's, so only the node can verify it. */
  hasNewerKey?: boolean;
}

export function decide(text: string, direction: Direction, performance: string, table: Table, log: Entry[]): Decision {
  const code = parseCode(text);
  if (!code) return { verdict: Verdict.NOT_A_TICKET };
  const isOurs = isForPerformance(code, performance);
  if (!isSigned(code, table.keys)) {
    return { verdict: Verdict.NOT_A_TICKET, hasNewerKey: isOurs && code.issueMs >= table.timeMs && table.keys.every(key => key.number < code.keyNumber) };
  }
  if (!isOurs) return { verdict: Verdict.OTHER_PERFORMANCE };

  const { seat, issueMs } = code;
  const place = findPlace(table, seat);
  const isListed = table.issueMs[seat] === issueMs;
  const passages = log.slice(table.logLength).flatMap(({ passage }) => (passage?.seat === seat ? [passage] : []));
  const isReplaced = table.issueMs[seat] > issueMs || passages.some(passage => passage.issueMs > issueMs);
  if (!place || table.isCancelled || isReplaced || (!isListed && issueMs < table.timeMs)) return { verdict: Verdict.VOID, seat };

  const ticket = { seat, ticketType: isListed ? (table.types[table.typeNumbers[seat] - 1] ?? "") : undefined };
  const isInside = passages.findLast(passage => passage.issueMs === issueMs)?.isInside ?? (isListed && table.inside[seat] === 1);
  if (direction === Direction.EXIT) return { ...ticket, verdict: isInside ? Verdict.VALID : Verdict.NOT_INSIDE };
  const { zones } = table.scanner;
  if (zones.length && !zones.includes(place.zone)) return { ...ticket, verdict: Verdict.OTHER_ZONE };
  return { ...ticket, verdict: isInside ? Verdict.ALREADY_INSIDE : Verdict.VALID };
}
