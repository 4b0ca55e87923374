import type { Route } from "../frame/route";

export const REPORT_ROUTES: Route[] = [];
