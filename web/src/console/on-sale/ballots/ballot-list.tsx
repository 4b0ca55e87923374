// All ballots, the unfinished ones first, and the form for a new one.

import type { JSX } from "preact";
import { type Ballot, BallotStatus_State as State } from "../../../../api/earlybird/v1/ballots_pb.js";
import { toMs } from "../../../time";
import { api } from "../../api/client";
import { useDates } from "../../api/queries";
import { useList } from "../../api/reads";
import { day, shorten } from "../../text/format";
import { Loaded } from "../../ui/loaded";
import { Page } from "../../ui/page";
import { Table } from "../../ui/table";
import { useDatesByName } from "../date-link";
import { NewBallot } from "./new-ballot";
import { words } from "./words";

const REFRESH_MS = 5_000;

const nextOf = ({ status }: Ballot): number => toMs(status?.nextTime) || Number.MAX_SAFE_INTEGER;
const compare = (a: Ballot, b: Ballot): number => nextOf(a) - nextOf(b) || toMs(b.closeTime) - toMs(a.closeTime);

function BallotTable({ ballots }: { ballots: Ballot[] }): JSX.Element {
  const dates = useDatesByName();
  const zoneOf = ({ performances }: Ballot): string => dates.get(performances[0])?.timeZone ?? "";
  const showsOf = ({ performances }: Ballot): string =>
    [...new Set(performances.flatMap(name => dates.get(name)?.performance.displayName ?? []))].join(", ");
  return (
    <Table
      label={words.ballots}
      rows={ballots.toSorted(compare)}
      keyOf={ballot => ballot.name}
      columns={[
        {
          head: words.name,
          cell: ballot => (
            <>
              <a href={`#/${ballot.name}`}>{ballot.displayName || shorten(ballot.name)}</a>{" "}
              <small>{showsOf(ballot)}</small>
            </>
          ),
        },
        { head: words.state, cell: ({ status }) => words.states[State[status?.state ?? 0]] },
        { head: words.closes, cell: ballot => day(ballot.closeTime, zoneOf(ballot)) },
        { head: words.next, cell: ballot => day(ballot.status?.nextTime, zoneOf(ballot)) },
      ]}
    />
  );
}

export function BallotList(): JSX.Element {
  const query = useList(api.ballots.listBallots, {}, "ballots", { refetchInterval: REFRESH_MS });
  return (
    <Page title={words.ballots}>
      <Loaded query={useDates(0)}>{upcoming => <NewBallot upcoming={upcoming} />}</Loaded>
      <Loaded query={query}>
        {ballots => (ballots.length ? <BallotTable ballots={ballots} /> : <p class="empty">{words.none}</p>)}
      </Loaded>
    </Page>
  );
}
