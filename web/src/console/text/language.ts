// The language of the console: as the address says, or else the browser.

const wanted = new URLSearchParams(globalThis.location?.search).get("language") ?? globalThis.navigator?.language;

export const language: "en" | "ko" = wanted?.startsWith("ko") ? "ko" : "en";

/** Chooses a text. Both translations stand together, so that neither can be missing. */
export const t = (english: string, korean: string): string => (language === "ko" ? korean : english);
