// Choosing seats, before the node is asked for them.

import { explain } from "../../element/api";
import { isStanding } from "../../hall/standing";
import { SeatState } from "../../seat-state";
import { Refusal } from "../api/problem";
import { describeResaleDelay } from "../text/resale-delay";
import type { Counter } from "./counter-state";
import type { TillRequest, Wanted } from "./requests";
import { words } from "./words";

/** The limit of `HoldSeats` with `box_office`, and of `IssueComplimentary`. */
export const ORDER_SEATS_MAX = 100;

/** A released allotment is no source of seats any more. */
export const readAllotment = ({ form, allotments }: Counter): string =>
  allotments.find(({ id, released }) => id === form.values.allotment && !released)?.id ?? "";

/** A seat in its resale delay looks like any held one. */
function explainTaken({ date, live: { sale, hallData } }: Counter, seats: number[]): string {
  const mayRest = seats.some(seat => [SeatState.HELD, SeatState.FREE].includes(sale.states[seat]));
  const names = seats.map(seat => hallData.names.name(seat)).join(", ");
  return `${words.notFree(names)} ${mayRest ? describeResaleDelay(date.performance) : ""}`.trim();
}

/** Adds all of these seats, or returns why not. The first seat of a sale decides its allotment. */
export function addSeats(counter: Counter, seats: number[]): string {
  const { form, live, tell } = counter;
  const { sale } = live;
  const { step, oldSeats, allotment } = form.values;
  const chosen = [...new Set([...form.values.chosen, ...seats])];
  const taken = seats.find(seat => sale.states[seat] !== SeatState.FREE && !oldSeats.includes(seat));
  const [source, ...others] = new Set(chosen.map(seat => sale.allotmentOf(seat)?.id ?? ""));
  const isSale = step.is !== "exchange";
  const problem =
    (!seats.length && words.areaFull) ||
    (chosen.length > ORDER_SEATS_MAX && words.tooMany(ORDER_SEATS_MAX)) ||
    (taken !== undefined && explainTaken(counter, [taken])) ||
    (isSale && others.length > 0 && words.mixed);
  if (problem) return problem;
  tell("");
  form.set({ chosen, allotment: isSale ? source : allotment });
  return "";
}

export function removeSeats({ form, tell }: Counter, seats: number[]): void {
  form.set({ chosen: form.values.chosen.filter(seat => !seats.includes(seat)) });
  tell("");
}

/** A seat or a standing area was pressed on the hall. */
export function pressSeat(counter: Counter, seat: number): void {
  const { form, till, live, tell } = counter;
  const { sale } = live;
  const { step, chosen } = form.values;
  const block = sale.hall.block[seat];
  if (till.isLocked || step.is === "pay") return;
  if (!isStanding(sale.hall, seat)) {
    if (chosen.includes(seat)) removeSeats(counter, [seat]);
    else tell(addSeats(counter, [seat]));
  } else if (step.is !== "exchange") {
    form.set({ chosen: [], where: `zone:${sale.hall.blocks[block].name}` });
    // The field returns with the next render.
    requestAnimationFrame(() => document.querySelector<HTMLInputElement>(".counter [name=count]")?.select());
  } else {
    const isWanted = (each: number): boolean =>
      sale.hall.block[each] === block &&
      !chosen.includes(each) &&
      (sale.allotmentOf(each)?.id ?? "") === readAllotment(counter);
    tell(addSeats(counter, sale.findFree(1, isWanted)));
  }
}

export function readWanted(counter: Counter): Wanted {
  const { form } = counter;
  const { chosen, where } = form.values;
  if (form.text("typedSeats")) form.refuse("typedSeats", words.notAdded);
  const read = (kind: string): string => (!chosen.length && where.startsWith(kind) ? where.slice(kind.length) : "");
  const count = chosen.length ? 0 : (form.integer("count") ?? 0);
  return { seats: chosen, count, category: read("category:"), zone: read("zone:"), allotment: readAllotment(counter) };
}

/** The `run` of a request for seats. Seats that another person has just taken leave the choice, and are named. */
export const askForSeats =
  (counter: Counter) =>
  (requestId: string, request: TillRequest): Promise<void> =>
    counter.till.send(requestId, request).catch(error => {
      const { reason, metadata } = explain(error);
      // The node names the limit in milliseconds.
      if (request.does === "reserve" && ["LIMIT_REACHED", "HOLD_EXPIRED"].includes(reason))
        throw new Refusal(words.noDeadline, "until");
      if (reason !== "SEAT_TAKEN" || !metadata.seats) throw error;
      const taken = metadata.seats.split(",").map(Number);
      removeSeats(counter, taken);
      throw new Refusal(explainTaken(counter, taken), "typedSeats");
    });
