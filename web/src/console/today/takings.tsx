// Today's takings, as the node adds them up. A cashier gets only those of the box office.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import type { CashUpLine } from "../../../api/earlybird/v1/box_office_pb.js";
import { toLocal } from "../../time";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { useTimeZones } from "../api/queries";
import { nameLine } from "../reports/cash-up";
import { OwedNote } from "../reports/owed";
import { money } from "../text/format";
import { Loaded } from "../ui/loaded";
import { Figure, Section } from "../ui/page";
import { REFRESH_MS } from "./task";
import { todayWords as text } from "./words";

export function Takings(): JSX.Element {
  const [timeZone] = useTimeZones();
  const query = useQuery({
    queryKey: ["takings-today", timeZone],
    queryFn: () => {
      const today = toLocal(Date.now(), timeZone).slice(0, 10);
      return api.boxOffice.getCashUp({ firstDay: today, lastDay: today, timeZone });
    },
    enabled: !!timeZone,
    refetchInterval: REFRESH_MS,
  });
  return (
    <Section title={text.takings} tools={<a href="#/cash-up">{text.cashUp}</a>}>
      <Loaded query={query}>
        {({ channelTotals, totals }) =>
          channelTotals.length ? (
            <dl class="figures">
              {channelTotals.length > totals.length && totals.map(line => describe(text.total, line))}
              {channelTotals.map(line => describe(nameLine(line), line))}
            </dl>
          ) : (
            <p class="empty">{caller.isAdmin ? text.nothingSold : text.nothingAtCounter}</p>
          )
        }
      </Loaded>
      {query.data && <OwedNote owed={query.data.owed} />}
    </Section>
  );
}

const describe = (label: string, { sums, currencyCode }: CashUpLine): JSX.Element | undefined =>
  sums && (
    <Figure key={`${label} ${currencyCode}`} name={label}>
      {money(sums.keptMinor, currencyCode)} <small>{text.sold(sums.seatsSold - sums.seatsReturned)}</small>
    </Figure>
  );
