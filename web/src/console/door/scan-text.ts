// Puts a recorded scan into words.

import {
  RecordedScan_Conflict as Conflict,
  Scan_Direction,
  Scan_Verdict as Verdict,
  type RecordedScan,
  type Scanner,
} from "../../../api/earlybird/v1/check_ins_pb.js";
import { clock, joinFacts } from "../text/format";
import type { Door } from "./door";
import { doorWords as text } from "./words";

const nameVerdict = (verdict: Verdict): string => text.verdicts[Verdict[verdict]] ?? "";

/** Empty for a caller that is not a scanner. */
const nameScanner = (number: number, scanners: Scanner[]): string =>
  number ? (scanners.find(each => each.number === number)?.displayName ?? text.scanner(number)) : "";

/** Whether the scan moved its ticket in or out, and still counts. */
export const hasPassed = ({ verdict, offlineVerdict, conflict, undone }: RecordedScan): boolean =>
  verdict === Verdict.VALID &&
  !undone &&
  conflict !== Conflict.REVOKED_SCANNER &&
  [Verdict.VERDICT_UNSPECIFIED, Verdict.VALID].includes(offlineVerdict);

/** Whether an offline scanner let a person through, although the scan moved no ticket. */
export const hasPassedOnlyOffline = ({ offlineVerdict, conflict, undone }: RecordedScan): boolean =>
  offlineVerdict === Verdict.VALID && conflict !== Conflict.CONFLICT_UNSPECIFIED && !undone;

export function nameOutcome({ verdict, direction, conflict, offlineVerdict }: RecordedScan): string {
  if (conflict) return text.conflictNames[Conflict[conflict]];
  if (verdict !== Verdict.VALID) return text.refused(nameVerdict(verdict));
  if (offlineVerdict > Verdict.VALID) return text.refused(nameVerdict(offlineVerdict));
  return direction === Scan_Direction.EXIT ? text.exited : text.entered;
}

/** Explains a conflict, and says when a ticket that was inside had entered. Empty for other scans. */
export function explainScan(
  { conflict, verdict, offlineVerdict, entryTime, entryScanner }: RecordedScan,
  { scanners, timeZone }: Door,
): string {
  const explanations: Partial<Record<Conflict, string>> = {
    [Conflict.DOUBLE_ENTRY]: text.doubleEntry,
    [Conflict.WRONGLY_ADMITTED]: text.wronglyAdmitted(nameVerdict(verdict)),
    [Conflict.WRONGLY_REFUSED]: text.wronglyRefused(nameVerdict(offlineVerdict)),
    [Conflict.REVOKED_SCANNER]: text.revokedScanner,
  };
  return [
    explanations[conflict],
    entryTime && text.firstEntry(clock(entryTime, timeZone), nameScanner(entryScanner, scanners)),
  ]
    .filter(Boolean)
    .join(" ");
}

/** Says where and how the ticket was scanned. */
export function nameSource(
  { scanner, byHand, offlineVerdict, scanTime }: RecordedScan,
  { scanners, timeZone }: Door,
): string {
  const offline = offlineVerdict ? [text.offline, scanTime && text.scannerClock(clock(scanTime, timeZone))] : [];
  return joinFacts([byHand ? text.manual : nameScanner(scanner, scanners), ...offline]);
}
