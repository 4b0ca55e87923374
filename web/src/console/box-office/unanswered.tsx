// Stands in place of the counter while the outcome of a request is unknown.

import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { caller } from "../api/caller";
import { shorten } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { Alert } from "../ui/notices";
import type { Counter } from "./counter-state";
import { describeRequest } from "./requests";
import { words } from "./words";

export function Unanswered({ counter: { till, startOver } }: { counter: Counter }): JSX.Element {
  const root = useRef<HTMLDivElement>(null);
  const { request, sender = "", isTooOld = false } = till.unanswered ?? {};
  const isOwn = sender === caller.subject;
  // The first repetitions need no press.
  useEffect(() => {
    if (isOwn) root.current?.querySelector("button")?.[isTooOld ? "focus" : "click"]();
  }, [isTooOld, isOwn]);
  const dismiss = (): void => {
    till.forget();
    startOver();
  };
  return (
    <div class="stack" ref={root}>
      <h2>{words.unanswered}</h2>
      {request && <p dir="auto">{describeRequest(request)}</p>}
      {!isOwn && <p>{words.begunBy(shorten(sender))}</p>}
      {isTooOld ? (
        <>
          <Alert>{words.tooOld}</Alert>
          <Button onPress={dismiss}>{words.dismiss}</Button>
        </>
      ) : isOwn ? (
        <Action label={words.retry} kind="main" run={till.resend} />
      ) : (
        <>
          <p>{words.askAdopt}</p>
          <div class="acts">
            <Button onPress={till.adopt}>{words.adopt}</Button>
            <Button onPress={dismiss}>{words.discard}</Button>
          </div>
        </>
      )}
    </div>
  );
}
