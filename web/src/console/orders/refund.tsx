// An administrator refunds an order or some of its seats, for the amount that the node quotes.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Order, QuoteRefundResponse } from "../../../api/earlybird/v1/orders_pb.js";
import { api } from "../api/client";
import { Refusal, readProblem, unless } from "../api/problem";
import { refreshReads, type ShowingDate } from "../api/queries";
import { money } from "../text/format";
import { describeResaleDelay } from "../text/resale-delay";
import { Action } from "../ui/action";
import { Choice, Field } from "../ui/fields";
import { bindFields, type Form, useForm } from "../ui/form";
import { Alert } from "../ui/notices";
import { BANK_OPTIONS } from "./banks";
import { words } from "./words";

/** The note of each change, which the order's history shows. */
export const NOTE = "by the console";
const NO_ACCOUNT = { bankCode: "", accountNumber: "", holderName: "" };
type Account = typeof NO_ACCOUNT;

const readAccount = (form: Form<Account>): Account => ({
  bankCode: form.text("bankCode"),
  accountNumber: form.text("accountNumber").replace(/[\s-]/g, ""),
  holderName: form.text("holderName"),
});

function AccountFields({ form }: { form: Form<Account> }): JSX.Element {
  const bind = bindFields(form, "refund_account");
  return (
    <div class="fields">
      <Choice {...bind("bankCode")} label={words.bankCode} options={BANK_OPTIONS} required />
      <Field {...bind("accountNumber")} label={words.accountNumber} required />
      <Field {...bind("holderName")} label={words.accountHolder} required />
    </div>
  );
}

function explainNewSum(error: unknown): never {
  if (readProblem(error).reason !== "AMOUNT_MISMATCH") throw error;
  void refreshReads();
  throw new Refusal(words.sumChanged);
}

interface Props {
  order: Order;
  date: ShowingDate;
  /** Empty for all that are left. */
  seats: number[];
  nameSeats: (seats: number[]) => string;
  /** Refunds as the customer could. It is offered only if the terms then keep a fee. */
  isByTerms?: boolean;
}

export function RefundAction({ order, date, seats, nameSeats, isByTerms }: Props): JSX.Element | null {
  const request = { name: order.name, buyerId: isByTerms ? order.buyerId : "", seats };
  const form = useForm(`refund ${order.name} ${request.buyerId}`, NO_ACCOUNT);
  const query = useQuery({
    queryKey: ["refund-quote", request, order.seatsLeft],
    queryFn: () => api.orders.quoteRefund(request),
    placeholderData: previous => previous,
  });
  const [wasLate, setLate] = useState(false);
  const quote = query.data;
  if (isByTerms && !quote?.feeMinor) return null;
  if (!quote) return query.error && <p class="hint">{readProblem(query.error).message}</p>;

  const opener = isByTerms ? words.refundLessFee : seats.length ? words.refundSeats(seats.length) : words.refundOrder;
  const labelOf = ({ amountMinor, currencyCode }: QuoteRefundResponse): string =>
    words.refund(money(amountMinor, currencyCode));
  const ask = ({ amountMinor, feeMinor, currencyCode, seats, enteredSeats }: QuoteRefundResponse): JSX.Element => (
    <p>
      {enteredSeats.length > 0 && <b>{words.hasEntered(nameSeats(enteredSeats))} </b>}
      {words.askRefund(money(amountMinor, currencyCode), nameSeats(seats))}{" "}
      {feeMinor > 0 && words.keepsFee(money(feeMinor, currencyCode))} {describeResaleDelay(date.performance)}
    </p>
  );
  // The query may still hold the quote from before an exchange.
  const review = (): Promise<QuoteRefundResponse> => api.orders.quoteRefund(request);
  const run = async (requestId: string, reviewed: QuoteRefundResponse): Promise<void> => {
    setLate(false);
    // A form with an account has no question, so its sum is the one on its button.
    const { seats, amountMinor, refundAccountRequired } = quote.refundAccountRequired ? quote : reviewed;
    const call = api.orders.refundOrder({
      ...request,
      seats,
      amountMinor,
      reason: NOTE,
      refundAccount: refundAccountRequired ? readAccount(form) : undefined,
      requestId,
    });
    setLate(!(await unless(call.catch(explainNewSum), "INVALID_SEATS")));
  };
  // A question is about the seats that were ticked when it was asked.
  const key = seats.join();
  const action = quote.refundAccountRequired ? (
    <Action
      key={key}
      kind="danger"
      disabled={query.isPlaceholderData}
      label={labelOf(quote)}
      {...{ opener, form, review, run }}
    >
      {ask(quote)}
      <AccountFields form={form} />
    </Action>
  ) : (
    <Action key={key} kind="danger" label={opener} confirm={ask} confirmLabel={labelOf} {...{ review, run }} />
  );
  return (
    <>
      {wasLate && <Alert>{words.seatsChanged}</Alert>}
      {action}
    </>
  );
}

/** Continues the refund of a deposit that began without the buyer, as when the date was cancelled. */
export function RefundAccountAction({ order: { name } }: { order: Order }): JSX.Element {
  const form = useForm(`refund account ${name}`, NO_ACCOUNT);
  const run = (requestId: string): Promise<Order> =>
    api.orders.refundOrder({ name, reason: NOTE, refundAccount: readAccount(form), requestId });
  return (
    <Action opener={words.nameAccount} label={words.sendThere} form={form} run={run}>
      <AccountFields form={form} />
    </Action>
  );
}
