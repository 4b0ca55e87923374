// Applies a manager's edits to each date as the node has it now, so that no other change is undone.

import { toJson } from "@bufbuild/protobuf";
import { type Performance, PerformanceSchema } from "../../../api/earlybird/v1/catalog_pb.js";
import { toMs } from "../../time";
import { Refusal } from "../api/problem";
import { findField, type WantedDate } from "../apply/groups";
import { groupBy } from "../groups";
import { Form } from "../ui/form";
import { applyEdit, type Edit, isSame, readAt } from "./edits";
import { type Place, showTerms, type Terms } from "./values";
import { writeTerms } from "./write-terms";

export interface DatePlan extends WantedDate {
  /** The edits that the date does not take, each with the date's own value as its `from`. */
  kept: Edit[];
}

/** The value of each term that most dates have. */
export function findUsualTerms(all: Terms[]): Terms {
  const findUsual = (name: keyof Terms): unknown => {
    const groups = groupBy(all, terms => JSON.stringify(terms[name]));
    return structuredClone(groups.sort((a, b) => b.length - a.length)[0][0][name]);
  };
  return Object.fromEntries(Object.keys(all[0]).map(name => [name, findUsual(name as keyof Terms)])) as Terms;
}

type Fields = Record<string, unknown>;

const toFields = (date: Performance): Fields => toJson(PerformanceSchema, date, { useProtoFieldName: true }) as Fields;

const listChangedKeys = (a: Fields = {}, b: Fields = {}): string[] =>
  Object.keys({ ...a, ...b }).filter(key => !isSame(a[key], b[key]));

/** A limit is stated by itself, so that those which the node derives from it go on following it. */
function listChangedFields(before: Performance, after: Performance): string[] {
  const [a, b] = [before, after].map(toFields);
  const [oldRules, newRules] = [before, after].map(({ relativeTimes }) =>
    Object.fromEntries(relativeTimes.map(({ field, days, offset }) => [field, [days, toMs(offset)]])),
  );
  const paths = [
    ...listChangedKeys(a, b).filter(path => path !== "limits" && path !== "relative_times"),
    ...listChangedKeys(a.limits as Fields, b.limits as Fields).map(key => `limits.${key}`),
    ...listChangedKeys(oldRules, newRules).map(findField),
  ];
  return [...new Set(paths)];
}

const hasRoom = (date: Performance): boolean => date.phases.some(phase => phase.waitingRoom);

/** After a save that has failed halfway, some dates have a new or renamed row under another key than the form. */
function matchKeys(terms: Terms, typed: Terms, edits: Edit[]): Terms {
  const match = <Row extends { key: string }>(rows: Row[], wanted: Row[], identify: (row: Row) => unknown): Row[] => {
    const missing = wanted.filter(row => !rows.some(other => other.key === row.key));
    return rows.map(row => {
      const isKnown = wanted.some(other => other.key === row.key) || edits.some(edit => isSame(edit.from, row));
      const twin = !isKnown && missing.find(other => isSame(identify(other), identify(row)));
      return twin ? { ...row, key: twin.key } : row;
    });
  };
  return {
    ...terms,
    types: match(terms.types, typed.types, row => row.name.trim()),
    allotments: match(terms.allotments, typed.allotments, row => row.name.trim()),
    notes: match(terms.notes, typed.notes, row => row.name.trim()),
    phases: match(terms.phases, typed.phases, row => row.opens),
  };
}

export function planDate(date: Performance, place: Place, typed: Terms, edits: Edit[], overwrites: boolean): DatePlan {
  const shown = matchKeys(showTerms(date, place), typed, edits);
  const write = (applied: Edit[]): Performance =>
    writeTerms(new Form(applied.reduce(applyEdit, shown), () => {}), shown, date, place);
  /** `35` and `35.00` are one price, so the date as it would be is compared. */
  const isInPlace = (edit: Edit): boolean => {
    try {
      return !listChangedFields(date, write([edit])).length;
    } catch (error) {
      if (error instanceof Refusal) return false;
      throw error;
    }
  };
  const [changed, kept]: Edit[][] = [[], []];
  for (const edit of edits) {
    const finding = { ...edit, from: readAt(shown, edit.path) };
    const hasRow = readAt(shown, edit.path.slice(0, -1)) !== undefined;
    if (isSame(finding.from, edit.to)) continue;
    if (!hasRow) kept.push(finding);
    else if (isSame(finding.from, edit.from)) changed.push(finding);
    else if (!isInPlace(edit)) (overwrites ? changed : kept).push(finding);
  }
  const performance = write(changed);
  const paths = listChangedFields(date, performance);
  // The form shows the sign-in beside the room, so the manager has decided on it.
  if (paths.includes("phases") && hasRoom(performance)) paths.push("sign_in_required");
  return { performance, paths: [...new Set(paths)], kept };
}
