// The requests of the counter, as values that a tab can store, and their calls.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { Order, SalesChannel } from "../../../api/earlybird/v1/orders_pb.js";
import type { Hold } from "../../../api/earlybird/v1/seating_pb.js";
import { api } from "../api/client";
import { joinFacts } from "../text/format";
import { submitCheckout } from "./checkout";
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

export function callNode(performance: string, request: TillRequest, requestId: string): Promise<Answer> {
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
      return submitCheckout(request, requestId);
    case "exchange":
      return api.orders.exchangeSeats({
        name: request.order,
        oldSeats: request.oldSeats,
        newSeats: request.newSeats,
        requestId,
      });
  }
}
