import type { Route } from "../frame/route";
import { words } from "../text/words";
import { CustomerPage } from "./customer-page";
import { OrderPage } from "./order-page";
import { SearchPage } from "./search-page";

export const CUSTOMER_ROUTES: Route[] = [
  { path: "/customers", right: "isCashier", section: "customers", tab: words.customers, Page: SearchPage },
  { path: "/customers/:buyer", right: "isCashier", section: "customers", Page: CustomerPage },
  { path: "/performances/:id/orders/:order", right: "isCashier", section: "customers", Page: OrderPage },
];
