// Declares <earlybird-seat-map> for JSX in React 19. Attributes and events are derived from the element's own types.

import type { DetailedHTMLProps, HTMLAttributes } from "react";
import type { SeatMapAttributes, SeatMapElement, SeatMapEventMap } from "./earlybird-seat-map.js";

export type * from "./earlybird-seat-map.js";

/** React keeps the spelling of a custom event: `onearlybird-pay` listens for `earlybird-pay`. */
type Listeners = { [Name in keyof SeatMapEventMap as `on${Name}`]?: ((event: SeatMapEventMap[Name]) => void) | undefined };

/** The props of `<earlybird-seat-map>`. */
export type SeatMapProps = DetailedHTMLProps<HTMLAttributes<SeatMapElement>, SeatMapElement> & SeatMapAttributes & Listeners;

declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      "earlybird-seat-map": SeatMapProps;
    }
  }
}
