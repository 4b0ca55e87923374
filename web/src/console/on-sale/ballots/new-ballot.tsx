// Creates a ballot for an allotment of upcoming dates.

import type { JSX } from "preact";
import type { Ballot } from "../../../../api/earlybird/v1/ballots_pb.js";
import type { Allotment } from "../../../../api/earlybird/v1/catalog_pb.js";
import { api } from "../../api/client";
import { addOrganiser, findOrganiser, suggestId } from "../../api/ids";
import type { ShowingDate } from "../../api/queries";
import { Action } from "../../ui/action";
import { nameShowing } from "../../ui/date-page";
import { Choice, Tick } from "../../ui/fields";
import { useForm } from "../../ui/form";
import { createNumbered, openFrom } from "../settings";
import { BallotFields, BLANK, checkBeforeDates, readSettings } from "./ballot-fields";
import { words } from "./words";

const listAllotments = ({ performance }: ShowingDate): Allotment[] =>
  performance.cancellation ? [] : performance.allotments.filter(each => !each.releaseTime);

export function NewBallot({ upcoming }: { upcoming: ShowingDate[] }): JSX.Element {
  const allotments = new Map(upcoming.flatMap(listAllotments).map(({ id, displayName }) => [id, displayName || id]));
  const form = useForm("new ballot", {
    allotment: [...allotments.keys()][0] ?? "",
    dates: {} as Record<string, boolean>,
    settings: BLANK,
  });
  if (!allotments.size) return <p class="hint">{words.noAllotments}</p>;
  const { allotment } = form.values;
  const [ticks, settings] = [form.group("dates"), form.group("settings")];
  const dates = upcoming.filter(date => listAllotments(date).some(({ id }) => id === allotment));
  const chosen = dates.filter(date => ticks.values[date.performance.name]);
  const { timeZone } = chosen[0] ?? dates[0] ?? upcoming[0];

  function create(requestId: string): Promise<Ballot> {
    const performances = chosen.map(date => date.performance.name);
    if (!performances.length) ticks.refuse(dates[0].performance.name, words.noDates);
    checkBeforeDates(settings, timeZone, chosen);
    const ballot = { ...readSettings(settings, timeZone), performances, allotment };
    const id = addOrganiser(
      suggestId(settings.text("displayName"), `ballot-${requestId.slice(0, 6)}`),
      findOrganiser(performances[0]),
    );
    return createNumbered(`ballots/${id}`, "BALLOT_EXISTS", name => api.ballots.createBallot({ name, ballot }));
  }

  return (
    <Action
      opener={words.create}
      label={words.createNow}
      form={form}
      run={create}
      onDone={ballot => openFrom("/ballots", `/${ballot.name}`)}
    >
      <div class="fields">
        <Choice
          form={form}
          name="allotment"
          label={words.allotment}
          refusals="ballot.allotment"
          options={[...allotments]}
          required
        />
      </div>
      <fieldset class="ballot-dates">
        <legend>{words.dates}</legend>
        <div>
          {dates.map(date => (
            <Tick
              key={date.performance.name}
              form={ticks}
              name={date.performance.name}
              label={nameShowing(date)}
              refusals="ballot.performances"
            />
          ))}
        </div>
      </fieldset>
      <BallotFields form={settings} timeZone={timeZone} />
    </Action>
  );
}
