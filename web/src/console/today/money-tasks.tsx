// Refunds that only a person can finish, and faults of the payment provider.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import {
  type Order,
  Order_DeclineCause,
  Refund_State,
  SalesChannel,
  Order_State as State,
} from "../../../api/earlybird/v1/orders_pb.js";
import { type PaymentDifference, PaymentDifference_Kind } from "../../../api/earlybird/v1/payments_pb.js";
import { toMs } from "../../time";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { unless } from "../api/problem";
import { DAY_MS, PAGE, readDate } from "../api/queries";
import { readList } from "../api/reads";
import { ALL_DATES } from "../customers/matches";
import { findOwedRefund, needsRefundAccount, performanceOf } from "../orders/order-state";
import { money } from "../text/format";
import { Action } from "../ui/action";
import { LineField } from "../ui/fields";
import { useForm } from "../ui/form";
import type { Task } from "./task";
import { todayWords as text } from "./words";

/** A provider answers within seconds, but a buyer may take minutes to confirm a payment. */
const PATIENCE_MS = 30 * 60_000;
const DIFFERENCES_MAX = 100;

/** The store has an index of the orders in these states, so past years cost nothing. */
export async function findOpenOrders(): Promise<Task[]> {
  const request = {
    parent: ALL_DATES,
    states: [State.REFUNDING, State.PAYING],
    pageSize: PAGE,
    withNames: true,
    oldestFirst: true,
  };
  const orders = await readList(api.orders.listOrders, request, "orders", { wanted: PAGE });
  const waiting = caller.isAdmin ? orders.filter(waitsForProvider) : [];
  const fault = waiting.slice(0, 1).map(
    ({ name }): Task => ({
      key: "provider",
      title: text.providerWaits(waiting.length),
      path: `/${name}`,
      note: text.providerWaitsHint,
    }),
  );
  return [...fault, ...orders.flatMap(toRefundTask)];
}

function waitsForProvider({ channel, state, createTime, refunds }: Order): boolean {
  const since =
    state === State.PAYING ? createTime : refunds.find(refund => refund.state === Refund_State.PENDING)?.createTime;
  return channel === SalesChannel.ONLINE && !!since && toMs(since) < Date.now() - PATIENCE_MS;
}

function toRefundTask(order: Order): Task[] {
  const { name, channel, owedMinor, currencyCode, buyerName, bookingReference } = order;
  const [date, number] = name.split("/orders/");
  const task = { key: name, about: buyerName, date };
  const isCash = channel === SalesChannel.BOX_OFFICE_CASH;
  if (findOwedRefund(order)) {
    const title = text.order(
      bookingReference,
      (isCash ? text.handBackCash : text.handBackCard)(money(owedMinor, currencyCode)),
    );
    return [{ ...task, title, path: `/${date}/box-office?order=${number}` }];
  }
  const needsAccount = caller.isAdmin && needsRefundAccount(order);
  return needsAccount ? [{ ...task, title: text.order(bookingReference, text.askForAccount), path: `/${name}` }] : [];
}

/** The API does not report the provider's health, so the latest payments stand for it. One that was paid ends the fault. */
export async function findSetUpFault(): Promise<Task[]> {
  const { orders } = await api.orders.listOrders({
    parent: ALL_DATES,
    fromTime: timestampFromMs(Date.now() - DAY_MS),
    channels: [SalesChannel.ONLINE],
  });
  const isFault = (order: Order): boolean =>
    order.state === State.DECLINED && order.declineCause === Order_DeclineCause.SET_UP;
  const latest = orders.find(order => isFault(order) || (order.state === State.PAID && order.amountMinor > 0n));
  return latest && isFault(latest)
    ? [{ key: "set-up", title: text.providerRefuses, path: `/${latest.name}`, note: text.providerRefusesHint }]
    : [];
}

export async function findDifferences(): Promise<Task[]> {
  const { differences } = await api.payments.listDifferences({ pageSize: DIFFERENCES_MAX });
  // A difference has no currency of its own, and its date may be unreadable.
  const dates = new Set(differences.map(({ order }) => performanceOf(order)).filter(Boolean));
  const read = await Promise.all([...dates].map(name => readDate(name).catch(() => null)));
  return differences.map(difference => {
    const { kind, order, paymentKey, oursMinor, theirsMinor } = difference;
    const currency = read.find(date => order.startsWith(`${date?.performance.name}/`))?.performance.currencyCode;
    return {
      key: paymentKey,
      title: text.differences[kind] ?? text.otherDifference,
      path: order && `/${order}`,
      about:
        currency && oursMinor !== theirsMinor
          ? text.amounts(money(oursMinor, currency), money(theirsMinor, currency))
          : "",
      date: order,
      note: paymentKey === order ? "" : text.payment(paymentKey),
      action: <CloseDifference difference={difference} />,
    };
  });
}

function CloseDifference({ difference: { paymentKey, kind } }: { difference: PaymentDifference }): JSX.Element {
  const form = useForm(`close ${paymentKey}`, { reason: "" });
  const hint = kind === PaymentDifference_Kind.NOT_COMPARED ? text.declineHint : text.closeHint;
  const close = (): Promise<unknown> =>
    unless(api.payments.closeDifference({ paymentKey, reason: form.text("reason") }), "DIFFERENCE_NOT_FOUND");
  return (
    <Action opener={text.closeDifference} label={text.closeDifference} form={form} run={close}>
      <LineField form={form} name="reason" label={text.closeReason} hint={hint} refusals="reason" required />
    </Action>
  );
}
