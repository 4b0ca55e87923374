// The shows that a report can be of.

import { type UseQueryResult, useQuery } from "@tanstack/preact-query";
import { toMs } from "../../time";
import { api } from "../api/client";
import { PAGE, useSeller, useVenues } from "../api/queries";
import { readList } from "../api/reads";
import { BROWSER_ZONE, date, joinFacts } from "../text/format";
import type { Option } from "../ui/fields";

/** The shows with dates, the newest first. The first day tells a show from its revival. */
export function useShowOptions(): UseQueryResult<Option[]> {
  const [venues, seller] = [useVenues(), useSeller()];
  const zoneOf = (venue: string): string =>
    venues.data?.find(each => each.name === venue)?.timeZone || seller.data?.timeZone || BROWSER_ZONE;
  return useQuery({
    queryKey: ["reported-shows"],
    queryFn: () => readList(api.shows.listShows, { pageSize: PAGE }, "shows"),
    select: shows =>
      shows
        .filter(show => show.dates.length)
        .toSorted((a, b) => toMs(b.createTime) - toMs(a.createTime))
        .map(
          ({ name, title, dates: [first] }): Option => [
            name,
            joinFacts([title, date(first.startTime, zoneOf(first.venue))]),
          ],
        ),
  });
}
