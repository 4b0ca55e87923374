import { EarlybirdSeatMap } from "./element";

// Server-side rendering has no registry. A page that loads the script twice keeps the first definition.
if (globalThis.customElements && !customElements.get("earlybird-seat-map")) customElements.define("earlybird-seat-map", EarlybirdSeatMap);
