// Erases a customer, and lists the customers who have asked for it.

import { useInfiniteQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import type { ErasureRequest } from "../../../api/earlybird/v1/contacts_pb.js";
import { Job_State } from "../../../api/earlybird/v1/jobs_pb.js";
import { sleep } from "../../element/api";
import { api } from "../api/client";
import { Refusal, toSentence, unless } from "../api/problem";
import { fetchDate, useTimeZones } from "../api/queries";
import { useRead } from "../api/reads";
import { navigate } from "../frame/route";
import { date } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { nameShowing } from "../ui/date-page";
import { LoadedList } from "../ui/list";
import { Loaded } from "../ui/loaded";
import { Section } from "../ui/page";
import { type Person, readPerson } from "./customer";
import { customerPath } from "./matches";
import { words } from "./words";

const POLL_MS = 300;
const PATIENCE_MS = 30_000;
const PAGE_SIZE = 10;

/** A job has no reason for its failure, only a text that begins with the ids of the dates or the ballot in the way. */
export async function explainFailure(error: string): Promise<string> {
  if (error.startsWith("ballots/")) return words.blockedByBallot;
  if (error.startsWith("email: required")) return words.severalPeople;
  const ids = /^(.+): the buyer has a ticket/.exec(error)?.[1].split(", ");
  if (!ids) return error ? words.refused(toSentence(error)) : words.erasureStopped;
  const dates = await Promise.all(ids.map(id => fetchDate(`performances/${id}`)));
  return words.blockedByDates(dates.map(nameShowing).join("; "));
}

/** Resolves to false if the job takes longer than a person waits. */
async function erase(buyer: string, email: string, requestId: string): Promise<boolean> {
  const whom: Record<string, string> = email ? { buyer, email } : { buyer };
  const { name } = await api.jobs.startJob({ kind: "buyer-erasure", arguments: whom, requestId });
  for (const deadline = Date.now() + PATIENCE_MS; Date.now() < deadline; await sleep(POLL_MS)) {
    const { state, error } = await api.jobs.getJob({ name });
    if (state === Job_State.SUCCEEDED) return true;
    if (state === Job_State.FAILED || state === Job_State.CANCELLED) throw new Refusal(await explainFailure(error));
  }
  return false;
}

const isGuest = (buyerId: string): boolean => buyerId.startsWith("guest-");

/** The person's address if the node wants one, because several people have bought in a guest's browser. Else empty. */
export async function findAddressInBrowser({ buyerId, details }: Person): Promise<string> {
  const isShared = isGuest(buyerId) && !(await unless(api.contacts.exportBuyer({ buyerId }), "INVALID_FIELD"));
  return isShared ? details.email : "";
}

/** An account's record also has the gifts that it has paid. */
export function OtherNames({ person: { buyerId, orders, details } }: { person: Person }): JSX.Element | null {
  if (isGuest(buyerId)) return null;
  const names = new Set(orders.map(order => order.buyerName).filter(name => name && name !== details.name));
  return names.size ? <p class="danger">{words.alsoCovers([...names].join(", "))}</p> : null;
}

/** A request names only a buyer id, so it does not tell which of a browser's people has made it. */
export function Erase({ person, isRequest }: { person: Person; isRequest?: boolean }): JSX.Element {
  const { buyerId, title } = person;
  const page = location.hash;
  return (
    <Action
      kind="danger"
      label={words.erase}
      ariaLabel={`${words.erase}: ${title}`}
      review={() => (isRequest ? "" : findAddressInBrowser(person))}
      confirm={email => (
        <>
          <p>{words.askErase(title)}</p>
          {email && <p>{words.onlyAddress(email)}</p>}
          <OtherNames person={person} />
          <p class="hint">{words.eraseNote}</p>
        </>
      )}
      confirmLabel={words.eraseNow}
      run={(requestId, email) => erase(buyerId, email, requestId)}
      done={isErased => !isErased && <a href="#/activity">{words.erasureGoesOn}</a>}
      onDone={isErased => isErased && page === location.hash && navigate("/customers?erased", { replace: true })}
    />
  );
}

function RequestLine({ request: { buyerId, createTime } }: { request: ErasureRequest }): JSX.Element {
  const query = useRead(readPerson, buyerId);
  const [timeZone = ""] = useTimeZones();
  return (
    <li>
      <Loaded query={query}>
        {person => (
          <>
            <a href={`#${customerPath(buyerId)}`}>
              <b dir="auto">{person.title}</b> <span>{words.askedOn(date(createTime, timeZone))}</span>
            </a>
            <div class="acts">
              <Erase person={person} isRequest />
              <Action
                label={words.dismiss}
                ariaLabel={`${words.dismiss}: ${person.title}`}
                confirm={words.askDismiss}
                run={() => api.contacts.dismissErasureRequest({ buyerId })}
              />
            </div>
          </>
        )}
      </Loaded>
    </li>
  );
}

export function ErasureRequests(): JSX.Element {
  const query = useInfiniteQuery({
    queryKey: ["erasure-request-pages"],
    queryFn: ({ pageParam }) => api.contacts.listErasureRequests({ pageSize: PAGE_SIZE, pageToken: pageParam }),
    initialPageParam: "",
    getNextPageParam: page => page.nextPageToken || undefined,
    select: ({ pages }) => pages.flatMap(page => page.erasureRequests),
  });
  return (
    <Section title={words.requests}>
      <LoadedList query={query} empty={words.noRequests}>
        {request => <RequestLine key={request.buyerId} request={request} />}
      </LoadedList>
      {query.hasNextPage && <Button onPress={() => void query.fetchNextPage()}>{words.more}</Button>}
    </Section>
  );
}
