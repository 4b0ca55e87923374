// The seats of an allotment as one line of text, such as "Stalls C 5-8; Stalls D".

import type { HallData } from "../live/hall-data";
import type { Form } from "../ui/form";
import { words } from "./words";

export function showSeats(seats: number[], { hall, names }: HallData): string {
  const place = (seat: number): string => `${hall.block[seat]} ${hall.row[seat]}`;
  const number = (seat: number): number => Number(hall.number[seat]);
  const runs: [first: number, last: number][] = [];
  for (const seat of seats.toSorted((a, b) => a - b)) {
    const run = runs.at(-1);
    if (run && place(run[1]) === place(seat) && number(run[1]) + 1 === number(seat)) run[1] = seat;
    else runs.push([seat, seat]);
  }
  return runs.map(([first, last]) => names.name(first) + (first === last ? "" : `-${hall.number[last]}`)).join("; ");
}

export function readSeats<Row extends { seats: string }>(row: Form<Row>, { names }: HallData): number[] {
  const parts = row.values.seats.split(";").map(part => part.trim());
  const seats = parts.filter(Boolean).flatMap(part => {
    const found = names.find(part);
    return found.length ? found : row.refuse("seats", words.noSuchSeats(part));
  });
  return [...new Set(seats)].sort((a, b) => a - b);
}
