// The settings of a waiting room, for a new room and for an existing one.

import type { MessageInitShape } from "@bufbuild/protobuf";
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import type { WaitingRoom, WaitingRoomSchema } from "../../../../api/earlybird/v1/waiting_rooms_pb.js";
import { toMs } from "../../../time";
import { caller } from "../../api/caller";
import { api } from "../../api/client";
import { addOrganiser, findOrganiser, suggestId } from "../../api/ids";
import { useDates, useTimeZones } from "../../api/queries";
import { MINUTE_MS } from "../../terms/moments";
import { readGrades } from "../../terms/write-terms";
import { Action } from "../../ui/action";
import { Choice, Field, LineField, type Option, TimeField } from "../../ui/fields";
import { bindFields, type Form, useForm } from "../../ui/form";
import { createNumbered, listChanged, openFrom, writeTime } from "../settings";
import { words } from "./words";

const BLANK = { displayName: "", openTime: "", drawTime: "", grades: "", admissionTtl: "10", organiser: "" };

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
        <LineField
          {...bind("displayName", "WAITING_ROOM_EXISTS")}
          label={words.name}
          hint={words.nameHint}
          required={!!organisers}
        />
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
        <TimeField {...bind("drawTime")} label={words.draw} hint={words.drawHint} />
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

export function NewRoom(): JSX.Element | null {
  const form = useForm("new room", BLANK);
  const [timeZone] = useTimeZones();
  const { data: dates = [] } = useDates(0);
  if (!timeZone) return null;
  const organisers = [...new Set(dates.map(date => findOrganiser(date.performance.name)))].filter(Boolean).sort();
  const create = (requestId: string): Promise<WaitingRoom> => {
    const waitingRoom = readSettings(form, timeZone);
    const id = addOrganiser(
      suggestId(form.text("displayName"), `room-${requestId.slice(0, 6)}`),
      caller.organiser || form.text("organiser"),
    );
    return createNumbered(`waitingRooms/${id}`, "WAITING_ROOM_EXISTS", name =>
      api.waitingRooms.createWaitingRoom({ name, waitingRoom }),
    );
  };
  return (
    <Action
      opener={words.create}
      label={words.createNow}
      form={form}
      run={create}
      onDone={room => openFrom("/waitingRooms", `/${room.name}`)}
    >
      <RoomFields form={form} timeZone={timeZone} organisers={caller.isOperator ? organisers : []} />
    </Action>
  );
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
