// Lists whose items have a title, facts below it, and buttons beside it.

import type { ComponentChildren, JSX } from "preact";
import { type Fact, joinFacts } from "../text/format";
import { Loaded } from "./loaded";

interface ItemProps {
  title: string;
  facts: Fact[];
  /** Makes the title and the facts a link. */
  href?: string;
  children?: ComponentChildren;
}

export function Item({ title, facts, href, children }: ItemProps): JSX.Element {
  const Text = href ? "a" : "p";
  return (
    <li>
      <Text href={href}>
        <b dir="auto">{title}</b> <span>{joinFacts(facts)}</span>
      </Text>
      {children}
    </li>
  );
}

interface ListProps<Row> {
  query: { data: Row[] | undefined; error: unknown };
  /** Stands in place of a list without items. */
  empty: string;
  children: (row: Row, index: number) => JSX.Element;
}

export const LoadedList = <Row,>({ query, empty, children }: ListProps<Row>): JSX.Element => (
  <Loaded query={query}>
    {rows => (rows.length ? <ul class="rows">{rows.map(children)}</ul> : <p class="empty">{empty}</p>)}
  </Loaded>
);
