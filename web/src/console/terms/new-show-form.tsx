// The form of a new show, and its three ways to finish.

import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import type { Venue } from "../../../api/earlybird/v1/catalog_pb.js";
import { navigate } from "../frame/route";
import { useHall } from "../live/hall-data";
import { day, money } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import type { RootForm } from "../ui/form";
import { completeShow, reserveShow, undoShow } from "./creation";
import { listUnusedGrades } from "./grade-check";
import { downloadSaleFile } from "./sale-file";
import { checkShow, checkTwins } from "./show-check";
import { nameHall, ShowFields } from "./show-fields";
import { type NewShow, type Origin, planShow, type ShowPlan } from "./show-plan";
import { nameLocal } from "./starts";
import { Unsaved } from "./unsaved";
import type { Place } from "./values";
import { words } from "./words";

type Ending = "sale" | "draft" | "file";

interface Plan extends ShowPlan {
  ending: Ending;
  warnings: string[];
  isReserved: boolean;
}

interface Props {
  form: RootForm<NewShow>;
  venues: Venue[];
  venue: Venue;
  timeZone: string;
}

function Question({ plan, venue, timeZone }: { plan: Plan } & Pick<Props, "venue" | "timeZone">): JSX.Element {
  const {
    show,
    starts,
    origin,
    dates: [terms],
  } = plan;
  const period = new Set([starts[0], starts[starts.length - 1]].map(start => nameLocal(start.local)));
  return (
    <>
      {plan.warnings.map(text => (
        <p key={text} class="danger">
          {text}
        </p>
      ))}
      {plan.ending === "sale" && <p class="caption">{words.askSale(show.title, starts.length, nameHall(venue))}</p>}
      <p>{[...period].join(" – ")}</p>
      <p>
        {terms.prices.map(price => `${price.category} ${money(price.amountMinor, terms.currencyCode)}`).join(" · ")}
      </p>
      {terms.phases.map(({ kind, grades, openTime }) => (
        <p key={kind}>
          {words.opens(words.phaseOf(grades.join()))}:{" "}
          {Number(openTime?.seconds) * 1000 > origin.nowMs ? day(openTime, timeZone) : words.atOnce}
        </p>
      ))}
    </>
  );
}

export function NewShowForm({ form, venues, venue, timeZone }: Props): JSX.Element {
  const hall = useHall(venue.name);
  const [ending, setEnding] = useState<Ending>("sale");
  /** The last button that was pressed, also while the form was busy. `ending` is that of the reviewed plan. */
  const pressed = useRef(ending);
  const [progress, setProgress] = useState<number | null>(null);
  const { begun, currency } = form.values;

  async function readPlace(): Promise<Place> {
    const { data, error } = hall.data ? hall : await hall.refetch();
    if (!data) throw error;
    return { venue, hall: data, timeZone, currency };
  }

  async function review(): Promise<Plan> {
    const ending = pressed.current;
    setEnding(ending);
    const place = await readPlace();
    if (begun) return { ...planShow(form, place, begun), ending, warnings: [], isReserved: true };
    const plan = await checkShow(form, place);
    if (ending === "file") return { ...plan, ending, warnings: [], isReserved: false };
    const ofCodes = plan.accesses.map(each => each.creation.grade);
    const warnings = (await listUnusedGrades(plan.dates, ofCodes)).map(words.gradeOfNobody);
    if (await checkTwins(plan)) warnings.push(words.draftExists);
    return { ...plan, ending, warnings, isReserved: false };
  }

  async function run(requestId: string, plan: Plan): Promise<Plan> {
    if (plan.ending === "file") return downloadSaleFile(plan.show, plan.dates, plan).then(() => plan);
    setProgress(0);
    try {
      if (!plan.isReserved) {
        await reserveShow(plan, requestId);
        plan.isReserved = true;
        // Presets are stored too, so that another tab completes the same show.
        form.set({ ...form.values, begun: plan.origin });
      }
      await completeShow(plan, plan.ending === "sale", setProgress);
    } catch (error) {
      setProgress(null);
      throw error;
    }
    form.forget();
    return plan;
  }

  async function undo(origin: Origin): Promise<void> {
    if (await undoShow(planShow(form, await readPlace(), origin))) return form.put("begun", null);
    form.forget();
    navigate(`/shows/${origin.id}`);
  }

  // Enter presses the main button, which asks first.
  const noteEnding = ({ submitter }: SubmitEvent): void => {
    pressed.current = (submitter?.dataset.ending as Ending | undefined) ?? "sale";
  };

  return (
    <div class="stack terms-form" onSubmitCapture={noteEnding}>
      {!begun && <Unsaved form={{ ...form, isChanged: Object.keys(form.edits).some(name => name !== "hall") }} />}
      {begun && progress === null && (
        <div class="panel stack">
          <p>{words.unfinished}</p>
          <Action
            label={words.undo}
            kind="danger"
            confirm={words.askUndo}
            confirmLabel={words.deleteDrafts}
            run={() => undo(begun)}
          />
        </div>
      )}
      <Action
        label={words.create}
        review={review}
        confirm={plan =>
          (plan.ending === "sale" || plan.warnings.length > 0) && <Question {...{ plan, venue, timeZone }} />
        }
        confirmLabel={ending === "sale" ? words.putOnSale : words.saveDraft}
        run={run}
        onDone={plan => plan.ending !== "file" && location.hash.includes("/new-show") && navigate(`/${plan.show.name}`)}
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
        <fieldset disabled={!!begun}>
          <ShowFields {...{ form, venues, venue, timeZone }} hall={hall.data} />
        </fieldset>
      </Action>
      {progress !== null && <progress aria-label={words.progress} value={progress} />}
    </div>
  );
}
