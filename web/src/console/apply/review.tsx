// Shows what the node has planned, what it warns of, and who gets a mail.

import type { ComponentChildren, JSX } from "preact";
import type { WaitingRoom } from "../../../api/earlybird/v1/waiting_rooms_pb.js";
import { groupBy } from "../groups";
import type { HallData } from "../live/hall-data";
import { listTerms } from "../shows/preview";
import { listDates } from "../terms/edit-texts";
import { Item } from "../ui/list";
import { listDifferences, TermList } from "./differences";
import type { DateChange, Plan } from "./plan";
import { describeResource } from "./resource-texts";
import { words } from "./words";
import "./apply.css";

interface Props {
  plan: Plan;
  /** Names the seats of changed allotments and notes. */
  hall?: HallData;
  /** Those that exist already, for their names. */
  rooms?: WaitingRoom[];
  /** The form's own remarks. */
  children?: ComponentChildren;
}

/** New dates, and drafts that are published. Those with the same terms stand together. */
function AppearingDates({ dates }: { dates: DateChange[] }): JSX.Element[] {
  const wanted = dates.map(date => date.after);
  const nameTerms = (date: DateChange["after"]): string[] => [date.performance.displayName, ...listTerms(date)];
  return groupBy(wanted, date => [date.performance.draft, nameTerms(date)].join()).map(group => {
    const [title, ...terms] = nameTerms(group[0]);
    return (
      <li key={group[0].performance.name} class="plan-dates">
        <b>{(group[0].performance.draft ? words.becomeDrafts : words.becomePublic)(title, group.length)}</b>
        <p>{listDates(group)}</p>
        <p class="hint">{terms.join("\n")}</p>
      </li>
    );
  });
}

export function MailNotice({ plan: { changes } }: { plan: Plan }): JSX.Element {
  const mailed = changes.filter(change => change.mailedSeats);
  const seats = mailed.reduce((sum, change) => sum + change.mailedSeats, 0);
  if (!seats) return <p>{words.nobodyMailed}</p>;
  return (
    <p>
      <b>{words.mailed(seats, mailed.length)}</b>{" "}
      {mailed.some(change => change.isPostponement) ? words.isPostponement : words.isCorrection}
    </p>
  );
}

export function Review({ plan, hall, rooms = [], children }: Props): JSX.Element {
  const { changes, dates, warnings } = plan;
  const isAppearing = ({ before, change }: DateChange): boolean => !before || change.fields.includes("draft");
  const appearing = dates.filter(isAppearing);
  const differences = dates.filter(date => !isAppearing(date)).flatMap(date => listDifferences(date, hall));
  const resources = changes.flatMap(change => describeResource(change, plan) ?? []);
  const newRooms = changes.flatMap(({ after }) => (after?.resource.case === "waitingRoom" ? after.resource.value : []));
  return (
    <>
      <h2>{words.changes}</h2>
      {changes.length ? (
        <ul class="rows" aria-label={words.changes}>
          <AppearingDates dates={appearing} />
          {resources.map(resource => (
            <Item key={resource.title} {...resource} />
          ))}
          <TermList differences={differences} dateCount={dates.length} rooms={[...rooms, ...newRooms]} />
        </ul>
      ) : (
        <p>{words.nothingChanges}</p>
      )}
      {dates.some(({ change }) => change.fields.includes("start_time")) && <p class="hint">{words.followStart}</p>}
      {warnings.map(text => (
        <p key={text} class="danger">
          {text}
        </p>
      ))}
      {children}
      <MailNotice plan={plan} />
    </>
  );
}
