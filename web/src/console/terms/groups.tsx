// The parts of the long form.

import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import "./terms.css";

interface Props {
  title: string;
  hint?: string;
  children: ComponentChildren;
}

export const Group = ({ title, hint, children }: Props): JSX.Element => (
  <fieldset class="terms-group">
    <legend>{title}</legend>
    {hint && <p class="hint">{hint}</p>}
    {children}
  </fieldset>
);

/** For rare terms. It begins open if it `isUsed`. */
export function Fold({ title, hint, isUsed = false, children }: Props & { isUsed?: boolean }): JSX.Element {
  const [isOpen, setOpen] = useState(isUsed);
  return (
    <details class="terms-fold" aria-label={title} open={isOpen} onToggle={event => setOpen(event.currentTarget.open)}>
      <summary>{title}</summary>
      <div class="stack">
        {hint && <p class="hint">{hint}</p>}
        {children}
      </div>
    </details>
  );
}
