// The money of an order that is still under way, and how staff bring it to an end.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import {
  MoneyOutcome,
  type Order,
  Order_State,
  type Refund,
  Refund_Reason,
  Refund_State,
  SalesChannel,
} from "../../../api/earlybird/v1/orders_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { readProblem } from "../api/problem";
import type { ShowingDate } from "../api/queries";
import { day, money } from "../text/format";
import { Action } from "../ui/action";
import { Alert } from "../ui/notices";
import { findOwedRefund, needsRefundAccount } from "./order-state";
import { NOTE, RefundAccountAction } from "./refund";
import { words } from "./words";

interface Props {
  order: Order;
  date: ShowingDate;
}

interface HandBackProps extends Props {
  refund: Refund;
  /** Gets the refund if another person has handed it back. */
  onLate: (refund?: Refund) => void;
}

function HandBack({ order, date, refund, onLate }: HandBackProps): JSX.Element {
  const ask = order.channel === SalesChannel.BOX_OFFICE_CASH ? words.handBackCash : words.handBackCard;
  const findCompleted = async (): Promise<Refund | undefined> =>
    (await api.orders.getOrder({ name: order.name })).refunds.find(
      ({ number, state }) => number === refund.number && state === Refund_State.COMPLETED,
    );
  const settle =
    (outcome: MoneyOutcome, reason: string) =>
    async (confirmationId: string): Promise<void> => {
      onLate();
      try {
        await api.orders.settleRefund({ name: order.name, refund: refund.number, outcome, reason, confirmationId });
      } catch (error) {
        const completed = readProblem(error).reason === "ORDER_STATE" && (await findCompleted());
        if (!completed) throw error;
        onLate(completed);
      }
    };
  return (
    <div class="asked">
      <p>
        <b>{ask(money(refund.amountMinor, order.currencyCode))}</b>{" "}
        {refund.reason !== Refund_Reason.RESALE && words.seatsStaySold}
      </p>
      <div class="acts">
        <Action kind="main" label={words.handedBack} run={settle(MoneyOutcome.MOVED, "")} />
        {/* The money of a cancelled date stays owed. */}
        {!date.performance.cancellation && (
          <Action label={words.cancelRefund} run={settle(MoneyOutcome.REFUSED, NOTE)} />
        )}
      </div>
    </div>
  );
}

function explainFailure({ amountMinor, failure }: Refund, currency: string): string {
  const sum = money(amountMinor, currency);
  return failure.startsWith("ENDED_BY_HAND") ? words.refundEnded(sum) : words.refundFailed(sum, failure);
}

export function OpenMoney({ order, date }: Props): JSX.Element {
  const [owed, last] = [findOwedRefund(order), order.refunds.at(-1)];
  const [late, setLate] = useState<Refund>();
  return (
    <>
      {late && <Alert>{words.handedBackBefore(money(late.amountMinor, order.currencyCode))}</Alert>}
      {owed && <HandBack key={String(owed.number)} order={order} date={date} refund={owed} onLate={setLate} />}
      {order.state === Order_State.AWAITING_DEPOSIT && (
        <p>{words.depositDue(day(order.depositDeadline, date.timeZone))}</p>
      )}
      {last?.state === Refund_State.FAILED && last.failure !== NOTE && (
        <p class="danger">{explainFailure(last, order.currencyCode)}</p>
      )}
    </>
  );
}

export function OpenMoneyActions({ order }: { order: Order }): JSX.Element | null {
  const { name, state } = order;
  if (!caller.isAdmin) return null;
  if (needsRefundAccount(order)) return <RefundAccountAction order={order} />;
  return (
    <>
      {state === Order_State.AWAITING_DEPOSIT && (
        <Action
          kind="danger"
          label={words.cancelDeposit}
          confirm={words.askCancelDeposit}
          confirmLabel={words.cancelDepositNow}
          run={requestId => api.orders.cancelDeposit({ name, reason: NOTE, requestId })}
        />
      )}
      {state === Order_State.REFUNDING && order.paymentProvider && (
        <Action
          kind="danger"
          label={words.endRefund}
          confirm={words.askEndRefund}
          run={() => api.admin.endRefund({ name, reason: NOTE })}
        />
      )}
      {order.resales.some(seat => !seat.resold) && (
        <Action
          label={words.withdraw}
          confirm={words.askWithdraw}
          confirmLabel={words.withdrawNow}
          run={requestId => api.orders.withdrawFromResale({ name, requestId })}
        />
      )}
    </>
  );
}
