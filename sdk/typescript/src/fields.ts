// Refuses unknown fields. Protobuf drops them silently, so a refund with `seat` for `seats` would return the whole order.

import type { DescMessage } from "@bufbuild/protobuf";
import { invalidRequest } from "./errors.js";

/** Throws if the request, or a message in one of its plain or list fields, has a property that is not in the schema. */
export function checkFields(schema: DescMessage, fields: unknown): void {
  if (typeof fields !== "object" || fields === null || schema.typeName.startsWith("google.protobuf.")) return;
  for (const [name, value] of Object.entries(fields)) {
    if (value === undefined || name === "$typeName" || name === "$unknown") continue;
    const member = schema.members.find(each => each.localName === name);
    if (!member) throw invalidRequest(describeUnknownField(schema, name));
    if (member.kind === "oneof" || !member.message || member.fieldKind === "map") continue;
    for (const item of [value].flat()) checkFields(member.message, item);
  }
}

function describeUnknownField(schema: DescMessage, name: string): string {
  const problem = `${schema.name} has no field "${name}"`;
  const meant = schema.fields.find(field => field.name === name || field.localName === name);
  if (meant?.oneof) return `${problem}; write ${meant.oneof.localName}: { case: "${meant.localName}", value: … }`;
  return meant ? `${problem}; write "${meant.localName}"` : problem;
}
