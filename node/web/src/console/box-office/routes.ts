import type { Route } from "../frame/route";
import { words } from "../text/words";
import { BoxOfficeDates, BoxOfficePage } from "./box-office-page";

export const BOX_OFFICE_ROUTES: Route[] = [
  { path: "/box-office", right: "isCashier", section: "boxOffice", tab: words.boxOffice, Page: BoxOfficeDates },
  { path: "/performances/:id/box-office", right: "isCashier", section: "boxOffice", Page: BoxOfficePage },
  // An administrator gets the live view, whose route comes first.
  { path: "/performances/:id", right: "isCashier", section: "boxOffice", Page: BoxOfficePage },
];
