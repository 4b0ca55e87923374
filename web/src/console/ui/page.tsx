// The parts of every page: its heading, its sections, and links to its neighbours.

import type { ComponentChildren, JSX } from "preact";
import { useEffect } from "preact/hooks";
import { words } from "../text/words";

interface PageProps {
  title: string;
  subtitle?: ComponentChildren;
  /** Links and buttons beside the heading. */
  tools?: ComponentChildren;
  /** `full` has no margins, for a hall beside a panel. */
  width?: "text" | "full";
  children?: ComponentChildren;
}

export function Page({ title, subtitle, tools, width = "text", children }: PageProps): JSX.Element {
  useEffect(() => {
    document.title = `${title} · ${words.title}`;
  }, [title]);
  return (
    <div class={`page ${width}`}>
      <div class="page-head">
        <div>
          <h1>{title}</h1>
          {subtitle && <p class="hint">{subtitle}</p>}
        </div>
        {tools && <div class="acts">{tools}</div>}
      </div>
      {children}
    </div>
  );
}

export function Section({ title, tools, children }: Omit<PageProps, "subtitle" | "width">): JSX.Element {
  return (
    <section class="part" aria-label={title}>
      <div class="part-head">
        <h2>{title}</h2>
        {tools && <div class="acts">{tools}</div>}
      </div>
      {children}
    </section>
  );
}

export interface Tab {
  path: string;
  label: string;
  isCurrent: boolean;
}

export function Tabs({ label, tabs }: { label: string; tabs: Tab[] }): JSX.Element {
  return (
    <nav aria-label={label}>
      {tabs.map(tab => (
        <a key={tab.path} href={`#${tab.path}`} aria-current={tab.isCurrent ? "page" : undefined}>
          {tab.label}
        </a>
      ))}
    </nav>
  );
}

/** A state that must not be overlooked in a list. */
export const Badge = ({
  tone,
  children,
}: {
  tone?: "danger" | "amber" | "good";
  children: ComponentChildren;
}): JSX.Element => <span class={`badge ${tone ?? ""}`}>{children}</span>;

/** A name and its value in a `<dl>`. */
export const Figure = ({ name, children }: { name: string; children: ComponentChildren }): JSX.Element => (
  <div>
    <dt>{name}</dt>
    <dd>{children}</dd>
  </div>
);
