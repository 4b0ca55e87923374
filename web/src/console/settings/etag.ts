// Keeps a form from overwriting what another person has saved since its first entry.

import { useLayoutEffect } from "preact/hooks";
import { Refusal, unless } from "../api/problem";
import { queryClient } from "../api/queries";
import type { RootForm } from "../ui/form";
import { words } from "./words";

/** Returns a guard for the call that sends the form's `etag`. After one refusal, the same entries can be saved. */
export function useEtag(
  form: RootForm<{ etag: string }>,
  read: () => Promise<{ etag: string }>,
): <Result extends object>(call: Promise<Result>) => Promise<Result> {
  useLayoutEffect(() => {
    if (form.isChanged && form.edits.etag === undefined) form.set({ etag: form.values.etag });
  });
  return async call => {
    const result = await unless(call, "ETAG_MISMATCH");
    if (result) return result;
    const { etag } = await read();
    await queryClient.invalidateQueries();
    form.set({ etag });
    throw new Refusal(words.changedMeanwhile);
  };
}
