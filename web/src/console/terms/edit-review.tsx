// Shows what an edit will change, and names the dates that it leaves alone.

import type { JSX } from "preact";
import type { WaitingRoom } from "../../../api/earlybird/v1/waiting_rooms_pb.js";
import { groupBy } from "../groups";
import type { DatePlan, Finding, Warning } from "./edit-plan";
import { listDates, nameTerm, nameValue } from "./edit-texts";
import type { Place, Terms } from "./values";
import { words } from "./words";

interface Props {
  plans: DatePlan[];
  warnings: Warning[];
  /** The form's values after and before the edits. */
  versions: Terms[];
  place: Place;
  rooms: WaitingRoom[];
}

function FindingList({ kind, plans, versions, place, rooms }: Props & { kind: "changed" | "kept" }): JSX.Element {
  const keyOf = ({ path, from }: Finding): string => JSON.stringify([path, from]);
  const findings = plans.flatMap(plan => plan[kind]);
  const nameDates = (group: Finding[]): string => {
    // Most dates need no names, but the exceptions do.
    if (group.length > 1 && (group.length === plans.length || (kind === "changed" && group.length > plans.length / 2)))
      return words.countDates(group.length);
    return listDates(
      group.map(each => each.date),
      place.timeZone,
    );
  };
  return (
    <ul class="rows terms-changes" aria-label={kind === "changed" ? words.changes : words.kept}>
      {groupBy(findings, keyOf).map(group => {
        const [{ path, from, to }] = group;
        return (
          <li key={keyOf(group[0])}>
            <div>{nameTerm(path, versions)}</div>
            <div>
              {nameValue(path, from, place.currency, rooms)}
              {kind === "changed" && (
                <>
                  {" "}
                  → <b>{nameValue(path, to, place.currency, rooms)}</b>
                </>
              )}
            </div>
            {plans.length > 1 && <div class="hint">{nameDates(group)}</div>}
          </li>
        );
      })}
    </ul>
  );
}

function WarningList({ warnings, plans, place }: Props): JSX.Element {
  return (
    <ul class="rows">
      {[...new Set(warnings.map(each => each.text))].map(text => {
        const dates = [...new Set(warnings.filter(each => each.text === text).map(each => each.date))];
        return (
          <li key={text}>
            <div>
              <p class="danger">{text}</p>
              {plans.length > 1 && (
                <p class="hint">
                  {dates.length === plans.length ? words.countDates(dates.length) : listDates(dates, place.timeZone)}
                </p>
              )}
            </div>
          </li>
        );
      })}
    </ul>
  );
}

export function EditReview(props: Props): JSX.Element {
  const { plans } = props;
  return (
    <>
      <h2>{words.changes}</h2>
      {plans.some(plan => plan.paths.length) ? (
        <FindingList {...props} kind="changed" />
      ) : (
        <p>{words.nothingChanges}</p>
      )}
      {props.warnings.length > 0 && <WarningList {...props} />}
      {plans.some(plan => plan.paths.includes("start_time")) && <p class="hint">{words.followStart}</p>}
      {plans.some(plan => plan.kept.length) && (
        <>
          <h2>{words.kept}</h2>
          <p class="hint">{words.keptHint}</p>
          <FindingList {...props} kind="kept" />
        </>
      )}
    </>
  );
}
