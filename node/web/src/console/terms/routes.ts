import type { Route } from "../frame/route";
import { EditDatePage, EditShowPage } from "./edit-pages";
import { NewShowPage } from "./new-show-page";

export const TERM_ROUTES: Route[] = [
  { path: "/new-show", right: "isAdmin", section: "shows", Page: NewShowPage },
  { path: "/shows/:id/edit", right: "isAdmin", section: "shows", Page: EditShowPage },
  { path: "/performances/:id/edit", right: "isAdmin", section: "shows", Page: EditDatePage },
];
