// Calls for many dates, a few at a time.

/** A browser opens six connections to a node, and the rest of the page needs some. */
const CALLS_MAX = 4;

/** After a failure it starts no further call, and waits for those under way, so that a retry does not overtake them. */
export async function callForEach<Item, Result>(
  items: Item[],
  call: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let first = 0; first < items.length; first += CALLS_MAX) {
    for (const outcome of await Promise.allSettled(items.slice(first, first + CALLS_MAX).map(call))) {
      if (outcome.status === "rejected") throw outcome.reason;
      results.push(outcome.value);
    }
  }
  return results;
}
