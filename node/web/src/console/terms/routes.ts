import type { Route } from "../frame/route";

export const TERM_ROUTES: Route[] = [];
