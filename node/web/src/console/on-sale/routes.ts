import type { Route } from "../frame/route";

export const ON_SALE_ROUTES: Route[] = [];
