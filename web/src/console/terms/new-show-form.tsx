// The form of a new show, and its three ways to finish.

import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import type { Venue } from "../../../api/earlybird/v1/catalog_pb.js";
import { findOrganiser } from "../api/ids";
import { ApplyAction } from "../apply/apply-action";
import { JobFailure } from "../apply/job";
import { isRoutine, type Plan } from "../apply/plan";
import { Review } from "../apply/review";
import { navigate } from "../frame/route";
import { useHall } from "../live/hall-data";
import { Button } from "../ui/button";
import type { RootForm } from "../ui/form";
import { listUnusedGrades } from "./grade-check";
import { downloadPlan } from "./sale-file";
import { ShowFields } from "./show-fields";
import { chooseShowId, type NewShow, planShow } from "./show-plan";
import { Unsaved } from "./unsaved";
import { words } from "./words";

type Ending = "sale" | "draft" | "file";

interface ShowPlan extends Plan {
  id: string;
  ending: Ending;
}

interface Props {
  form: RootForm<NewShow>;
  venues: Venue[];
  venue: Venue;
  timeZone: string;
}

export function NewShowForm({ form, venues, venue, timeZone }: Props): JSX.Element {
  const hall = useHall(venue.name);
  /** The last button that was pressed. */
  const pressed = useRef<Ending>("sale");
  const { unfinished, currency } = form.values;

  async function plan(): Promise<ShowPlan> {
    const ending = pressed.current;
    const { data, error } = hall.data ? hall : await hall.refetch();
    if (!data) throw error;
    const id = await chooseShowId(form, findOrganiser(venue.name));
    const planned = await planShow(form, { venue, hall: data, timeZone, currency }, id, ending === "draft");
    const ofCodes = planned.request.codeSets.map(({ codeSet }) => codeSet?.grade ?? "");
    const unused = await listUnusedGrades(
      planned.dates.map(date => date.after.performance),
      ofCodes,
    );
    return { ...planned, id, ending, warnings: [...planned.warnings, ...unused.map(words.gradeOfNobody)] };
  }

  async function run(planned: ShowPlan, apply: (onStart: () => void) => Promise<void>): Promise<void> {
    if (planned.ending === "file") return downloadPlan(planned);
    // The node finishes the show without this tab, so another tab must not begin with its entries.
    await apply(form.forget).catch(error => {
      if (error instanceof JobFailure) form.set({ ...form.values, unfinished: planned.id });
      throw error;
    });
  }

  const isAsked = (planned: ShowPlan): boolean =>
    planned.ending === "sale" || (planned.ending === "draft" && !isRoutine(planned));

  // Enter presses the main button, which asks first.
  const noteEnding = ({ submitter }: SubmitEvent): void => {
    pressed.current = (submitter?.dataset.ending as Ending | undefined) ?? "sale";
  };

  return (
    <div class="stack terms-form" onSubmitCapture={noteEnding}>
      <Unsaved form={{ ...form, isChanged: Object.keys(form.edits).some(name => name !== "hall") }} />
      {unfinished && <p class="panel">{words.unfinished}</p>}
      <ApplyAction
        label={words.create}
        plan={plan}
        confirm={planned => isAsked(planned) && <Review plan={planned} />}
        confirmLabel={({ ending }) => (ending === "sale" ? words.putOnSale : words.saveDraft)}
        run={run}
        onDone={({ id, ending }) =>
          ending !== "file" && location.hash.includes("/new-show") && navigate(`/shows/${id}`)
        }
        extra={
          <>
            <Button type="submit" data-ending="draft">
              {words.saveDraft}
            </Button>
            <Button type="submit" data-ending="file" kind="quiet">
              {words.download}
            </Button>
          </>
        }
      >
        <ShowFields {...{ form, venues, venue, timeZone }} hall={hall.data} />
      </ApplyAction>
    </div>
  );
}
