import { EarlybirdWaitingRoom } from "./element";

// Server-side rendering has no registry. A page that loads the script twice keeps the first definition.
if (globalThis.customElements && !customElements.get("earlybird-waiting-room")) customElements.define("earlybird-waiting-room", EarlybirdWaitingRoom);
