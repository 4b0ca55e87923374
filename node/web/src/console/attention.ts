// Work that waits for a person, in a manager's words.

import type { Performance } from "../../api/earlybird/v1/catalog_pb.js";
import { Job_State } from "../../api/earlybird/v1/jobs_pb.js";
import { type Order, Order_State, SalesChannel } from "../../api/earlybird/v1/orders_pb.js";
import { readPages } from "../element/api";
import { h } from "../element/dom";
import type { ConsoleApi } from "./api";
import { caller } from "./caller";
import { count, money, officeWords as text, shorten, words } from "./format";
import { findOwedRefund, needsRefundAccount } from "./order-list";
import { CALL } from "./sender";

const PAGE = 1_000;
export const SHOWN_MAX = 20;

export interface Task {
  text: string;
  /** The route of the page where it is done; empty if that needs the command line. */
  route: string;
  /** The name of its performance, if it has one. */
  performance?: string;
  /** The buyer. */
  about?: string;
}

/** The refunds that only a person can finish. `parent` is the name of a performance, or `performances/-` for all. */
export async function findRefundTasks(api: ConsoleApi, parent: string): Promise<Task[]> {
  const request = { parent, states: [Order_State.REFUNDING], pageSize: PAGE, withNames: true };
  const orders = await readPages(pageToken => api.orders.listOrders({ ...request, pageToken }, CALL), page => page.orders, PAGE);
  return orders.flatMap(order => {
    const [performance, number] = order.name.split("/orders/");
    const task = nameRefundTask(order);
    return task ? [{ text: `${words.order(number)}: ${task}`, route: `${performance}/box-office?order=${number}`, performance, about: order.buyerName || order.bookingReference }] : [];
  });
}

function nameRefundTask(order: Order): string {
  const owed = findOwedRefund(order);
  if (owed) return (order.channel === SalesChannel.BOX_OFFICE_CASH ? text.handBackCash : text.handBackCard)(money(owed.amountMinor, order.currencyCode));
  return caller.isAdmin && needsRefundAccount(order) ? text.askForAccount : "";
}

export async function findTasks(api: ConsoleApi, performances: Performance[]): Promise<Task[]> {
  const paused = performances.filter(each => each.pause && !each.cancellation && caller.isAdmin).map(({ name }): Task => ({ text: words.paused, route: name, performance: name }));
  return [...paused, ...(caller.isOperator ? await findOperatorTasks(api) : []), ...(await findRefundTasks(api, "performances/-"))];
}

async function findOperatorTasks(api: ConsoleApi): Promise<Task[]> {
  const [{ jobs }, { differences }, { erasureRequests }] = await Promise.all([
    api.jobs.listJobs({ pageSize: PAGE }, CALL), api.payments.listDifferences({ pageSize: PAGE }, CALL), api.contacts.listErasureRequests({ pageSize: PAGE }, CALL),
  ]);
  // Jobs are listed newest first, and only the last try at the same work counts.
  const latest = new Map(jobs.toReversed().map(job => [`${job.kind} ${job.arguments.performance ?? job.arguments.campaign ?? ""}`, job]));
  const failed = [...latest.values()].filter(job => job.state === Job_State.FAILED);
  return [
    ...failed.map(job => ({ text: text.jobFailed(words.jobs[job.kind]?.(job.arguments) ?? shorten(job.name)), route: "activity" })),
    ...(differences.length ? [{ text: text.differences(count(differences.length)), route: "" }] : []),
    ...(erasureRequests.length ? [{ text: text.erasures(count(erasureRequests.length)), route: "" }] : []),
  ];
}

/** `nameDate` puts the name of a performance into words. */
export function describeTasks(tasks: Task[], nameDate: (performance: string) => string = () => ""): HTMLElement {
  const items = tasks.slice(0, SHOWN_MAX).map(({ text: task, route, performance, about }) => h("li", {},
    h("p", {}, route ? h("a", { href: `#/${route}` }, task) : h("b", {}, task), h("span", {}, [about, performance && nameDate(performance)].filter(Boolean).join(" · ")))));
  return h("ul", { class: "rows tasks", "data-key": "tasks", hidden: !tasks.length }, items, tasks.length > SHOWN_MAX && h("li", {}, text.andMore(count(tasks.length - SHOWN_MAX))));
}
