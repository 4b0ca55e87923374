// The customers of the box office whom no mail reaches when a date is postponed or cancelled.

import type { JSX } from "preact";
import { Order_State, SalesChannel } from "../../../api/earlybird/v1/orders_pb.js";
import { callForEach } from "../api/batches";
import { api } from "../api/client";
import { unless } from "../api/problem";
import { PAGE } from "../api/queries";
import { readList, useRead } from "../api/reads";
import { pickDetails } from "../orders/order-contact";
import { shorten } from "../text/format";
import { Button } from "../ui/button";
import { downloadCsv } from "../ui/download";
import { Item } from "../ui/list";
import { Loaded } from "../ui/loaded";
import { words } from "./words";

const SHOWN_MAX = 5;
const AT_COUNTER = {
  channels: [SalesChannel.BOX_OFFICE_CASH, SalesChannel.BOX_OFFICE_CARD, SalesChannel.COMPLIMENTARY],
  states: [Order_State.PAID, Order_State.PARTIALLY_REFUNDED],
};

/** Each row has a name, a phone number and a booking reference. Those with a number come first. */
async function readCallList(parent: string): Promise<string[][]> {
  const holds = await readList(api.boxOffice.listLongHolds, { parent, pageSize: PAGE }, "longHolds");
  const orders = await readList(api.orders.listOrders, { parent, pageSize: PAGE, ...AT_COUNTER }, "orders");
  const bookings = [...holds.map(({ hold }) => ({ name: hold?.name, bookingReference: words.reservation })), ...orders];
  const rows: string[][] = [];
  await callForEach(bookings, async booking => {
    const contact = await unless(api.orderContacts.getOrderContact({ name: booking.name }), "HOLD_NOT_FOUND");
    const { name, phone, email } = pickDetails(contact?.details);
    if (contact && !email) rows.push([name, phone, booking.bookingReference]);
  });
  return rows.sort((a, b) => Number(!a[1]) - Number(!b[1]) || a[0].localeCompare(b[0]));
}

export const CallList = ({ performance }: { performance: string }): JSX.Element => (
  <Loaded query={useRead(readCallList, performance, { gcTime: 0 })}>
    {rows =>
      rows.length > 0 && (
        <div>
          <p class="danger">{words.withoutAddress(rows.length)}</p>
          <ul class="rows">
            {rows.slice(0, SHOWN_MAX).map(([name, phone, booking], index) => (
              <Item key={index} title={name || booking} facts={[phone, name && booking]} />
            ))}
          </ul>
          <Button onPress={() => downloadCsv(`${shorten(performance)}-calls.csv`, rows)}>{words.downloadCalls}</Button>
        </div>
      )
    }
  </Loaded>
);
