// Ballots: applications against supply before the draw, and winners, payments and leftover seats after it.

import { type Ballot, type BallotOption, BallotStatus_State as State } from "../../api/earlybird/v1/ballots_pb.js";
import type { Performance } from "../../api/earlybird/v1/catalog_pb.js";
import { readPages } from "../element/api";
import { h, update } from "../element/dom";
import type { ConsoleApi } from "./api";
import { createBallotForm, createTimesForm } from "./ballot-form";
import { button, onPress } from "./controls";
import { describeQuestion } from "./door-context";
import { download } from "./download";
import { hint } from "./form";
import { ballotWords as text, count, day, shorten } from "./format";
import { describeMenu, type Page } from "./sales";
import { CALL, Sender } from "./sender";
import { describeTable } from "./table";

export function openBallots(api: ConsoleApi, { head, main }: Page): void {
  const [part, times] = [h("div", { class: "part", "data-key": "ballots", tabindex: -1 }), h("div", { "data-key": "times" })];
  let ballots: Ballot[] = [];
  let dates: Performance[] = [];
  let shown: Ballot | undefined;
  let isAsking = false;

  const render = (): void => update(part, [
    h("h2", {}, text.ballots), sender.describe(),
    ballots.length ? describeTable(text.ballots, [text.name, text.state, text.closes, text.next, ""], ballots.map(describeBallot)) : hint(text.none),
    ...(shown ? describeFigures(shown, dates) : []),
    ...(shown && isAsking ? [describeQuestion(sender, text.askCancel(shown.displayName), text.cancelNow)] : []),
  ]);
  const sender = new Sender(render);
  const listDates = (): Promise<Performance[]> => readPages(pageToken => api.catalog.listPerformances({ pageSize: 200, pageToken }, CALL), page => page.performances);
  const read = async (wanted = shown?.name): Promise<void> => {
    [ballots, dates] = await Promise.all([readPages(pageToken => api.ballots.listBallots({ pageToken }, CALL), page => page.ballots), listDates()]);
    const [name, before] = [wanted ?? ballots.find(ballot => ballot.status?.nextTime)?.name, shown];
    shown = name ? await api.ballots.getBallot({ name, withPayments: true }, CALL) : undefined;
    if (shown?.name !== before?.name || !canChange(shown)) update(times, shown && canChange(shown) ? [createTimesForm(api, shown.name, reread)] : []);
    render();
  };
  // The change has succeeded, even if the figures cannot be read again.
  const reread = (name?: string): Promise<void> => read(name).catch(() => {});
  const saveRecord = async (name: string): Promise<void> => {
    const pages = await readPages(pageToken => api.ballots.getBallotRecord({ name, pageToken }, CALL), page => [page.text]);
    download(`ballot-${shorten(name)}.txt`, pages.join(""), "text/plain");
  };

  onPress(part, (does, id) => {
    const name = shown?.name ?? "";
    isAsking = does === "ask";
    sender.dismiss();
    if (does === "show") void sender.run(() => read(id));
    if (does === "record") void sender.run(() => saveRecord(name));
    if (does === "confirm") void sender.run(() => api.ballots.cancelBallot({ name }, CALL).then(() => reread()));
    if (does === "retry") void sender.retry();
    render();
  });
  update(head, describeMenu("ballots"));
  update(main, [part, times, createBallotForm(api, listDates, reread)]);
  void sender.run(() => read());
}

const canChange = (ballot?: Ballot): boolean => ballot?.status?.state === State.SCHEDULED || ballot?.status?.state === State.OPEN;

const describeBallot = ({ name, displayName, closeTime, status }: Ballot): HTMLElement =>
  h("tr", { "data-key": name }, h("td", {}, h("b", { dir: "auto" }, displayName)),
    [text.states[status?.state ?? 0], day(closeTime), day(status?.nextTime)].map(cell => h("td", { class: "words" }, cell)),
    h("td", {}, button("show", text.figures, { "data-id": name, "aria-label": `${text.figures}: ${displayName}` })));

function describeFigures(ballot: Ballot, dates: Performance[]): HTMLElement[] {
  if (!ballot.status) return [];
  const { applications, options, rounds, groups, groupsTogether, obstacle, listDigest } = ballot.status;
  const describeOption = (option: BallotOption): HTMLElement => {
    const date = day(dates.find(({ name }) => name === option.performance)?.startTime) || shorten(option.performance);
    const counts = [option.seats, option.firstChoiceSeats, option.requestedSeats, ...(rounds.length ? [option.wonSeats, option.paidSeats, option.leftoverSeats] : [])];
    return h("tr", {}, h("td", { class: "words" }, option.cancelled ? `${date} (${text.cancelled})` : date), h("td", { class: "words" }, option.category), counts.map(each => h("td", {}, count(each))));
  };
  const heads = [text.date, text.category, text.supply, text.firstChoice, text.anyChoice, ...(rounds.length ? [text.won, text.paid, text.left] : [])];
  const roundRows = rounds.map((round, index) => h("tr", {}, [index + 1, round.supply, round.winners, round.wonSeats].map(each => h("td", {}, count(each)))));
  return [
    h("h2", { dir: "auto" }, ballot.displayName),
    obstacle && h("p", { role: "alert" }, text.delayed(obstacle)),
    hint(text.applications(count(applications))),
    describeTable(text.figures, heads, options.map(describeOption)),
    rounds.length > 0 && describeTable(text.rounds, [text.round, text.supply, text.winners, text.won], roundRows),
    groups > 0 && hint(text.together(count(groupsTogether), count(groups))),
    h("div", { class: "acts", "data-key": "acts" }, button("show", text.refresh, { "data-id": ballot.name }), listDigest !== "" && button("record", text.record), canChange(ballot) && button("ask", text.cancel)),
  ].filter(each => each instanceof HTMLElement);
}
