// Leads to the live view of a date.

import type { JSX } from "preact";
import { DateChooser } from "../ui/date-chooser";
import { Page } from "../ui/page";
import { words } from "./words";

export const LiveChooser = (): JSX.Element => (
  <Page title={words.liveView} subtitle={words.liveNote}>
    <DateChooser suffix="" />
  </Page>
);
