// Adds a date with the terms of an existing one, also to that one's show.

import { createUuid } from "../element/api";
import { h } from "../element/dom";
import type { Sale } from "../element/sale";
import type { ConsoleApi } from "./api";
import { copyDate } from "./copied-date";
import { hint, timeField } from "./form";
import { BROWSER_ZONE, day, setUpWords as text, shorten, words } from "./format";
import { nameDate } from "./ids";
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
    prepare: (form, { original, show }) => {
      const startMs = Number(form.time("start", timeZone));
      if (startMs <= Date.now()) form.refuse("start", text.notInFuture);
      const request = { performanceId: nameDate(shorten(original.name), form.text("start")), performance: copyDate(original, startMs) };
      return async requestId => {
        const copy = await api.catalog.createPerformance({ ...request, requestId }, CALL);
        if (show) await addToShow(api, show.name, copy.name);
        return h("p", {}, h("a", { class: "plain-link", href: `#/${copy.name}` }, text.copied(day(copy.startTime))));
      };
    },
  });
}

async function addToShow(api: ConsoleApi, name: string, performance: string): Promise<void> {
  const { dates, etag } = await api.shows.getShow({ name }, CALL);
  if (dates.some(date => date.performance === performance)) return;
  await api.shows.updateShow({ show: { name, etag, dates: [...dates, { performance }] }, updateMask: { paths: ["dates"] }, requestId: createUuid() }, CALL);
}
