// Cancels a date, and then shows how far its refunds are.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import type { PerformanceCancellation } from "../../../api/earlybird/v1/catalog_pb.js";
import type { Job } from "../../../api/earlybird/v1/jobs_pb.js";
import { type Order, Order_State, SalesChannel } from "../../../api/earlybird/v1/orders_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { unless } from "../api/problem";
import { PAGE, type ShowingDate } from "../api/queries";
import { JobList, refunds } from "../on-sale/jobs";
import { clock, money, shorten } from "../text/format";
import { Action } from "../ui/action";
import { nameShowing } from "../ui/date-page";
import { FieldFrame } from "../ui/fields";
import { Item } from "../ui/list";
import { Loaded } from "../ui/loaded";
import { Section } from "../ui/page";
import { CallList } from "./call-list";
import { words } from "./words";

const OWED_SHOWN = 20;

export function CancelDate({ date }: { date: ShowingDate }): JSX.Element {
  const { name, currencyCode } = date.performance;
  // The field stands in the question and not in a form, so Enter cancels nothing.
  const reason = useRef("");
  return (
    <Action
      label={words.cancel}
      kind="danger"
      // A failed count must not prevent a cancellation.
      review={() => api.payments.getSettlement({ performance: name }).catch(() => null)}
      confirm={sold => (
        <>
          <h3>{words.askCancel(nameShowing(date))}</h3>
          <p>
            {sold ? words.loss(sold.paidTickets, money(sold.total?.keptMinor ?? 0, currencyCode)) : words.unknownLoss}
          </p>
          <p>{words.reservationsEnd}</p>
          <CallList performance={name} />
          <FieldFrame path="reason" label={words.why}>
            {attributes => (
              <input
                {...attributes}
                autocomplete="off"
                maxLength={200}
                defaultValue={reason.current}
                onInput={event => {
                  reason.current = event.currentTarget.value;
                }}
              />
            )}
          </FieldFrame>
        </>
      )}
      confirmLabel={words.cancelNow}
      run={() => api.admin.cancelPerformance({ name, reason: reason.current.trim() })}
    />
  );
}

async function readRefunds(name: string, firstJob: string): Promise<{ jobs: Job[]; owed: Order[] }> {
  // Another job may have begun the refunds again. An organiser can read only the first.
  const readable = caller.isOperator
    ? (await api.jobs.listJobs({ pageSize: PAGE })).jobs
    : [firstJob && (await unless(api.jobs.getJob({ name: firstJob }), "JOB_NOT_FOUND"))];
  const jobs = readable.flatMap(job => (job && refunds(job, name) ? [job] : [])).slice(0, 1);
  const request = { parent: name, states: [Order_State.REFUNDING], pageSize: OWED_SHOWN, withNames: true };
  return { jobs, owed: jobs[0]?.error ? (await api.orders.listOrders(request)).orders : [] };
}

function nameDebt({ buyerName, bookingReference, channel, owedMinor, currencyCode }: Order): string {
  const name =
    channel === SalesChannel.BOX_OFFICE_CASH
      ? words.handBackCash
      : channel === SalesChannel.BOX_OFFICE_CARD
        ? words.handBackCard
        : words.owed;
  return `${buyerName || bookingReference}: ${name(money(owedMinor, currencyCode))}`;
}

export function Cancelled({
  date: {
    performance: { name },
    timeZone,
  },
  cancellation,
}: {
  date: ShowingDate;
  cancellation: PerformanceCancellation;
}): JSX.Element {
  const query = useQuery({
    queryKey: ["cancellation", name],
    queryFn: () => readRefunds(name, cancellation.job),
    refetchInterval: 2_000,
  });
  return (
    <Section title={words.cancelledAt(clock(cancellation.cancelTime, timeZone), shorten(cancellation.cancelledBy))}>
      {cancellation.reason && <p>{cancellation.reason}</p>}
      <Loaded query={query}>
        {({ jobs, owed }) => (
          <>
            <JobList jobs={jobs} />
            <ul class="rows">
              {owed.map(order => (
                <Item key={order.name} href={`#/${order.name}`} title={nameDebt(order)} facts={[]} />
              ))}
            </ul>
          </>
        )}
      </Loaded>
    </Section>
  );
}
