// Declares <earlybird-seat-map> and <earlybird-waiting-room> for Vue 3 templates. Attributes and events are derived from the elements' own types.

import type { HTMLAttributes, PublicProps } from "vue";
import type { SeatMapAttributes, SeatMapElement, SeatMapEventMap } from "./earlybird-seat-map.js";
import type { WaitingRoomAttributes, WaitingRoomElement, WaitingRoomEventMap } from "./earlybird-waiting-room.js";

export type * from "./earlybird-seat-map.js";

/** Vue's type checker looks up `time-zone` as `timeZone`, and `@earlybird-pay` as `onEarlybirdPay`. */
type CamelCase<Name extends string> = Name extends `${infer Head}-${infer Tail}` ? `${Head}${Capitalize<CamelCase<Tail>>}` : Name;
type Attributes<All> = { [Name in keyof All as CamelCase<Name & string>]: All[Name] };
type Listeners<Events> = { [Name in keyof Events & string as CamelCase<`on-${Name}`>]?: (event: Events[Name]) => void };

declare module "vue" {
  interface GlobalComponents {
    // Only the type checker reads `$props`. The element has no such property.
    "earlybird-seat-map": new () => SeatMapElement & { $props: HTMLAttributes & PublicProps & Attributes<SeatMapAttributes> & Listeners<SeatMapEventMap> };
    "earlybird-waiting-room": new () => WaitingRoomElement & { $props: HTMLAttributes & PublicProps & Attributes<WaitingRoomAttributes> & Listeners<WaitingRoomEventMap> };
  }
}
