// Fields of the manager's forms, and their typed values. A form is built once, so typed text survives each render.

import { h } from "../element/dom";
import { decimalsOf, formatAmount, parseAmount, parsePercent } from "../money.mjs";
import { fromLocal } from "../time";
import { button } from "./controls";
import { setUpWords, words } from "./format";
import { addOrganiser, suggestId, WHOLE_ID_CHARS_MAX } from "./ids";

type Attributes = Parameters<typeof h>[1];

export const field = (name: string, label: string, attributes: Attributes = {}): HTMLElement => h("label", {}, label, h("input", { name, autocomplete: "off", ...attributes }));
export const timeField = (name: string, label: string, attributes: Attributes = {}): HTMLElement => field(name, label, { type: "datetime-local", max: "2199-12-31T23:59", ...attributes });
export const tick = (name: string, label: string): HTMLElement => h("label", { class: "check" }, h("input", { type: "checkbox", name }), label);
export const choice = (name: string, label: string, options: [value: string, label: string][], chosen?: string): HTMLElement =>
  h("label", {}, label, h("select", { name }, options.map(([value, text]) => h("option", { value, selected: value === chosen }, text))));
export const fields = (...all: (HTMLElement | false)[]): HTMLElement => h("div", { class: "fields" }, all);
export const hint = (text: string): HTMLElement => h("p", { class: "hint" }, text);

/** A group of rows that can be added and removed. `FormReader.rows` reads them. */
export function createRows(name: string, addLabel: string, describeRow: () => (HTMLElement | false)[], count = 0): HTMLElement {
  const add = button("", addLabel);
  const element = h("div", { class: "repeated", "data-rows": name }, add);
  const announce = (): boolean => element.dispatchEvent(new Event("input", { bubbles: true }));
  const addRow = (): HTMLElement => {
    const remove = button("", "×", { class: "close", "aria-label": setUpWords.removeRow });
    const row = h("div", { class: "row" }, fields(...describeRow()), remove);
    remove.addEventListener("click", event => {
      // The second half of a double click lands on the next row.
      if (event.detail > 1) return;
      row.remove();
      add.focus();
      announce();
    });
    add.before(row);
    return row;
  };
  add.addEventListener("click", () => {
    addRow().querySelector("input")?.focus();
    announce();
  });
  for (let row = 0; row < count; row++) addRow();
  return element;
}

class WrongField extends Error {
  constructor(readonly input: HTMLInputElement, message: string) {
    super(message);
  }
}

export class FormReader {
  constructor(private readonly scope: Element) {}

  input(name: string): HTMLInputElement {
    return this.scope.querySelector(`[name="${name}"]`) as HTMLInputElement;
  }

  rows(name: string): FormReader[] {
    return [...this.scope.querySelectorAll(`[data-rows="${name}"] > .row`)].map(row => new FormReader(row));
  }

  text(name: string): string {
    return this.input(name).value.normalize("NFC").trim();
  }

  /** Null for an empty field. */
  amount(name: string, currency: string): bigint | null {
    const cause = words.noAmount(currency, decimalsOf(currency), formatAmount(125_050, currency));
    return this.text(name) ? (parseAmount(this.text(name), currency) ?? this.refuse(name, cause[0].toUpperCase() + cause.slice(1))) : null;
  }

  /** The percentage times ten to the power of `decimals`; null for an empty field. */
  percent(name: string, decimals: number): number | null {
    return this.text(name) ? (parsePercent(this.text(name), decimals) ?? this.refuse(name, setUpWords.noPercent(decimals))) : null;
  }

  /** Milliseconds since 1970; null for an empty field. */
  time(name: string, timeZone: string): number | null {
    const text = this.text(name);
    return text ? (fromLocal(text, timeZone) ?? this.refuse(name, words.noSuchTime(text.replace("T", " "), timeZone))) : null;
  }

  refuse(name: string, cause: string): never {
    throw new WrongField(this.input(name), cause);
  }
}

/** Returns null, and shows the cause at its field, if `read` refuses one. */
export function readForm<T>(form: HTMLFormElement, read: (reader: FormReader) => T): T | null {
  try {
    return form.reportValidity() ? read(new FormReader(form)) : null;
  } catch (error) {
    if (!(error instanceof WrongField)) throw error;
    error.input.setCustomValidity(error.message);
    error.input.reportValidity();
    // The cure may be in another field.
    form.addEventListener("input", () => error.input.setCustomValidity(""), { once: true });
    return null;
  }
}

/** The form's field `id`, or else an id from its field `nameField`: `carmen`, and `carmen-2` at the second attempt. */
export function readId(form: FormReader, nameField: string, { fallbackId, organiser, attempt }: { fallbackId: string; organiser: string; attempt: number }): string {
  const id = addOrganiser(form.text("id") || suggestId(form.text(nameField), fallbackId), organiser);
  const number = attempt > 1 ? `-${attempt}` : "";
  if (!form.text("id")) return id.slice(0, WHOLE_ID_CHARS_MAX - number.length).replace(/-$/, "") + number;
  const charsMax = WHOLE_ID_CHARS_MAX - id.length + form.text("id").length;
  return /^[a-z]([a-z0-9-]*[a-z0-9])?$/.test(id) && id.length <= WHOLE_ID_CHARS_MAX ? id : form.refuse("id", setUpWords.noId(charsMax));
}
