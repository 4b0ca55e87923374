// The states of seats as the console names and colours them.

import type { JSX } from "preact";
import { SeatState } from "../../seat-state";
import { t } from "../text/language";

/** A state that only the console has: a free seat of an allotment. */
export const ALLOTTED = 5;

/** In the order in which a seat travels. */
export const STATES: { state: number; name: string; color: string }[] = [
  { state: SeatState.SOLD, name: t("Sold", "판매 완료"), color: "sold" },
  { state: SeatState.PAYING, name: t("In payment", "결제 중"), color: "paying" },
  { state: SeatState.HELD, name: t("Held", "선점"), color: "held" },
  { state: SeatState.FREE, name: t("Available", "잔여"), color: "free" },
  { state: ALLOTTED, name: t("In allotments", "할당 좌석"), color: "good" },
  { state: SeatState.BLOCKED, name: t("Blocked", "판매 보류"), color: "taken" },
];

/** Shows the shares of a whole, each in its colour. */
export const Bar = ({ shares }: { shares: [color: string | undefined, share: number][] }): JSX.Element => (
  <span class="split" aria-hidden="true">
    {shares.map(([color, share]) => share > 0 && <i key={color} style={{ "--color": color, "--share": `${share}` }} />)}
  </span>
);

/** One bar for all seats. `counts` has the number of each state at that state's index. */
export const SeatBar = ({ counts }: { counts: number[] }): JSX.Element => (
  <Bar shares={STATES.map(({ state, color }) => [`var(--${color})`, counts[state]])} />
);
