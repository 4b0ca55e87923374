// The fields that filter a list or begin a search.

import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { TEXT_CHARS_MAX } from "../orders/search-text";

type InputProps = JSX.IntrinsicElements["input"] & { label: string };

export function FilterField({ label, onText, ...own }: InputProps & { onText: (text: string) => void }): JSX.Element {
  const read = (event: { currentTarget: HTMLInputElement }): void => onText(event.currentTarget.value);
  return <input type="search" aria-label={label} placeholder={label} onInput={read} {...(own as object)} />;
}

type FormProps = InputProps & {
  formClass: string;
  /** Replaces what is typed when it changes. */
  text?: string;
  onFind: (text: string) => void;
};

export function SearchForm({ formClass, label, text = "", onFind, children, ...own }: FormProps): JSX.Element {
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    if (field.current) field.current.value = text;
  }, [text]);
  const submit = (event: Event): void => {
    event.preventDefault();
    onFind(field.current?.value.trim() ?? "");
  };
  return (
    <form class={formClass} onSubmit={submit}>
      <input
        ref={field}
        aria-label={label}
        placeholder={label}
        maxLength={TEXT_CHARS_MAX}
        autocomplete="off"
        {...(own as object)}
      />
      {children}
    </form>
  );
}
