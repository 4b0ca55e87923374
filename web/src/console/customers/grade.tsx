// A member's grade. The API changes it only by an import, so the console imports one member.

import type { DescMethodServerStreaming } from "@bufbuild/protobuf";
import type { UseQueryResult } from "@tanstack/preact-query";
import type { JSX } from "preact";
import {
  type ImportMembersRequestSchema,
  type ImportMembersResponseSchema,
  type Member,
  Members,
} from "../../../api/earlybird/v1/members_pb.js";
import { caller } from "../api/caller";
import { api, transport } from "../api/client";
import { toSentence, unless } from "../api/problem";
import { useRead } from "../api/reads";
import { Action } from "../ui/action";
import { Field } from "../ui/fields";
import { useForm } from "../ui/form";
import { words } from "./words";

/** A browser cannot stream requests. With one request, the call is the same as one that streams only its replies. */
const IMPORT: DescMethodServerStreaming<typeof ImportMembersRequestSchema, typeof ImportMembersResponseSchema> = {
  ...Members.method.importMembers,
  methodKind: "server_streaming",
};

const readMember = (memberId: string): Promise<Member | null> =>
  unless(api.members.getMember({ memberId }), "MEMBER_NOT_FOUND");

export const useMember = (memberId: string): UseQueryResult<Member | null> =>
  useRead(readMember, memberId, { enabled: caller.isAdmin });

/** Resolves to what is wrong with the grade; empty if it is stored. */
async function storeGrade(memberId: string, grade: string): Promise<string> {
  const members = [{ memberId, grade, clearsGrade: true }];
  const request = (async function* () {
    yield { members };
  })();
  const { message } = await transport.stream(IMPORT, undefined, undefined, undefined, request);
  let fault = "";
  for await (const { faults } of message) fault ||= faults[0]?.description ?? "";
  return fault;
}

export function ChangeGrade({ buyerId }: { buyerId: string }): JSX.Element {
  const member = useMember(buyerId);
  const form = useForm(`grade ${buyerId}`, { grade: member.data?.grade ?? "" });
  const run = async (): Promise<void> => {
    const fault = await storeGrade(buyerId, form.text("grade"));
    if (fault) form.refuse("grade", words.refused(toSentence(fault)));
  };
  return (
    <Action
      opener={words.changeGrade}
      label={words.save}
      form={form}
      run={run}
      done={words.saved}
      disabled={member.data === undefined}
    >
      <Field form={form} name="grade" label={words.grade} hint={words.gradeNote} />
    </Action>
  );
}
