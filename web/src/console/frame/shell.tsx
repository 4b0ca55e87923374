// The navigation and the search box, which are on every page, and the page that the address names.

import type { JSX } from "preact";
import { useEffect, useErrorBoundary, useRef } from "preact/hooks";
import { matchRoute, useRouter } from "wouter-preact";
import { caller } from "../api/caller";
import { SignOut } from "../box-office/sign-out";
import { SearchBox } from "../customers/search-box";
import { words } from "../text/words";
import { Alert } from "../ui/notices";
import { Page, Tabs } from "../ui/page";
import { FailedReads } from "./failed-reads";
import { LanguageLink } from "./language-link";
import { navigate, type PageProps, type Route, type SectionName, useAddress } from "./route";
import { ROUTES } from "./routes";

const SECTIONS: SectionName[] = ["today", "shows", "customers", "boxOffice", "door", "reports", "onSale", "settings"];

const listTabs = (section?: SectionName): Route[] =>
  ROUTES.filter(route => route.section === section && route.tab && caller[route.right]);

const Refused = ({ cause }: { cause: string }): JSX.Element => (
  <Page title={words.title}>
    <Alert class="empty">{cause}</Alert>
  </Page>
);

function RoutedPage({ route, ...props }: PageProps & { route: Route }): JSX.Element {
  const [error] = useErrorBoundary(error => reportError(error));
  return error ? <Refused cause={words.pageFailed} /> : <route.Page {...props} />;
}

export function Shell(): JSX.Element {
  const [path, query] = useAddress().split("?");
  const { parser } = useRouter();
  const main = useRef<HTMLElement>(null);
  const matching = ROUTES.flatMap(route => {
    const [isMatch, params] = matchRoute(parser, route.path, path);
    return isMatch ? [{ route, params: params as PageProps["params"] }] : [];
  });
  const open = matching.find(({ route }) => caller[route.right]);
  const isUnknown = !matching.length;

  useEffect(() => {
    if (isUnknown && path !== "/") navigate("/", { replace: true });
    scrollTo(0, 0);
    // The tab key goes on in the new page, unless that page has placed the focus or a search is being typed.
    if (!main.current?.contains(document.activeElement) && !document.activeElement?.matches("input"))
      main.current?.focus({ preventScroll: true });
  }, [path, isUnknown]);

  const sections = SECTIONS.flatMap(section => listTabs(section).slice(0, 1)).map(({ path, section }) => ({
    path,
    label: words[section],
    isCurrent: section === open?.route.section,
  }));
  const tabs = listTabs(open?.route.section).map(route => ({
    path: route.path,
    label: route.tab ?? "",
    isCurrent: route === open?.route,
  }));
  return (
    <>
      <header class="top">
        <a class="brand" href="#/" aria-label={words.title}>
          <img src="icon.svg" alt="" width={28} height={28} />
        </a>
        <Tabs label={words.pages} tabs={sections} />
        {caller.isCashier && <SearchBox />}
        <LanguageLink />
        {caller.subject && <SignOut />}
      </header>
      <main ref={main} tabIndex={-1}>
        <FailedReads />
        {open?.route.tab && tabs.length > 1 && (
          <div class="section-tabs">
            <Tabs label={words.pagesOfSection} tabs={tabs} />
          </div>
        )}
        {open ? (
          <RoutedPage key={path} {...open} query={new URLSearchParams(query)} />
        ) : (
          !isUnknown && <Refused cause={caller.isCashier ? words.notForRole : words.noRole} />
        )}
      </main>
    </>
  );
}
