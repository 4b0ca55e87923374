import type { Route } from "../frame/route";

export const DOOR_ROUTES: Route[] = [];
