// Finds mistyped member grades. It only warns, because members may be imported later, and an access code also gives a grade.

import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";

export const gradesOf = ({ phases, allotments, ticketTypes }: Performance): string[] =>
  [...phases, ...allotments, ...ticketTypes].flatMap(each => each.grades.map(grade => grade.toLowerCase()));

/** The grades of `dates`, apart from `known`, that no member has. An organiser may not list members. */
export async function listUnusedGrades(dates: Performance[], known: string[]): Promise<string[]> {
  const grades = [...new Set(dates.flatMap(gradesOf))].filter(grade => caller.isOperator && !known.includes(grade));
  const pages = await Promise.all(grades.map(grade => api.members.listMembers({ grade, pageSize: 1 })));
  return grades.filter((_, index) => !pages[index].members.length);
}
