// Creates a hall from a file or from blocks of rows. The node reads both, so the preview is what it will import.

import { queryOptions, useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Seat, Venue } from "../../../api/earlybird/v1/catalog_pb.js";
import { createUuid, sleep } from "../../element/api";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { addOrganiser, createFallbackId, findFreeId, findOrganiser, suggestId } from "../api/ids";
import { Refusal, readProblem, unless } from "../api/problem";
import { listVenues, queryClient, useSeller } from "../api/queries";
import { navigate } from "../frame/route";
import { BROWSER_ZONE } from "../text/format";
import { Action } from "../ui/action";
import { downloadCsv } from "../ui/download";
import { Choice, Field, FieldFrame, LineField, TextArea } from "../ui/fields";
import { useForm } from "../ui/form";
import { Loaded } from "../ui/loaded";
import { Page } from "../ui/page";
import { BlockFields } from "./block-fields";
import { type HallFile, writePlan, writeSeatList } from "./block-files";
import { BLANK_BLOCK, type BlocksValues, Incomplete, readBlocks } from "./blocks";
import { hasName } from "./hall-names";
import { HallPreview, Warnings } from "./hall-preview";
import { listZones } from "./time-zones";
import { words } from "./words";
import "./halls.css";

const FILE_BYTES_MAX = 32 * 2 ** 20;
/** The preview waits for a pause in typing. */
const PAUSE_MS = 250;
const UPLOAD = { timeoutMs: 120_000 };
const DESCRIBED = { paths: ["display_name", "time_zone", "address"] };
const BLANK: BlocksValues = { blocks: [BLANK_BLOCK], standing: [] };

interface Preview {
  file: HallFile;
  venue: Venue;
  seats: Seat[];
}

interface Plan extends Preview {
  venueId: string;
  /** Another hall has its name. */
  isTwin: boolean;
}

async function readFile(file: File | undefined): Promise<HallFile> {
  if (!file) throw new Incomplete(words.chooseFile, "file");
  if (file.size > FILE_BYTES_MAX) throw new Refusal(words.fileTooLarge, "file");
  return { seatingPlan: new Uint8Array(await file.arrayBuffer()) };
}

