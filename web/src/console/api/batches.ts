// Calls for many items, a few at a time.

/** A browser opens six connections to a node. */
const CALLS_MAX = 6;

/** After a failure it starts no further call, and waits for those under way, so that a retry does not overtake them. */
export async function callForEach<Item, Result>(
  items: Item[],
  call: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const [results, errors, queue] = [[] as Result[], [] as unknown[], items.entries()];
  async function work(): Promise<void> {
    for (const [index, item] of queue) {
      if (errors.length) return;
      results[index] = await call(item);
    }
  }
  await Promise.all(Array.from({ length: CALLS_MAX }, () => work().catch(error => errors.push(error))));
  if (errors.length) throw errors[0];
  return results;
}
