// All customers whom a text finds, and those who have asked to be erased.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { caller } from "../api/caller";
import { unless } from "../api/problem";
import { navigate, type PageProps } from "../frame/route";
import { words as orderWords } from "../orders/words";
import { Button } from "../ui/button";
import { Item } from "../ui/list";
import { Loaded } from "../ui/loaded";
import { Status } from "../ui/notices";
import { Page } from "../ui/page";
import { SearchForm } from "../ui/search";
import { listClaims } from "./claims";
import { readPerson } from "./customer";
import { ErasureRequests } from "./erasure";
import { customerPath, type Match, useMatches } from "./matches";
import { searchPath } from "./search-box";
import { words } from "./words";

const People = ({ people }: { people: Match[] }): JSX.Element => (
  <ul class="rows" aria-label={words.found}>
    {people.map(({ path, name, details }) => (
      <Item key={path} href={`#${path}`} title={name} facts={[details]} />
    ))}
  </ul>
);

/** A buyer without a contact or an order is found only by the whole id. That asks every node, so it comes last. */
function BuyerOfId({ buyerId }: { buyerId: string }): JSX.Element {
  const query = useQuery({
    queryKey: ["person-of-id", buyerId],
    queryFn: () => unless(readPerson(buyerId), "INVALID_FIELD"),
  });
  return (
    <Loaded query={query}>
      {person =>
        person && listClaims(person.claims).length ? (
          <People people={[{ path: customerPath(buyerId), name: person.title, details: words.customerId(buyerId) }]} />
        ) : (
          <Status class="empty">{words.notFound}</Status>
        )
      }
    </Loaded>
  );
}

function Results({ text }: { text: string }): JSX.Element {
  return (
    <Loaded query={useMatches(text)}>
      {({ people, isPartial }) => (
        <>
          {people.length ? <People people={people} /> : <BuyerOfId buyerId={text} />}
          {isPartial && <p class="hint">{words.moreMatches}</p>}
        </>
      )}
    </Loaded>
  );
}

export function SearchPage({ query }: PageProps): JSX.Element {
  const text = query.get("text")?.trim() ?? "";
  const find = (wanted: string): void => navigate(searchPath(wanted));
  return (
    <Page title={words.customers} subtitle={words.searchNote}>
      {query.has("erased") && <Status class="result">{words.erased}</Status>}
      <SearchForm formClass="search-form" class="filter" label={orderWords.search} text={text} onFind={find}>
        <Button type="submit" kind="main">
          {words.search}
        </Button>
      </SearchForm>
      {text ? <Results key={text} text={text} /> : caller.isOperator && <ErasureRequests />}
    </Page>
  );
}
