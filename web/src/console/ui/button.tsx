import type { JSX } from "preact";

export type ButtonKind = "plain" | "main" | "danger" | "main danger" | "quiet" | "close";

type Props = Omit<JSX.IntrinsicElements["button"], "onClick" | "class"> & { kind?: ButtonKind; onPress?: () => void };

/** A button that calls no node; `Action` does that. It ignores the second half of a double click, which may land on a new button. */
export function Button({ kind, onPress, ...own }: Props): JSX.Element {
  const press = (event: MouseEvent): void => (event.detail > 1 ? event.preventDefault() : onPress?.());
  return <button type="button" {...own} class={kind} onClick={press} />;
}

export const CloseButton = (props: Props): JSX.Element => (
  <Button kind="close" {...props}>
    ×
  </Button>
);

export const LinkButton = (props: { href: string; children: string }): JSX.Element => <a class="button" {...props} />;
