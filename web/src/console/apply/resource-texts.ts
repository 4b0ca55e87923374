// Describes a planned hall, room, code or ballot as it will be.

import type { PlannedChange } from "../../../api/earlybird/v1/apply_show_pb.js";
import { nameDiscount } from "../codes/words";
import { day, type Fact, shorten } from "../text/format";
import type { Plan } from "./plan";
import { words } from "./words";

interface Description {
  title: string;
  facts: Fact[];
}

const nameScope = (scope: { show: string; performances: string[] }): string =>
  scope.show ? words.forThisShow : scope.performances.length ? words.countDates(scope.performances.length) : "";

/** Null for a date, and for a show that is new or only gains dates: the lines of its dates say that. */
export function describeResource({ before, after, fields, name }: PlannedChange, plan: Plan): Description | null {
  if (!after) return null;
  const { case: kind, value } = after.resource;
  const entitle = (noun: string, title: string): string =>
    (before ? words.changed : words.added)(noun, title || shorten(name));
  switch (kind) {
    case "venue":
      return { title: entitle(words.hall, value.displayName), facts: [value.timeZone, value.address] };
    case "show":
      if (fields.every(field => field === "dates")) return null;
      return { title: entitle(words.show, value.title), facts: [value.artist, value.genre] };
    case "waitingRoom": {
      const draw = day(value.drawTime, plan.timeZone);
      return { title: entitle(words.room, value.displayName), facts: [draw ? words.drawAt(draw) : words.noDraw] };
    }
    case "codeSet":
      return { title: words.added(words.accessCode, value.codes.join(", ")), facts: [nameScope(value)] };
    case "campaign": {
      const facts = [nameDiscount(value), value.waivesBookingFee && words.waivesFee, nameScope(value)];
      return { title: entitle(words.promoCode, value.promoCode), facts };
    }
    case "ballot": {
      const facts = [words.countDates(value.performances.length), words.closesAt(day(value.closeTime, plan.timeZone))];
      return { title: entitle(words.ballot, value.displayName), facts };
    }
    default:
      return null;
  }
}
