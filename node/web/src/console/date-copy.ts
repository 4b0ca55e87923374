// Adds a date with the terms of an existing one, also to that one's show.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { h } from "../element/dom";
import type { Sale } from "../element/sale";
import type { ConsoleApi } from "./api";
import { hint, timeField } from "./form";
import { BROWSER_ZONE, day, setUpWords as text, words } from "./format";
import { createPanel } from "./panel";
import { CALL } from "./sender";
import { findShow } from "./show-of-date";

export function createDateCopy(api: ConsoleApi, sale: Sale): HTMLElement {
  const timeZone = sale.venue.timeZone || BROWSER_ZONE;
  return createPanel("copy", {
    title: text.copyDate,
    action: text.copyNow,
    open: async () => {
      const original = await api.catalog.getPerformance({ name: sale.performance.name }, CALL);
      return { original, show: await findShow(api, original) };
    },
    describe: ({ show }) => [hint(text.copyHint(timeZone, show?.title ?? "")), timeField("start", words.begins, { required: true })],
    prepare: (form, { original }) => {
      const startMs = Number(form.time("start", timeZone));
      if (startMs <= Date.now()) form.refuse("start", text.notInFuture);
      return async requestId => {
        const copy = await api.admin.copyPerformance({ name: original.name, startTime: timestampFromMs(startMs), requestId }, CALL);
        return h("p", {}, h("a", { class: "plain-link", href: `#/${copy.name}` }, text.copied(day(copy.startTime))));
      };
    },
  });
}
