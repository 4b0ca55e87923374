// The till's calls of `Checkouts`. A till shows no other choice than the cashier's, so a part's problem is an error
// here.

import type { Checkout, CheckoutContact, PricedPart } from "../../../api/earlybird/v1/checkouts_pb.js";
import type { Order, SalesChannel } from "../../../api/earlybird/v1/orders_pb.js";
import type { Failure } from "../../element/api";
import { api } from "../api/client";

export interface Choice {
  hold: string;
  tickets: { seat: number; ticketType: string }[];
  coupon: string;
}

export interface Money {
  amountMinor: string;
  channel: SalesChannel;
  reference: string;
}

const describe = ({ hold, tickets, coupon }: Choice): { performance: string; parts: Choice[] } => ({
  performance: hold.split("/holds/")[0],
  parts: [{ hold, tickets, coupon }],
});

function requirePart({ parts: [part] }: Checkout): PricedPart {
  if (!part.problem) return part;
  const { reason, message, metadata } = part.problem;
  throw { reason, message, metadata, retryMs: 0, isTransient: false, isTokenRefused: false } satisfies Failure;
}

export async function openCheckout(
  choice: Choice,
  signal: AbortSignal,
): Promise<PricedPart & Pick<Checkout, "contact">> {
  const checkout = await api.checkouts.openCheckout(describe(choice), { signal });
  return { ...requirePart(checkout), contact: checkout.contact };
}

/** Returns the coupon of a promo code that fits the seats. */
export async function applyCode(choice: Choice, code: string, requestId: string): Promise<string> {
  return requirePart(await api.checkouts.updateCheckout({ ...describe(choice), code, requestId })).coupon;
}

export async function submitCheckout(
  sale: Choice & Money & { contact: Partial<Pick<CheckoutContact, "name" | "email" | "phone" | "language">> },
  requestId: string,
): Promise<Order> {
  const { amountMinor, channel, reference, contact } = sale;
  const payment = { case: "counter", value: { channel } } as const;
  const request = { ...describe(sale), contact, amountMinor: BigInt(amountMinor), payment, reference, requestId };
  return (await api.checkouts.submitCheckout(request)).parts[0].order as Order;
}
