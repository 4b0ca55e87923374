// The console. `frame/routes.tsx` lists its pages.

import "./ui/base.css";
import "./frame/frame.css";
import { render } from "preact";
import { FONT, THEMES, themeRules } from "../tokens";
import { App } from "./frame/app";
import { language } from "./text/language";

const sheet = new CSSStyleSheet();
sheet.replaceSync(
  `:root{${themeRules(THEMES.light)};--font:${FONT}}@media screen and (prefers-color-scheme:dark){:root{${themeRules(THEMES.dark)}}}`,
);
document.adoptedStyleSheets = [sheet];
document.documentElement.lang = language;

render(<App />, document.body);
