// The state of a form, and its typed values. Values are what the fields show: texts, booleans, and lists and groups of them.

import { type Timestamp, timestampFromMs } from "@bufbuild/protobuf/wkt";
import { useMemo, useReducer } from "preact/hooks";
import { formatAmount, parseAmount, parsePercent } from "../../money.mjs";
import { fromLocal } from "../../time";
import { Refusal } from "../api/problem";
import { words } from "../text/words";
import { type Keep, readDraft, writeDraft } from "./drafts";

/** The names of the values that have a type. */
export type NameOf<Values, Type> = {
  [Name in keyof Values & string]: Values[Name] extends Type ? Name : never;
}[keyof Values & string];
export type RowOf<List> = List extends (infer Row)[] ? Row : never;

/** A form, or one row or group of it. Its readers throw a `Refusal`, which `Action` shows beside the field. */
export class Form<Values> {
  constructor(
    readonly values: Values,
    readonly set: (changes: Partial<Values>) => void,
    private readonly prefix: string = "",
  ) {}

  pathOf(name: keyof Values & string): string {
    return this.prefix + name;
  }

  group<Name extends keyof Values & string>(name: Name): Form<Values[Name]> {
    const values = this.values[name];
    return new Form(values, changes => this.put(name, { ...values, ...changes }), `${this.pathOf(name)}.`);
  }

  rows<Name extends NameOf<Values, object[]>>(name: Name): Form<RowOf<Values[Name]>>[] {
    const rows = this.values[name] as RowOf<Values[Name]>[];
    return rows.map(
      (row, index) =>
        new Form(
          row,
          changes => this.put(name, rows.with(index, Object.assign({}, row, changes))),
          `${this.pathOf(name)}.${index}.`,
        ),
    );
  }

  put(name: keyof Values, value: unknown): void {
    this.set({ [name]: value } as Partial<Values>);
  }

  text(name: NameOf<Values, string>): string {
    return String(this.values[name] ?? "")
      .normalize("NFC")
      .trim();
  }

  /** Null for an empty field, as with all readers below. */
  integer(name: NameOf<Values, string>): number | null {
    const parse = (text: string): number | null =>
      /^\d{1,9}$/.test(text.normalize("NFKC")) ? Number(text.normalize("NFKC")) : null;
    return this.read(name, parse, () => words.noNumber);
  }

  /** In minor units. */
  amount(name: NameOf<Values, string>, currency: string): bigint | null {
    return this.read(
      name,
      text => parseAmount(text, currency),
      () => words.noAmount(currency, formatAmount(125_050, currency)),
    );
  }

  /** The percentage times ten to the power of `decimals`. */
  percent(name: NameOf<Values, string>, decimals: number): number | null {
    return this.read(
      name,
      text => parsePercent(text, decimals),
      () => words.noPercent(decimals),
    );
  }

  /** Milliseconds since 1970. */
  time(name: NameOf<Values, string>, timeZone: string): number | null {
    return this.read(
      name,
      text => fromLocal(text, timeZone),
      text => words.noSuchTime(text.replace("T", " "), timeZone),
    );
  }

  timestamp(name: NameOf<Values, string>, timeZone: string): Timestamp | undefined {
    const ms = this.time(name, timeZone);
    return ms === null ? undefined : timestampFromMs(ms);
  }

  refuse(name: keyof Values & string, cause: string): never {
    throw new Refusal(cause, this.pathOf(name));
  }

  private read<Value>(
    name: NameOf<Values, string>,
    parse: (text: string) => Value | null,
    explain: (text: string) => string,
  ): Value | null {
    const text = this.text(name);
    return text ? (parse(text) ?? this.refuse(name, explain(text))) : null;
  }
}

/** The API's name for a value: `display_name` for `displayName`. */
export const toApiName = (name: string): string => name.replace(/[A-Z]/g, letter => `_${letter.toLowerCase()}`);

type Bind<Values> = <Name extends keyof Values & string>(
  name: Name,
  ...reasons: string[]
) => { form: Form<Values>; name: Name; refusals: string };

/** For values that are named after the fields of `message` in the request. Each field then shows its refusals, and those of `reasons`. */
export function bindFields<Values>(form: Form<Values>, message: string): Bind<Values> {
  return (name, ...reasons) => ({ form, name, refusals: [`${message}.${toApiName(name)}`, ...reasons].join(" ") });
}

/** What `Action` needs of a form. */
export interface Draft {
  isChanged: boolean;
  /** The id of a request that has no definite answer yet. It is kept with the values, so a reload repeats the same request. */
  readRequestId(): string | undefined;
  keepRequestId(id: string | undefined): void;
  /** Removes the stored draft, and leaves the fields as they are. */
  forget(): void;
  /** Returns to the initial values. */
  reset(): void;
}

export interface RootForm<Values> extends Form<Values>, Draft {
  /** The values that the person has touched. The others follow `initial`. */
  edits: Partial<Values>;
}

/** `key` names the form and its subject, such as `postpone performances/carmen`. Values must fit into JSON. */
export function useForm<Values extends object>(key: string, initial: Values, keep: Keep = "tab"): RootForm<Values> {
  type Stored = { edits: Partial<Values>; requestId?: string };
  const state = useMemo<{ stored: Stored }>(
    () => ({ stored: readDraft<Stored>(keep, key) ?? { edits: {} } }),
    [keep, key],
  );
  const [, render] = useReducer<number, void>(turn => turn + 1, 0);
  const store = (stored: Stored): void => {
    state.stored = stored;
    writeDraft(keep, key, stored.requestId || Object.keys(stored.edits).length ? stored : null);
    render();
  };
  const { edits } = state.stored;
  const set = (changes: Partial<Values>): void =>
    store({ ...state.stored, edits: { ...state.stored.edits, ...changes } });
  return Object.assign(new Form({ ...initial, ...edits }, set), {
    edits,
    isChanged: Object.keys(edits).length > 0,
    readRequestId: () => state.stored.requestId,
    keepRequestId: (requestId: string | undefined) => store({ ...state.stored, requestId }),
    forget: () => writeDraft(keep, key, null),
    reset: () => store({ edits: {} }),
  });
}
