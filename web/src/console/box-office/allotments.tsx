// The allotments of a date, and their release to the public.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import type { AllotmentStatus } from "../../../api/earlybird/v1/allotments_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";
import type { ShowingDate } from "../api/queries";
import type { LiveSale } from "../live/live-sale";
import { clock, count } from "../text/format";
import { Action } from "../ui/action";
import { Item } from "../ui/list";
import { Badge, Section } from "../ui/page";
import { words } from "./words";

/** The map reads the list only when seats come back, but the counts change with every hold. */
const REFRESH_MS = 3_000;

export function useAllotments(live: LiveSale): AllotmentStatus[] {
  const { data } = useQuery({
    queryKey: ["till-allotments", live.sale.performance.name],
    queryFn: () => live.readAllotments().then(() => live.sale.allotments),
    refetchInterval: REFRESH_MS,
    gcTime: 0,
  });
  return data ?? live.sale.allotments;
}

export function Allotments({
  date: { performance, timeZone },
  allotments,
}: {
  date: ShowingDate;
  allotments: AllotmentStatus[];
}): JSX.Element {
  const describe = ({ id, displayName, capacity, freeSeats, releaseTime, released }: AllotmentStatus): JSX.Element => {
    const [name, free] = [displayName || id, count(freeSeats.length)];
    const facts = [words.allotmentFacts(free, count(capacity)), words.releasedAt(clock(releaseTime, timeZone))];
    return (
      <Item key={id} title={name} facts={released ? [] : facts}>
        {released && <Badge>{words.released}</Badge>}
        {!released && caller.isAdmin && !performance.cancellation && (
          <Action
            label={words.releaseOne}
            ariaLabel={`${words.releaseOne} ${name}`}
            confirm={words.askRelease(name, free)}
            confirmLabel={words.releaseNow}
            run={requestId =>
              api.allotments.releaseAllotment({ performance: performance.name, allotment: id, requestId })
            }
          />
        )}
      </Item>
    );
  };
  return (
    <Section title={words.allotments}>
      <ul class="rows">{allotments.map(describe)}</ul>
    </Section>
  );
}
