// Creates a ballot for an allotment of upcoming dates.

import type { JSX } from "preact";
import type { Allotment } from "../../../../api/earlybird/v1/catalog_pb.js";
import { api } from "../../api/client";
import { addOrganiser, createFallbackId, findOrganiser, suggestId } from "../../api/ids";
import { unless } from "../../api/problem";
import type { ShowingDate } from "../../api/queries";
import { ApplyAction } from "../../apply/apply-action";
import { groupWith } from "../../apply/groups";
import { makePlan, type Plan } from "../../apply/plan";
import { SignInField } from "../../terms/phase-fields";
import { nameShowing } from "../../ui/date-page";
import { Choice, Tick } from "../../ui/fields";
import { useForm } from "../../ui/form";
import { chooseName, openFrom } from "../settings";
import { BallotFields, BLANK, readSettings } from "./ballot-fields";
import { words } from "./words";

const listAllotments = ({ performance }: ShowingDate): Allotment[] =>
  performance.cancellation ? [] : performance.allotments.filter(each => !each.releaseTime);

export function NewBallot({ upcoming }: { upcoming: ShowingDate[] }): JSX.Element {
  const allotments = new Map(upcoming.flatMap(listAllotments).map(({ id, displayName }) => [id, displayName || id]));
  const form = useForm("new ballot", {
    allotment: [...allotments.keys()][0] ?? "",
    dates: {} as Record<string, boolean>,
    settings: BLANK,
    needsSignIn: true,
    triedName: "",
  });
  if (!allotments.size) return <p class="hint">{words.noAllotments}</p>;
  const { allotment } = form.values;
  const [ticks, settings] = [form.group("dates"), form.group("settings")];
  const dates = upcoming.filter(date => listAllotments(date).some(({ id }) => id === allotment));
  const chosen = dates.filter(date => ticks.values[date.performance.name]);
  const { timeZone } = chosen[0] ?? dates[0] ?? upcoming[0];

  async function plan(): Promise<Plan> {
    const performances = chosen.map(date => date.performance);
    if (!performances.length) ticks.refuse(dates[0].performance.name, words.noDates);
    const ballot = { ...readSettings(settings, timeZone), allotment };
    const id = suggestId(settings.text("displayName"), createFallbackId("ballot"));
    const name = await chooseName(form, ["ballots", addOrganiser(id, findOrganiser(performances[0].name))], name =>
      unless(api.ballots.getBallot({ name }), "BALLOT_NOT_FOUND"),
    );
    const groups = groupWith(performances, { signInRequired: form.values.needsSignIn }, "sign_in_required");
    return makePlan({ ballots: [{ ballot: { ...ballot, name } }], groups }, { timeZone });
  }

  return (
    <ApplyAction
      opener={words.create}
      label={words.createNow}
      form={form}
      plan={plan}
      onDone={({ request }) => openFrom("/ballots", `/${request.ballots[0].ballot?.name}`)}
    >
      <div class="fields">
        <Choice
          form={form}
          name="allotment"
          label={words.allotment}
          refusals="ballot.allotment BALLOT_ALLOTMENT"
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
      <SignInField form={form} />
    </ApplyAction>
  );
}
