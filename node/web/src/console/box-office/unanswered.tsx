// Stands in place of the counter while the outcome of a request is unknown.

import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { words as shared } from "../text/words";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import type { Counter } from "./counter-state";
import { words } from "./words";

export function Unanswered({ counter: { till, startOver } }: { counter: Counter }): JSX.Element {
  const root = useRef<HTMLDivElement>(null);
  const { request, isTooOld = false } = till.unanswered ?? {};
  // The first repetitions need no press.
  useEffect(() => root.current?.querySelector("button")?.[isTooOld ? "focus" : "click"](), [isTooOld]);
  const dismiss = (): void => {
    till.forget();
    startOver();
  };
  return (
    <div class="stack" ref={root}>
      <h2>{words.unanswered}</h2>
      {request && <p dir="auto">{[words.requests[request.does], request.contact.name].filter(Boolean).join(" · ")}</p>}
      {isTooOld ? (
        <>
          <p class="danger" role="alert">
            {words.tooOld}
          </p>
          <Button onPress={dismiss}>{words.dismiss}</Button>
        </>
      ) : (
        <Action label={shared.retry} kind="main" run={till.resend} />
      )}
    </div>
  );
}
