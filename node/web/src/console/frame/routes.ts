// All pages. Each folder lists its own.

import { BOX_OFFICE_ROUTES } from "../box-office/routes";
import { CUSTOMER_ROUTES } from "../customers/routes";
import { DOOR_ROUTES } from "../door/routes";
import { HALL_ROUTES } from "../halls/routes";
import { LIVE_ROUTES } from "../live/routes";
import { ON_SALE_ROUTES } from "../on-sale/routes";
import { REPORT_ROUTES } from "../reports/routes";
import { SETTING_ROUTES } from "../settings/routes";
import { SHOW_ROUTES } from "../shows/routes";
import { TERM_ROUTES } from "../terms/routes";
import { TODAY_ROUTES } from "../today/routes";
import type { Route } from "./route";

export const ROUTES: Route[] = [
  ...TODAY_ROUTES,
  ...SHOW_ROUTES,
  ...TERM_ROUTES,
  ...CUSTOMER_ROUTES,
  ...LIVE_ROUTES,
  ...BOX_OFFICE_ROUTES,
  ...DOOR_ROUTES,
  ...REPORT_ROUTES,
  ...ON_SALE_ROUTES,
  ...SETTING_ROUTES,
  ...HALL_ROUTES,
];
