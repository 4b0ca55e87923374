import type { ComponentChildren, JSX } from "preact";
import { readProblem } from "../api/problem";
import { words } from "../text/words";

interface Props<Data> {
  query: { data: Data | undefined; error: unknown };
  children: (data: Data) => ComponentChildren;
}

/** Shows the data of a query. If a later read fails, the data stays, and so do the forms in it. */
export function Loaded<Data>({ query: { data, error }, children }: Props<Data>): JSX.Element {
  const explain = data === undefined ? words.notLoaded : words.stale;
  return (
    <>
      {!!error && (
        <p class="danger unread" role="alert">
          {explain(readProblem(error).message)}
        </p>
      )}
      {data === undefined ? !error && <p class="hint loading">{words.loading}</p> : children(data)}
    </>
  );
}
