// The draw, the cap and the settings of a waiting room.

import type { JSX } from "preact";
import {
  WaitingRoomStatus_State as State,
  type WaitingRoom,
  type WaitingRoomStatus,
} from "../../../../api/earlybird/v1/waiting_rooms_pb.js";
import { formatSpan } from "../../../element/words";
import { toMs } from "../../../time";
import { api } from "../../api/client";
import { unless } from "../../api/problem";
import { count, day, hour, shorten } from "../../text/format";
import { language } from "../../text/language";
import { Action } from "../../ui/action";
import { Field } from "../../ui/fields";
import { useForm } from "../../ui/form";
import { Status } from "../../ui/notices";
import { Section } from "../../ui/page";
import { openFrom } from "../settings";
import { changeRoom, EditRoom } from "./room-form";
import { nameRoom, words } from "./words";

function explainDraw({ state, drawTime, draw }: WaitingRoomStatus, timeZone: string): string {
  if (!drawTime) return words.noDraw;
  const buyers = words.inDraw(count(draw?.count ?? 0));
  if (draw?.randomness.length)
    return `${buyers} ${draw.beacon ? words.drawnByBeacon(draw.beacon.round) : words.drawnLocally}`;
  if (draw?.beacon) return `${buyers} ${words.awaitsRound(draw.beacon.round, hour(draw.beacon.roundTime, timeZone))}`;
  return state === State.DRAWING ? words.drawDue : words.drawAt(day(drawTime, timeZone));
}

export const Draw = ({ status, timeZone }: { status: WaitingRoomStatus; timeZone: string }): JSX.Element => (
  <Section title={words.draw}>
    <Status>{explainDraw(status, timeZone)}</Status>
    {status.state === State.DRAWING && (
      <Action
        label={words.drawLocally}
        kind="danger"
        confirm={words.askDraw}
        confirmLabel={words.drawNow}
        run={() => api.waitingRooms.drawLocally({ name: status.name })}
      />
    )}
  </Section>
);

export function Cap({ room: { name, admissionsPerMinuteMax: cap } }: { room: WaitingRoom }): JSX.Element {
  const form = useForm(`cap ${name}`, { cap: cap ? String(cap) : "" });
  const save = (): Promise<void> =>
    changeRoom(name, { admissionsPerMinuteMax: form.integer("cap") ?? 0 }, ["admissions_per_minute_max"]);
  return (
    <Section title={words.cap}>
      <Status>{cap ? words.capped(count(cap)) : words.noCap}</Status>
      <Action label={words.setCap} kind="plain" form={form} run={save}>
        <Field
          form={form}
          name="cap"
          label={words.capField}
          refusals="waiting_room.admissions_per_minute_max"
          type="number"
          min={1}
        />
      </Action>
    </Section>
  );
}

export function Settings({ room, timeZone }: { room: WaitingRoom; timeZone: string }): JSX.Element {
  const { name, openTime, grades, admissionTtl } = room;
  async function remove(): Promise<void> {
    // A retry after a lost reply finds no room.
    await unless(api.waitingRooms.deleteWaitingRoom({ name }), "WAITING_ROOM_NOT_FOUND");
    // Leaves at once, because this page's reads now fail.
    openFrom(`/${name}`, "/waitingRooms");
  }
  return (
    <Section title={words.settings}>
      <p>
        {words.openTo(grades)} {openTime && words.opensAt(day(openTime, timeZone))}{" "}
        {words.lasts(formatSpan(toMs(admissionTtl) / 1000, language))}
      </p>
      <p class="hint">{words.id(shorten(name))}</p>
      <div class="acts">
        <EditRoom room={room} timeZone={timeZone} />
        <Action
          label={words.remove}
          kind="danger"
          confirm={words.askRemove(nameRoom(room))}
          confirmLabel={words.removeNow}
          run={remove}
        />
      </div>
    </Section>
  );
}
