import type { Route } from "../frame/route";

export const CUSTOMER_ROUTES: Route[] = [];
