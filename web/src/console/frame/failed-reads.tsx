// Says that a read of the open page has got no answer. Without this notice, a part that shows nothing for missing data
// would pass for an empty list. `Loaded` has its own notice, which hides this one.

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { isUnanswered, queryClient } from "../api/queries";
import { words } from "../text/words";

const cache = queryClient.getQueryCache();

/** A first read loses its error while it is repeated, but not the count of its errors. */
const hasFailedRead = (): boolean =>
  cache
    .findAll({ type: "active" })
    .some(({ state }) => isUnanswered(state.error) || (state.status === "pending" && state.errorUpdateCount > 0));

export function FailedReads(): JSX.Element {
  const [hasFailed, setHasFailed] = useState(false);
  useEffect(() => cache.subscribe(() => setHasFailed(hasFailedRead())), []);
  return <div aria-live="polite">{hasFailed && <p class="danger failed-reads">{words.incomplete}</p>}</div>;
}
