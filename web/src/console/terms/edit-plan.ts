// Applies a manager's edits to each date as the node has it now, so that no other change is undone.

import { toJson } from "@bufbuild/protobuf";
import { type Performance, PerformanceSchema } from "../../../api/earlybird/v1/catalog_pb.js";
import { createUuid } from "../../element/api";
import { Refusal } from "../api/problem";
import { groupBy } from "../groups";
import { Form } from "../ui/form";
import { applyEdit, type Edit, isSame, readAt } from "./edits";
import { type Place, showTerms, type Terms } from "./values";
import { words } from "./words";
import { readGrades, writeTerms } from "./write-terms";

/** An edit with the value that one date has in place of its `from`. */
export interface Finding extends Edit {
  date: Performance;
}

/** A consequence for one date, which the review states in plain words. */
export interface Warning {
  text: string;
  date: Performance;
}

export interface DatePlan {
  before: Performance;
  /** With its new values, and the etag that was read. */
  performance: Performance;
  /** Empty if the date stays as it is. */
  paths: string[];
  requestId: string;
  changed: Finding[];
  kept: Finding[];
}

/** A presale that loses its last grade is a general sale. */
export const listOpenedPresales = (plans: DatePlan[]): Warning[] =>
  plans
    .flatMap(plan => plan.changed)
    .filter(
      ({ path, from, to }) => path[0] === "phases" && path[2] === "grades" && from && !readGrades(String(to)).length,
    )
    .map(({ date }) => ({ text: words.presaleOpened, date }));

/** The value of each term that most dates have. */
export function findUsualTerms(all: Terms[]): Terms {
  const findUsual = (name: keyof Terms): unknown => {
    const groups = groupBy(all, terms => JSON.stringify(terms[name]));
    return structuredClone(groups.sort((a, b) => b.length - a.length)[0][0][name]);
  };
  return Object.fromEntries(Object.keys(all[0]).map(name => [name, findUsual(name as keyof Terms)])) as Terms;
}

function listChangedFields(before: Performance, after: Performance): string[] {
  const [a, b] = [before, after].map(date => {
    const relativeTimes = date.relativeTimes.toSorted((x, y) => x.field.localeCompare(y.field));
    return toJson(PerformanceSchema, { ...date, relativeTimes }, { useProtoFieldName: true }) as Record<
      string,
      unknown
    >;
  });
  const paths = Object.keys({ ...a, ...b }).filter(path => !isSame(a[path], b[path]));
  // A new rule leaves its time empty, and the node fills it in only from the rules that are sent with it.
  const hasTimes = paths.some(path => ["phases", "allotments", "refund_policy"].includes(path));
  return [...new Set(hasTimes ? [...paths, "relative_times"] : paths)];
}

/** After an interrupted save, some dates have a new or renamed row under another key than the form. */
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
  const [changed, kept]: Finding[][] = [[], []];
  for (const edit of edits) {
    const finding = { ...edit, from: readAt(shown, edit.path), date };
    const hasRow = readAt(shown, edit.path.slice(0, -1)) !== undefined;
    if (isSame(finding.from, edit.to)) continue;
    if (!hasRow) kept.push(finding);
    else if (isSame(finding.from, edit.from)) changed.push(finding);
    else if (!isInPlace(edit)) (overwrites ? changed : kept).push(finding);
  }
  const performance = write(changed);
  const paths = listChangedFields(date, performance);
  return { before: date, performance, paths, requestId: createUuid(), changed: paths.length ? changed : [], kept };
}
