// Declares <earlybird-seat-map> and <earlybird-waiting-room> for JSX in React 19. Attributes and events are derived from the elements' own types.

import type { DetailedHTMLProps, HTMLAttributes } from "react";
import type { SeatMapAttributes, SeatMapElement, SeatMapEventMap } from "./earlybird-seat-map.js";
import type { WaitingRoomAttributes, WaitingRoomElement, WaitingRoomEventMap } from "./earlybird-waiting-room.js";

export type * from "./earlybird-seat-map.js";

/** React keeps the spelling of a custom event: `onearlybird-pay` listens for `earlybird-pay`. */
type Listeners<Events> = { [Name in keyof Events & string as `on${Name}`]?: ((event: Events[Name]) => void) | undefined };

/** The props of `<earlybird-seat-map>`. */
export type SeatMapProps = DetailedHTMLProps<HTMLAttributes<SeatMapElement>, SeatMapElement> & SeatMapAttributes & Listeners<SeatMapEventMap>;

/** The props of `<earlybird-waiting-room>`. Import `@earlybird/seat-map/waiting-room` to define that element. */
export type WaitingRoomProps = DetailedHTMLProps<HTMLAttributes<WaitingRoomElement>, WaitingRoomElement> & WaitingRoomAttributes & Listeners<WaitingRoomEventMap>;

declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      "earlybird-seat-map": SeatMapProps;
      "earlybird-waiting-room": WaitingRoomProps;
    }
  }
}
