// The data that the scanner keeps besides its table.

import type { Scan_Direction, Scan_Verdict } from "../../api/earlybird/v1/check_ins_pb.js";

export interface Pairing {
  /** `performances/{performance}`. */
  performance: string;
  token: string;
  /** Tells this pairing from earlier ones. Scanner numbers cannot, since they repeat after a restored backup. */
  id: string;
  /** The same for all dates that one link has paired. */
  group?: string;
  /** Why the node refuses the token, if it does. */
  stop?: "revoked" | "unknown";
}

/** Where a ticket is after an entry of the log. */
export interface Passage {
  seat: number;
  issueMs: number;
  isInside: boolean;
}

interface EntryBase {
  /** Set by IndexedDB, in the order of the log. */
  key?: number;
  performance: string;
  /** The id of the scan; an undo has that of the scan that it undoes. */
  id: string;
  passage?: Passage;
  /** The node has acknowledged the entry. */
  isSent: boolean;
}

export interface ScanEntry extends EntryBase {
  kind: "scan";
  text: string;
  direction: Scan_Direction;
  /** The verdict that the scanner showed. */
  verdict: Scan_Verdict;
  /** By the scanner's clock. */
  scanMs: number;
  receipt?: { pairingId: string; scanner: number; isConflict: boolean };
}

export interface UndoEntry extends EntryBase {
  kind: "undo";
  isRefused?: boolean;
}

export type Entry = ScanEntry | UndoEntry;
