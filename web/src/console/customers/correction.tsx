// Corrects a customer in one form: the contact, and the ticked reservations and orders, each of which has details of
// its own.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import type { OrderContact } from "../../../api/earlybird/v1/contact_details_pb.js";
import { Order_State } from "../../../api/earlybird/v1/orders_pb.js";
import { api } from "../api/client";
import { unless } from "../api/problem";
import { fetchDate } from "../api/queries";
import { ContactFields, type Details, pickDetails, readDetails } from "../orders/order-contact";
import { joinFacts } from "../text/format";
import { Action } from "../ui/action";
import { Tick } from "../ui/fields";
import { Form, useForm } from "../ui/form";
import type { DatedOrder, Person } from "./customer";
import { words } from "./words";

const FIELDS = ["name", "email", "phone"] as const;

/** A reservation or an order. */
interface Booking {
  name: string;
  label: string;
  /** The payer's. */
  details: Details;
}

const readPayer = (contact: OrderContact): Details => pickDetails(contact.payerDetails ?? contact.details);

async function listBookings({ claims }: Person, orders: DatedOrder[]): Promise<Booking[]> {
  const reservations = claims.holds.filter(hold => !hold.offer && !hold.paying && !hold.ballot);
  const withTickets = orders.filter(({ order }) => order.state !== Order_State.DECLINED && order.seatsLeft.length);
  const named = [
    ...(await Promise.all(
      reservations.map(async ({ name, performance }) => ({
        name,
        date: await fetchDate(performance),
        kind: words.reservation,
      })),
    )),
    ...withTickets.map(({ order, date }) => ({ name: order.name, date, kind: order.bookingReference })),
  ];
  const bookings = await Promise.all(
    named.map(async ({ name, date, kind }) => {
      const contact = await unless(api.orderContacts.getOrderContact({ name }), "HOLD_NOT_FOUND");
      // Without details of its own, a booking follows the contact.
      if (!contact?.updateTime) return [];
      const details = readPayer(contact);
      return [{ name, details, label: joinFacts([kind, date.performance.displayName, details.name, details.email]) }];
    }),
  );
  return bookings.flat();
}

/** One request id for each booking, so that a retry of the form corrects none twice. */
const deriveId = (requestId: string, index: number): string =>
  requestId.slice(0, -4) + index.toString(16).padStart(4, "0");

export function EditContact({ person, orders }: { person: Person; orders: DatedOrder[] }): JSX.Element {
  const { buyerId, contact, details } = person;
  const { data: bookings } = useQuery({
    queryKey: ["customer-bookings", buyerId, orders.map(({ order }) => order.name), person.claims.holds.length],
    queryFn: () => listBookings(person, orders),
  });
  const form = useForm(`contact ${buyerId}`, { details: pickDetails(details), ticks: {} as Record<string, boolean> });
  const ticks = form.group("ticks");
  // A booking with another address may be another person's, as in a shared browser.
  const isTicked = (booking: Booking): boolean =>
    form.values.ticks[booking.name] ?? booking.details.email.toLowerCase() === details.email.toLowerCase();
  const run = async (requestId: string): Promise<void> => {
    const typed = readDetails(form.group("details"));
    const paths = FIELDS.filter(field => typed[field] !== details[field]);
    const all = bookings ?? (await listBookings(person, orders));
    for (const [index, booking] of all.entries()) {
      if (!isTicked(booking) || paths.every(field => typed[field] === booking.details[field])) continue;
      const request = { name: booking.name, contact: typed, updateMask: { paths }, forPayer: true };
      await api.orderContacts.correctOrderContact({ ...request, requestId: deriveId(requestId, index) });
    }
    if (contact || !all.length)
      await api.contacts.updateContact({ contact: { buyerId, ...typed }, updateMask: { paths: [...FIELDS] } });
  };
  return (
    <Action opener={words.editContact} label={words.save} form={form} run={run} done={words.saved}>
      <ContactFields form={form.group("details")} />
      {bookings?.map(booking => (
        <Tick
          key={booking.name}
          form={new Form({ [booking.name]: isTicked(booking) }, ticks.set, "ticks.")}
          name={booking.name}
          label={booking.label}
        />
      ))}
      <p class="hint">{words.contactNote}</p>
    </Action>
  );
}
