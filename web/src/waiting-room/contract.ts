// The public interface of <earlybird-waiting-room>. The element is checked against it, and the npm package ships this file as its
// declarations. It must therefore contain only types, and import nothing.

/** The attributes of the waiting room. None of them is also a property, except the standard `lang`. */
export interface WaitingRoomAttributes {
  /** `waitingRooms/{room}`. */
  room: string;
  /** `performances/{performance}` that the buyer wants. The element changes it when the buyer selects another date. */
  performance: string;
  /** The buyer's id. */
  buyer: string;
  /** A token for `performance`, from `Browsers.CreateBrowserSession`. */
  token?: string | undefined;
  /** The URL of the node's browser port. Default: the page's own origin. */
  server?: string | undefined;
  /** The buyer's access code, for a room that admits only members. */
  "access-code"?: string | undefined;
  /** Default: the system's setting. */
  theme?: "light" | "dark" | undefined;
  /** A language tag. `ko` gives Korean, and any other language gives English. Default: the language of the nearest ancestor. */
  lang?: string | undefined;
  /** The time zone for a venue that has none, such as `Asia/Seoul`. Default: the browser's. */
  "time-zone"?: string | undefined;
  /** A JSON object with texts that replace the built-in ones, by their keys in `[queue]` of the shop's language files. */
  texts?: string | undefined;
}

/** The buyer's admission. */
export interface WaitingRoomAdmittedDetail {
  /** `performances/{performance}` whose seats the buyer may hold. */
  performance: string;
  /** How long the admission is still valid. */
  remainingMs: number;
}

/** An event of the waiting room. It bubbles. */
export interface WaitingRoomEvent<Detail> extends CustomEvent<Detail> {
  readonly target: WaitingRoomElement;
}

/** The events of the waiting room, by name. */
export interface WaitingRoomEventMap {
  /** The buyer may hold seats. Show the seat map. */
  "earlybird-admitted": WaitingRoomEvent<WaitingRoomAdmittedDetail>;
  /** The buyer has selected another date. */
  "earlybird-date": WaitingRoomEvent<{ performance: string }>;
  /** The element needs a token for its `performance`. Set the attribute `token`. */
  "earlybird-token": WaitingRoomEvent<Record<never, never>>;
  /** The node has refused a call, or two token requests brought no valid token. `reason` is the API's. */
  "earlybird-error": WaitingRoomEvent<{ reason: string; message: string }>;
}

/** The element `<earlybird-waiting-room>`. */
export interface WaitingRoomElement extends HTMLElement {
  addEventListener<Name extends keyof WaitingRoomEventMap>(name: Name, listener: (event: WaitingRoomEventMap[Name]) => void, options?: boolean | AddEventListenerOptions): void;
  addEventListener<Name extends keyof HTMLElementEventMap>(name: Name, listener: (event: HTMLElementEventMap[Name]) => void, options?: boolean | AddEventListenerOptions): void;
  addEventListener(name: string, listener: EventListenerOrEventListenerObject, options?: boolean | AddEventListenerOptions): void;
}

declare global {
  interface HTMLElementTagNameMap {
    "earlybird-waiting-room": WaitingRoomElement;
  }

  // The seat map declares the other two events for all elements.
  interface GlobalEventHandlersEventMap extends Pick<WaitingRoomEventMap, "earlybird-admitted" | "earlybird-date"> {}
}
