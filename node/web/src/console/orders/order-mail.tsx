// The mail about one order, for administrators.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { type MailMessage, MailMessage_Kind, MailMessage_State } from "../../../api/earlybird/v1/mail_pb.js";
import type { Order } from "../../../api/earlybird/v1/orders_pb.js";
import { api } from "../api/client";
import { toSentence } from "../api/problem";
import { PAGE, type ShowingDate } from "../api/queries";
import { clock } from "../text/format";
import { Action } from "../ui/action";
import { Loaded } from "../ui/loaded";
import { Badge } from "../ui/page";
import { MAIL_KINDS, MAIL_STATES, words } from "./words";

const REFRESH_MS = 3_000;
const TONES: Record<string, "danger" | "amber" | undefined> = { FAILED: "danger", WAITING: "amber" };

function MailLine({ message, timeZone }: { message: MailMessage; timeZone: string }): JSX.Element {
  const { name, kind, state, answer, createTime } = message;
  const title = MAIL_KINDS[MailMessage_Kind[kind]] ?? words.otherMail;
  const cause = state !== MailMessage_State.SENT && toSentence(answer);
  return (
    <li>
      <p>
        {title} <Badge tone={TONES[MailMessage_State[state]]}>{MAIL_STATES[MailMessage_State[state]]}</Badge>
        <span>{[clock(createTime, timeZone), cause].filter(Boolean).join(" · ")}</span>
      </p>
      {state !== MailMessage_State.WAITING && kind !== MailMessage_Kind.ADDRESS_CHANGED && (
        <Action
          kind="quiet"
          label={words.resend}
          ariaLabel={`${words.resend}: ${title}`}
          run={requestId => api.mail.resendMail({ name, requestId })}
        />
      )}
    </li>
  );
}

export function OrderMail({ order, date }: { order: Order; date: ShowingDate }): JSX.Element {
  const filter = { buyerId: order.buyerId, performance: date.performance.name };
  const query = useQuery({
    queryKey: ["mail-of-buyer", filter],
    queryFn: () => api.mail.listMail({ ...filter, pageSize: PAGE }),
    refetchInterval: ({ state }) => !state.data?.mailOff && REFRESH_MS,
  });
  return (
    <Loaded query={query}>
      {({ messages, mailOff }) => {
        const own = messages.filter(message => !message.order || message.order === order.name);
        if (mailOff) return <p class="hint">{words.mailOff}</p>;
        return (
          own.length > 0 && (
            <ul class="rows order-mail" aria-label={words.mail}>
              {own.map(message => (
                <MailLine key={message.name} message={message} timeZone={date.timeZone} />
              ))}
            </ul>
          )
        );
      }}
    </Loaded>
  );
}
