// What the owner of a date has counted of its sale, and what that comes to in a second.

import { type UseQueryResult, useQuery } from "@tanstack/preact-query";
import { useEffect, useRef } from "preact/hooks";
import type { SaleFigures } from "../../../api/earlybird/v1/admin_pb.js";
import { SeatState } from "../../seat-state";
import { toMs } from "../../time";
import { api } from "../api/client";
import type { LiveSale } from "./live-sale";
import { countStates } from "./places";

export interface Rates {
  sold: number;
  /** By reason, the most frequent first. */
  refused: [reason: string, rate: number][];
  /** Null without commands. */
  medianMs: number | null;
  p99Ms: number | null;
  /** Places on waitlists. */
  waiting: number;
}

interface Sample {
  figures: SaleFigures;
  sold: number;
  at: number;
}

const SECOND_MS = 1_000;
/** The node tells times by what they are below. They are no less than this part of it. */
const TIMES_FROM = 2 / 3;

/** `times` have how many answers took less than each limit. There they are taken to lie evenly. */
function findQuantile(times: [limitMs: number, count: number][], share: number): number | null {
  let wanted = share * times.reduce((sum, [, count]) => sum + count, 0);
  if (wanted <= 0) return null;
  for (const [limit, count] of times) {
    if (count >= wanted) return limit * (TIMES_FROM + (1 - TIMES_FROM) * (wanted / count));
    wanted -= count;
  }
  return null;
}

function compare(before: Sample, now: Sample): Rates {
  const seconds = Math.max(1, (now.at - before.at) / SECOND_MS);
  const refused = Object.entries(now.figures.refused).map(([reason, count]): [string, number] => [
    reason,
    Number(count - (before.figures.refused[reason] ?? 0n)) / seconds,
  ]);
  const known = new Map(before.figures.answered.map(({ below, count }) => [toMs(below), count]));
  const times = now.figures.answered.map(({ below, count }): [number, number] => [
    toMs(below),
    Number(count - (known.get(toMs(below)) ?? 0n)),
  ]);
  return {
    sold: Math.max(0, now.sold - before.sold) / seconds,
    refused: refused.filter(([, rate]) => rate > 0).sort(([, a], [, b]) => b - a),
    medianMs: findQuantile(times, 0.5),
    p99Ms: findQuantile(times, 0.99),
    waiting: now.figures.waiters,
  };
}

export function useRates(live: LiveSale): UseQueryResult<Rates> {
  const performance = live.sale.performance.name;
  const last = useRef<Sample | null>(null);
  // When the map begins anew, what was sold before was not sold in this second.
  useEffect(
    () =>
      live.watch(seats => {
        if (!seats && last.current) last.current.sold = countStates(live)[SeatState.SOLD];
      }),
    [live],
  );
  return useQuery({
    queryKey: ["rates", performance],
    queryFn: async () => {
      const figures = await api.admin.getSaleFigures({ performance });
      const now = { figures, sold: countStates(live)[SeatState.SOLD], at: Date.now() };
      // A new owner counts from zero.
      const before = last.current?.figures.generation === figures.generation ? last.current : now;
      last.current = now;
      return compare(before, now);
    },
    refetchInterval: SECOND_MS,
    gcTime: 0,
  });
}
