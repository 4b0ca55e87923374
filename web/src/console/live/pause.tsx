// Interrupts a sale, and lets it go on. While the sale is paused, a band across the page says so.

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { formatSpan } from "../../element/words";
import { toMs } from "../../time";
import { api } from "../api/client";
import { queryClient, type ShowingDate } from "../api/queries";
import { language } from "../text/language";
import { Action } from "../ui/action";
import { LineField, Tick } from "../ui/fields";
import { useForm } from "../ui/form";
import { type LiveSale, useSeatChanges } from "./live-sale";
import { text } from "./words";

/** Both are one `Action`, so that the focus stays on its button. */
export function PauseAction({ date }: { date: ShowingDate }): JSX.Element | null {
  const { name: performance, pause, cancellation, draft } = date.performance;
  const form = useForm(`pause ${performance}`, { reason: "", holdsWait: false });
  if (cancellation || (draft && !pause)) return null;
  if (pause)
    return (
      <Action label={text.resume} kind="main" run={requestId => api.admin.resumeSale({ performance, requestId })} />
    );
  const { holdsWait } = form.values;
  return (
    <Action
      opener={text.pause}
      label={text.pauseNow}
      form={form}
      run={requestId => api.admin.pauseSale({ performance, reason: form.text("reason"), holdsWait, requestId })}
    >
      <LineField form={form} name="reason" label={text.why} refusals="reason" />
      <Tick form={form} name="holdsWait" label={text.holdsWait} />
    </Action>
  );
}

function Elapsed({ sinceMs }: { sinceMs: number }): JSX.Element {
  const [now, setNow] = useState(Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1_000);
    return () => clearInterval(timer);
  }, []);
  return <b>{text.pausedFor(formatSpan(Math.max(1, (now - sinceMs) / 1_000), language))}</b>;
}

export function PauseBand({ date, live }: { date: ShowingDate; live: LiveSale }): JSX.Element | null {
  const { name, pause, cancellation } = date.performance;
  useSeatChanges(live);
  // The stream is the first to tell what another person has done.
  const isBehind = !pause !== !live.sale.pause || !cancellation === live.sale.isCancelled;
  useEffect(() => {
    if (isBehind) void queryClient.invalidateQueries({ queryKey: ["date", name] });
  }, [isBehind, name]);
  if (!pause || cancellation) return null;
  return (
    <p class="live-band">
      <Elapsed sinceMs={toMs(pause.pauseTime)} /> {text.pauseNote(pause.holdsWait)}{" "}
      {pause.reason && <q>{pause.reason}</q>}
    </p>
  );
}
