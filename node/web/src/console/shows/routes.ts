import type { Route } from "../frame/route";

export const SHOW_ROUTES: Route[] = [];
