// Drains and rebalances that this tab has begun. They outlast the page, because a node ends its moves when nobody reads their stream.

import { useLayoutEffect, useReducer } from "preact/hooks";
import type { ApplyRebalanceResponse, DrainNodeResponse } from "../../../../api/earlybird/v1/cluster_pb.js";
import { readProblem } from "../../api/problem";
import { queryClient } from "../../api/queries";
import { count } from "../../text/format";
import { words } from "./words";

export interface Transfer {
  text: string;
  state: "running" | "done" | "failed";
  /** The node that is being drained. */
  node?: string;
  progress?: { done: number; total: number };
}

/** For the streams, which may take minutes. */
export const NO_DEADLINE = { timeoutMs: 0 };

let transfers: Transfer[] = [];
let notify = (): void => {};

const listRunning = (): Transfer[] => transfers.filter(({ state }) => state === "running");

/** Replaces the earlier results. */
export function report(transfer: Transfer): void {
  transfers = [...listRunning(), transfer];
  notify();
}

export async function follow(
  text: string,
  steps: AsyncIterable<ApplyRebalanceResponse | DrainNodeResponse>,
  node?: string,
): Promise<void> {
  const transfer: Transfer = { text, state: "running", node };
  report(transfer);
  let [cause, hasFailed] = ["", false];
  const describe = (moved: string, failed: number): string =>
    failed ? `${moved} ${words.failed(count(failed), cause)}` : moved;
  try {
    for await (const { event } of steps) {
      if (event.case === "progress") {
        const { done, failed, total, error } = event.value;
        cause = error || cause;
        transfer.progress = { done, total };
        transfer.text = describe(words.movedOf(count(done - failed), count(total)), failed);
      } else if (event.case === "summary") {
        hasFailed = event.value.failed > 0;
        transfer.text = describe(words.moved(count(event.value.moved)), event.value.failed);
      }
      notify();
    }
  } catch (error) {
    [transfer.text, hasFailed] = [readProblem(error).message, true];
  }
  transfer.state = hasFailed ? "failed" : "done";
  notify();
  await queryClient.invalidateQueries();
}

/** For the one page that shows them. Leaving it forgets the results that it has shown. */
export function useTransfers(): Transfer[] {
  const [, render] = useReducer<number, void>(turn => turn + 1, 0);
  useLayoutEffect(() => {
    notify = render;
    return () => {
      notify = () => {};
      transfers = listRunning();
    };
  }, []);
  return transfers;
}
