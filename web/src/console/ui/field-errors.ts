// Finds the fields that a refusal belongs to.

import { createContext } from "preact";
import { type Problem, Refusal, type Violation, Violations } from "../api/problem";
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

/** The path of the field that answers for a violation most closely; empty for none. */
function findRefused(fields: HTMLInputElement[], { path, field, reason }: Violation): string {
  if (fields.some(each => each.dataset.path === path)) return path;
  const matches = fields.flatMap(({ dataset }) =>
    (dataset.refusals?.split(" ").filter(Boolean) ?? [])
      .filter(name => name === reason || name === field || field.startsWith(`${name}.`) || field.startsWith(`${name}[`))
      .map(name => ({ name, path: dataset.path })),
  );
  return matches.sort((a, b) => b.name.length - a.name.length)[0]?.path ?? "";
}

/** Puts each cause of a refusal at its field. `message` has those without a field. */
export function placeRefusal(
  scope: Element | null,
  error: unknown,
  problem: Problem,
): { errors?: FieldErrors; message: string } {
  const fields = scope ? listFields(scope) : [];
  const path = error instanceof Refusal ? error.path : "";
  const [errors, others] = [{} as FieldErrors, new Set<string>()];
  for (const violation of error instanceof Violations ? error.list : [{ ...problem, path }]) {
    const refused = findRefused(fields, violation);
    if (refused) errors[refused] ??= violation.message;
    else others.add(violation.message);
  }
  return { errors: Object.keys(errors).length ? errors : undefined, message: [...others].join(" ") };
}

/** Unfolds and focuses the first field with an error. */
export function focusError(scope: Element, errors: FieldErrors): void {
  const fields = listFields(scope).filter(field => errors[field.dataset.path ?? ""]);
  for (const fold of scope.querySelectorAll("details")) fold.open ||= fields.some(field => fold.contains(field));
  fields[0]?.focus();
}
