import type { JSX } from "preact";
import { t } from "../text/language";
import { words } from "../text/words";
import { useAddress } from "./route";

/** Opens the same page in the other language. */
export function LanguageLink(): JSX.Element {
  const other = t("ko", "en");
  return (
    <a class="language" href={`?language=${other}#${useAddress()}`} lang={other}>
      {words.otherLanguage}
    </a>
  );
}
