import type { Route } from "../frame/route";
import { HallList } from "./hall-list";
import { NewHall } from "./new-hall";
import { words } from "./words";

export const HALL_ROUTES: Route[] = [
  { path: "/halls", right: "isAdmin", section: "settings", tab: words.halls, Page: HallList },
  { path: "/new-hall", right: "isAdmin", section: "settings", Page: NewHall },
];
