// Moves a date that has buyers.

import type { Timestamp } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { toMs } from "../../time";
import { api } from "../api/client";
import { listPerformances, type ShowingDate } from "../api/queries";
import { day } from "../text/format";
import { Action } from "../ui/action";
import { nameStart } from "../ui/date-page";
import { LineField, TimeField } from "../ui/fields";
import { useForm } from "../ui/form";
import { CallList } from "./call-list";
import { words } from "./words";

/** Another date of the hall with this start. */
async function findClash({ name, venue }: Performance, start?: Timestamp): Promise<Performance | undefined> {
  const later = await listPerformances(toMs(start));
  return later.find(
    each => each.name !== name && each.venue === venue && !each.cancellation && toMs(each.startTime) === toMs(start),
  );
}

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
      review={async () => ({
        times: {
          startTime: form.timestamp("start", timeZone),
          fullRefundCloseTime: form.timestamp("refunds", timeZone),
        },
        clash: await findClash(date.performance, form.timestamp("start", timeZone)),
        door: await api.checkIns.getDoorStatus({ performance: name }),
      })}
      confirm={({ times, clash, door: { inside, exited } }) => (
        <>
          <p>{words.askPostpone(nameStart(date), day(times.startTime, timeZone))}</p>
          {clash && <p class="danger">{words.hallTaken(clash.displayName)}</p>}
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
        <TimeField form={form} name="start" label={words.newStart} refusals="start_time" required />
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
