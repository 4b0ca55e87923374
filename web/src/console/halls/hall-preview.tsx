// Shows a hall as the node would import it: its picture, its categories and its warnings.

import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { Seat, Venue } from "../../../api/earlybird/v1/catalog_pb.js";
import { createSkin, styleStanding } from "../../element/looks";
import { assembleHall, toRows } from "../../element/venue";
import type { Hall } from "../../hall/types";
import { SeatMap } from "../../map/seat-map";
import type { StandingStyle } from "../../map/style";
import { spreadPrices, THEMES, type Theme } from "../../tokens";
import { count } from "../text/format";
import { words } from "./words";

const COLORS_MAX = 32;

const colorOf = (theme: Theme, category: number): string => theme.prices[category % COLORS_MAX];

function openMap(host: Element, hall: Hall, theme: Theme): SeatMap {
  const styleArea = (block: number): StandingStyle => {
    const { first, end } = hall.blocks[block];
    return styleStanding(theme, colorOf(theme, hall.category[first]), [words.places(count(end - first))]);
  };
  const map: SeatMap = new SeatMap(host, {
    hall,
    // The first two styles are those of taken seats, and each price has two.
    looks: Uint8Array.from(hall.category, category => 2 + 2 * (category % COLORS_MAX)),
    skin: { ...createSkin(theme), styleStanding: styleArea },
    labels: {},
    on: { press: () => {}, openBlock: block => map.showBlock(block), point: () => {}, move: () => {} },
  });
  return map;
}

export const Warnings = ({ venue }: { venue: Venue }): JSX.Element => (
  <ul class="stack danger" aria-label={words.warnings}>
    {venue.importReport?.warnings.map(warning => (
      <li key={warning}>{warning}</li>
    ))}
  </ul>
);

export function HallPreview({ venue, seats }: { venue: Venue; seats: Seat[] }): JSX.Element {
  const host = useRef<HTMLDivElement>(null);
  const { hall, theme, totals } = useMemo(() => {
    const seated = seats.filter(seat => !seat.standing);
    const hall = assembleHall(venue, toRows(seated, venue.categories));
    const plain = THEMES[matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light"];
    const totals = hall.categories.map(() => 0);
    for (const category of hall.category) totals[category]++;
    return { hall, totals, theme: { ...plain, ...spreadPrices(plain, Math.min(totals.length, COLORS_MAX)) } };
  }, [venue, seats]);
  useLayoutEffect(() => {
    const map = host.current && openMap(host.current, hall, theme);
    return () => map?.close();
  }, [hall, theme]);
  const companions = seats.filter(seat => seat.companionOf !== undefined).length;
  return (
    <>
      <div class="stack" role="status">
        <h2>{words.places(count(venue.capacity))}</h2>
        <p class="acts hint">
          {hall.categories.map((name, index) => (
            <span key={name} class="dot" style={{ "--color": colorOf(theme, index) }}>
              {name} {count(totals[index])}
            </span>
          ))}
        </p>
        {companions > 0 && (
          <p class="hint">
            {words.companions}: {count(companions)}
          </p>
        )}
        {!!venue.importReport?.warnings.length && <Warnings venue={venue} />}
      </div>
      <div class="new-hall-map" ref={host} />
    </>
  );
}
