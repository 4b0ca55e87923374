import type { Route } from "../frame/route";
import { words } from "../text/words";
import { ManagePage } from "./manage-page";
import { ShowList } from "./show-list";
import { ShowPage } from "./show-page";
import "./shows.css";

export const SHOW_ROUTES: Route[] = [
  { path: "/shows", right: "isAdmin", section: "shows", tab: words.shows, Page: ShowList },
  { path: "/shows/:id", right: "isAdmin", section: "shows", Page: ShowPage },
  { path: "/performances/:id/manage", right: "isAdmin", section: "shows", Page: ManagePage },
];
