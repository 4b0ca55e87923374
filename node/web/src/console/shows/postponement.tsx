// Moves a date that has buyers.

import { type Timestamp, timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import { api } from "../api/client";
import type { ShowingDate } from "../api/queries";
import { day } from "../text/format";
import { Action } from "../ui/action";
import { nameStart } from "../ui/date-page";
import { Field, TimeField } from "../ui/fields";
import { useForm } from "../ui/form";
import { words } from "./words";

export function Postponement({ date }: { date: ShowingDate }): JSX.Element {
  const {
    performance: { name, etag },
    timeZone,
  } = date;
  const form = useForm(`postpone ${name}`, { start: "", refunds: "", reason: "" });
  const readTime = (field: "start" | "refunds"): Timestamp | undefined => {
    const ms = form.time(field, timeZone);
    return ms === null ? undefined : timestampFromMs(ms);
  };
  return (
    <Action
      opener={words.postpone}
      label={words.next}
      form={form}
      review={async () => ({
        times: { startTime: readTime("start"), fullRefundCloseTime: readTime("refunds") },
        door: await api.checkIns.getDoorStatus({ performance: name }),
      })}
      confirm={({ times, door: { inside, exited } }) => (
        <>
          <p>{words.askPostpone(nameStart(date), day(times.startTime, timeZone))}</p>
          {inside + exited > 0 && <p class="danger">{words.checkedInAlready(inside + exited)}</p>}
        </>
      )}
      confirmLabel={words.postponeNow}
      run={(requestId, { times }) =>
        api.admin.postponePerformance({ ...times, name, etag, reason: form.text("reason"), requestId })
      }
      done={({ startTime, formerStarts }) =>
        words.postponed(day(startTime, timeZone), day(formerStarts.at(-1)?.fullRefundCloseTime, timeZone))
      }
    >
      <p class="hint">{words.postponeHint(timeZone)}</p>
      <div class="fields">
        <TimeField form={form} name="start" label={words.newStart} refusals="start_time" required />
        <TimeField
          form={form}
          name="refunds"
          label={words.refundsUntil}
          hint={words.usualRefunds}
          refusals="full_refund_close_time"
        />
      </div>
      <Field form={form} name="reason" label={words.why} refusals="reason" required maxLength={200} />
    </Action>
  );
}
