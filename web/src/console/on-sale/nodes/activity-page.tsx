// Background jobs with their progress, and the admin log: who has changed what.

import { keepPreviousData } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { AdminCall } from "../../../../api/earlybird/v1/admin_pb.js";
import { api } from "../../api/client";
import { toSentence } from "../../api/problem";
import { PAGE, useTimeZones } from "../../api/queries";
import { useList, useRead } from "../../api/reads";
import { nameSubject, useStaff } from "../../settings/access";
import { clock, shorten } from "../../text/format";
import { REASONS } from "../../text/reasons";
import { Button } from "../../ui/button";
import { nameShowing } from "../../ui/date-page";
import { Loaded } from "../../ui/loaded";
import { Page, Section } from "../../ui/page";
import { Table } from "../../ui/table";
import { useDatesByName } from "../date-link";
import { isOver, JobList } from "../jobs";
import { words } from "./words";

const REFRESH_MS = 3_000;
/** The entries that each press adds. */
const MORE = 50;

/** All unfinished jobs, and the latest finished ones. */
function Jobs(): JSX.Element {
  const [shown, setShown] = useState(5);
  const query = useList(api.jobs.listJobs, { pageSize: PAGE }, "jobs", { refetchInterval: REFRESH_MS });
  const hidden = new Set(query.data?.filter(isOver).slice(shown));
  return (
    <Loaded query={query}>
      {jobs =>
        jobs.length > 0 && (
          <Section title={words.jobs}>
            <JobList jobs={jobs.filter(job => !hidden.has(job))} />
            {hidden.size > 0 && <Button onPress={() => setShown(shown + MORE)}>{words.olderJobs}</Button>}
          </Section>
        )
      }
    </Loaded>
  );
}

/** `Admin/BlockSeats` becomes `Block seats`. */
const nameMethod = (method: string): string =>
  shorten(method).replace(/\B[A-Z]/g, letter => ` ${letter.toLowerCase()}`);

const Outcome = ({ outcome }: { outcome: string }): JSX.Element =>
  outcome === "OK" ? (
    <span>{words.succeeded}</span>
  ) : (
    <span class="danger">{REASONS[outcome] ?? toSentence(outcome.toLowerCase())}</span>
  );

function Calls({ calls }: { calls: AdminCall[] }): JSX.Element {
  const [timeZone = ""] = useTimeZones();
  const dates = useDatesByName();
  const { data: staff } = useStaff();
  const nameCaller = ({ caller, address }: AdminCall): string => {
    if (staff?.some(({ name }) => name === caller)) return nameSubject(caller, staff);
    return caller.startsWith("key/") ? words.key(shorten(caller)) : caller || address;
  };
  const describe = ({ request }: AdminCall): JSX.Element => {
    const date = dates.get(/performances\/[\w-]+/.exec(request)?.[0] ?? "");
    return (
      <>
        {date && <a href={`#/${date.performance.name}`}>{nameShowing(date)}</a>} <small>{request}</small>
      </>
    );
  };
  return (
    <div class="admin-log">
      <Table
        label={words.log}
        rows={calls}
        columns={[
          { head: words.when, cell: call => clock(call.callTime, timeZone) },
          { head: words.who, cell: nameCaller },
          { head: words.what, cell: call => <b>{nameMethod(call.method)}</b> },
          { head: words.details, cell: describe },
          { head: words.outcome, cell: call => <Outcome outcome={call.outcome} /> },
        ]}
      />
    </div>
  );
}

export function ActivityPage(): JSX.Element {
  const [shown, setShown] = useState(20);
  const polling = { refetchInterval: REFRESH_MS, placeholderData: keepPreviousData };
  const query = useRead(api.admin.listAdminCalls, { pageSize: Math.min(shown, PAGE) }, polling);
  return (
    <Page title={words.activity}>
      <Jobs />
      <Section title={words.log}>
        <Loaded query={query}>
          {({ calls, nextPageToken }) => (
            <>
              {calls.length ? <Calls calls={calls} /> : <p class="empty">{words.noEntries}</p>}
              {nextPageToken && shown < PAGE && (
                <Button onPress={() => setShown(shown + MORE)}>{words.olderEntries}</Button>
              )}
            </>
          )}
        </Loaded>
      </Section>
    </Page>
  );
}
