// The public interface of <earlybird-seat-map>. The element is checked against it, and the npm package ships this file as its
// declarations. It must therefore contain only types, and import nothing.

/** The attributes of the seat map. None of them is also a property, except the standard `lang`. */
export interface SeatMapAttributes {
  /** `performances/{performance}`. */
  performance: string;
  /** The buyer's id. Without it, the map is read-only. */
  buyer?: string | undefined;
  /** The token that is sent with each call, from `Browsers.CreateBrowserSession`. */
  token?: string | undefined;
  /** The token's lifetime in seconds. Default: 600. */
  "token-lasts"?: number | string | undefined;
  /** `none` says that the buyer has no hold and no waitlist place now, which saves two calls. The map removes it once it has loaded. */
  claims?: "none" | undefined;
  /** The URL of the node's browser port. Default: the page's own origin. */
  server?: string | undefined;
  /** Default: the system's setting. */
  theme?: "light" | "dark" | undefined;
  /** A language tag. `ko` gives Korean, and any other language gives English. Default: the language of the nearest ancestor. */
  lang?: string | undefined;
  /** The time zone for a venue that has none, such as `Asia/Seoul`. Default: the browser's. */
  "time-zone"?: string | undefined;
  /** A JSON object with texts that replace the built-in ones, by their keys in `[seat_map]` of the shop's language files. */
  texts?: string | undefined;
  /** With `few`, the panel names the seats that are left only from ten, or a tenth, down. Default: `all`. */
  counts?: "all" | "few" | undefined;
  /** The buyer's access code. It is sent with each hold and waitlist request, and opens the presales and allotments of its grade. */
  "access-code"?: string | undefined;
  /** The id of the only allotment whose seats are shown as free, beside the public seats. Default: all that the buyer may use; none with `mode="pick"`. */
  allotment?: string | undefined;
  /** `pick`: choosing seats holds nothing, and fires `earlybird-pick`. For exchanges. Default: the buyer holds and pays. */
  mode?: "pick" | undefined;
  /** The most seats that can be chosen with `mode="pick"`. Default: the performance's limit for one hold. */
  "pick-max"?: number | string | undefined;
  /** Prices with the booking fee, in minor units and separated by spaces. Only seats of these prices are shown as free. Default: all prices. */
  "pick-prices"?: string | undefined;
}

/** The selection of a seat map with `mode="pick"`. */
export interface SeatMapPickDetail {
  /** The indexes of the chosen seats and standing places, in the order in which they were chosen. */
  seats: number[];
}

/** The buyer's selection, hold and offers. */
export interface SeatMapChangeDetail {
  /** The indexes of the chosen seats. */
  seats: number[];
  /** The name of the buyer's hold. */
  hold: string | null;
  /** The names of the buyer's waitlist offers. */
  offers: string[];
}

/** The hold or offer that the buyer wants to pay for. */
export interface SeatMapPayDetail {
  /** `performances/{performance}/holds/{hold}`. */
  hold: string;
  /** The indexes of its seats. */
  seats: number[];
  /** The total for standard tickets with booking fees, in minor units. */
  amountMinor: number;
  /** An ISO 4217 code, such as `KRW`. */
  currency: string;
}

/** A wish to join a waitlist. */
export interface SeatMapWaitDetail {
  /** Call it during the event to delay the join. `false` cancels it, and a rejection shows a failure. */
  waitUntil(mayJoin: Promise<boolean>): void;
}

/** The cause of a failure. */
export interface SeatMapErrorDetail {
  /** The API's error reason, such as `PERMISSION_DENIED`. */
  reason: string;
  message: string;
}

/** An event of the seat map. It bubbles. */
export interface SeatMapEvent<Detail> extends CustomEvent<Detail> {
  readonly target: SeatMapElement;
}

/** The events of the seat map, by name. */
export interface SeatMapEventMap {
  /** Seats were chosen, held, offered, released or lost. */
  "earlybird-change": SeatMapEvent<SeatMapChangeDetail>;
  /** The buyer wants to pay. Call `refresh()` after the payment. */
  "earlybird-pay": SeatMapEvent<SeatMapPayDetail>;
  /** With `mode="pick"`: the selection has changed, also because another buyer took a chosen seat. */
  "earlybird-pick": SeatMapEvent<SeatMapPickDetail>;
  /** The buyer is about to join a waitlist. The page can ask for the address of offers first. */
  "earlybird-wait": SeatMapEvent<SeatMapWaitDetail>;
  /** A hold or a waitlist request was refused, because the buyer has no admission from `waitingRoom`. Show that room. */
  "earlybird-not-admitted": SeatMapEvent<{ waitingRoom: string }>;
  /** The element needs a token. Set the attribute `token`. */
  "earlybird-token": SeatMapEvent<Record<never, never>>;
  /** The performance cannot be shown, or two token requests brought no valid token. */
  "earlybird-error": SeatMapEvent<SeatMapErrorDetail>;
}

/** Standard attributes that a page may also set on the seat map. */
export type StandardAttribute =
  | "class" | "dir" | "exportparts" | "hidden" | "id" | "inert" | "part" | "role" | "slot" | "style" | "tabindex" | "title"
  | `aria-${string}` | `data-${string}`;

/** The element `<earlybird-seat-map>`. */
export interface SeatMapElement extends HTMLElement {
  /** Reloads the buyer's holds, offers and orders. Call it after a payment. */
  refresh(): Promise<void>;
  getAttribute(name: keyof SeatMapAttributes | StandardAttribute): string | null;
  setAttribute(name: StandardAttribute, value: string): void;
  setAttribute<Name extends keyof SeatMapAttributes>(name: Name, value: SeatMapAttributes[Name] & string): void;
}

declare global {
  interface HTMLElementTagNameMap {
    "earlybird-seat-map": SeatMapElement;
  }

  // The events bubble, so every element, the document and the window can listen for them.
  interface GlobalEventHandlersEventMap extends SeatMapEventMap {}
}
