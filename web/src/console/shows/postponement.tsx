// Moves a date that has buyers.

import type { JSX } from "preact";
import { api } from "../api/client";
import type { ShowingDate } from "../api/queries";
import { groupWith } from "../apply/groups";
import { makePlan } from "../apply/plan";
import { MailNotice } from "../apply/review";
import { day } from "../text/format";
import { Action } from "../ui/action";
import { nameStart } from "../ui/date-page";
import { LineField, TimeField } from "../ui/fields";
import { useForm } from "../ui/form";
import { CallList } from "./call-list";
import { words } from "./words";

export function Postponement({ date }: { date: ShowingDate }): JSX.Element {
  const {
    performance: { name, etag },
    timeZone,
  } = date;
  const form = useForm(`postpone ${name}`, { start: "", refunds: "", reason: "" });
  return (
    <Action
      opener={words.postpone}
      label={words.next}
      form={form}
      review={async () => {
        const startTime = form.timestamp("start", timeZone);
        return {
          times: { startTime, fullRefundCloseTime: form.timestamp("refunds", timeZone) },
          // Only `PostponePerformance` takes a reason, so the plan is only read.
          plan: await makePlan({ groups: groupWith([date.performance], { startTime }, "start_time") }),
          door: await api.checkIns.getDoorStatus({ performance: name }),
        };
      }}
      confirm={({ times, plan, door: { inside, exited } }) => (
        <>
          <p>{words.askPostpone(nameStart(date), day(times.startTime, timeZone))}</p>
          <MailNotice plan={plan} />
          {inside + exited > 0 && <p class="danger">{words.checkedInAlready(inside + exited)}</p>}
          <CallList performance={name} />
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
        <TimeField
          form={form}
          name="start"
          label={words.newStart}
          refusals="start_time performance.start_time"
          required
        />
        <TimeField
          form={form}
          name="refunds"
          label={words.refundsUntil}
          hint={words.usualRefunds}
          refusals="full_refund_close_time"
        />
      </div>
      <LineField form={form} name="reason" label={words.why} refusals="reason" required />
    </Action>
  );
}
