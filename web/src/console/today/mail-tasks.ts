// Mail that has failed, or that the mail server does not take.

import {
  MailMessage_Kind as Kind,
  type MailMessage,
  MailMessage_State as State,
} from "../../../api/earlybird/v1/mail_pb.js";
import { toMs } from "../../time";
import { api } from "../api/client";
import { unless } from "../api/problem";
import { findContact } from "../api/queries";
import { groupBy } from "../groups";
import type { Task } from "./task";
import { todayWords as text } from "./words";

/** Each failed message costs a call, which tells whether its address was corrected since. */
const MESSAGES_MAX = 50;
/** A mail server often defers a message for a few minutes. */
const PATIENCE_MS = 15 * 60_000;

export async function findFailedMail(): Promise<Task[]> {
  const { messages, nextPageToken } = await api.mail.listMail({ state: State.FAILED, pageSize: MESSAGES_MAX });
  // The notice of a correction goes to the wrong address on purpose.
  const wanted = messages.filter(({ kind }) => kind !== Kind.ADDRESS_CHANGED && kind !== Kind.SIGN_IN);
  const latest = groupBy(wanted, ({ order, buyerId }) => `${order} ${buyerId}`);
  const tasks = (await Promise.all(latest.map(([message]) => toTask(message)))).filter(task => task !== null);
  return nextPageToken ? [...tasks, { key: "older", title: text.olderMailFailed }] : tasks;
}

/** Null if the address has changed since, or a later message has arrived. */
async function toTask({ name: key, kind, order, buyerId, createTime }: MailMessage): Promise<Task | null> {
  if (kind === Kind.INVITATION) return { key, title: text.invitationFailed, path: "/staff" };
  if (order) {
    const payer = await unless(
      api.orderContacts.getOrderContact({ name: order }),
      "ORDER_NOT_FOUND",
      "PERFORMANCE_NOT_FOUND",
    );
    const holder =
      payer && payer.buyerId !== buyerId
        ? await unless(api.orderContacts.getOrderContact({ name: order, buyerId }), "TICKET_NOT_FOUND")
        : payer;
    const person = holder?.undeliverable ? holder.details : holder?.payerUndeliverable && holder.payerDetails;
    if (!person) return null;
    return { key, title: text.mailFailed(person.email), path: `/${order}`, about: person.name, date: order };
  }
  if (!buyerId) return null;
  if (kind === Kind.RESERVATION) return toReservationTask(key, buyerId, toMs(createTime));
  const contact = await findContact(buyerId);
  if (toMs(contact?.updateTime) > toMs(createTime)) return null;
  return {
    key,
    title: text.mailFailed(contact?.email ?? ""),
    path: `/customers/${encodeURIComponent(buyerId)}`,
    about: contact?.name,
  };
}

/** Null once the reservation has ended or was corrected. */
async function toReservationTask(key: string, buyerId: string, sentMs: number): Promise<Task | null> {
  for (const { name, performance } of (await api.contacts.listBuyerClaims({ buyerId })).holds) {
    const contact = await unless(api.orderContacts.getOrderContact({ name }), "HOLD_NOT_FOUND");
    if (!contact?.details?.email || toMs(contact.updateTime) > sentMs) continue;
    const { email, name: about } = contact.details;
    return {
      key,
      title: text.mailFailed(email),
      path: `/customers/${encodeURIComponent(buyerId)}`,
      about,
      date: performance,
    };
  }
  return null;
}

/** The API does not report the server's health, so a message that has waited for long stands for it. */
export async function findMailFault(): Promise<Task[]> {
  const { messages } = await api.mail.listMail({ state: State.WAITING, pageSize: 200 });
  const now = Date.now();
  // Tickets that wait for the day of their reveal have no tries, and are not due.
  const late = messages.filter(
    ({ tries, nextTryTime, createTime }) =>
      (tries > 0 || toMs(nextTryTime) < now) && toMs(createTime) < now - PATIENCE_MS,
  );
  const answer = late.find(message => message.answer)?.answer;
  return late.length ? [{ key: "mail", title: text.mailWaits, note: answer && text.mailWaitsHint(answer) }] : [];
}
