// Texts that a screen reader announces.

import type { ComponentChildren, JSX } from "preact";

interface Props {
  class?: string;
  children: ComponentChildren;
}

/** Interrupts the screen reader. */
export const Alert = (props: Props): JSX.Element => <p class="danger" role="alert" {...props} />;

export const Status = (props: Props): JSX.Element => <p role="status" {...props} />;
