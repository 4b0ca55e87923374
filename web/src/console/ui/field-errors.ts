// Finds the fields that a refusal belongs to.

import { createContext } from "preact";
import { type Problem, Refusal } from "../api/problem";
import { words } from "../text/words";

/** Messages by the path of their field. */
export type FieldErrors = Record<string, string | undefined>;

export const FieldErrorContext = createContext<FieldErrors>({});

const listFields = (scope: Element): HTMLInputElement[] => [...scope.querySelectorAll<HTMLInputElement>("[data-path]")];

/** The fields that break their own attributes, such as `required`. */
export function findInvalid(scope: Element): FieldErrors {
  const explain = ({ validity, validationMessage, required, value }: HTMLInputElement): string => {
    if (validity?.badInput) return words.invalid;
    if (validity?.valueMissing || (required && !value.trim())) return words.required;
    return validity?.valid === false ? (validity.customError ? validationMessage : words.invalid) : "";
  };
  return Object.fromEntries(
    listFields(scope)
      .filter(field => !field.disabled && explain(field))
      .map(field => [field.dataset.path, explain(field)]),
  );
}

/** The path of the field that answers for a refusal most closely; empty for none. */
export function findRefused(scope: Element, error: unknown, { field, reason }: Problem): string {
  const fields = listFields(scope);
  if (error instanceof Refusal) return fields.some(each => each.dataset.path === error.path) ? error.path : "";
  const matches = fields.flatMap(({ dataset }) =>
    (dataset.refusals?.split(" ") ?? [])
      .filter(name => name === reason || name === field || field.startsWith(`${name}.`) || field.startsWith(`${name}[`))
      .map(name => ({ name, path: dataset.path })),
  );
  return matches.sort((a, b) => b.name.length - a.name.length)[0]?.path ?? "";
}

/** Unfolds and focuses the first field with an error. */
export function focusError(scope: Element, errors: FieldErrors): void {
  const fields = listFields(scope).filter(field => errors[field.dataset.path ?? ""]);
  for (const fold of scope.querySelectorAll("details")) fold.open ||= fields.some(field => fold.contains(field));
  fields[0]?.focus();
}