function HallForm({ usualZone }: { usualZone: string }): JSX.Element {
  const form = useForm("new-hall", {
    name: "",
    zone: usualZone,
    address: "",
    id: "",
    triedId: "",
    source: "blocks",
    ...BLANK,
  });
  const [chosen, setChosen] = useState<{ file?: File; key: string }>({ key: "" });
  const { source, blocks, standing } = form.values;
  const reading = queryOptions({
    queryKey: ["hall-preview", source === "file" ? chosen.key : { blocks, standing }],
    queryFn: async ({ signal }): Promise<Preview> => {
      await sleep(PAUSE_MS);
      signal.throwIfAborted();
      const file = source === "file" ? await readFile(chosen.file) : writePlan(readBlocks(form));
      const { venue, seats } = await api.catalog.previewVenue(file, { ...UPLOAD, signal });
      return { file, venue: venue as Venue, seats };
    },
    staleTime: "static",
    gcTime: 0,
    structuralSharing: false,
  });
  const preview = useQuery({ ...reading, placeholderData: previous => previous });
  const describe = (id: string): Pick<Venue, "name" | "displayName" | "timeZone" | "address"> => ({
    name: `venues/${id}`,
    displayName: form.text("name"),
    timeZone: form.values.zone,
    address: form.text("address"),
  });

  async function chooseId(): Promise<string> {
    // A request without an answer may have taken its id, and is repeated as it was.
    if (form.readRequestId()) return form.values.triedId;
    const typed = form.text("id");
    if (!/^([a-z]([a-z0-9-]*[a-z0-9])?)?$/.test(typed)) form.refuse("id", words.noId);
    const first = addOrganiser(typed || suggestId(form.text("name"), createFallbackId("hall")), caller.organiser);
    const check = (id: string): Promise<object> =>
      api.catalog.validateVenue({ venue: describe(id), updateMask: DESCRIBED, isNew: true });
    if (typed) return check(first).then(() => first);
    return findFreeId(first, async id => !!(await unless(check(id), "VENUE_EXISTS")));
  }

  const review = async (): Promise<Plan> => ({
    ...(await queryClient.fetchQuery(reading)),
    venueId: await chooseId(),
    isTwin:
      !form.readRequestId() &&
      hasName(
        await listVenues(),
        form.text("name"),
        findOrganiser(`venues/${addOrganiser(form.text("id"), caller.organiser)}`),
      ),
  });

  async function create(requestId: string, { file, venueId }: Plan): Promise<string> {
    form.set({ triedId: venueId });
    const { name } = await api.catalog.importVenue({ ...file, venueId, requestId }, UPLOAD);
    await api.catalog.updateVenue({ venue: describe(venueId), updateMask: DESCRIBED, requestId: createUuid() });
    return name;
  }

  return (
    <div class="halves">
      <div class="stack new-hall-form">
        <Action
          label={words.createHall}
          form={form}
          review={review}
          confirm={({ venue, isTwin }) =>
            (isTwin || !!venue.importReport?.warnings.length) && (
              <>
                {isTwin && <p class="danger">{words.nameTaken(form.text("name"))}</p>}
                {!!venue.importReport?.warnings.length && <Warnings venue={venue} />}
              </>
            )
          }
          run={create}
          onDone={name => location.hash.includes("/new-hall") && navigate(`/new-show?hall=${name}`)}
        >
          <div class="fields">
            <LineField form={form} name="name" label={words.hallName} refusals="venue.display_name" required />
            <Choice
              form={form}
              name="zone"
              label={words.timeZone}
              refusals="venue.time_zone"
              options={listZones(usualZone)}
            />
            <Choice
              form={form}
              name="source"
              label={words.seatsFrom}
              options={[
                ["blocks", words.fromBlocks],
                ["file", words.fromFile],
              ]}
            />
            <Field form={form} name="id" label={words.id} refusals="VENUE_EXISTS venue.name" maxLength={45} />
            <TextArea
              form={form}
              name="address"
              label={words.address}
              refusals="venue.address"
              maxLength={500}
              rows={2}
            />
          </div>
          {source === "blocks" && <BlockFields form={form} />}
          <div hidden={source !== "file"}>
            <FieldFrame
              path="file"
              label={words.file}
              hint={words.fileHint}
              refusals={source === "file" ? "INVALID_VENUE" : undefined}
            >
              {attributes => (
                <input
                  type="file"
                  {...attributes}
                  onChange={event => setChosen({ file: event.currentTarget.files?.[0], key: createUuid() })}
                />
              )}
            </FieldFrame>
          </div>
          <p class="hint">
            {words.otherShapes}{" "}
            <a href="https://seats.pretix.eu" target="_blank" rel="noreferrer">
              {words.editor}
            </a>
          </p>
          <p>{words.hallIsFinal}</p>
        </Action>
      </div>
      <section class="stack new-hall-preview" aria-label={words.preview}>
        {preview.data ? (
          <HallPreview {...preview.data} />
        ) : (
          <p class={preview.error && !(preview.error instanceof Incomplete) ? "danger" : "empty"} role="status">
            {preview.error ? readProblem(preview.error).message : words.loading}
          </p>
        )}
        {preview.data && source === "blocks" && (
          <Action
            label={words.downloadSeats}
            isRead
            run={async () => downloadCsv("seats.csv", writeSeatList(readBlocks(form)))}
          />
        )}
      </section>
    </div>
  );
}

export const NewHall = (): JSX.Element => (
  <Page title={words.newHall}>
    <Loaded query={useSeller()}>{seller => <HallForm usualZone={seller.timeZone || BROWSER_ZONE} />}</Loaded>
  </Page>
);
