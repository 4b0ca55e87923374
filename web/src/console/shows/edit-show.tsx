// Changes what buyers read about a show. Only touched fields are sent, so the changes of another person stay.

import { create } from "@bufbuild/protobuf";
import { DurationSchema } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import type { Show } from "../../../api/earlybird/v1/shows_pb.js";
import { toMs } from "../../time";
import { ApplyAction } from "../apply/apply-action";
import { groupWith } from "../apply/groups";
import { makePlan, type Plan, state } from "../apply/plan";
import { Field, LineField, TextArea } from "../ui/fields";
import { bindFields, Form, toApiName, useForm } from "../ui/form";
import { PictureField } from "../ui/picture";
import { isPlayed, readRun } from "./run";
import { words } from "./words";

type Name = "title" | "artist" | "genre" | "runningTime" | "ageMin" | "description" | "poster" | "posterUrl";
type Values = Record<Name, string>;

const toValues = ({ title, artist, genre, description, poster, posterUrl, runningTime, ageMin }: Show): Values => ({
  title,
  artist,
  genre,
  description,
  poster,
  posterUrl,
  runningTime: runningTime ? String(Math.round(toMs(runningTime) / 60_000)) : "",
  ageMin: ageMin ? String(ageMin) : "",
});

function readChanges(form: Form<Values>, names: Name[]): Partial<Show> {
  const read = (name: Name): unknown => {
    if (name === "ageMin") return form.integer(name) ?? 0;
    if (name !== "runningTime") return form.text(name);
    const minutes = form.integer(name);
    return minutes === null ? undefined : create(DurationSchema, { seconds: BigInt(minutes * 60) });
  };
  return Object.fromEntries(names.map(name => [name, read(name)]));
}

export function EditShow({ show }: { show: Show }): JSX.Element {
  const initial = toValues(show);
  /** `before` has each touched field as the person saw it. */
  const draft = useForm<Values & { before: Partial<Values> }>(`edit ${show.name}`, { ...initial, before: {} });
  const { before } = draft.values;
  const form = new Form<Values>(draft.values, changes => {
    const seen = Object.fromEntries(Object.keys(changes).map(name => [name, initial[name as Name]]));
    draft.set({ ...changes, before: { ...seen, ...before } });
  });

  async function plan(): Promise<Plan> {
    const { show: present, dates } = await readRun(show.name);
    const stored = toValues(present);
    const names = (Object.keys(before) as Name[]).filter(
      name => ![before[name], stored[name]].includes(form.text(name)),
    );
    const overtaken = names.find(name => stored[name] !== before[name]);
    if (overtaken) {
      draft.set({ before: { ...before, [overtaken]: stored[overtaken] } });
      form.refuse(overtaken, words.changedMeanwhile(overtaken === "poster" ? "" : stored[overtaken]));
    }
    const wanted = { ...present, ...readChanges(form, names), dates: [] };
    const renamed = dates
      .filter(date => names.includes("title") && isPlayed(date) && date.performance.displayName === present.title)
      .map(date => date.performance);
    return makePlan({
      show: { show: names.length ? wanted : { name: show.name }, stated: state(...names.map(toApiName)) },
      groups: groupWith(renamed, { displayName: wanted.title }, "display_name"),
    });
  }

  const bind = bindFields(form, "show");
  return (
    <ApplyAction
      opener={words.editShow}
      label={words.save}
      form={draft}
      plan={plan}
      confirm={() => null}
      done={words.saved}
    >
      <div class="fields">
        <LineField
          {...bind("title")}
          refusals="show.title performance.display_name"
          label={words.title}
          hint={words.titleHint}
          required
        />
        <LineField {...bind("artist")} label={words.artist} />
        <LineField {...bind("genre")} label={words.genre} />
        <Field {...bind("runningTime")} label={words.minutes} inputMode="numeric" />
        <Field {...bind("ageMin")} label={words.age} inputMode="numeric" />
        <TextArea {...bind("description")} label={words.description} maxLength={5000} />
        <PictureField {...bind("poster")} label={words.poster} />
        {show.posterUrl && <Field {...bind("posterUrl")} label={words.posterUrl} type="url" />}
      </div>
    </ApplyAction>
  );
}
