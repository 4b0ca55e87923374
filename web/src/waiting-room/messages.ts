// The JSON form of the messages of waiting_rooms.proto that the element reads. JSON omits default values.

export type Stage = "NOT_OPEN" | "BEFORE_DRAW" | "DRAWING" | "BEFORE_SALE" | "ADMITTING" | "PAUSED" | "SOLD_OUT" | "CLOSED";

export interface Status {
  name: string;
  displayName?: string;
  state: Stage;
  updateTime: string;
  openTime?: string;
  drawTime?: string;
  draw?: Draw;
  called?: number;
  callsPerMinute?: number;
  unlikelyFrom?: number;
  dates?: RoomDate[];
  tick?: string;
}

export interface RoomDate {
  performance: string;
  displayName?: string;
  startTime?: string;
  state: Stage;
  saleOpenTime?: string;
  currency?: string;
  categories?: SeatsLeft[];
  timeZone?: string;
  waitlistOpen?: boolean;
}

export interface SeatsLeft {
  category: string;
  amountMinor?: string;
  free?: number;
  held?: number;
}

export interface Draw {
  count?: number;
  beacon?: { round: string; roundTime: string };
  /** In Base64. */
  randomness?: string;
}

export interface Entrant {
  arrival?: number;
  number?: number;
  state: "BEFORE_DRAW" | "WAITING" | "READY" | "ADMITTED" | "OVER" | "NOT_ELIGIBLE";
  performance?: string;
  remaining?: string;
}

/** A duration such as `1.5s` in milliseconds; 0 if there is none. */
export const parseDuration = (text = "0s"): number => Number.parseFloat(text) * 1000;

export const readTickMs = (status: Status | null): number => parseDuration(status?.tick) || 1000;

export const findDate = (status: Status, performance: string): RoomDate | undefined => status.dates?.find(date => date.performance === performance);

export const countSeats = ({ categories = [] }: RoomDate, kind: "free" | "held"): number => categories.reduce((sum, seats) => sum + (seats[kind] ?? 0), 0);
