// The console of operators: all sales, and one as it happens.
//
//   #/                        sales.ts        today, and all performances
//   #/cash-up                 cash-up.ts      the takings of a period
//   #/ballots                 ballots.ts      ballots and their figures
//   #/staff                   staff.ts        accounts and keys
//   #/activity                activity.ts     long work, and what was done by hand
//   #/nodes                   nodes.ts        who sells what, and how it is moved
//   #/new-hall, #/new-show    new-hall.ts, new-show.ts
//   #/performances/carmen     show.ts         its hall and its numbers
//   #/performances/carmen/box-office    box-office.ts    its counter
//   #/performances/carmen/door          door.ts          its check-in
//   #/performances/carmen/settlement    settlement.ts    its settlement sheet, or that of #/shows/carmen
//   #/waitingRooms            room-list.ts    the waiting rooms
//   #/waitingRooms/tour       room.ts         its queue and its controls

import { FONT, THEMES, themeRules } from "../tokens";
import { send } from "../element/api";
import { h, update } from "../element/dom";
import { openActivity } from "./activity";
import { connectConsole, TOKEN_KEY } from "./api";
import { openBoxOffice } from "./box-office";
import { caller, readCaller } from "./caller";
import { openCashUp } from "./cash-up";
import { openDoor } from "./door";
import { explainFailure, language, officeWords, setTimeZone, words } from "./format";
import { openNewHall } from "./new-hall";
import { openNewShow } from "./new-show";
import { openNodes } from "./nodes";
import { openRoom } from "./room";
import { openRooms } from "./room-list";
import { describeMenu, openSales } from "./sales";
import { openSettlement } from "./settlement";
import { openShow } from "./show";
import { createSignIn } from "./sign-in";
import { openBallots } from "./ballots";
import { openStaff } from "./staff";

const sheet = new CSSStyleSheet();
sheet.replaceSync(`:root{${themeRules(THEMES.light)};--font:${FONT}}@media screen and (prefers-color-scheme:dark){:root{${themeRules(THEMES.dark)}}}`);
document.adoptedStyleSheets = [sheet];
document.documentElement.lang = language;
document.title = words.title;

const page = { head: document.querySelector("header")!, main: document.querySelector("main")! };
const api = connectConsole(askForToken);
let stop = new AbortController();
/** The token that `caller` was read for; undefined before the first read. */
let knownToken: string | null | undefined;

/** `name` is the first group of the route's pattern. */
type Opener = (name: string, signal: AbortSignal, query: URLSearchParams) => unknown;

/** The first route counts that matches and that the caller may use. */
const ROUTES: [pattern: RegExp, right: "isCashier" | "isAdmin" | "isOperator", layout: string, open: Opener][] = [
  [/^(performances\/[^/]+)$/, "isAdmin", "show", (name, signal) => openShow(api, name, page, signal)],
  [/^(performances\/[^/]+)(?:\/box-office)?$/, "isCashier", "show", (name, signal, query) => openBoxOffice(api, name, page, signal, query.get("order") ?? "")],
  [/^(performances\/[^/]+)\/door$/, "isCashier", "entrance", (name, signal) => openDoor(api, name, page, signal)],
  [/^((?:performances|shows)\/[^/]+)\/settlement$/, "isAdmin", "sales", (name, signal) => openSettlement(api, name, page, signal)],
  [/^(waitingRooms\/.+)$/, "isAdmin", "room", (name, signal) => openRoom(api, name, page, signal)],
  [/^waitingRooms$/, "isAdmin", "sales", (_, signal) => openRooms(api, page, signal)],
  [/^cash-up$/, "isCashier", "sales", (_, signal) => openCashUp(api, page, signal)],
  [/^ballots$/, "isAdmin", "sales", () => openBallots(api, page)],
  [/^staff$/, "isAdmin", "sales", () => openStaff(api, page)],
  [/^new-hall$/, "isAdmin", "show", (_, signal) => openNewHall(api, page, signal)],
  [/^new-show$/, "isAdmin", "sales", (_, signal, query) => openNewShow(api, query.get("hall") ?? "", page, signal)],
  [/^activity$/, "isOperator", "sales", (_, signal) => openActivity(api, page, signal)],
  [/^nodes$/, "isOperator", "nodes", (_, signal) => openNodes(api, page, signal)],
  [/^$/, "isCashier", "sales", (_, signal) => openSales(api, page, signal)],
];

function clear(layout: string): AbortSignal {
  stop.abort();
  stop = new AbortController();
  setTimeZone("");
  update(page.head, []);
  update(page.main, []);
  page.main.className = layout;
  return stop.signal;
}

/** The node wants to know who this is. */
function askForToken(): void {
  // Requests of the last page may still be retried.
  if (page.main.className === "sign-in") return;
  const notice = sessionStorage.getItem(TOKEN_KEY) ? officeWords.signedOut : "";
  sessionStorage.removeItem(TOKEN_KEY);
  knownToken = undefined;
  clear("sign-in");
  update(page.main, [createSignIn(api, notice, token => {
    sessionStorage.setItem(TOKEN_KEY, token);
    void open();
  })]);
}

async function open(): Promise<void> {
  const signal = clear("sales");
  const refuse = (cause: string): void => {
    clear("sales");
    update(page.head, describeMenu(""));
    update(page.main, [h("p", { class: "empty", role: "alert" }, cause)]);
  };
  try {
    const token = sessionStorage.getItem(TOKEN_KEY);
    if (token !== knownToken) await send(async () => signal.aborted || readCaller(api));
    if (signal.aborted) return;
    knownToken = token;
    const [path, query] = location.hash.replace(/^#\/?/, "").split("?");
    const matching = ROUTES.filter(([pattern]) => pattern.test(path));
    if (!matching.length) return location.replace("#/");
    const route = matching.find(([, right]) => caller[right]);
    if (!route) return refuse(caller.isCashier ? officeWords.notForRole : officeWords.noRole);
    const [pattern, , layout, openPage] = route;
    page.main.className = layout;
    await openPage(pattern.exec(path)?.[1] ?? "", signal, new URLSearchParams(query));
  } catch (error) {
    if (!signal.aborted) refuse(words.noAnswer(explainFailure(error)));
  }
}

addEventListener("hashchange", () => void open());
void open();
