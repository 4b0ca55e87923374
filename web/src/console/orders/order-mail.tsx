// The mail about one order, for administrators.

import type { JSX } from "preact";
import type { OrderContact } from "../../../api/earlybird/v1/contact_details_pb.js";
import { type MailMessage, MailMessage_Kind, MailMessage_State } from "../../../api/earlybird/v1/mail_pb.js";
import type { Order } from "../../../api/earlybird/v1/orders_pb.js";
import { toMs } from "../../time";
import { api } from "../api/client";
import { toSentence } from "../api/problem";
import { findContact, PAGE, type ShowingDate } from "../api/queries";
import { useRead } from "../api/reads";
import { clock, joinFacts } from "../text/format";
import { Action } from "../ui/action";
import { Loaded } from "../ui/loaded";
import { Badge } from "../ui/page";
import { MAIL_KINDS, MAIL_STATES, words } from "./words";

const REFRESH_MS = 3_000;
const TONES: Record<string, "danger" | "amber" | undefined> = { FAILED: "danger", WAITING: "amber" };

/** The payer of a gift gets a copy of these. */
const COPIED = [
  MailMessage_Kind.CONFIRMATION,
  MailMessage_Kind.DEPOSIT,
  MailMessage_Kind.DEPOSIT_EXPIRED,
  MailMessage_Kind.REFUND,
  MailMessage_Kind.REFUND_OWED,
  MailMessage_Kind.LISTED,
];

/**
 * The API names no address, but a copy follows the first message of its kind. Later messages, and those of an order
 * whose address was corrected, may have gone to either, and get no name. `all` is newest first.
 */
function nameRecipient(message: MailMessage, all: MailMessage[], contact: OrderContact, payer: string): string {
  const email = contact.details?.email;
  const isGift = email && payer && email.toLowerCase() !== payer.toLowerCase();
  const alike = all.filter(({ kind }) => kind === message.kind).toReversed();
  if (!isGift || !COPIED.includes(message.kind) || toMs(contact.updateTime) > toMs(alike[0].createTime)) return "";
  return [words.mailTo(email), words.copyTo(payer)][alike.indexOf(message)] ?? "";
}

function MailLine({ message, to, timeZone }: { message: MailMessage; to: string; timeZone: string }): JSX.Element {
  const { name, kind, state, tries, answer, createTime } = message;
  const title = MAIL_KINDS[MailMessage_Kind[kind]] ?? words.otherMail;
  const cause = state !== MailMessage_State.SENT && toSentence(answer);
  const waitsForServer = state === MailMessage_State.WAITING && (tries > 0 || answer.startsWith("cannot use"));
  return (
    <li>
      <p>
        {title} <Badge tone={TONES[MailMessage_State[state]]}>{MAIL_STATES[MailMessage_State[state]]}</Badge>
        <span>{joinFacts([clock(createTime, timeZone), to, waitsForServer ? words.mailWaits : cause])}</span>
        {waitsForServer && <span>{cause}</span>}
      </p>
      {state !== MailMessage_State.WAITING && kind !== MailMessage_Kind.ADDRESS_CHANGED && (
        <Action
          kind="quiet"
          label={words.resend}
          ariaLabel={`${words.resend}: ${[title, to].filter(Boolean).join(", ")}`}
          run={requestId => api.mail.resendMail({ name, requestId })}
        />
      )}
    </li>
  );
}

export function OrderMail({
  order,
  date,
  contact,
}: {
  order: Order;
  date: ShowingDate;
  contact: OrderContact;
}): JSX.Element {
  const request = { buyerId: order.buyerId, performance: date.performance.name, pageSize: PAGE };
  const query = useRead(api.mail.listMail, request, {
    refetchInterval: ({ state }) => !state.data?.mailOff && REFRESH_MS,
  });
  const { data: payer } = useRead(findContact, order.buyerId);
  return (
    <Loaded query={query}>
      {({ messages, mailOff }) => {
        const own = messages.filter(message => !message.order || message.order === order.name);
        if (mailOff) return <p class="hint">{words.mailOff}</p>;
        return (
          own.length > 0 && (
            <ul class="rows order-mail" aria-label={words.mail}>
              {own.map(message => (
                <MailLine
                  key={message.name}
                  message={message}
                  to={nameRecipient(message, own, contact, payer?.email ?? "")}
                  timeZone={date.timeZone}
                />
              ))}
            </ul>
          )
        );
      }}
    </Loaded>
  );
}
