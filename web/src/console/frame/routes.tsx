// All pages.

import type { JSX } from "preact";
import { BoxOfficePage } from "../box-office/box-office-page";
import { CustomerPage } from "../customers/customer-page";
import { OrderPage } from "../customers/order-page";
import { SearchPage } from "../customers/search-page";
import { DoorPage } from "../door/door-page";
import { HallList } from "../halls/hall-list";
import { NewHall } from "../halls/new-hall";
import { words as hallWords } from "../halls/words";
import { LivePage } from "../live/live-page";
import { BallotList } from "../on-sale/ballots/ballot-list";
import { BallotPage } from "../on-sale/ballots/ballot-page";
import { ActivityPage } from "../on-sale/nodes/activity-page";
import { NodesPage } from "../on-sale/nodes/nodes-page";
import { RoomList } from "../on-sale/rooms/room-list";
import { RoomPage } from "../on-sale/rooms/room-page";
import { words as onSaleWords } from "../on-sale/words";
import { CashUpPage } from "../reports/cash-up";
import { SalesPage } from "../reports/sales";
import { DateSettlement, MonthSettlement, SettlementChooser, ShowSettlement } from "../reports/settlement";
import { TaxPage } from "../reports/tax";
import { words as reportWords } from "../reports/words";
import { Keys } from "../settings/keys";
import { Profile } from "../settings/profile";
import { Staff } from "../settings/staff";
import { words as settingWords } from "../settings/words";
import { ManagePage } from "../shows/manage-page";
import { ShowList } from "../shows/show-list";
import { ShowPage } from "../shows/show-page";
import { EditDatePage, EditShowPage } from "../terms/edit-pages";
import { NewShowPage } from "../terms/new-show-page";
import { words } from "../text/words";
import { TodayPage } from "../today/today-page";
import { DateChooserPage } from "../ui/date-chooser";
import type { Route } from "./route";
import "../on-sale/on-sale.css";
import "../shows/shows.css";

const BoxOfficeDates = (): JSX.Element => <DateChooserPage title={words.boxOffice} suffix="/box-office" />;
const DoorChooser = (): JSX.Element => <DateChooserPage title={words.door} suffix="/door" />;
const LiveChooser = (): JSX.Element => (
  <DateChooserPage title={onSaleWords.liveView} subtitle={onSaleWords.liveNote} suffix="" />
);

export const ROUTES: Route[] = [
  { path: "/", right: "isCashier", section: "today", tab: words.today, Page: TodayPage },
  { path: "/shows", right: "isAdmin", section: "shows", tab: words.shows, Page: ShowList },
  { path: "/shows/:id", right: "isAdmin", section: "shows", Page: ShowPage },
  { path: "/performances/:id/manage", right: "isAdmin", section: "shows", Page: ManagePage },
  { path: "/new-show", right: "isAdmin", section: "shows", Page: NewShowPage },
  { path: "/shows/:id/edit", right: "isAdmin", section: "shows", Page: EditShowPage },
  { path: "/performances/:id/edit", right: "isAdmin", section: "shows", Page: EditDatePage },
  { path: "/customers", right: "isCashier", section: "customers", tab: words.customers, Page: SearchPage },
  { path: "/customers/:buyer", right: "isCashier", section: "customers", Page: CustomerPage },
  { path: "/performances/:id/orders/:order", right: "isCashier", section: "customers", Page: OrderPage },
  { path: "/performances/:id", right: "isAdmin", section: "onSale", Page: LivePage },
  { path: "/box-office", right: "isCashier", section: "boxOffice", tab: words.boxOffice, Page: BoxOfficeDates },
  { path: "/performances/:id/box-office", right: "isCashier", section: "boxOffice", Page: BoxOfficePage },
  // An administrator gets the live view, whose route comes first.
  { path: "/performances/:id", right: "isCashier", section: "boxOffice", Page: BoxOfficePage },
  { path: "/door", right: "isCashier", section: "door", tab: words.door, Page: DoorChooser },
  { path: "/performances/:id/door", right: "isCashier", section: "door", Page: DoorPage },
  { path: "/cash-up", right: "isCashier", section: "reports", tab: reportWords.cashUp, Page: CashUpPage },
  { path: "/sales", right: "isAdmin", section: "reports", tab: reportWords.salesReport, Page: SalesPage },
  { path: "/settlement", right: "isAdmin", section: "reports", tab: words.settlement, Page: SettlementChooser },
  { path: "/tax", right: "isAdmin", section: "reports", tab: reportWords.tax, Page: TaxPage },
  { path: "/performances/:id/settlement", right: "isAdmin", section: "reports", Page: DateSettlement },
  { path: "/shows/:id/settlement", right: "isAdmin", section: "reports", Page: ShowSettlement },
  { path: "/months/:month/settlement", right: "isAdmin", section: "reports", Page: MonthSettlement },
  { path: "/on-sale", right: "isAdmin", section: "onSale", tab: onSaleWords.liveView, Page: LiveChooser },
  { path: "/waitingRooms", right: "isAdmin", section: "onSale", tab: onSaleWords.waitingRooms, Page: RoomList },
  { path: "/waitingRooms/:id", right: "isAdmin", section: "onSale", Page: RoomPage },
  { path: "/ballots", right: "isAdmin", section: "onSale", tab: onSaleWords.ballots, Page: BallotList },
  { path: "/ballots/:id", right: "isAdmin", section: "onSale", Page: BallotPage },
  { path: "/nodes", right: "isOperator", section: "onSale", tab: onSaleWords.nodes, Page: NodesPage },
  { path: "/activity", right: "isOperator", section: "onSale", tab: onSaleWords.activity, Page: ActivityPage },
  { path: "/settings", right: "isAdmin", section: "settings", tab: settingWords.profile, Page: Profile },
  { path: "/staff", right: "isAdmin", section: "settings", tab: settingWords.staff, Page: Staff },
  { path: "/keys", right: "isAdmin", section: "settings", tab: settingWords.keys, Page: Keys },
  { path: "/halls", right: "isAdmin", section: "settings", tab: hallWords.halls, Page: HallList },
  { path: "/new-hall", right: "isAdmin", section: "settings", Page: NewHall },
];
