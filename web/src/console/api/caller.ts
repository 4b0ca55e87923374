// The person who has signed in. Pages offer only what this caller may use; the node checks each call anyway.

import { api } from "./client";

export type Right = "isCashier" | "isAdmin" | "isOperator";

/** It is the same for as long as a page is shown. */
export const caller = {
  /** Empty if the node checks no tokens. */
  subject: "",
  organiser: "",
  /** Also true for an administrator. */
  isCashier: false,
  isAdmin: false,
  /** An administrator of all organisers, who also sees jobs, the admin log and nodes. */
  isOperator: false,
};

export async function readCaller(): Promise<typeof caller> {
  const { subject, organiser, roles } = await api.staff.getCaller({});
  const isAdmin = roles.includes("admin");
  return { subject, organiser, isCashier: roles.includes("cashier"), isAdmin, isOperator: isAdmin && !organiser };
}
