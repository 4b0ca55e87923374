// Everything that the element says. The texts are the section [seat_map] of the shop's language files.

import BUILT_IN from "../../api/seat_map_texts.js";
import { Texts } from "../texts";

export interface Words {
  map: string;
  loading: string;
  stillLoading: string;
  /** A browser does not tell a page whether the network or CORS made a call fail. */
  unreachable: string;
  choose: string;
  wholeHall: string;
  asMap: string;
  asList: string;
  zoomIn: string;
  zoomOut: string;
  /** Of the sale, while nothing can be bought. */
  opens(time: string): string;
  saleOver: string;
  offline: string;
  left(count: number): string;
  leftOf(count: number, all: number): string;
  block: string;
  row: string;
  seat: string;
  price: string;
  /** Of the prices. */
  withFee(fee: string): string;
  concessions(tickets: string): string;
  priceFrom(ticket: string, price: string): string;
  totalWithFees: string;
  wheelchair: string;
  companion: string;
  companionNote: string;
  addCompanion(seat: string): string;
  onlyWith(wheelchairPlace: string): string;
  companionIs(seats: string): string;
  standing: string;
  entryNumber: string;
  entryAt(area: string, number: string): string;
  entryNote: string;
  placesLeft(count: number): string;
  placesLeftOf(count: number, all: number): string;
  standingPlaces(count: number): string;
  fewerPlaces: string;
  morePlaces: string;
  holdPlaces(count: number): string;
  pickPlaces(count: number): string;
  chooseQuantity: string;
  allPrices: string;
  areaFull: string;
  areaWaitNote: string;
  allotted(name: string): string;
  mixed: string;
  picked(count: number, max: number): string;
  enough: string;
  places(count: number): string;
  taken(count: number): string;
  fewer: string;
  more: string;
  findBest(count: number): string;
  /** Of how seats look. */
  legend: { yours: string; held: string; sold: string; waiting: string };
  states: { free: string; held: string; sold: string; blocked: string; chosen: string; yours: string; bought: string; waiting: string };
  hold(count: number): string;
  total: string;
  pay(sum: string): string;
  paying: string;
  toPay: string;
  toDecide: string;
  moreTime: string;
  giveBack: string;
  remove: string;
  lost: string;
  withdrawn: string;
  /** Beside others of its kind. */
  rowSeat(row: string, seat: string): string;
  instead(seats: string): string;
  holdBest(count: number, category: string): string;
  othersFree: string;
  lapsed: string;
  over: string;
  noMoreTime: string;
  wait(count: number): string;
  takenNote: string;
  /** The same where the performance draws. */
  drawnNote: string;
  waitAsGroup(count: number, category: string): string;
  groupOf(count: number, category: string): string;
  youWait: string;
  ahead(position: number): string;
  stopWaiting: string;
  offer: string;
  offerNote: string;
  take(sum: string): string;
  letGo: string;
  bought: string;
  timeLeft(time: string): string;
  rowAt(row: string): string;
  seatAt(block: string, row: string, seat: string): string;
  /** By the reason of the API; the others are `failed`. */
  failures: Record<string, string>;
  failed: string;
  tooOften: string;
  retryIn(time: string): string;
  buyFrom(time: string): string;
}

export type Language = "en" | "ko";

/** `own` is the attribute `texts`. */
export function readWords(language: Language, own: string = "", locale: string = language): Words {
  const texts = new Texts(BUILT_IN[language], own, locale);
  return {
    ...texts.group(""),
    legend: texts.group("legend_"),
    states: texts.group("states_"),
    failures: texts.group("failures_"),
    placesLeft: count => texts.filler(count ? "places_left" : "sold_out", "count")(count),
    rowSeat: (row, seat) => texts.filler(row ? "row_seat" : "seat_only", "row", "seat")(row, seat),
    ...texts.fillers({
      concessions: "tickets",
      price_from: "ticket price",
      opens: "time",
      left: "count",
      left_of: "count all",
      with_fee: "fee",
      add_companion: "seat",
      only_with: "place",
      companion_is: "seats",
      entry_at: "area number",
      places_left_of: "count all",
      standing_places: "count",
      hold_places: "count",
      pick_places: "count",
      allotted: "name",
      picked: "count max",
      places: "count",
      taken: "count",
      find_best: "count",
      hold: "count",
      pay: "sum",
      instead: "seats",
      hold_best: "count category",
      wait: "",
      wait_as_group: "count category",
      group_of: "count category",
      ahead: "position",
      take: "sum",
      time_left: "time",
      row_at: "row",
      seat_at: "block row seat",
      retry_in: "time",
      buy_from: "time",
    }),
  };
}

const formats = new Map<string, unknown>();

/** Makes a format only once: that is slow, and the panel is written four times a second. */
export function cacheFormat<Format>(key: string, make: () => Format): Format {
  if (!formats.has(key)) formats.set(key, make());
  return formats.get(key) as Format;
}

/** A length of time in the largest unit that says enough: "5 minutes", "5분". */
export function formatSpan(seconds: number, language: Language): string {
  const [unit, length] = seconds < 60 ? ["second", 1] : seconds < 5_400 ? ["minute", 60] : ["hour", 3_600];
  return new Intl.NumberFormat(language, { style: "unit", unit: String(unit), unitDisplay: "long" }).format(Math.ceil(seconds / Number(length)));
}
