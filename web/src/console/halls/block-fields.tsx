// The fields for blocks of rows and standing areas.

import type { JSX } from "preact";
import { Field, Rows } from "../ui/fields";
import type { Form } from "../ui/form";
import { BLANK_BLOCK, BLANK_STANDING, type BlocksValues } from "./blocks";
import { words } from "./words";

const NameFields = ({ line }: { line: Form<{ block: string; category: string }> }): JSX.Element => (
  <>
    <Field form={line} name="block" label={words.block} required maxLength={100} />
    <Field form={line} name="category" label={words.category} required maxLength={100} />
  </>
);

export const BlockFields = ({ form }: { form: Form<BlocksValues> }): JSX.Element => (
  <>
    <p class="hint">{words.blocksHint}</p>
    <Rows form={form} name="blocks" addLabel={words.addBlock} blank={BLANK_BLOCK}>
      {line => (
        <>
          <NameFields line={line} />
          <Field form={line} name="first" label={words.firstRow} maxLength={3} />
          <Field form={line} name="rows" label={words.rows} required inputMode="numeric" />
          <Field form={line} name="seats" label={words.seatsPerRow} required inputMode="numeric" />
          <Field form={line} name="aisles" label={words.aisles} placeholder={words.suchAs("4, 12")} />
          <Field form={line} name="wheelchairs" label={words.wheelchairs} placeholder={words.suchAs("A1")} />
          <Field form={line} name="companions" label={words.companions} placeholder={words.suchAs("A2")} />
        </>
      )}
    </Rows>
    <p class="hint">{words.wheelchairsHint}</p>
    <Rows form={form} name="standing" addLabel={words.addStanding} blank={BLANK_STANDING}>
      {line => (
        <>
          <NameFields line={line} />
          <Field form={line} name="capacity" label={words.capacity} required inputMode="numeric" />
        </>
      )}
    </Rows>
  </>
);
