// The plan of a hall, and the names of its seats.

import { type UseQueryOptions, type UseQueryResult, useQuery } from "@tanstack/preact-query";
import { loadVenue } from "../../element/venue";
import { isStanding } from "../../hall/standing";
import type { Hall } from "../../hall/types";
import { seatMapApi } from "../api/client";
import { queryClient } from "../api/queries";
import { groupBy } from "../groups";
import { SeatNames } from "../halls/seat-names";
import { text } from "./words";

/** Fewer neighbours than this are listed one by one. */
const RANGE_MIN = 4;

export class HallData {
  /** Finds seats by a typed name, and gives short names such as "106 C 14". */
  readonly names: SeatNames;

  constructor(readonly hall: Hall) {
    this.names = new SeatNames(hall);
  }

  /** "Stalls, row A, seats 1, 2; Circle, row B, seats 5–9". */
  readonly nameSeats = (seats: Iterable<number>): string => {
    const { hall } = this;
    const sorted = [...seats].sort((a, b) => a - b);
    const rows = groupBy(sorted, seat => `${hall.block[seat]} ${hall.row[seat]}`);
    const nameRow = (row: number[]): string => {
      const [first] = row;
      const block = hall.blocks[hall.block[first]].name;
      const numbers = listNumbers(row.map(seat => hall.number[seat]));
      return isStanding(hall, first)
        ? text.entries(block, numbers, row.length)
        : text.place(block, hall.row[first], numbers, row.length);
    };
    return rows.map(nameRow).join("; ");
  };
}

function listNumbers(numbers: string[]): string {
  const runs: string[][] = [];
  for (const number of numbers.toSorted((a, b) => Number(a) - Number(b))) {
    const run = runs.at(-1);
    if (run && Number(run.at(-1)) + 1 === Number(number)) run.push(number);
    else runs.push([number]);
  }
  return runs.flatMap(run => (run.length < RANGE_MIN ? run : text.range(run[0], run[run.length - 1]))).join(", ");
}

/** `venueName` is `venues/{venue}`. */
export const hallQuery = (venueName: string): UseQueryOptions<HallData> => ({
  queryKey: ["hall-data", venueName],
  queryFn: async () => new HallData((await loadVenue(seatMapApi, venueName, null)).hall),
  staleTime: "static",
});

export const useHall = (venueName: string): UseQueryResult<HallData> => useQuery(hallQuery(venueName));

/** Spares `useHall` the download of a hall that a seat map has read. */
export function keepHall(venueName: string, hall: Hall): HallData {
  const data = new HallData(hall);
  queryClient.setQueryData(["hall-data", venueName], data);
  return data;
}
