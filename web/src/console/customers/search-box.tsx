// The box on every page that finds a customer while a person types.

import type { JSX } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { readProblem } from "../api/problem";
import { navigate } from "../frame/route";
import { TEXT_CHARS_MAX, useSearchText } from "../orders/search-text";
import { Status } from "../ui/notices";
import { useMatches } from "./matches";
import { words } from "./words";
import "./customers.css";

const SHOWN_MAX = 8;
const STEPS: Record<string, number | undefined> = { ArrowDown: 1, ArrowUp: -1 };

export const searchPath = (text: string): string => `/customers?${new URLSearchParams({ text: text.trim() })}`;

export function SearchBox(): JSX.Element {
  const [id, input] = [useId(), useRef<HTMLInputElement>(null)];
  const [[typed, setTyped], [chosen, setChosen], [hasFocus, setFocus]] = [useState(""), useState(""), useState(false)];
  const text = useSearchText(typed);
  const { data, error, isPlaceholderData } = useMatches(text);
  const isOpen = hasFocus && text !== "" && typed !== "";
  const people = (isOpen && data?.people.slice(0, SHOWN_MAX)) || [];
  const active = people.findIndex(person => person.path === chosen);

  useLayoutEffect(() => {
    const focus = (event: KeyboardEvent): void => {
      const isInField = event.target instanceof Element && event.target.matches("input, textarea, select");
      if (event.key !== "/" || isInField || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      input.current?.focus();
    };
    addEventListener("keydown", focus);
    return () => removeEventListener("keydown", focus);
  }, []);

  const type = (next: string): void => {
    setTyped(next);
    setChosen("");
  };
  const open = (path: string): void => {
    // This also ends a composition, whose last syllable would else return to the empty box.
    input.current?.blur();
    type("");
    navigate(path);
  };
  const step = (event: KeyboardEvent): void => {
    const by = STEPS[event.key];
    if (!by || event.isComposing) return;
    event.preventDefault();
    setChosen(people.at(active < 0 && by < 0 ? -1 : (active + by) % people.length)?.path ?? "");
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    open(people[active]?.path ?? searchPath(input.current?.value ?? ""));
  };
  const describeResult = (): string => {
    if (error) return readProblem(error).message;
    if (!people.length) return data && !isPlaceholderData ? words.notFound : words.loading;
    return data?.isPartial || people.length !== data?.people.length ? words.moreMatches : "";
  };

  return (
    <search class="search-box" aria-label={words.find}>
      <form onSubmit={submit}>
        <input
          ref={input}
          type="search"
          role="combobox"
          aria-label={words.find}
          aria-keyshortcuts="/"
          aria-autocomplete="list"
          aria-expanded={people.length > 0}
          aria-controls={id}
          aria-activedescendant={active < 0 ? undefined : `${id}-${active}`}
          placeholder={words.find}
          maxLength={TEXT_CHARS_MAX}
          autocomplete="off"
          spellcheck={false}
          value={typed}
          onInput={event => type(event.currentTarget.value)}
          onKeyDown={step}
          onFocus={() => setFocus(true)}
          onBlur={() => setFocus(false)}
        />
      </form>
      <div class="search-matches" hidden={!isOpen}>
        <div id={id} role="listbox" aria-label={words.found} hidden={!people.length}>
          {people.map(({ path, name, details }, index) => (
            <button
              key={path}
              id={`${id}-${index}`}
              type="button"
              role="option"
              tabIndex={-1}
              aria-selected={index === active}
              onMouseDown={event => event.preventDefault()}
              onClick={() => open(path)}
            >
              <b dir="auto">{name}</b> <span class="hint">{details}</span>
            </button>
          ))}
        </div>
        <Status class="hint">{isOpen && describeResult()}</Status>
      </div>
    </search>
  );
}
