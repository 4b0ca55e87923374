// Puts a presale before the sale of an existing date.

import { create } from "@bufbuild/protobuf";
import type { Timestamp } from "@bufbuild/protobuf/wkt";
import { type Performance, SalePhase_Kind, SalePhaseSchema } from "../../../api/earlybird/v1/catalog_pb.js";

const FIRST_OPENING = "phases[0].open_time";

interface Presale {
  grade: string;
  openTime: Timestamp;
  /** A new opening of the date's first phase. */
  saleTime?: Timestamp;
}

/** The presale ends when the former first phase opens, and has its waiting room. */
export function addPresale(date: Performance, { grade, openTime, saleTime }: Presale): Performance {
  const [first, ...later] = date.phases;
  const closeTime = saleTime ?? first.openTime;
  const presale = create(SalePhaseSchema, {
    ...first,
    kind: SalePhase_Kind.PRESALE,
    grades: [grade],
    openTime,
    closeTime,
  });
  const rules = date.relativeTimes.filter(rule => !saleTime || rule.field !== FIRST_OPENING);
  // A rule names its phase by a position.
  const shift = (field: string): string => field.replace(/^phases\[(\d+)/, (_, index) => `phases[${Number(index) + 1}`);
  return {
    ...date,
    phases: [presale, { ...first, openTime: closeTime }, ...later],
    relativeTimes: [
      ...rules.filter(rule => rule.field === FIRST_OPENING).map(rule => ({ ...rule, field: "phases[0].close_time" })),
      ...rules.map(rule => ({ ...rule, field: shift(rule.field) })),
    ],
  };
}
