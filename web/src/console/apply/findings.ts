// Puts the node's violations and warnings into a manager's words, and names the fields that answer for them.

import { type Finding, Finding_Kind as Kind } from "../../../api/earlybird/v1/apply_show_pb.js";
import { toSentence, type Violation } from "../api/problem";
import { fetchDate, type ShowingDate } from "../api/queries";
import { groupBy } from "../groups";
import { nameShowing, nameStart } from "../ui/date-page";
import { findField } from "./groups";
import { words } from "./words";

/** Each of them may take two reads for the names in its text. */
const EXPLAINED_MAX = 20;
const DATE_IN_MESSAGE = /performances\/([\w-]+)|the date ".*?" \(([\w-]+)\)/;
/** What the `refusals` of fields call each part of a request. */
const MESSAGES: Record<string, string> = {
  groups: "performance",
  rooms: "waiting_room",
  campaigns: "campaign",
  ballots: "ballot",
};

export interface FindingHelp {
  /** The path of the form's field, for a finding that the `refusals` of fields cannot place. */
  locate?: (finding: Finding) => string | undefined;
  /** The form's own words for a finding without a kind; empty if it has none. */
  reword?: (finding: Finding) => string;
}

/** The last position in the origin of a finding: 2 for `groups[0].dates[2]`. */
export const findPosition = ({ origin }: Finding): number => Number(/(\d+)\]$/.exec(origin)?.[1]);

/** Null for a date that is not stored yet. A name only adds to a text, so a failed read leaves it out too. */
const findDate = async (name: string | undefined): Promise<ShowingDate | null> =>
  name?.startsWith("performances/") ? fetchDate(name).catch(() => null) : null;

const findBallotName = ({ message }: Finding): string => /the ballot "(.*?)"/.exec(message)?.[1] ?? "";

async function describeOther(finding: Finding, { reword }: FindingHelp): Promise<string> {
  const { field, message, kind } = finding;
  const own = reword?.(finding);
  if (own) return own;
  const [name = "", id, quotedId] = DATE_IN_MESSAGE.exec(message) ?? [];
  const date = name ? await findDate(`performances/${id ?? quotedId}`) : null;
  const subject = /^(is|are|has|must|cannot|can|needs|lacks|would|belongs|overlaps) /.test(message) ? field : "";
  const predicate = date ? message.replace(name, () => nameShowing(date)) : message;
  const sentence = `${subject.replace(/^.*\.|\[\d+\]/g, "")} ${predicate}`;
  return (kind === Kind.UNSAFE_TERMS ? words.unsafe : words.refused)(toSentence(sentence.trim()));
}

async function describe(finding: Finding, help: FindingHelp): Promise<string> {
  const { kind, origin, field, related } = finding;
  switch (kind) {
    case Kind.HALL_TAKEN: {
      const date = await findDate(related[0]);
      return date ? words.hallTakenBy(nameShowing(date)) : words.hallTaken;
    }
    case Kind.BALLOT_CLOSES_LATE: {
      if (!origin.startsWith("ballots")) return words.startsBeforeBallot(findBallotName(finding));
      const date = await findDate(related[0]);
      return words.ballotClosesLate(date ? nameStart(date) : "");
    }
    case Kind.BALLOT_ALLOTMENT:
      return origin.startsWith("ballots") ? words.allotmentNotFit : words.usedByBallot(findBallotName(finding));
    case Kind.CODE_TAKEN:
      return origin.startsWith("campaigns") ? words.isAccessCode : words.isPromoCode;
    case Kind.UNSAFE_TERMS:
      return words.unsafeTerms[findField(field)] ?? describeOther(finding, help);
    default:
      return words.kinds[Kind[kind]] ?? describeOther(finding, help);
  }
}

/** The node repeats a finding for each date. One that concerns only some of the `dateCount` dates names the first. */
export async function explainFindings(findings: Finding[], dateCount: number, help: FindingHelp): Promise<Violation[]> {
  const identify = (finding: Finding): string =>
    JSON.stringify([findField(finding.origin), finding.field, finding.kind || finding.message, help.locate?.(finding)]);
  async function explain(same: Finding[]): Promise<Violation> {
    const [finding] = same;
    const [part, text] = [findField(finding.origin), await describe(finding, help)];
    const date = same.length < dateCount && finding.kind !== Kind.HALL_TAKEN && (await findDate(finding.name));
    return {
      message: date ? words.onDates(nameStart(date), same.length - 1, text) : text,
      path: help.locate?.(finding) ?? "",
      field: `${MESSAGES[part] ?? part}.${finding.field}`,
      reason: Kind[finding.kind] ?? "",
    };
  }
  return Promise.all(groupBy(findings, identify).slice(0, EXPLAINED_MAX).map(explain));
}
