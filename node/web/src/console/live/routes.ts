import type { Route } from "../frame/route";
import { LivePage } from "./live-page";

export const LIVE_ROUTES: Route[] = [
  { path: "/performances/:id", right: "isAdmin", section: "onSale", Page: LivePage },
];
