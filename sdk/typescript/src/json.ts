// Makes `JSON.stringify` work on results, although their 64-bit numbers are bigints.

import { type DescField, type DescMessage, type JsonValue, type Message, toJson } from "@bufbuild/protobuf";

interface Plan {
  property: PropertyDescriptor;
  nested: (DescField & { message: DescMessage })[];
}

const PLANS = new Map<DescMessage, Plan>();

function findPlan(schema: DescMessage): Plan {
  let plan = PLANS.get(schema);
  if (!plan) {
    function toJSON(this: Message): JsonValue {
      return toJson(schema, this);
    }
    const nested = schema.fields.filter(field => field.message !== undefined);
    plan = { property: { value: toJSON, configurable: true }, nested };
    PLANS.set(schema, plan);
  }
  return plan;
}

/** Gives a message, and each message in it, a `toJSON` that is not enumerable and writes standard protobuf JSON. */
export function addToJson<M extends Message>(schema: DescMessage, message: M): M {
  const { property, nested } = findPlan(schema);
  for (const field of nested) {
    let value: unknown = Reflect.get(message, (field.oneof ?? field).localName);
    if (field.oneof) {
      const chosen = value as { case?: string; value?: Message };
      value = chosen.case === field.localName ? chosen.value : undefined;
    }
    if (typeof value !== "object" || value === null) continue;
    if (field.fieldKind === "message") addToJson(field.message, value as Message);
    else for (const item of Object.values(value)) addToJson(field.message, item);
  }
  return Object.defineProperty(message, "toJSON", property);
}
