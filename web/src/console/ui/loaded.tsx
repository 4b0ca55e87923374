import type { ComponentChildren, JSX } from "preact";
import { readProblem } from "../api/problem";
import { words } from "../text/words";
import { Alert } from "./notices";

interface Props<Data> {
  query: { data: Data | undefined; error: unknown };
  children: (data: Data) => ComponentChildren;
}

/** Shows the data of a query. If a later read fails, the data stays, and so do the forms in it. */
export function Loaded<Data>({ query: { data, error }, children }: Props<Data>): JSX.Element {
  const explain = data === undefined ? words.notLoaded : words.stale;
  return (
    <>
      {!!error && <Alert class="danger unread">{explain(readProblem(error).message)}</Alert>}
      {data === undefined ? !error && <p class="hint loading">{words.loading}</p> : children(data)}
    </>
  );
}
