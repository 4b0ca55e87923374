import type { Route } from "../frame/route";
import { words as common } from "../text/words";
import { CashUpPage } from "./cash-up";
import { DateSettlement, SettlementChooser, ShowSettlement } from "./settlement";
import { TaxPage } from "./tax";
import { words } from "./words";

export const REPORT_ROUTES: Route[] = [
  { path: "/cash-up", right: "isCashier", section: "reports", tab: words.cashUp, Page: CashUpPage },
  { path: "/settlement", right: "isAdmin", section: "reports", tab: common.settlement, Page: SettlementChooser },
  { path: "/tax", right: "isAdmin", section: "reports", tab: words.tax, Page: TaxPage },
  { path: "/performances/:id/settlement", right: "isAdmin", section: "reports", Page: DateSettlement },
  { path: "/shows/:id/settlement", right: "isAdmin", section: "reports", Page: ShowSettlement },
];
