// The forms that create a ballot and change its times.

import { type Timestamp, timestampFromMs } from "@bufbuild/protobuf/wkt";

import type { Ballot } from "../../api/earlybird/v1/ballots_pb.js";
import type { Performance } from "../../api/earlybird/v1/catalog_pb.js";
import { h } from "../element/dom";
import { toLocal, toMs } from "../time";
import type { ConsoleApi } from "./api";
import { caller } from "./caller";
import { choice, field, fields, type FormReader, hint, tick, timeField } from "./form";
import { ballotWords as text, BROWSER_ZONE, day } from "./format";
import { createPanel } from "./panel";
import { CALL } from "./sender";

const countField = (name: string, label: string, value: number, max: number): HTMLElement => field(name, label, { type: "number", min: 1, max, value, required: true });
const writeTime = (time?: Timestamp): string => (time ? toLocal(toMs(time), BROWSER_ZONE) : "");

function readTime(form: FormReader, name: string): Timestamp | undefined {
  const ms = form.time(name, BROWSER_ZONE);
  return ms === null ? undefined : timestampFromMs(ms);
}

const describeTimes = (ballot?: Ballot): HTMLElement[] => [
  timeField("close", text.closes, { required: true, value: writeTime(ballot?.closeTime) }), timeField("draw", text.draws, { value: writeTime(ballot?.drawTime) }),
];

const listAllotments = ({ allotments }: Performance): string[] => allotments.filter(each => !each.releaseTime).map(each => each.id);

export const createBallotForm = (api: ConsoleApi, listDates: () => Promise<Performance[]>, onCreated: (name: string) => Promise<void>): HTMLElement => createPanel("new-ballot", {
  title: text.create,
  action: text.createNow,
  open: async () => (await listDates()).filter(date => !date.cancellation && listAllotments(date).length > 0 && (!date.startTime || toMs(date.startTime) > Date.now())),
  describe: dates => [
    !dates.length && hint(text.noAllotments),
    fields(field("name", text.name, { required: true, maxlength: 200 }), field("id", text.id, { required: true, maxlength: 43, pattern: "[a-z]([a-z0-9\\-]*[a-z0-9])?", placeholder: "fan-club" }),
      choice("allotment", text.allotment, [...new Set(dates.flatMap(listAllotments))].map(id => [id, id]))),
    h("fieldset", {}, h("legend", {}, text.dates), dates.map((date, index) => tick(`date-${index}`, [date.displayName, day(date.startTime)].filter(Boolean).join(", ")))),
    fields(timeField("open", text.opens), ...describeTimes()), hint(text.zone(BROWSER_ZONE)),
    fields(countField("seats", text.seatsMax, 2, 100), countField("choices", text.choicesMax, 5, 5), countField("hours", text.payWithin, 48, 336), countField("rounds", text.rounds, 2, 10), field("grades", text.grades)),
  ],
  prepare: (form, dates) => {
    const performances = dates.filter((_, index) => form.input(`date-${index}`).checked).map(date => date.name);
    if (!performances.length) form.refuse(dates.length ? "date-0" : "name", dates.length ? text.noDates : text.noAllotments);
    const organiser = caller.organiser || /^performances\/(.+?)--/.exec(performances[0])?.[1];
    const name = `ballots/${organiser ? `${organiser}--` : ""}${form.text("id")}`;
    const ballot = {
      displayName: form.text("name"), performances, allotment: form.text("allotment"), openTime: readTime(form, "open"), closeTime: readTime(form, "close"), drawTime: readTime(form, "draw"),
      grades: form.text("grades").split(",").map(grade => grade.trim()).filter(Boolean), seatsMax: Number(form.text("seats")), choicesMax: Number(form.text("choices")),
      rounds: Number(form.text("rounds")), payWithin: { seconds: BigInt(Number(form.text("hours")) * 3_600) },
    };
    return async () => {
      await api.ballots.createBallot({ name, ballot }, CALL);
      await onCreated(name);
      return h("p", {}, text.created(ballot.displayName));
    };
  },
});

export const createTimesForm = (api: ConsoleApi, name: string, onSaved: () => Promise<void>): HTMLElement => createPanel(`times-${name}`, {
  title: text.change,
  action: text.save,
  open: () => api.ballots.getBallot({ name }, CALL),
  describe: ballot => [fields(...describeTimes(ballot)), hint(text.zone(BROWSER_ZONE))],
  prepare: form => {
    const ballot = { closeTime: readTime(form, "close"), drawTime: readTime(form, "draw") };
    return async () => {
      await api.ballots.updateBallot({ name, ballot, updateMask: { paths: ["close_time", "draw_time"] } }, CALL);
      await onSaved();
      return h("p", {}, text.saved);
    };
  },
});
