// All customers whom a text finds, and those who have asked to be erased.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { caller } from "../api/caller";
import { unless } from "../api/problem";
import { navigate, type PageProps } from "../frame/route";
import { TEXT_CHARS_MAX } from "../orders/search-text";
import { words as orderWords } from "../orders/words";
import { words as shared } from "../text/words";
import { Button } from "../ui/button";
import { Loaded } from "../ui/loaded";
import { Page } from "../ui/page";
import { listClaims } from "./claims";
import { readPerson } from "./customer";
import { ErasureRequests } from "./erasure";
import { customerPath, type Match, useMatches } from "./matches";
import { searchPath } from "./search-box";
import { words } from "./words";

const People = ({ people }: { people: Match[] }): JSX.Element => (
  <ul class="rows" aria-label={words.found}>
    {people.map(({ path, name, details }) => (
      <li key={path}>
        <a href={`#${path}`}>
          <b dir="auto">{name}</b> <span>{details}</span>
        </a>
      </li>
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
          <p class="empty" role="status">
            {words.notFound}
          </p>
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
  const [text, input] = [query.get("text")?.trim() ?? "", useRef<HTMLInputElement>(null)];
  const submit = (event: Event): void => {
    event.preventDefault();
    navigate(searchPath(input.current?.value ?? ""));
  };
  useLayoutEffect(() => {
    if (input.current) input.current.value = text;
  }, [text]);
  return (
    <Page title={shared.customers} subtitle={words.searchNote}>
      {query.has("erased") && (
        <p class="result" role="status">
          {words.erased}
        </p>
      )}
      <form class="customer-search" onSubmit={submit}>
        <input
          ref={input}
          class="filter"
          aria-label={orderWords.search}
          placeholder={orderWords.search}
          maxLength={TEXT_CHARS_MAX}
          autocomplete="off"
        />
        <Button type="submit" kind="main">
          {words.search}
        </Button>
      </form>
      {text ? <Results key={text} text={text} /> : caller.isOperator && <ErasureRequests />}
    </Page>
  );
}
