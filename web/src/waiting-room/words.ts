// The texts of the waiting room. They are the section [queue] of the shop's language files.

import BUILT_IN from "../../api/queue_texts.js";
import { type Group, Texts } from "../texts";

type Key = keyof typeof BUILT_IN.en;
type Filled = "opensOn" | "drawOn" | "saleOn" | "left" | "held" | "verifiable";

export type Language = keyof typeof BUILT_IN;
export type Scene = Exclude<keyof Group<Key, "scenes_">, `${string}Note`>;

export type Words = Omit<Group<Key, "">, Filled | "about"> & Record<Filled, (...values: (string | number)[]) => string> & {
  scenes: Record<Scene, [title: string, text: string]>;
  dateStates: Group<Key, "date_states_">;
  failures: Record<string, string>;
  about(minutes: number): string;
};

/** `own` is the attribute `texts`. */
export function readWords(language: Language, own: string = "", locale: string = language): Words {
  const texts = new Texts(BUILT_IN[language], own, locale);
  const scenes = texts.group("scenes_");
  const names = Object.keys(scenes).filter(name => !name.endsWith("Note")) as Scene[];
  return {
    ...texts.group(""),
    scenes: Object.fromEntries(names.map(name => [name, [scenes[name], scenes[`${name}Note`]]])) as Words["scenes"],
    dateStates: texts.group("date_states_"),
    failures: texts.group("failures_"),
    about: minutes => (minutes < 90 ? texts.filler("about", "count")(minutes) : texts.filler("about_hours", "count")(Math.round(minutes / 60))),
    opensOn: texts.filler("opens_on", "time"),
    drawOn: texts.filler("draw_on", "time"),
    saleOn: texts.filler("sale_on", "time"),
    left: texts.filler("left", "count"),
    held: texts.filler("held", "count"),
    verifiable: texts.filler("verifiable", "arrival", "count", "round"),
  };
}
