// The state of an edit: what was typed, and what the form showed before. Fields that nobody has touched follow the node.

import { Form, type RootForm, useForm } from "../ui/form";
import { type Edit, isSame, listEdits, readAt } from "./edits";
import type { Terms } from "./values";

export interface Stored {
  seen: Partial<Terms>;
  typed: Partial<Terms>;
  /** A value that is typed again counts too, because some dates may have another. */
  touched: string[][];
  overwrites: boolean;
  /** What a new start means for buyers; empty until the manager has said it. */
  move: "" | "correction" | "postponement";
}

export interface Editing {
  stored: RootForm<Stored>;
  form: Form<Terms>;
  seen: Terms;
  edits: Edit[];
}

export function useEdits(key: string, shown: Terms): Editing {
  const stored = useForm<Stored>(key, { seen: {}, typed: {}, touched: [], overwrites: false, move: "" }, "browser");
  const { typed, touched } = stored.values;
  const [seen, values] = [
    { ...shown, ...stored.values.seen },
    { ...shown, ...typed },
  ];
  const form = new Form(values, changes => {
    const paths = listEdits(values, { ...values, ...changes }).map(edit => edit.path);
    const before = Object.entries(seen).filter(([name]) => name in changes);
    stored.set({
      seen: { ...stored.values.seen, ...Object.fromEntries(before) },
      typed: { ...typed, ...changes },
      touched: [...touched, ...paths.filter(path => !touched.some(other => isSame(path, other)))],
    });
  });
  const retyped = touched
    .map(path => ({ path, from: readAt(seen, path), to: readAt(values, path) }))
    .filter(({ from, to }) => from !== undefined && isSame(from, to));
  return { stored, form, seen, edits: [...listEdits(seen, values), ...retyped] };
}
