import type { Route } from "../frame/route";

export const LIVE_ROUTES: Route[] = [];
