// The person who has signed in. Pages offer only what this caller may use; the node checks each call anyway.

import type { ConsoleApi } from "./api";

export const caller = {
  /** Empty if the node checks no tokens. */
  subject: "",
  organiser: "",
  isCashier: false,
  isAdmin: false,
  /** An administrator of all organisers, who also sees jobs, the admin log and nodes. */
  isOperator: false,
};

export async function readCaller(api: ConsoleApi): Promise<void> {
  const { subject, organiser, roles } = await api.staff.getCaller({}, { timeoutMs: 10_000 });
  const isAdmin = roles.includes("admin");
  Object.assign(caller, { subject, organiser, isCashier: roles.includes("cashier"), isAdmin, isOperator: isAdmin && !organiser });
}
