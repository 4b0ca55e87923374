// One ballot: applications against supply before the draw, and winners, payments and leftover seats after it.

import { create } from "@bufbuild/protobuf";
import type { JSX } from "preact";
import {
  type Ballot,
  type BallotOption,
  type BallotRound,
  type BallotStatus,
  BallotStatusSchema,
  BallotStatus_State as State,
} from "../../../../api/earlybird/v1/ballots_pb.js";
import { readPages } from "../../../element/api";
import { formatSpan } from "../../../element/words";
import { toMs } from "../../../time";
import { api } from "../../api/client";
import { toSentence, unless } from "../../api/problem";
import { readDate } from "../../api/queries";
import { useRead } from "../../api/reads";
import { ApplyAction } from "../../apply/apply-action";
import { makePlan, type Plan, state } from "../../apply/plan";
import type { PageProps } from "../../frame/route";
import { BROWSER_ZONE, clock, count, shorten } from "../../text/format";
import { language } from "../../text/language";
import { Action } from "../../ui/action";
import { LinkButton } from "../../ui/button";
import { download } from "../../ui/download";
import { useForm } from "../../ui/form";
import { Loaded } from "../../ui/loaded";
import { Alert } from "../../ui/notices";
import { Figure, Page, Section } from "../../ui/page";
import { type Column, Table } from "../../ui/table";
import { DateLink, useDatesByName } from "../date-link";
import { listChanged } from "../settings";
import { BallotFields, readSettings, writeSettings } from "./ballot-fields";
import { words } from "./words";

interface Props {
  ballot: Ballot;
  status: BallotStatus;
  timeZone: string;
}

const counted = <Row,>(head: string, read: (row: Row) => number | bigint): Column<Row> => ({
  head,
  cell: row => count(read(row)),
  isNumber: true,
});

function Summary({ ballot, status, timeZone }: Props): JSX.Element {
  const next = toMs(status.nextTime) === toMs(ballot.closeTime) ? "" : clock(status.nextTime, timeZone);
  return (
    <dl class="figures">
      <Figure name={words.state}>{words.states[State[status.state]]}</Figure>
      <Figure name={words.applications}>{count(status.applications)}</Figure>
      <Figure name={words.closes}>{clock(ballot.closeTime, timeZone)}</Figure>
      {next && <Figure name={words.next}>{next}</Figure>}
    </dl>
  );
}

function Figures({ status: { options, rounds, groups, groupsTogether } }: Props): JSX.Element {
  const dates = useDatesByName();
  const isDrawn = rounds.length > 0;
  return (
    <>
      <Table<BallotOption>
        label={words.figures}
        rows={options}
        columns={[
          { head: words.date, cell: option => <DateLink date={dates.get(option.performance)} /> },
          { head: words.category, cell: option => option.category },
          counted(words.supply, option => option.seats),
          counted(words.firstChoice, option => option.firstChoiceSeats),
          counted(words.anyChoice, option => option.requestedSeats),
          isDrawn && counted(words.won, option => option.wonSeats),
          isDrawn && counted(words.paid, option => option.paidSeats),
          isDrawn && counted(words.left, option => option.leftoverSeats),
        ]}
      />
      {isDrawn && (
        <Section title={words.draw}>
          <Table<BallotRound>
            label={words.rounds}
            rows={rounds}
            columns={[
              { head: words.round, cell: round => rounds.indexOf(round) + 1 },
              counted(words.supply, round => round.supply),
              counted(words.winners, round => round.winners),
              counted(words.won, round => round.wonSeats),
            ]}
          />
          {groups > 0 && <p class="hint">{words.together(count(groupsTogether), count(groups))}</p>}
        </Section>
      )}
    </>
  );
}

function Settings({ ballot, status, timeZone }: Props): JSX.Element {
  const { name, displayName, grades, seatsMax, choicesMax, payWithin } = ballot;
  const stored = writeSettings(ballot, timeZone);
  const form = useForm(`edit ${name}`, stored);
  const plan = (): Promise<Plan> => {
    const stated = state(...listChanged(form, stored));
    const wanted = stated.paths.length ? readSettings(form, timeZone) : {};
    return makePlan({ ballots: [{ ballot: { ...wanted, name }, stated }] }, { timeZone });
  };
  return (
    <Section title={words.settings}>
      <p>
        {words.openTo(grades)} {words.limits(seatsMax, choicesMax, formatSpan(toMs(payWithin) / 1000, language))}
      </p>
      {status.state === State.CANCELLED && <p>{words.seatsStayAside}</p>}
      <p class="hint">{words.id(shorten(name))}</p>
      {(status.state === State.SCHEDULED || status.state === State.OPEN) && (
        <div class="acts">
          <ApplyAction opener={words.edit} label={words.save} form={form} plan={plan} confirm={() => null}>
            <BallotFields form={form} timeZone={timeZone} isOpen={status.state === State.OPEN} />
          </ApplyAction>
          <Action
            label={words.cancel}
            kind="danger"
            confirm={`${words.askCancel(displayName)} ${words.seatsStayAside}`}
            confirmLabel={words.cancelNow}
            run={() => api.ballots.cancelBallot({ name })}
          />
        </div>
      )}
    </Section>
  );
}

async function readBallot(name: string): Promise<Props> {
  const ballot = await api.ballots.getBallot({ name, withPayments: true });
  const date = await unless(readDate(ballot.performances[0]), "PERFORMANCE_NOT_FOUND");
  return { ballot, status: ballot.status ?? create(BallotStatusSchema), timeZone: date?.timeZone ?? BROWSER_ZONE };
}

async function saveRecord(name: string): Promise<void> {
  const pages = await readPages(
    pageToken => api.ballots.getBallotRecord({ name, pageToken }),
    page => [page.text],
  );
  download(`ballot-${shorten(name)}.txt`, pages.join(""), "text/plain");
}

export function BallotPage({ params }: PageProps): JSX.Element {
  const name = `ballots/${params.id}`;
  // Counting the payments reads all orders, so the page does not poll.
  const query = useRead(readBallot, name);
  const tools = (
    <>
      {query.data?.status.shopUrl && <LinkButton href={query.data.status.shopUrl}>{words.inShop}</LinkButton>}
      {query.data?.status.listDigest && <Action label={words.record} isRead run={() => saveRecord(name)} />}
      <Action label={words.refresh} isRead run={() => query.refetch()} />
    </>
  );
  return (
    <Page
      title={query.data?.ballot.displayName || words.ballot}
      subtitle={<a href="#/ballots">{words.allBallots}</a>}
      tools={tools}
    >
      <Loaded query={query}>
        {read => (
          <>
            {read.status.obstacle && <Alert>{words.delayed(toSentence(read.status.obstacle))}</Alert>}
            <Summary {...read} />
            <Figures {...read} />
            <Settings {...read} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
