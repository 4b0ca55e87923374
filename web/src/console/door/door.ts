// The data that all parts of a date's door share.

import type { Scanner } from "../../../api/earlybird/v1/check_ins_pb.js";
import { IssuedTicket_Presence as Presence } from "../../../api/earlybird/v1/tickets_pb.js";
import type { Hall } from "../../hall/types";
import type { ShowingDate } from "../api/queries";
import type { SeatNames } from "../halls/seat-names";

export const REFRESH_MS = 2_000;

export const PRESENCE_COLORS: Partial<Record<Presence, string>> = {
  [Presence.INSIDE]: "var(--sold)",
  [Presence.EXITED]: "var(--held)",
  [Presence.NOT_ENTERED]: "var(--free)",
};

export interface Door extends ShowingDate {
  hall: Hall;
  names: SeatNames;
  scanners: Scanner[];
}
