import type { Route } from "../frame/route";
import { BallotList } from "./ballots/ballot-list";
import { BallotPage } from "./ballots/ballot-page";
import { LiveChooser } from "./live-chooser";
import { ActivityPage } from "./nodes/activity-page";
import { NodesPage } from "./nodes/nodes-page";
import { RoomList } from "./rooms/room-list";
import { RoomPage } from "./rooms/room-page";
import { words } from "./words";
import "./on-sale.css";

export const ON_SALE_ROUTES: Route[] = [
  { path: "/on-sale", right: "isAdmin", section: "onSale", tab: words.liveView, Page: LiveChooser },
  { path: "/waitingRooms", right: "isAdmin", section: "onSale", tab: words.waitingRooms, Page: RoomList },
  { path: "/waitingRooms/:id", right: "isAdmin", section: "onSale", Page: RoomPage },
  { path: "/ballots", right: "isAdmin", section: "onSale", tab: words.ballots, Page: BallotList },
  { path: "/ballots/:id", right: "isAdmin", section: "onSale", Page: BallotPage },
  { path: "/nodes", right: "isOperator", section: "onSale", tab: words.nodes, Page: NodesPage },
  { path: "/activity", right: "isOperator", section: "onSale", tab: words.activity, Page: ActivityPage },
];
