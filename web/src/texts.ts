// Fills in the texts of an element: the built-in ones, and those of its attribute `texts`.

import { groupDigits } from "./money.mjs";

type Camel<Key extends string> = Key extends Uppercase<Key> ? Key : Key extends `${infer Head}_${infer Rest}` ? `${Head}${Capitalize<Camel<Rest>>}` : Key;
export type Group<Key extends string, Prefix extends string> = { [Each in Key as Each extends `${Prefix}${infer Rest}` ? Camel<Rest> : never]: string };

type Filler = (...values: (string | number)[]) => string;
/** One value for each of the names, which spaces separate. */
type Values<Names> = Names extends `${infer First} ${infer Rest}` ? [...Values<First>, ...Values<Rest>] : [Names extends "count" ? number : string | number];
export type Fillers<Names> = { [Key in keyof Names & string as Camel<Key>]: (...values: Values<Names[Key]>) => string };

const toCamel = (key: string): string => key.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());

const PLURAL_ORDER: Intl.LDMLPluralRule[] = ["zero", "one", "two", "few", "many", "other"];

export class Texts<Key extends string> {
  private readonly all: Record<Key, string>;

  /** `own` is a JSON object, or empty. `locale` chooses among more than two plural forms. */
  constructor(builtIn: Record<Key, string>, own: string, private readonly locale: string) {
    this.all = { ...builtIn };
    try {
      for (const [key, text] of Object.entries(JSON.parse(own || "{}"))) this.all[key as Key] = String(text);
    } catch (error) {
      console.error("earlybird: the attribute texts is not a JSON object", error);
    }
  }

  /** The texts whose keys have a prefix, by the rest of the key in camel case. */
  group<Prefix extends string>(prefix: Prefix): Group<Key, Prefix> {
    const entries = Object.entries(this.all).filter(([key]) => key.startsWith(prefix));
    return Object.fromEntries(entries.map(([key, text]) => [toCamel(key.slice(prefix.length)), text])) as Group<Key, Prefix>;
  }

  /** The function that fills in a text, with one argument for each of `names`. */
  filler(key: Key, ...names: string[]): Filler {
    return (...values) => {
      const [count, text] = [values[names.indexOf("count")], this.all[key]];
      return (typeof count === "number" ? this.chooseForm(text.split("|"), count) : text).replace(/\{(\w+)\}/g, (whole, name: string) => {
        const value = values[names.indexOf(name)] ?? whole;
        return typeof value === "number" ? groupDigits(value) : value;
      });
    };
  }

  /** A filler for each key, under the key in camel case. Spaces separate the names. */
  fillers<Names extends Partial<Record<Key, string>>>(names: Names): Fillers<Names> {
    const entries = Object.entries(names as Record<Key, string>).map(([key, list]) => [toCamel(key), this.filler(key as Key, ...String(list).split(" "))]);
    return Object.fromEntries(entries) as Fillers<Names>;
  }

  private chooseForm(forms: string[], count: number): string {
    if (forms.length <= 2) return forms[count === 1 ? 0 : forms.length - 1];
    const rules = new Intl.PluralRules(this.locale);
    const order = PLURAL_ORDER.filter(form => rules.resolvedOptions().pluralCategories.includes(form));
    return forms[order.indexOf(rules.select(count))] ?? forms[forms.length - 1];
  }
}
