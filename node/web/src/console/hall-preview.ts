// Shows a hall as the node would import it: its picture, its categories and its warnings.

import type { PreviewVenueResponse, Venue } from "../../api/earlybird/v1/catalog_pb.js";
import { h, update } from "../element/dom";
import { createSkin, styleStanding } from "../element/looks";
import { assembleHall, toRows } from "../element/venue";
import { SeatMap } from "../map/seat-map";
import { spreadPrices, THEMES } from "../tokens";
import { count, setUpWords as text, words } from "./format";

const COLORS_MAX = 32;

export class HallPreview {
  private readonly host = h("div", { class: "hall", "data-key": "hall" });
  private readonly facts = h("div", { class: "facts", role: "status" });
  readonly element = h("div", { class: "left", "data-key": "left" }, this.facts, this.host);
  private map: SeatMap | null = null;

  /** Shows a message in place of the hall. */
  clear(message: string, isError = false): void {
    this.map?.close();
    this.map = null;
    this.host.replaceChildren();
    update(this.facts, [h("p", { class: isError ? "danger" : "empty" }, message)]);
  }

  show({ venue: found, seats }: PreviewVenueResponse): void {
    this.clear("");
    const venue = found as Venue;
    const hall = assembleHall(venue, toRows(seats.filter(seat => !seat.standing), venue.categories));
    const plain = THEMES[matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light"];
    const theme = { ...plain, ...spreadPrices(plain, Math.min(hall.categories.length, COLORS_MAX)) };
    const colorOf = (category: number): string => theme.prices[category % COLORS_MAX];
    const totals = hall.categories.map(() => 0);
    for (const category of hall.category) totals[category]++;
    update(this.facts, [
      h("h2", {}, text.places(count(venue.capacity))),
      h("p", { class: "legend" }, hall.categories.map((name, index) => h("span", { "--color": colorOf(index) }, `${name} ${count(totals[index])}`))),
      h("ul", { class: "warnings danger", tabindex: 0, "aria-label": text.warnings, hidden: !venue.importReport?.warnings.length }, venue.importReport?.warnings.map(warning => h("li", {}, warning))),
    ]);
    const styleArea = (block: number): ReturnType<typeof styleStanding> => {
      const { first, end } = hall.blocks[block];
      return styleStanding(theme, colorOf(hall.category[first]), [words.left(count(end - first))]);
    };
    // The first two styles are those of taken seats, and each price has two.
    const looks = Uint8Array.from(hall.category, category => 2 + 2 * (category % COLORS_MAX));
    const map: SeatMap = new SeatMap(this.host, {
      hall, looks, skin: { ...createSkin(theme), styleStanding: styleArea }, labels: {},
      on: { press: () => {}, openBlock: block => map.showBlock(block), point: () => {}, move: () => {} },
    });
    this.map = map;
  }
}
