// Everything that the element says. The texts are the section [seat_map] of the shop's language files.

import BUILT_IN from "../../api/seat_map_texts.js";
import { type Fillers, type Group, Texts } from "../texts";

/** The names of the values that each of these texts takes. */
const FILLED = {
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
  released_on: "time",
} as const satisfies Partial<Record<Key, string>>;

type Key = keyof typeof BUILT_IN.en;
type Filled = Fillers<typeof FILLED> & { placesLeft(count: number): string; rowSeat(row: string, seat: string): string };

export type Words = Omit<Group<Key, "">, keyof Filled> & Filled & {
  /** Of how seats look. */
  legend: Group<Key, "legend_">;
  states: Group<Key, "states_">;
  /** By the reason of the API; the others are `failed`. */
  failures: Record<string, string>;
};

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
    ...texts.fillers(FILLED),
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
