// Finds the show that a performance belongs to.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { Performance } from "../../api/earlybird/v1/catalog_pb.js";
import type { Show } from "../../api/earlybird/v1/shows_pb.js";
import { readPages } from "../element/api";
import type { ConsoleApi } from "./api";
import { CALL } from "./sender";

const SHOWS_MAX = 1_000;

/** A search omits cancelled dates and all after the first hundred, so a show of the same title and venue is read in full too. */
export async function findShow(api: ConsoleApi, { name, venue, displayName }: Performance): Promise<Show | undefined> {
  const hasDate = ({ dates }: Show): boolean => dates.some(date => date.performance === name);
  const found = await readPages(pageToken => api.shows.searchShows({ fromTime: timestampFromMs(1_000), pageSize: 100, pageToken }, CALL), page => page.shows, SHOWS_MAX);
  const likely = found.filter(show => hasDate(show) || (show.title === displayName && show.dates.some(date => date.venue === venue)));
  return (await Promise.all(likely.map(show => api.shows.getShow({ name: show.name }, CALL)))).find(hasDate);
}
