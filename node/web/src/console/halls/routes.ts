import type { Route } from "../frame/route";

export const HALL_ROUTES: Route[] = [];
