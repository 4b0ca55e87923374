// Dates that buyers cannot see yet: their preview, publication and deletion.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Show } from "../../../api/earlybird/v1/shows_pb.js";
import { createUuid } from "../../element/api";
import { api } from "../api/client";
import { Refusal, unless } from "../api/problem";
import { findPerformance, type ShowingDate } from "../api/queries";
import { ApplyAction } from "../apply/apply-action";
import { groupWith } from "../apply/groups";
import { makePlan } from "../apply/plan";
import { Review } from "../apply/review";
import { freePromoCode } from "../codes/code-requests";
import { listCampaigns, readCodes } from "../codes/show-codes";
import { navigate } from "../frame/route";
import { shorten } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { Section } from "../ui/page";
import { Preview } from "./preview";
import { nameSpan } from "./run";
import { words } from "./words";

interface Props {
  /** Null for a date without a show. */
  show: Show | null;
  drafts: ShowingDate[];
}

export function DeleteDrafts({ show, drafts }: Props): JSX.Element {
  const names = drafts.map(date => date.performance.name);
  const isWhole = !!show?.dates.every(date => names.includes(date.performance));

  async function remove(): Promise<void> {
    const present = await Promise.all(names.map(findPerformance));
    if (present.some(performance => performance && !performance.draft)) throw new Refusal(words.publishedMeanwhile);
    // The show goes first: the list finds drafts without a show, but no show whose dates are deleted.
    if (show && isWhole) {
      await unless(
        api.shows.deleteShow({ name: show.name, etag: show.etag, requestId: createUuid() }),
        "SHOW_NOT_FOUND",
      );
      for (const { name, promoCode, performances } of await listCampaigns()) {
        if (promoCode && performances.length && performances.every(each => names.includes(each)))
          await freePromoCode(name);
      }
    }
    for (const name of names)
      await unless(api.admin.deletePerformance({ name, requestId: createUuid() }), "PERFORMANCE_NOT_FOUND");
    navigate(show && !isWhole ? `/${show.name}` : "/shows", { replace: true });
  }

  /** No call gives the text of an access code back. */
  async function listLostCodes(): Promise<string[]> {
    if (!show || !isWhole) return [];
    const { accessCodes } = await readCodes(
      show.name,
      drafts.map(date => date.performance),
    );
    return accessCodes
      .filter(({ parent }) => shorten(parent).startsWith(`${shorten(show.name)}-`))
      .map(({ code }) => code.code);
  }

  const question = drafts.length
    ? [words.askDelete(nameSpan(drafts)), isWhole ? words.showGoesToo : ""].join(" ")
    : words.askDelete(show?.title ?? "");
  return (
    <Action
      label={drafts.length ? words.deleteDrafts(drafts.length) : words.deleteShow}
      kind="danger"
      review={listLostCodes}
      confirm={codes => (
        <>
          <p>{question}</p>
          {codes.length > 0 && <p>{words.codesStayTaken(codes.join(", "))}</p>}
        </>
      )}
      confirmLabel={words.deleteNow}
      run={remove}
    />
  );
}

export function Drafts({ show, drafts }: Props): JSX.Element {
  const [isPreview, setPreview] = useState(false);
  const performances = drafts.map(date => date.performance);
  return (
    <Section title={words.drafts}>
      <p>{words.draftsHint(drafts.length)}</p>
      <div class="acts">
        <Button aria-expanded={isPreview} onPress={() => setPreview(!isPreview)}>
          {words.preview}
        </Button>
        <ApplyAction
          label={words.publish}
          kind="main"
          plan={() => makePlan({ groups: groupWith(performances, { draft: false }, "draft") })}
          confirm={plan => (
            <Review plan={plan}>
              <p>{words.publishIsFinal}</p>
            </Review>
          )}
          confirmLabel={words.publishNow}
        />
        <DeleteDrafts show={show} drafts={drafts} />
      </div>
      {isPreview && <Preview show={show} dates={drafts} />}
    </Section>
  );
}
