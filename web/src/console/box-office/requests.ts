// The requests of the counter, as values that a tab can store, and their calls.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { Order, SalesChannel } from "../../../api/earlybird/v1/orders_pb.js";
import type { Hold } from "../../../api/earlybird/v1/seating_pb.js";
import { api } from "../api/client";
import { findContact } from "../api/queries";
import { joinFacts } from "../text/format";
import { words } from "./words";

/** Named seats, or else the best `count`. */
export interface Wanted {
  seats: number[];
  count: number;
  category: string;
  zone: string;
  allotment: string;
}

export type Contact = Record<"name" | "phone" | "email", string> & { language?: string };
export type Ticket = { seat: number; ticketType: string };

export type TillRequest = { buyerId: string; contact: Contact } & (
  | { does: "hold"; wanted: Wanted }
  | { does: "reserve"; wanted: Wanted; untilMs: number }
  | { does: "give"; wanted: Wanted; note: string }
  | { does: "release"; hold: string }
  | {
      does: "sell";
      hold: string;
      amountMinor: string;
      channel: SalesChannel;
      tickets: Ticket[];
      coupon: string;
      reference: string;
    }
  | { does: "exchange"; order: string; oldSeats: number[]; newSeats: number[] }
);

export type Answer = Hold | Order;

export const describeRequest = ({ does, contact }: TillRequest): string =>
  joinFacts([words.requests[does], contact.name]);

function call(performance: string, request: TillRequest, requestId: string): Promise<Answer> {
  const { buyerId, contact } = request;
  const common = { performance, buyerId, contact, requestId };
  switch (request.does) {
    case "hold": {
      const hold = { ...common, ...request.wanted, boxOffice: true };
      return hold.seats.length ? api.seating.holdSeats(hold) : api.seating.holdBestAvailable(hold);
    }
    case "reserve":
      return api.boxOffice.createLongHold({
        ...common,
        ...request.wanted,
        expireTime: timestampFromMs(request.untilMs),
      });
    case "give":
      return api.boxOffice.issueComplimentary({ ...common, ...request.wanted, note: request.note });
    case "release":
      return api.seating.releaseHold({ name: request.hold, buyerId, requestId });
    case "sell":
      return api.boxOffice.sellHold({ ...request, amountMinor: BigInt(request.amountMinor), requestId });
    case "exchange":
      return api.orders.exchangeSeats({
        name: request.order,
        oldSeats: request.oldSeats,
        newSeats: request.newSeats,
        requestId,
      });
  }
}

/** Only a customer who has no contact yet keeps the typed one for later sales. */
async function keepContact({ does, buyerId, contact }: TillRequest): Promise<void> {
  if (!["reserve", "give", "sell"].includes(does) || !Object.values(contact).some(Boolean)) return;
  if (await findContact(buyerId)) return;
  await api.contacts.updateContact({ contact: { ...contact, buyerId } });
}

export async function callNode(performance: string, request: TillRequest, requestId: string): Promise<Answer> {
  const answer = await call(performance, request, requestId);
  // The order has its own contact, so a failure here must not look like a failed sale.
  await keepContact(request).catch(() => {});
  return answer;
}
