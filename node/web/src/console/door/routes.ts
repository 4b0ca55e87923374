import type { Route } from "../frame/route";
import { words } from "../text/words";
import { DoorChooser, DoorPage } from "./door-page";

export const DOOR_ROUTES: Route[] = [
  { path: "/door", right: "isCashier", section: "door", tab: words.door, Page: DoorChooser },
  { path: "/performances/:id/door", right: "isCashier", section: "door", Page: DoorPage },
];
