// Signs out, and first asks about what is open at the counters of this tab.

import type { JSX } from "preact";
import { createUuid, sleep } from "../../element/api";
import { api } from "../api/client";
import { signOut } from "../api/token";
import { Action } from "../ui/action";
import { listCounterHolds } from "./counter-state";
import { describeRequest } from "./requests";
import { listPending } from "./till";
import { words } from "./words";

/** A sign-out must also work without the node. The holds then expire by themselves. */
const RELEASE_MS_MAX = 3_000;

function ask(): JSX.Element | null {
  const [pending, holds] = [listPending(), listCounterHolds()];
  if (!pending.length && !holds.length) return null;
  return (
    <>
      {pending.length > 0 && <p>{words.leaveUnanswered}</p>}
      {pending.map(({ performance, request }) => (
        <a key={performance} href={`#/${performance}/box-office`} dir="auto">
          {describeRequest(request)}
        </a>
      ))}
      {holds.length > 0 && <p>{words.leaveHolds}</p>}
    </>
  );
}

async function leave(): Promise<void> {
  const releases = listCounterHolds()
    .filter(step => !step.isReservation)
    .map(({ hold, buyerId }) => api.seating.releaseHold({ name: hold, buyerId, requestId: createUuid() }));
  await Promise.race([Promise.allSettled(releases), sleep(RELEASE_MS_MAX)]);
  // The releases need the token, so it ends after them.
  await Promise.race([Promise.allSettled([api.staff.endStaffSession({})]), sleep(RELEASE_MS_MAX)]);
  signOut();
}

export const SignOut = (): JSX.Element => (
  <Action label={words.signOut} kind="quiet" confirm={ask} confirmLabel={words.signOutAnyway} run={leave} isRead />
);
