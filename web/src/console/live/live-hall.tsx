// The hall of the live view: by status, demand or price, with a legend.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { DEMAND, spreadPrices, THEMES } from "../../tokens";
import { api } from "../api/client";
import { money } from "../text/format";
import { Button } from "../ui/button";
import { Demand } from "./demand";
import { HallMap } from "./hall-map";
import type { LiveSale } from "./live-sale";
import { BY_STATE, byDemand, byPrice } from "./looks";
import { useScheme } from "./scheme";
import { text } from "./words";

const VIEWS = ["state", "demand", "price"] as const;
const NO_DEMAND = new Demand();

interface Props {
  live: LiveSale;
  seats: number[];
  onPress: (seat: number) => void;
}

export function LiveHall({ live, seats, onPress }: Props): JSX.Element {
  const { performance, prices, colors } = live.sale;
  const [view, setView] = useState<(typeof VIEWS)[number]>("state");
  const scheme = useScheme();
  // The list of requests is long, so it is read only while somebody looks at it.
  const { data: demand = NO_DEMAND } = useQuery({
    queryKey: ["demand", performance.name],
    queryFn: async () =>
      new Demand((await api.admin.getSaleFigures({ performance: performance.name, showRequests: true })).requests),
    enabled: view === "demand",
    refetchInterval: 2_000,
  });
  const looks = { state: BY_STATE, demand: byDemand(demand.stepOf), price: { ...byPrice(null), mark: BY_STATE.mark } };
  const priceColors = spreadPrices(THEMES[scheme], colors).prices;
  const legend = {
    state: [],
    demand: demand.nameSteps().map((name, step) => [name, DEMAND[scheme].colors[step]]),
    price: prices.map(({ category, amount, color }) => [
      `${category} ${money(amount - Number(performance.bookingFeeMinor), performance.currencyCode)}`,
      priceColors[color],
    ]),
  }[view];
  return (
    <HallMap live={live} look={looks[view]} selected={seats} shownSeat={seats[seats.length >> 1]} onPress={onPress}>
      <div class="live-views">
        {VIEWS.map(each => (
          <Button key={each} aria-pressed={each === view} onPress={() => setView(each)}>
            {text.views[each]}
          </Button>
        ))}
      </div>
      {legend.length > 0 && (
        <p class="live-legend hint">
          {view === "demand" && text.askedFor}
          {legend.map(([name, color]) => (
            <span key={name} class="dot" style={{ "--color": color }}>
              {name}
            </span>
          ))}
        </p>
      )}
    </HallMap>
  );
}
