// The console of operators: all sales, and one as it happens.
//
//   #/                        sales.ts     the performances, long work, and what was done by hand
//   #/nodes                   nodes.ts     who sells what, and how it is moved
//   #/performances/carmen     show.ts      its hall and its numbers
//   #/performances/carmen/box-office    box-office.ts    its counter
//   #/performances/carmen/door          door.ts          its check-in
//   #/waitingRooms            room-list.ts    the waiting rooms
//   #/waitingRooms/tour       room.ts         its queue and its controls

import { FONT, THEMES, themeRules } from "../tokens";
import { h, update } from "../element/dom";
import { connectConsole, TOKEN_KEY } from "./api";
import { openBoxOffice } from "./box-office";
import { openDoor } from "./door";
import { language, setTimeZone, words } from "./format";
import { openNodes } from "./nodes";
import { openRoom } from "./room";
import { openRooms } from "./room-list";
import { openSales } from "./sales";
import { openShow } from "./show";

const sheet = new CSSStyleSheet();
sheet.replaceSync(`:root{${themeRules(THEMES.light)};--font:${FONT}}@media(prefers-color-scheme:dark){:root{${themeRules(THEMES.dark)}}}`);
document.adoptedStyleSheets = [sheet];
document.documentElement.lang = language;
document.title = words.title;

const page = { head: document.querySelector("header")!, main: document.querySelector("main")! };
let stop = new AbortController();

/** The node wants to know who this is. */
function askForToken() {
  stop.abort();
  const form = h("form", { class: "token" },
    h("h1", {}, words.whoAreYou),
    h("label", {}, words.yourToken, h("input", { type: "password", name: "token", required: true, autocomplete: "off" })),
    h("button", { class: "main" }, words.openConsole));
  form.addEventListener("submit", event => {
    event.preventDefault();
    sessionStorage.setItem(TOKEN_KEY, form.querySelector("input")!.value.trim());
    open();
  });
  update(page.head, []);
  page.main.className = "";
  update(page.main, [form]);
}

function open() {
  stop.abort();
  stop = new AbortController();
  setTimeZone("");
  update(page.head, []);
  update(page.main, []);
  const api = connectConsole(askForToken);
  const name = location.hash.replace("#/", "");
  const isShow = name.startsWith("performances/");
  const [, doorOf] = /^(performances\/[^/]+)\/door$/.exec(name) ?? [];
  const isRoom = name.startsWith("waitingRooms/");
  page.main.className = isRoom ? "room" : doorOf ? "entrance" : isShow ? "show" : name === "nodes" ? "nodes" : "sales";
  const [, counterOf] = /^(performances\/[^/]+)\/box-office$/.exec(name) ?? [];
  if (counterOf) void openBoxOffice(api, counterOf, page, stop.signal);
  else if (doorOf) void openDoor(api, doorOf, page, stop.signal);
  else if (isShow) void openShow(api, name, page, stop.signal);
  else if (isRoom) void openRoom(api, name, page, stop.signal);
  else if (name === "waitingRooms") void openRooms(api, page, stop.signal);
  else void (name === "nodes" ? openNodes : openSales)(api, page, stop.signal);
}

addEventListener("hashchange", open);
open();
