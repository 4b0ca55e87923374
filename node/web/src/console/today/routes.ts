import type { Route } from "../frame/route";
import { words } from "../text/words";
import { TodayPage } from "./today-page";

export const TODAY_ROUTES: Route[] = [
  { path: "/", right: "isCashier", section: "today", tab: words.today, Page: TodayPage },
];
