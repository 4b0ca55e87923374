import { BROWSER_ZONE } from "../text/format";
import type { Option } from "../ui/fields";

/** All time zones, after the chosen one and the browser's. The browser may know the chosen one by another name. */
export const listZones = (chosen: string): Option[] =>
  [...new Set([chosen, BROWSER_ZONE, ...Intl.supportedValuesOf("timeZone"), "UTC"])]
    .filter(Boolean)
    .map(zone => [zone, zone]);
