// The settings of a waiting room, for a new room and for an existing one.

import type { MessageInitShape } from "@bufbuild/protobuf";
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import type { Finding } from "../../../../api/earlybird/v1/apply_show_pb.js";
import type { WaitingRoom, WaitingRoomSchema } from "../../../../api/earlybird/v1/waiting_rooms_pb.js";
import { toMs } from "../../../time";
import { caller } from "../../api/caller";
import { api } from "../../api/client";
import { addOrganiser, createFallbackId, findOrganiser, suggestId } from "../../api/ids";
import { unless } from "../../api/problem";
import { type ShowingDate, useDates, useTimeZones } from "../../api/queries";
import { ApplyAction } from "../../apply/apply-action";
import { groupWith } from "../../apply/groups";
import { makePlan, type Plan } from "../../apply/plan";
import { groupBy } from "../../groups";
import { isComing, nameSpan } from "../../shows/run";
import { MINUTE_MS } from "../../terms/moments";
import { SignInField } from "../../terms/phase-fields";
import { readGrades } from "../../terms/write-terms";
import { Action } from "../../ui/action";
import { Choice, Field, LineField, type Option, TimeField } from "../../ui/fields";
import { bindFields, type Form, useForm } from "../../ui/form";
import { Loaded } from "../../ui/loaded";
import { chooseName, listChanged, openFrom, writeTime } from "../settings";
import { words } from "./words";

const BLANK = { displayName: "", openTime: "", drawTime: "", grades: "", admissionTtl: "10", organiser: "" };

/** No resource has this name. */
const NO_RUN = "none";

type Values = typeof BLANK;
type Settings = MessageInitShape<typeof WaitingRoomSchema>;

/** Sends no etag: the mask names only the operator's own change, so another change cannot be overwritten. */
export async function changeRoom(name: string, waitingRoom: Settings, paths: string[]): Promise<void> {
  if (paths.length) await api.waitingRooms.updateWaitingRoom({ name, waitingRoom, updateMask: { paths } });
}

const readSettings = (form: Form<Values>, timeZone: string): Settings => ({
  displayName: form.text("displayName"),
  openTime: form.timestamp("openTime", timeZone),
  drawTime: form.timestamp("drawTime", timeZone),
  grades: readGrades(form.text("grades")),
  admissionTtl: durationFromMs(Math.round(Number(form.text("admissionTtl")) * MINUTE_MS)),
});

interface FieldsProps {
  form: Form<Values>;
  timeZone: string;
  /** Those that a new room can be for, besides the house. */
  organisers?: string[];
}

function RoomFields({ form, timeZone, organisers }: FieldsProps): JSX.Element {
  const bind = bindFields(form, "waiting_room");
  return (
    <>
      <div class="fields">
        <LineField {...bind("displayName")} label={words.name} hint={words.nameHint} required={!!organisers} />
        {!!organisers?.length && (
          <Choice
            form={form}
            name="organiser"
            label={words.organiser}
            hint={words.organiserHint}
            options={[["", words.house], ...organisers.map((id): Option => [id, id])]}
          />
        )}
        <TimeField {...bind("openTime")} label={words.opens} hint={words.opensHint} />
        <TimeField {...bind("drawTime")} label={words.draw} hint={organisers ? words.usualDraw : words.drawHint} />
        <Field {...bind("grades")} label={words.grades} hint={words.gradesHint} />
        <Field
          {...bind("admissionTtl")}
          label={words.admissionMinutes}
          type="number"
          required
          min={0.01}
          max={1_440}
          step="any"
        />
      </div>
      <p class="hint">{words.timesIn(timeZone)}</p>
    </>
  );
}

/** The name of the show, or that of a date without one. */
const nameRun = ({ performance }: ShowingDate): string => performance.shows[0] ?? performance.name;

const listRuns = (dates: ShowingDate[]): Map<string, ShowingDate[]> =>
  new Map(groupBy(dates.filter(isComing), nameRun).map(run => [nameRun(run[0]), run]));

function NewRoomForm({ upcoming, usualZone }: { upcoming: ShowingDate[]; usualZone: string }): JSX.Element {
  const form = useForm("new room", { settings: BLANK, run: "", needsSignIn: true, triedName: "" });
  const [settings, runs] = [form.group("settings"), listRuns(upcoming)];
  const dates = runs.get(form.values.run) ?? [];
  const timeZone = dates[0]?.timeZone ?? usualZone;
  const organisers = [...new Set(upcoming.map(date => findOrganiser(date.performance.name)))].filter(Boolean).sort();
  const options = [...runs].map(([name, run]): Option => [name, `${run[0].performance.displayName}, ${nameSpan(run)}`]);

  async function plan(): Promise<Plan> {
    const waitingRoom = readSettings(settings, timeZone);
    const organiser = dates.length ? findOrganiser(form.values.run) : caller.organiser || settings.text("organiser");
    const id = addOrganiser(suggestId(settings.text("displayName"), createFallbackId("room")), organiser);
    const name = await chooseName(form, ["waitingRooms", id], name =>
      unless(api.waitingRooms.getWaitingRoom({ name }), "WAITING_ROOM_NOT_FOUND"),
    );
    const performances = dates.map(date => date.performance);
    const groups = groupWith(performances, { signInRequired: form.values.needsSignIn }, "sign_in_required");
    for (const group of groups) group.waitingRoom = name;
    const reword = ({ field }: Finding): string => (field || dates.length ? "" : words.noDates);
    return makePlan({ rooms: [{ waitingRoom: { ...waitingRoom, name } }], groups }, { timeZone, reword });
  }

  return (
    <ApplyAction
      opener={words.create}
      label={words.createNow}
      form={form}
      plan={plan}
      onDone={({ request }) => openFrom("/waitingRooms", `/${request.rooms[0].waitingRoom?.name}`)}
    >
      {runs.size > 0 && (
        <div class="fields">
          <Choice
            form={form}
            name="run"
            label={words.show}
            hint={words.runHint}
            options={[["", ""], ...options, [NO_RUN, words.noRun]]}
            required
          />
        </div>
      )}
      <RoomFields
        form={settings}
        timeZone={timeZone}
        organisers={caller.isOperator && !dates.length ? organisers : []}
      />
      {dates.length > 0 && <SignInField form={form} />}
    </ApplyAction>
  );
}

export function NewRoom(): JSX.Element | null {
  const [[usualZone], query] = [useTimeZones(), useDates(0)];
  return usualZone ? <Loaded query={query}>{upcoming => <NewRoomForm {...{ upcoming, usualZone }} />}</Loaded> : null;
}

export function EditRoom({ room, timeZone }: { room: WaitingRoom; timeZone: string }): JSX.Element {
  const stored = {
    ...BLANK,
    displayName: room.displayName,
    openTime: writeTime(room.openTime, timeZone),
    drawTime: writeTime(room.drawTime, timeZone),
    grades: room.grades.join(", "),
    admissionTtl: String(toMs(room.admissionTtl) / MINUTE_MS),
  };
  const form = useForm(`edit ${room.name}`, stored);
  return (
    <Action
      opener={words.edit}
      label={words.save}
      form={form}
      run={() => changeRoom(room.name, readSettings(form, timeZone), listChanged(form, stored))}
    >
      <RoomFields form={form} timeZone={timeZone} />
    </Action>
  );
}
