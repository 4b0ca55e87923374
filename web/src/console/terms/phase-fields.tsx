// The fields of an existing date's sale phases.

import type { JSX } from "preact";
import type { WaitingRoom } from "../../../api/earlybird/v1/waiting_rooms_pb.js";
import { createUuid } from "../../element/api";
import { shorten } from "../text/format";
import { Choice, Field, type Option, Rows, Tick } from "../ui/fields";
import { Form } from "../ui/form";
import { Group } from "./groups";
import { MomentField } from "./moment-field";
import type { PhaseRow, Terms } from "./values";
import { words } from "./words";

export const nameRoom = (name: string, rooms: WaitingRoom[]): string =>
  rooms.find(room => room.name === name)?.displayName || shorten(name) || words.none;

export const SignInField = <Values extends { needsSignIn: boolean }>({ form }: { form: Form<Values> }): JSX.Element => (
  <Tick
    form={form as unknown as Form<{ needsSignIn: boolean }>}
    name="needsSignIn"
    label={words.needsSignIn}
    hint={words.signInHint}
    refusals="performance.sign_in_required SIGN_IN_NOT_STATED"
  />
);

export function PhaseFields({ form, rooms }: { form: Form<Terms>; rooms: WaitingRoom[] }): JSX.Element {
  // Without the list, a phase can still keep or lose its room.
  const names = new Set(["", ...rooms.map(room => room.name), ...form.values.phases.map(phase => phase.room)]);
  const options = [...names].map((name): Option => [name, nameRoom(name, rooms)]);
  const at = { unit: "at", value: "" } as const;
  const blank: PhaseRow = { key: createUuid(), grades: "", opens: at, closes: at, room: "", hasWaitlist: true };
  // A room is fair only if each person counts once, so choosing one ticks the sign-in.
  const chooseRoom = (row: Form<PhaseRow>, index: number): Form<PhaseRow> =>
    new Form(
      row.values,
      ({ room = "" }) =>
        form.set({
          phases: form.values.phases.with(index, { ...row.values, room }),
          ...(room && !row.values.room && { needsSignIn: true }),
        }),
      `phases.${index}.`,
    );
  return (
    <Group title={words.sale} hint={words.phasesHint}>
      <Rows form={form} name="phases" addLabel={words.addPhase} blank={blank}>
        {(row, index) => {
          const [phase, path] = [words.phaseOf(row.values.grades), `performance.phases[${index}]`];
          return (
            <>
              <MomentField form={row.group("opens")} label={words.opens(phase)} refusals={path} />
              <MomentField form={row.group("closes")} label={words.closes(phase)} refusals={`${path}.close_time`} />
              <Field form={row} name="grades" label={words.grades} refusals={`${path}.grades`} />
              {options.length > 1 && (
                <Choice
                  form={chooseRoom(row, index)}
                  name="room"
                  label={words.room}
                  options={options}
                  refusals={`${path}.waiting_room`}
                />
              )}
              <Tick form={row} name="hasWaitlist" label={words.hasWaitlist} />
            </>
          );
        }}
      </Rows>
      <SignInField form={form} />
    </Group>
  );
}
