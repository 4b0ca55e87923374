// Moves the focus through a sale, so that it needs only the keyboard.

import type { RefObject } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

/** Focuses the first field of a step when the step is ready, unless the person is typing elsewhere. */
export function useFirstFocus(
  isReady: boolean = true,
  first: string = "select, input:not([type=checkbox])",
): RefObject<HTMLDivElement> {
  const root = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const active = document.activeElement;
    if (!isReady || (active?.matches("input") && !active.closest(".counter"))) return;
    // On a touch screen, a focused field would cover the hall with a keyboard.
    const control = root.current?.querySelector<HTMLElement>(matchMedia("(pointer: coarse)").matches ? "h2" : first);
    control?.focus();
    if (control instanceof HTMLInputElement) control.select();
  }, [isReady]);
  return root;
}

/** The main button of the step. */
export const focusMain = (): void => document.querySelector<HTMLElement>(".counter button.main")?.focus();

/** A key handler that does this in place of sending the form. */
export const onEnter =
  (act: () => void) =>
  (event: KeyboardEvent): void => {
    if (event.key !== "Enter" || event.isComposing || !(event.target as Element).matches("input, select")) return;
    event.preventDefault();
    event.stopPropagation();
    act();
  };

/** A key that is held down must not run through the steps of a sale. */
export function ignoreHeldEnter(event: KeyboardEvent): void {
  if (event.key === "Enter" && event.repeat) event.preventDefault();
}
