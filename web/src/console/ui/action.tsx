// Every change goes through `Action`. It owns the busy state, the confirmation, the request id and the errors.

import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { createUuid, sleep } from "../../element/api";
import { type Problem, readProblem } from "../api/problem";
import { refreshReads } from "../api/queries";
import { readToken } from "../api/token";
import { words } from "../text/words";
import { Button, type ButtonKind } from "./button";
import { FieldErrorContext, type FieldErrors, findInvalid, focusError, placeRefusal } from "./field-errors";
import type { Draft } from "./form";
import { Alert } from "./notices";

const ATTEMPTS_MAX = 4;
const BACKOFF_MS = 250;
/** A slow read does not keep a finished action busy. */
const REFRESH_MS_MAX = 2_000;

export interface ActionProps<Plan, Result> {
  label: string;
  /** For one of several buttons with the same label, such as "Remove Kim". It begins with the label. */
  ariaLabel?: string;
  kind?: ButtonKind;
  /** The fields. With them the action is a `<form>`, so it cannot stand in another one. */
  children?: ComponentChildren;
  /** The state of the fields. Success resets it. */
  form?: Draft;
  /** Hides the fields behind a button with this label, which is also their heading. */
  opener?: string;
  /** Reads and validates before the confirmation, and changes nothing. */
  review?: () => Plan | Promise<Plan>;
  /** Asks before `run`. A function that returns null skips the question. */
  confirm?: string | ((plan: Plan) => ComponentChildren);
  /** The default is `label`. */
  confirmLabel?: string | ((plan: Plan) => string);
  /** After an unknown outcome it is called again with the same id, so each of its steps must be safe to repeat. */
  run: (requestId: string, plan: Plan) => Promise<Result>;
  /** What is shown after success. */
  done?: string | ((result: Result) => ComponentChildren);
  /** Called after success, when the page's reads are fresh. */
  onDone?: (result: Result) => void;
  /** It changes nothing, as a download, so the form and the reads stay. */
  isRead?: boolean;
  disabled?: boolean;
  /** Further buttons beside the main one. */
  extra?: ComponentChildren;
  /** Stands below the buttons while `run` is under way. */
  progress?: ComponentChildren;
}

type Step =
  | { is: "idle"; message?: string; errors?: FieldErrors; result?: ComponentChildren }
  | { is: "busy" }
  | { is: "asking"; question: ComponentChildren; answer: string; proceed: () => void }
  | { is: "unknown"; message: string; proceed: () => void };

