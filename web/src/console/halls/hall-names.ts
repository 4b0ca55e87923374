import type { Venue } from "../../../api/earlybird/v1/catalog_pb.js";
import { toSearchKey } from "../../names";
import { findOrganiser } from "../api/ids";

/** Whether the organiser has a hall of this name. The node would take one room under two ids for two halls. */
export const hasName = (halls: Venue[], name: string, organiser: string): boolean =>
  halls.some(hall => findOrganiser(hall.name) === organiser && toSearchKey(hall.displayName) === toSearchKey(name));
