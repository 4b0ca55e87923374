// The style of the waiting room. It is a constructed sheet, which every content security policy allows.

import { FONT, THEMES, themeRules } from "../tokens";

export function createStyleSheet(): CSSStyleSheet {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(RULES);
  return sheet;
}

const DARK = `${themeRules(THEMES.dark)}; color-scheme: dark`;

const RULES = `
:host { ${themeRules(THEMES.light)}; color-scheme: light; display: block;
  color: var(--ink); background: var(--ground); font: 450 15px/22px ${FONT}; font-variant-numeric: tabular-nums; word-break: keep-all; overflow-wrap: anywhere; }
:host([hidden]) { display: none; }
:host([theme=dark]) { ${DARK}; }
@media (prefers-color-scheme: dark) { :host(:not([theme=light])) { ${DARK}; } }
*, ::before { box-sizing: border-box; }
h2, h3, p, dl, dd, ul { margin: 0; padding: 0; }
h2 { font-size: 17px; line-height: 24px; letter-spacing: -.01em; }
h3 { font-size: 15px; outline: 0; }
button { font: inherit; font-weight: 600; color: inherit; background: none; border: 1px solid var(--edge); border-radius: 10px; min-height: 44px; padding: 0 16px; cursor: pointer; }
button:hover { background: var(--soft); }
button:disabled { opacity: .55; cursor: default; }
button:focus-visible { outline: 2px solid var(--ink); outline-offset: 2px; }
button.main { min-height: 52px; border-radius: 12px; border-color: var(--earlybird-accent, var(--ink)); background: var(--earlybird-accent, var(--ink)); color: var(--earlybird-onaccent, var(--onink)); font-size: 17px; }
.room, section { display: grid; grid-template-columns: minmax(0, 1fr); gap: 8px; }
.room { gap: 24px; }
.spoken { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); }
header p, dt, span, .foot p { color: var(--ink2); font-size: 13px; line-height: 20px; }
.state h3 { font-size: 28px; line-height: 34px; letter-spacing: -.025em; text-wrap: balance; }
.state p { color: var(--ink2); }
.state .time { color: var(--ink); font-weight: 600; }
.state .clock { margin-top: 12px; padding-bottom: 10px; border-bottom: 4px solid var(--amber); }
.clock b, .position dd { color: var(--ink); font-size: 44px; line-height: 48px; letter-spacing: -.03em; }
.place { display: grid; grid-template-columns: 1fr 1fr; gap: 12px; margin-top: 12px; }
dd { font-size: 22px; line-height: 28px; font-weight: 700; letter-spacing: -.025em; }
.position { grid-column: 1 / -1; padding-bottom: 14px;
  background: linear-gradient(var(--amber), var(--amber)) no-repeat 0 100% / var(--part) 4px, linear-gradient(var(--line), var(--line)) no-repeat 0 100% / 100% 4px; }
.warning { padding: 12px 16px; border: 1px solid var(--amber); border-radius: 12px; background: color-mix(in srgb, var(--amber) 10%, var(--ground)); }
.dates button, li { display: flex; align-items: center; gap: 10px; text-align: left; }
.dates button { padding: 8px 12px; }
.dates button::before, li::before { content: ""; flex: none; width: 14px; height: 14px; }
.dates button::before { border: 1px solid var(--edge); border-radius: 50%; }
.dates [aria-pressed=true] { border-color: var(--ink); background: var(--soft); }
.dates [aria-pressed=true]::before { border: 5px solid var(--ink); }
.dates b { font-weight: 600; }
.dates span, strong { margin-left: auto; white-space: nowrap; font-weight: 450; }
li { padding: 10px 0; border-top: 1px solid var(--line); }
li::before { border-radius: 4px; background: var(--color); }
strong { font-weight: 600; }
.foot { justify-items: start; gap: 12px; }
.foot div p { color: var(--ink); font-size: 15px; }
.foot div button { margin: 8px 8px 0 0; }
@media (prefers-reduced-motion: no-preference) { .position { transition: background-size .3s; } }
`;
