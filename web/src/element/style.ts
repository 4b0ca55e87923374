// The style of the element. It is a constructed sheet, which every content security policy allows.

import { FONT, THEMES, themeRules } from "../tokens";

let sheet: CSSStyleSheet | undefined;

/** Creates the sheet on first use, because server-side rendering has no `CSSStyleSheet`. All elements share it. */
export function getStyleSheet(): CSSStyleSheet {
  if (!sheet) {
    sheet = new CSSStyleSheet();
    sheet.replaceSync(RULES);
  }
  return sheet;
}

const RULES = `
:host { ${themeRules(THEMES.light)}; color-scheme: light; display: block; height: 640px; container-type: inline-size;
  color: var(--ink); background: var(--ground); font: 450 15px/22px ${FONT}; font-variant-numeric: tabular-nums; word-break: keep-all; }
:host([hidden]) { display: none; }
:host([data-theme=dark]) { ${themeRules(THEMES.dark)}; color-scheme: dark; }
*, ::before, ::after { box-sizing: border-box; }
h2, h3, p, dl, dd, ul { margin: 0; padding: 0; }
ul { list-style: none; }
button { font: inherit; color: inherit; letter-spacing: inherit; background: none; border: 1px solid var(--edge); border-radius: 10px; height: 40px; padding: 0 16px; font-weight: 600; white-space: nowrap; cursor: pointer; }
button:hover { background: var(--soft); }
button[aria-disabled=true], button:disabled { opacity: .55; cursor: default; }
button.link { border: 0; padding: 0; height: 24px; background: none; font-size: 13px; text-decoration: underline; text-decoration-color: var(--edge); text-underline-offset: 3px; }
button.quiet { border-color: transparent; color: var(--ink2); width: 100%; margin-top: 4px; }
button.main { display: block; width: 100%; height: 52px; border-radius: 12px; border-color: var(--earlybird-accent, var(--ink)); background: var(--earlybird-accent, var(--ink)); color: var(--earlybird-onaccent, var(--onink)); font-size: 17px; }
:focus-visible { outline: 2px solid var(--ink); outline-offset: 2px; }
.frame { display: grid; grid-template: 56px minmax(0, 1fr) / minmax(0, 1fr) 392px; height: 100%; }
.bar { grid-area: 1 / 1; display: flex; align-items: center; gap: 12px; padding: 0 24px; border-bottom: 1px solid var(--line); font-size: 14px; color: var(--ink2); white-space: nowrap; overflow: hidden; }
.bar > b, .bar > span { overflow: hidden; text-overflow: ellipsis; }
.bar b { color: var(--ink); font-weight: 700; }
.bar button { flex: none; height: 32px; border: 0; padding: 0 8px; margin-left: -8px; color: var(--ink); }
.keys { display: flex; gap: 20px; margin: 0 8px 0 auto; font-size: 13px; }
.keys li { display: flex; align-items: center; gap: 7px; }
.keys li::before { content: ""; width: 13px; height: 13px; border-radius: 4px; }
.keys .yours::before { background: var(--ink); }
.keys .held::before { border: 1.5px solid var(--taken); }
.keys .sold::before { width: 5px; height: 5px; margin: 4px; border-radius: 50%; background: var(--taken); }
.keys .position::before { content: "#"; border: 1px solid var(--ink); color: var(--ink); font-size: 9px; line-height: 11px; font-weight: 700; text-align: center; }
.bar .switch { margin: 0 -8px 0 0; }
.map { grid-area: 2 / 1; position: relative; overflow: hidden; }
.surface:focus-visible { outline-offset: -2px; }
.side { grid-area: 1 / 2 / 3 / 3; display: flex; flex-direction: column; border-left: 1px solid var(--line); background: var(--panel); }
.panel { flex: 1; min-height: 0; padding: 28px; overflow: auto; display: flex; flex-direction: column; gap: 24px; }
.zoom { position: absolute; right: 20px; bottom: 20px; display: grid; border: 1px solid var(--line); border-radius: 10px; background: var(--panel); overflow: hidden; }
.zoom button { width: 40px; padding: 0; border: 0; border-radius: 0; font-size: 20px; font-weight: 450; color: var(--ink2); }
.zoom button + button { border-top: 1px solid var(--line); }
.zoom button:focus-visible { outline-offset: -2px; }
.overview { position: absolute; left: 20px; bottom: 20px; border: 1px solid var(--line); border-radius: 10px; background: var(--ground); overflow: hidden; cursor: pointer; touch-action: none; }
.overview canvas { display: block; width: 148px; }
.overview i { will-change: transform; transform-origin: 0 0; position: absolute; left: 0; top: 0; border: 2px solid var(--ink); border-radius: 3px; }
.tip { position: absolute; left: 0; top: 0; pointer-events: none; white-space: nowrap; padding: 9px 12px 10px; border-radius: 10px; background: var(--ink); color: var(--onink); font-size: 13px; line-height: 18px; }
.tip b { display: block; font-size: 15px; line-height: 20px; font-weight: 650; }
.message { position: absolute; inset: 0; display: grid; place-content: center; padding: 24px; text-align: center; color: var(--ink2); }
.spoken { position: absolute; width: 1px; height: 1px; margin: -1px; overflow: hidden; clip-path: inset(50%); }

header h2 { font-size: 34px; line-height: 38px; font-weight: 750; letter-spacing: -.025em; overflow-wrap: anywhere; }
header p { color: var(--ink2); margin-top: 12px; }
header .place { margin-top: 0; }
header.small h2 { font-size: 17px; line-height: 24px; letter-spacing: -.01em; }
header.small p { margin: 0; font-size: 13px; line-height: 20px; }
h3 { font-size: 15px; line-height: 22px; font-weight: 700; }
section > p { color: var(--ink2); font-size: 13px; line-height: 20px; }
.prices { margin: 0 -12px; }
.price { display: grid; grid-template-columns: 14px auto 1fr auto; column-gap: 10px; align-items: center; width: 100%; height: auto; padding: 11px 12px 10px; border: 0; text-align: left; font-weight: 450; }
.price[aria-pressed=true] { background: var(--soft); }
.price b { font-weight: 700; }
.price span { color: var(--ink2); font-size: 13px; }
.price strong { font-weight: 600; }
.chip { width: 14px; height: 14px; border-radius: 4px; background: var(--color); }
.price .gauge { grid-column: 2 / -1; margin-top: 8px; }
.price .gauge, .clock .gauge { display: block; height: 4px; border-radius: 2px; background: linear-gradient(var(--color), var(--color)) no-repeat 0 / var(--part) 100% var(--line); }
.fee { margin-top: -12px; color: var(--ink2); font-size: 13px; line-height: 20px; }
.best { display: flex; gap: 8px; }
.concessions { margin: 4px 0; color: var(--ink2); font-size: 13px; line-height: 20px; }
.best > button.main { position: static; height: 44px; font-size: inherit; }
.best > button { flex: 1; min-width: 0; padding: 0 8px; white-space: normal; line-height: 18px; }
.party { display: flex; align-items: center; border: 1px solid var(--edge); border-radius: 10px; }
.party button { border: 0; height: 38px; width: 34px; padding: 0; color: var(--ink2); }
.party b { min-width: 18px; text-align: center; font-weight: 650; }
.standing { display: grid; grid-template-columns: minmax(0, 1fr); gap: 8px; }
.standing .head, .quantity { display: flex; justify-content: space-between; align-items: center; gap: 16px; }
.standing .price b { white-space: normal; }
.quantity .sum { display: grid; padding: 4px 0; font-size: 13px; text-align: right; }
.quantity .sum b { white-space: nowrap; }
.companions, .picked { color: var(--ink2); font-size: 13px; line-height: 20px; }
.companions, .companions button { margin-top: 8px; }
.companions button { color: var(--ink); }

.clock { --color: var(--amber); display: flex; flex-wrap: wrap; align-items: baseline; gap: 0 8px; color: var(--ink2); }
.clock b { color: var(--ink); font-size: 44px; line-height: 48px; font-weight: 700; letter-spacing: -.03em; }
.clock button { margin-left: auto; color: var(--ink); }
.clock .gauge { width: 100%; margin-top: 10px; }
.tickets { display: grid; gap: 8px; }
.clock + .tickets { margin-top: 24px; }
.ticket { position: relative; display: grid; grid-template-columns: minmax(0, 1fr) minmax(108px, max-content); border-radius: 12px; background: linear-gradient(var(--color), var(--color)) no-repeat 0 / 6px 100% var(--soft); overflow: hidden; }
.ticket dl { display: grid; grid-template-columns: 2.4fr 1fr 1fr; gap: 8px; padding: 11px 8px 12px 20px; min-width: 0; }
.ticket .entry { grid-template-columns: minmax(0, 1fr) auto; }
.ticket dt, .ticket span { display: block; font-size: 12px; line-height: 16px; color: var(--ink2); }
/* The price says how wide it is, and the category wraps. */
.ticket p span { width: 0; min-width: 100%; white-space: normal; }
.ticket dd { font-size: 17px; line-height: 26px; font-weight: 700; letter-spacing: -.02em; overflow-wrap: anywhere; }
.ticket p { padding: 11px 14px 12px; text-align: right; white-space: nowrap; border-left: 1.5px dashed color-mix(in srgb, var(--ink) 18%, transparent); }
.ticket p b { line-height: 26px; font-weight: 650; }
.ticket .seat-note { grid-column: 1 / -1; padding: 0 14px 8px 20px; font-size: 13px; line-height: 18px; }
.tip .seat-note { width: max-content; max-width: 260px; white-space: normal; font-weight: 600; }
.seat-note { overflow-wrap: anywhere; }
.ticket .remove { position: absolute; right: 4px; top: 4px; width: 24px; height: 24px; padding: 0; border: 0; color: var(--ink2); }
.ticket.removable p { padding-right: 30px; }
.ticket.gone dd, .ticket.gone b { text-decoration: line-through; color: var(--ink2); }
.sum { display: flex; justify-content: space-between; align-items: baseline; padding: 16px 0; font-size: 15px; color: var(--ink); }
.sum b { font-size: 22px; line-height: 28px; letter-spacing: -.02em; }
.notice, .offer { border: 1px solid var(--edge); border-radius: 14px; padding: 16px; }
.notice button { margin: 12px 8px 0 0; }
.notice [data-do=replace] { position: static; height: auto; min-height: 44px; white-space: normal; }
.notice .tickets { margin: 12px 0; }
.offer, .sale { border-color: var(--amber); background: color-mix(in srgb, var(--amber) 10%, var(--panel)); }
.offer .clock { margin-top: 12px; }
.offer .ticket { background-color: var(--panel); }
.offer .main { margin-top: 16px; }
.waiting li { display: flex; justify-content: space-between; gap: 12px; padding: 8px 0; border-bottom: 1px solid var(--line); }
.waiting small { display: block; font-size: 13px; color: var(--ink2); }
.bought h3 { margin-bottom: 8px; }
.foot { margin-top: auto; color: var(--ink2); font-size: 13px; }

.list { grid-area: 2 / 1; overflow: auto; padding: 24px; }
.list select { font: inherit; font-weight: 600; color: inherit; background: var(--panel); height: 40px; border: 1px solid var(--edge); border-radius: 10px; padding: 0 12px; max-width: 100%; }
.list li { display: flex; gap: 16px; padding: 10px 0; border-bottom: 1px solid var(--line); }
.list p { width: 132px; flex: none; }
.list b, .list small { display: block; }
.list div { display: flex; flex-wrap: wrap; gap: 6px; }
.list li button { min-width: 32px; height: 32px; padding: 0 6px; }
.list .taken { border-style: dashed; color: var(--ink2); font-weight: 450; }
.list [aria-pressed=true] { background: var(--ink); color: var(--onink); border-color: var(--ink); }
.list small { font-size: 12px; line-height: 16px; color: var(--ink2); }

@container (max-width: 1180px) {
  .frame { grid-template-rows: 72px minmax(0, 1fr); }
  .bar { position: relative; padding-bottom: 20px; }
  .keys { position: absolute; bottom: 6px; gap: 12px; margin: 0; font-size: 12px; line-height: 16px; }
  .keys li { gap: 5px; }
  .bar .switch { margin-left: auto; }
}
@container (max-width: 760px) {
  /* The map and the panel grow alike until the panel fits, so the map has at least half of their room. */
  .frame { grid-template: auto 64px minmax(0, 100%) minmax(0, max-content) / minmax(0, 1fr); }
  .side { display: contents; }
  ::slotted([slot=head]) { grid-area: 1 / 1; }
  .bar { grid-area: 2 / 1; padding: 0 16px 20px; }
  .map, .list { grid-area: 3 / 1; }
  .panel { grid-area: 4 / 1; background: var(--panel); max-height: 420px; padding: 16px; gap: 12px; border: 0; border-top: 1px solid var(--line); border-radius: 20px 20px 0 0; }
  .zoom, .overview, .foot { display: none; }
  button, .party button, .best > button { height: 44px; }
  .bar button, button.link { height: 32px; }
  header h2, header.small h2 { font-size: 15px; line-height: 20px; letter-spacing: -.01em; }
  header p, header.small p { font-size: 12px; line-height: 16px; margin: 0; }
  header .place { display: none; }
  .standing { gap: 4px; }
  .prices { margin: 0; display: flex; flex-wrap: wrap; gap: 6px; }
  .fee { margin-top: -6px; }
  .price b { font-size: 14px; white-space: normal; }
  .price { outline-offset: -2px; flex: 1 1 76px; width: auto; grid-template-columns: 12px 1fr; column-gap: 6px; padding: 9px 2px 9px 8px; background: var(--soft); height: auto; }
  .price[aria-pressed=true] { box-shadow: inset 0 0 0 2px var(--ink); }
  .price span, .price strong { grid-column: 1 / -1; font-size: 12px; line-height: 18px; }
  .price strong { grid-row: 2; letter-spacing: -.02em; }
  .price .gauge { display: none; }
  .chip { width: 12px; height: 12px; }
  .clock b { font-size: 28px; line-height: 32px; }
  .clock .gauge { margin-top: 6px; }
  .clock + .tickets { margin-top: 12px; }
  .hold .ticket :is(dl, p) { padding-block: 3px; }
  .hold .ticket :is(dd, p b) { line-height: 20px; }
  .sum { padding: 8px 0; }
  .main { position: sticky; bottom: -8px; }
  .panel > .best { position: sticky; bottom: -16px; margin: -8px 0 -16px; padding: 8px 0; background: var(--panel); }
  .price { scroll-margin-bottom: 60px; }
}
@container (min-width: 1900px) { .frame { grid-template-columns: minmax(0, 1fr) 480px; } .side, .bar { zoom: 1.2; } }
@media (prefers-reduced-motion: no-preference) { .clock .gauge, .price .gauge { transition: background-size .3s; } }
`;
