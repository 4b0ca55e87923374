// Declares <earlybird-seat-map> for Vue 3 templates. Attributes and events are derived from the element's own types.

import type { HTMLAttributes, PublicProps } from "vue";
import type { SeatMapAttributes, SeatMapElement, SeatMapEventMap } from "./earlybird-seat-map.js";

export type * from "./earlybird-seat-map.js";

/** Vue's type checker looks up `time-zone` as `timeZone`, and `@earlybird-pay` as `onEarlybirdPay`. */
type CamelCase<Name extends string> = Name extends `${infer Head}-${infer Tail}` ? `${Head}${Capitalize<CamelCase<Tail>>}` : Name;
type Attributes = { [Name in keyof SeatMapAttributes as CamelCase<Name>]: SeatMapAttributes[Name] };
type Listeners = { [Name in keyof SeatMapEventMap as CamelCase<`on-${Name}`>]?: (event: SeatMapEventMap[Name]) => void };

declare module "vue" {
  interface GlobalComponents {
    // Only the type checker reads `$props`. The element has no such property.
    "earlybird-seat-map": new () => SeatMapElement & { $props: HTMLAttributes & PublicProps & Attributes & Listeners };
  }
}
