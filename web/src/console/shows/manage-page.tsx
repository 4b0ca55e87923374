// What a manager can do with one date.

import type { JSX } from "preact";
import { type ShowingDate, useShowOf } from "../api/queries";
import type { PageProps } from "../frame/route";
import { LinkButton } from "../ui/button";
import { DatePage } from "../ui/date-page";
import { Loaded } from "../ui/loaded";
import { Section } from "../ui/page";
import { AddDates } from "./add-dates";
import { Announcement } from "./announcement";
import { CancelDate, Cancelled } from "./cancellation";
import { Drafts } from "./drafts";
import { Postponement } from "./postponement";
import { words } from "./words";

function DateParts({ date }: { date: ShowingDate }): JSX.Element {
  const { name, displayName, draft, cancellation, startTime } = date.performance;
  const show = useShowOf(date.performance);
  return (
    <>
      {cancellation && <Cancelled date={date} cancellation={cancellation} />}
      {draft && !cancellation && <Loaded query={show}>{found => <Drafts show={found} drafts={[date]} />}</Loaded>}
      <Section title={words.thisDate}>
        <div class="acts">
          {!cancellation && <LinkButton href={`#/${name}/edit`}>{words.editDate}</LinkButton>}
          <AddDates opener={words.copyDate} subject={name} show={date.performance.shows[0]} originals={[date]} />
          {!draft && !cancellation && <Announcement subject={name} title={displayName} dates={[date]} />}
        </div>
      </Section>
      {!draft && !cancellation && (
        <Section title={words.callOff}>
          <p class="hint">{words.callOffHint}</p>
          <div class="acts">
            {startTime && <Postponement date={date} />}
            <CancelDate date={date} />
          </div>
        </Section>
      )}
    </>
  );
}

export const ManagePage = ({ params }: PageProps): JSX.Element => (
  <DatePage id={params.id} tab="/manage">
    {date => <DateParts date={date} />}
  </DatePage>
);
