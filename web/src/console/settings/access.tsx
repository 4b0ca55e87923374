// What staff accounts and API keys share: their lists and their role.

import { type UseQueryResult, useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import type { ApiKey } from "../../../api/earlybird/v1/api_keys_pb.js";
import type { StaffAccount } from "../../../api/earlybird/v1/staff_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { shorten } from "../text/format";
import { Choice, Field } from "../ui/fields";
import type { Form } from "../ui/form";
import { words } from "./words";

/** With removed accounts, which may have created keys. */
export const useStaff = (): UseQueryResult<StaffAccount[]> =>
  useQuery({ queryKey: ["staff-accounts"], queryFn: async () => (await api.staff.listStaff({})).accounts });

export const useKeys = (): UseQueryResult<ApiKey[]> =>
  useQuery({
    queryKey: ["api-keys"],
    queryFn: async () => (await api.apiKeys.listApiKeys({})).apiKeys.filter(key => !key.revokeTime),
  });

/** `subject` is that of an account or a key. */
export function nameSubject(subject: string, accounts: StaffAccount[] = []): string {
  const account = accounts.find(({ name }) => name === subject);
  return account?.displayName || account?.email || shorten(subject);
}

export const describeAccess = (roles: string[], organiser: string): string =>
  [...roles.map(role => words.roles[role]), caller.isOperator && organiser && words.onlyFor(organiser)]
    .filter(Boolean)
    .join(", ");

export const AccessFields = ({
  form,
  roles,
}: {
  form: Form<{ role: string; organiser: string }>;
  roles: string[];
}): JSX.Element => (
  <>
    <Choice form={form} name="role" label={words.role} options={roles.map(role => [role, words.roles[role]])} />
    {caller.isOperator && (
      <Field form={form} name="organiser" label={words.onlyOrganiser} refusals="organiser" maxLength={61} />
    )}
  </>
);
