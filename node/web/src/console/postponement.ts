// Moves a performance to another date.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { h } from "../element/dom";
import type { Sale } from "../element/sale";
import { toMs } from "../time";
import type { ConsoleApi } from "./api";
import { field, fields, hint, timeField } from "./form";
import { BROWSER_ZONE, count, day, officeWords as text, words } from "./format";
import { createPanel } from "./panel";
import { CALL } from "./sender";

export function createPostponement(api: ConsoleApi, { performance: { name }, venue }: Sale): HTMLElement {
  const timeZone = venue.timeZone || BROWSER_ZONE;
  return createPanel("postpone", {
    title: text.postpone,
    action: text.postponeNow,
    open: () => Promise.all([api.catalog.getPerformance({ name }, CALL), api.checkIns.getDoorStatus({ performance: name }, CALL)]),
    describe: ([, { inside, exited }]) => [
      hint(text.postponeHint(timeZone)),
      inside + exited > 0 && h("p", { class: "danger" }, text.checkedInAlready(count(inside + exited))),
      fields(timeField("start", text.newStart, { required: true }), timeField("refunds", text.refundsUntil)),
      field("reason", words.why, { required: true, maxlength: 200 }),
    ],
    prepare: (form, [{ etag, startTime }]) => {
      const [startMs, refundsMs] = [Number(form.time("start", timeZone)), form.time("refunds", timeZone)];
      if (startMs <= Date.now() || startMs === toMs(startTime)) form.refuse("start", text.notANewStart);
      if (refundsMs !== null && (refundsMs <= Date.now() || refundsMs > startMs)) form.refuse("refunds", text.notBeforeStart);
      const request = { name, etag, reason: form.text("reason"), startTime: timestampFromMs(startMs), fullRefundCloseTime: refundsMs === null ? undefined : timestampFromMs(refundsMs) };
      return async requestId => {
        const moved = await api.admin.postponePerformance({ ...request, requestId }, CALL);
        return h("p", {}, text.postponed(day(moved.startTime), day(moved.formerStarts.at(-1)?.fullRefundCloseTime)));
      };
    },
  });
}
