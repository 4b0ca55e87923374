// What the forms of rooms and ballots share: their values, their update masks and their ids.

import type { Timestamp } from "@bufbuild/protobuf/wkt";
import { toLocal, toMs } from "../../time";
import { ID_ATTEMPTS_MAX } from "../api/ids";
import { unless } from "../api/problem";
import { navigate } from "../frame/route";
import { type RootForm, toApiName } from "../ui/form";

export const writeTime = (time: Timestamp | undefined, timeZone: string): string =>
  time ? toLocal(toMs(time), timeZone) : "";

/** The API's paths of the changed fields. A form shows no seconds, so an untouched time must not be sent. */
export const listChanged = <Values extends object>({ edits }: RootForm<Values>, stored: Values): string[] =>
  Object.entries(edits)
    .filter(([name, value]) => value !== stored[name as keyof Values])
    .map(([name]) => toApiName(name));

/** Adds a number to `name` while the node answers `exists`. It accepts the same settings again, so a retry creates nothing. */
export async function createNumbered<Created>(
  name: string,
  exists: string,
  create: (name: string) => Promise<Created>,
): Promise<Created> {
  for (let number = 1; ; number++) {
    const call = create(number === 1 ? name : `${name}-${number}`);
    const created = await (number < ID_ATTEMPTS_MAX ? unless(call, exists) : call);
    if (created) return created;
  }
}

/** Opens `next` after an action on the page `from`, unless the person has left that page in the meantime. */
export function openFrom(from: string, next: string): void {
  if (location.hash === `#${from}`) navigate(next);
}
