// Puts an error beside a field, when it does not come from the `Action` around that field.

import type { ComponentChildren, JSX } from "preact";
import { useContext } from "preact/hooks";
import { FieldErrorContext } from "../ui/field-errors";

interface Props {
  path: string;
  /** Gets the error that the `Action` has for the field, and returns the one to show. */
  choose: (error: string | undefined) => string | undefined;
  children: ComponentChildren;
}

export function OwnError({ path, choose, children }: Props): JSX.Element {
  const error = choose(useContext(FieldErrorContext)[path]);
  return <FieldErrorContext.Provider value={{ [path]: error }}>{children}</FieldErrorContext.Provider>;
}
