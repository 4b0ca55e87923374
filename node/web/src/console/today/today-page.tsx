// The first page: today's dates and takings, and what needs a person.

import type { JSX } from "preact";
import { t } from "../text/language";
import { caller } from "../api/caller";
import { words } from "../text/words";
import { Page } from "../ui/page";

export function TodayPage(): JSX.Element {
  return (
    <Page
      title={words.today}
      tools={
        caller.isAdmin && (
          <a class="button" href="#/new-show">
            {t("New show", "새 작품")}
          </a>
        )
      }
    />
  );
}
