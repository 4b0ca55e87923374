import type { Route } from "../frame/route";

export const BOX_OFFICE_ROUTES: Route[] = [];
