// Request ids for an action that makes one call for each date.

import { createUuid } from "../../element/api";
import type { Form } from "../ui/form";

const FNV_PRIME = 2n ** 88n + 315n;

/** A UUID that is the same for the same parts. The browser's own hashes are missing on pages without https. */
export function deriveId(...parts: string[]): string {
  const hash = new TextEncoder()
    .encode(JSON.stringify(parts))
    .reduce((sum, byte) => BigInt.asUintN(128, (sum ^ BigInt(byte)) * FNV_PRIME), 1n);
  return hash
    .toString(16)
    .padStart(32, "0")
    .replace(/^(.{8})(.{4}).(.{3}).(.{3})/, "$1-$2-4$3-8$4-");
}

/** An id that lasts until the form succeeds. That of `Action` ends with a refusal, after which the first dates would be served twice. */
export function keepBatchId<Values extends { batch: string }>(form: Form<Values>): string {
  const batch = form.values.batch || createUuid();
  form.put("batch", batch);
  return batch;
}
