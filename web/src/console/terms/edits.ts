// The differences between two states of a form, field by field, so that they can be applied to other dates.

/** A row that is added has no `from`, and one that is removed has no `to`. */
export interface Edit {
  /** Names of values, and keys of rows. */
  path: string[];
  from: unknown;
  to: unknown;
}

type Group = Record<string, unknown>;

/** A missing price is an empty one. */
export const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a ?? "") === JSON.stringify(b ?? "");

/** A time with its unit, and a refund policy, mean something only as a whole. */
const hasParts = (value: unknown): value is object =>
  typeof value === "object" && value !== null && !("unit" in value && "value" in value) && !("steps" in value);

const toGroup = (value: object): Group =>
  Array.isArray(value) ? Object.fromEntries(value.map(row => [row.key, row])) : (value as Group);

export function listEdits(from: unknown, to: unknown, path: string[] = []): Edit[] {
  if (!hasParts(from) || !hasParts(to)) return isSame(from, to) ? [] : [{ path, from, to }];
  const [before, after] = [toGroup(from), toGroup(to)];
  return Object.keys({ ...before, ...after }).flatMap(key => listEdits(before[key], after[key], [...path, key]));
}

export const readAt = (values: unknown, path: string[]): unknown =>
  path.reduce((value, key) => (hasParts(value) ? toGroup(value)[key] : undefined), values);

/** Changes nothing if the edit's row is missing. */
export function applyEdit<Values>(values: Values, edit: Edit): Values {
  if (!hasParts(values)) return values;
  const [key, ...path] = edit.path;
  const old = toGroup(values)[key];
  const next = path.length ? applyEdit(old, { ...edit, path }) : edit.to;
  if (!Array.isArray(values)) return { ...values, [key]: next };
  return (old ? values.map(row => (row === old ? next : row)) : [...values, next]).filter(Boolean) as Values;
}
