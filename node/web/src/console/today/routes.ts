import type { Route } from "../frame/route";

export const TODAY_ROUTES: Route[] = [];
