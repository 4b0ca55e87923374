// The fields of a form. Each shows its error beside it.

import type { ComponentChildren, JSX } from "preact";
import { useContext, useId, useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../text/words";
import { Button, CloseButton } from "./button";
import { FieldErrorContext } from "./field-errors";
import type { Form, NameOf, RowOf } from "./form";

interface Props<Values, Type> {
  form: Form<Values>;
  name: NameOf<Values, Type>;
  label: string;
  hint?: string;
  /** The node's refusals that belong to this field, with spaces between: reasons, and paths in the request, such as `CODE_EXISTS campaign.code`. */
  refusals?: string;
}

type Own<Tag extends keyof JSX.IntrinsicElements> = Omit<JSX.IntrinsicElements[Tag], "form" | "name" | "label">;

interface FrameProps {
  path: string;
  label: string;
  hint?: string;
  refusals?: string;
  class?: string;
  /** Gets the attributes of the control. */
  children: (attributes: Record<string, string | boolean | undefined>) => ComponentChildren;
}

/** The label, hint and error around a control. */
export function FieldFrame({ path, label, hint, refusals, class: kind = "", children }: FrameProps): JSX.Element {
  const id = useId();
  const error = useContext(FieldErrorContext)[path];
  const described = [error && `${id}-error`, hint && `${id}-hint`].filter(Boolean).join(" ") || undefined;
  return (
    <div class={`field ${kind}`}>
      <label for={id}>{label}</label>
      {children({
        id,
        name: path,
        "data-path": path,
        "data-refusals": refusals,
        "aria-invalid": !!error,
        "aria-describedby": described,
      })}
      {error && (
        <p id={`${id}-error`} class="danger" role="alert">
          {error}
        </p>
      )}
      {hint && (
        <p id={`${id}-hint`} class="hint">
          {hint}
        </p>
      )}
    </div>
  );
}

type ControlProps<Values> = Props<Values, string> & {
  Tag: "input" | "select" | "textarea";
  frame?: string;
  children?: ComponentChildren;
};

/** A control in its frame. It shows and stores the form's value, and gets all further properties as attributes. */
function Control<Values>({ Tag, frame, form, name, label, hint, refusals, ...own }: ControlProps<Values>): JSX.Element {
  const store = (event: { currentTarget: { value: string } }): void => form.put(name, event.currentTarget.value);
  const bound = { value: String(form.values[name] ?? ""), [Tag === "select" ? "onChange" : "onInput"]: store };
  return (
    <FieldFrame path={form.pathOf(name)} class={frame} {...{ label, hint, refusals }}>
      {attributes => <Tag {...attributes} {...own} {...bound} />}
    </FieldFrame>
  );
}

type InputProps<Values> = Props<Values, string> & Own<"input">;

export function Field<Values>(props: InputProps<Values>): JSX.Element {
  return <Control Tag="input" autocomplete="off" {...props} />;
}

/** For a name, a reason or a reference, which the API limits to 200 characters. */
export function LineField<Values>(props: InputProps<Values>): JSX.Element {
  return <Field maxLength={200} {...props} />;
}

/** For an amount, a percentage or a span of time. */
export function DecimalField<Values>(props: InputProps<Values>): JSX.Element {
  return <Field inputMode="decimal" {...props} />;
}

export function EmailField<Values>(props: InputProps<Values>): JSX.Element {
  return <Field inputMode="email" maxLength={254} refusals="email" {...props} />;
}

/** `Form.time` reads it. */
export function TimeField<Values>(props: InputProps<Values>): JSX.Element {
  return <Field type="datetime-local" min="1970-01-02T00:00" max="2199-12-31T23:59" {...props} />;
}

export function TextArea<Values>(props: Props<Values, string> & Own<"textarea">): JSX.Element {
  return <Control Tag="textarea" frame="whole" rows={4} {...props} />;
}

export type Option = [value: string, label: string];

export const Options = ({ options }: { options: Option[] }): JSX.Element[] =>
  options.map(([value, text]) => (
    <option key={value} value={value}>
      {text}
    </option>
  ));

type ChoiceProps<Values> = Props<Values, string> & Own<"select"> & { options: Option[] };

export function Choice<Values>({ options, ...props }: ChoiceProps<Values>): JSX.Element {
  return (
    <Control Tag="select" {...props}>
      <Options options={options} />
    </Control>
  );
}

export function Tick<Values>({
  form,
  name,
  label,
  hint,
  refusals,
  disabled,
}: Props<Values, boolean> & { disabled?: boolean }): JSX.Element {
  return (
    <FieldFrame path={form.pathOf(name)} class="tick" {...{ label, hint, refusals }}>
      {attributes => (
        <input
          type="checkbox"
          {...attributes}
          disabled={disabled}
          checked={!!form.values[name]}
          onChange={event => form.put(name, event.currentTarget.checked)}
        />
      )}
    </FieldFrame>
  );
}

interface RowsProps<Values, Name extends NameOf<Values, object[]>> {
  form: Form<Values>;
  name: Name;
  addLabel: string;
  /** The values of a new row. */
  blank: RowOf<Values[Name]>;
  children: (row: Form<RowOf<Values[Name]>>, index: number) => ComponentChildren;
}

/** Rows of fields that can be added and removed. */
export function Rows<Values, Name extends NameOf<Values, object[]>>({
  form,
  name,
  addLabel,
  blank,
  children,
}: RowsProps<Values, Name>): JSX.Element {
  const element = useRef<HTMLDivElement>(null);
  const rows = form.values[name] as object[];
  const focusNewRow = useRef(false);
  const add = (): void => {
    focusNewRow.current = true;
    form.put(name, [...rows, blank]);
  };
  const remove = (index: number): void => {
    form.put(name, rows.toSpliced(index, 1));
    element.current?.querySelector<HTMLElement>(":scope > button")?.focus();
  };
  useLayoutEffect(() => {
    if (focusNewRow.current)
      element.current?.querySelector<HTMLElement>(":scope > .row:last-of-type [data-path]")?.focus();
    focusNewRow.current = false;
  });
  return (
    <div class="repeated" data-rows={name} ref={element}>
      {form.rows(name).map((row, index) => (
        <div class="row" key={index}>
          <div class="fields">{children(row, index)}</div>
          <CloseButton aria-label={words.removeRow} onPress={() => remove(index)} />
        </div>
      ))}
      <Button onPress={add}>{addLabel}</Button>
    </div>
  );
}
