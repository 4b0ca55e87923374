// Reads that are named by their function and its argument, and lists that come in pages.

import type { CallOptions } from "@connectrpc/connect";
import { type UseQueryOptions, type UseQueryResult, useQuery } from "@tanstack/preact-query";
import { createUuid, readPages } from "../../element/api";

type Options<Data> = Omit<UseQueryOptions<Data>, "queryKey" | "queryFn">;
type ListMethod<Request, Page> = (request: Request, options?: CallOptions) => Promise<Page & { nextPageToken: string }>;

const keys = new WeakMap<object, string>();

function keyOf(read: object): string | undefined {
  if (!keys.has(read)) keys.set(read, createUuid());
  return keys.get(read);
}

/** `read` and `argument` are the key in the cache: `read` must be declared outside the component, and `argument` must fit into JSON. */
export const useRead = <Argument, Data>(
  read: (argument: Argument) => Promise<Data>,
  argument: NoInfer<Argument>,
  options?: Options<NoInfer<Data>>,
): UseQueryResult<Data> => useQuery({ ...options, queryKey: [keyOf(read), argument], queryFn: () => read(argument) });

/** Reads the field `list` of each page, to the end or until there are `wanted` items. */
export function readList<Request, Page, List extends keyof Page>(
  method: ListMethod<Request, Page>,
  request: NoInfer<Request>,
  list: List,
  { wanted, signal }: { wanted?: number; signal?: AbortSignal } = {},
): Promise<Page[List]> {
  const read = (pageToken: string): ReturnType<typeof method> => method({ ...request, pageToken }, { signal });
  return readPages(read, page => page[list] as unknown[], wanted) as Promise<Page[List]>;
}

/** `useRead` for all pages of a list. */
export const useList = <Request, Page, List extends keyof Page>(
  method: ListMethod<Request, Page>,
  request: NoInfer<Request>,
  list: List,
  options?: Options<NoInfer<Page[List]>>,
): UseQueryResult<Page[List]> =>
  useQuery({ ...options, queryKey: [keyOf(method), request, list], queryFn: () => readList(method, request, list) });
