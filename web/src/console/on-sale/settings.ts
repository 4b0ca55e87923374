// What the forms of rooms and ballots share: their values, their update masks and their ids.

import type { Timestamp } from "@bufbuild/protobuf/wkt";
import { toLocal, toMs } from "../../time";
import { findFreeId } from "../api/ids";
import { navigate } from "../frame/route";
import { type RootForm, toApiName } from "../ui/form";

export const writeTime = (time: Timestamp | undefined, timeZone: string): string =>
  time ? toLocal(toMs(time), timeZone) : "";

/** The API's paths of the changed fields. A form shows no seconds, so an untouched time must not be sent. */
export const listChanged = <Values extends object>({ edits }: RootForm<Values>, stored: Values): string[] =>
  Object.entries(edits)
    .filter(([name, value]) => value !== stored[name as keyof Values])
    .map(([name]) => toApiName(name));

/** The name of a new room or ballot. After an unanswered request it is the same, so a reload creates no second one. */
export async function chooseName<Values extends { triedName: string }>(
  form: RootForm<Values>,
  [collection, id]: [string, string],
  find: (name: string) => Promise<object | null>,
): Promise<string> {
  if (form.readRequestId()) return form.values.triedName;
  const name = `${collection}/${await findFreeId(id, async each => !(await find(`${collection}/${each}`)))}`;
  form.put("triedName", name);
  return name;
}

/** Opens `next` after an action on the page `from`, unless the person has left that page in the meantime. */
export function openFrom(from: string, next: string): void {
  if (location.hash === `#${from}`) navigate(next);
}
