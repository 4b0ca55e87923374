import type { Route } from "../frame/route";
import { Keys } from "./keys";
import { Profile } from "./profile";
import { Staff } from "./staff";
import { words } from "./words";

export const SETTING_ROUTES: Route[] = [
  { path: "/settings", right: "isAdmin", section: "settings", tab: words.profile, Page: Profile },
  { path: "/staff", right: "isAdmin", section: "settings", tab: words.staff, Page: Staff },
  { path: "/keys", right: "isAdmin", section: "settings", tab: words.keys, Page: Keys },
];
