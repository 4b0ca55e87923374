import type { Route } from "../frame/route";

export const SETTING_ROUTES: Route[] = [];