export function Action<Plan = undefined, Result = unknown>(props: ActionProps<Plan, Result>): JSX.Element {
  const { label, ariaLabel, kind, children, form, opener, confirmLabel, disabled, extra } = props;
  const root = useRef<HTMLDivElement>(null);
  const [step, setStep] = useState<Step>({ is: "idle" });
  const [isOpen, setOpen] = useState(form?.isChanged ?? false);
  /** State reaches the buttons only with the next render, and a second press may come before it. */
  const isBusy = useRef(false);
  const wantsFocus = useRef(false);

  const show = (next: Step): void => {
    isBusy.current = next.is === "busy";
    wantsFocus.current = next.is !== "busy";
    setStep(next);
  };

  const refuse = (error: unknown, problem: Problem): void =>
    show({ is: "idle", ...placeRefusal(root.current, error, problem) });

  async function finish(result: Result): Promise<void> {
    if (!props.isRead) {
      form?.forget();
      await Promise.race([refreshReads(), sleep(REFRESH_MS_MAX)]);
      form?.reset();
      setOpen(false);
    }
    show({ is: "idle", result: typeof props.done === "function" ? props.done(result) : props.done });
    props.onDone?.(result);
  }

  async function send(plan: Plan, requestId: string): Promise<void> {
    if (isBusy.current) return;
    show({ is: "busy" });
    form?.keepRequestId(requestId);
    const token = readToken();
    for (let attempt = 1; ; attempt++) {
      try {
        return await finish(await props.run(requestId, plan));
      } catch (error) {
        const problem = readProblem(error);
        if (!problem.isUnknown) {
          form?.keepRequestId(undefined);
          // A refusal often means that the page is behind.
          if (problem.reason) void refreshReads();
          return refuse(error, problem);
        }
        if (props.isRead) return refuse(error, problem);
        const message = readToken() === token ? words.unknown : words.interrupted;
        if (attempt === ATTEMPTS_MAX || readToken() !== token)
          return show({ is: "unknown", message, proceed: () => void send(plan, requestId) });
        await sleep(BACKOFF_MS * 2 ** attempt * Math.random());
      }
    }
  }

  async function begin(): Promise<void> {
    if (isBusy.current || step.is !== "idle" || disabled || !root.current) return;
    const errors = findInvalid(root.current);
    if (Object.keys(errors).length) return show({ is: "idle", errors });
    show({ is: "busy" });
    try {
      const plan = (await props.review?.()) as Plan;
      const question =
        typeof props.confirm === "function" ? props.confirm(plan) : props.confirm && <p>{props.confirm}</p>;
      const proceed = (): void => void send(plan, form?.readRequestId() ?? createUuid());
      isBusy.current = false;
      const answer = typeof confirmLabel === "function" ? confirmLabel(plan) : label;
      if (question) show({ is: "asking", question, answer, proceed });
      else proceed();
    } catch (error) {
      refuse(error, readProblem(error));
    }
  }

  // The pressed control may be gone or disabled, and keyboard users need a new focus.
  useLayoutEffect(() => {
    const element = root.current;
    if (!wantsFocus.current || !element) return;
    wantsFocus.current = false;
    if (step.is === "idle" && step.errors) return focusError(element, step.errors);
    const active = document.activeElement;
    if (active !== document.body && !element.contains(active)) return;
    const first = isOpen && step.is === "idle" && !step.message && element.querySelector<HTMLElement>("[data-path]");
    (first || [...element.querySelectorAll<HTMLElement>("[data-focus]")].at(-1))?.focus();
  });

  const toggle = (): void => {
    if (isOpen) form?.reset();
    setOpen(!isOpen);
    show({ is: "idle" });
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    void begin();
  };

  const clearError = ({ type, target }: Event): void => {
    // A render between the two events of a tick or a choice would undo it.
    if (type === "input" && (target as HTMLElement).matches("select, [type=checkbox]")) return;
    const path = (target as HTMLElement).dataset.path ?? "";
    if (step.is === "idle" && step.errors?.[path]) setStep({ ...step, errors: { ...step.errors, [path]: undefined } });
  };

  const hasFields = children !== undefined;
  const controls = (
    <>
      {step.is === "idle" && step.message && <Alert>{step.message}</Alert>}
      {step.is === "asking" && (
        <div class="asked">
          {step.question}
          <div class="acts">
            <Button kind={kind?.includes("danger") ? "main danger" : "main"} onPress={step.proceed}>
              {typeof confirmLabel === "string" ? confirmLabel : step.answer}
            </Button>
            <Button data-focus onPress={() => show({ is: "idle" })}>
              {words.back}
            </Button>
          </div>
        </div>
      )}
      {step.is === "unknown" && (
        <div class="asked">
          <Alert>{step.message}</Alert>
          <div class="acts">
            <Button kind="main" data-focus onPress={step.proceed}>
              {words.retry}
            </Button>
          </div>
        </div>
      )}
      {(step.is === "idle" || step.is === "busy") && (
        <div class="acts">
          <Button
            type={hasFields ? "submit" : "button"}
            kind={kind ?? (hasFields ? "main" : undefined)}
            aria-label={ariaLabel}
            aria-disabled={step.is === "busy"}
            disabled={disabled}
            data-focus
            onPress={hasFields ? undefined : begin}
          >
            {label}
          </Button>
          {extra}
          {opener && (
            <Button disabled={step.is === "busy"} onPress={toggle}>
              {words.back}
            </Button>
          )}
        </div>
      )}
    </>
  );

  const isClosed = !!opener && !isOpen;
  const isWide =
    (hasFields && !isClosed) ||
    !!props.progress ||
    step.is === "asking" ||
    step.is === "unknown" ||
    (step.is === "idle" && !!(step.message || step.result));
  return (
    <div class={isWide ? "action wide" : "action"} ref={root} aria-busy={step.is === "busy"}>
      {isClosed && (
        <Button
          kind={kind === "danger" || kind === "quiet" ? kind : undefined}
          aria-label={ariaLabel}
          disabled={disabled}
          data-focus
          onPress={toggle}
        >
          {opener}
        </Button>
      )}
      {!isClosed && hasFields && (
        <form
          class={opener && "panel"}
          aria-label={opener}
          noValidate
          onSubmit={submit}
          onInput={clearError}
          onChange={clearError}
        >
          {opener && <p class="caption">{opener}</p>}
          <FieldErrorContext.Provider value={(step.is === "idle" && step.errors) || {}}>
            <fieldset disabled={step.is !== "idle"}>{children}</fieldset>
          </FieldErrorContext.Provider>
          {controls}
        </form>
      )}
      {!isClosed && !hasFields && controls}
      {step.is === "busy" && props.progress}
      {step.is === "idle" && step.result && (
        <div class="result" role="status">
          {step.result}
        </div>
      )}
    </div>
  );
}
