// The page that creates a show. It chooses the hall, and presets the seller's currency and tax.

import { keepPreviousData } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Venue } from "../../../api/earlybird/v1/catalog_pb.js";
import { api } from "../api/client";
import { findOrganiser } from "../api/ids";
import { useVenues } from "../api/queries";
import { useRead } from "../api/reads";
import { navigate, type PageProps } from "../frame/route";
import { BROWSER_ZONE, shorten } from "../text/format";
import { readDraft } from "../ui/drafts";
import { useForm } from "../ui/form";
import { Loaded } from "../ui/loaded";
import { Page } from "../ui/page";
import { NewShowForm } from "./new-show-form";
import { BLANK_SHOW, type NewShow } from "./show-plan";
import { showTax } from "./values";
import { words } from "./words";

const KEY = "new-show";

/** `asked` is the hall that the address names, as after creating it. */
function WithHalls({ venues, asked }: { venues: Venue[]; asked: Venue | undefined }): JSX.Element {
  const [chosen, setChosen] = useState(readDraft<{ edits: Partial<NewShow> }>("browser", KEY)?.edits.hall);
  const venue =
    venues.find(each => each.name === chosen) ?? venues.find(each => !findOrganiser(each.name)) ?? venues[0];
  const organiser = findOrganiser(venue.name);
  const seller = useRead(api.catalog.getSeller, { organiser, asShown: true }, { placeholderData: keepPreviousData });
  const presets = { hall: venue.name, currency: seller.data?.currencyCode ?? "", ...showTax(seller.data?.taxRate) };
  const form = useForm<NewShow>(KEY, { ...BLANK_SHOW, ...presets }, "browser");
  useLayoutEffect(() => setChosen(form.values.hall), [form.values.hall]);
  useLayoutEffect(() => {
    if (!asked) return;
    if (!form.values.unfinished && asked !== venue) form.put("hall", asked.name);
    // A reload must not undo a later choice.
    navigate("/new-show", { replace: true });
  }, [asked]);
  return (
    <Loaded query={seller}>
      {({ timeZone }) => (
        <NewShowForm {...{ form, venues, venue }} timeZone={venue.timeZone || timeZone || BROWSER_ZONE} />
      )}
    </Loaded>
  );
}

export function NewShowPage({ query }: PageProps): JSX.Element {
  const venues = useVenues();
  const hasNone = venues.data?.length === 0 && !venues.isFetching;
  useLayoutEffect(() => {
    if (hasNone) navigate("/new-hall", { replace: true });
  }, [hasNone]);
  return (
    <Page title={words.newShow}>
      <Loaded query={venues}>
        {all =>
          all.length > 0 && (
            <WithHalls
              venues={all}
              asked={all.find(venue => shorten(venue.name) === shorten(query.get("hall") ?? ""))}
            />
          )
        }
      </Loaded>
    </Page>
  );
}
