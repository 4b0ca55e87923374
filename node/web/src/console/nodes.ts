// The nodes of the cluster: what each of them owns, and how it is moved. What moves many performances is asked once more.

import { ClusterNode_State, type ClusterNode, type ClusterView, type Placement, type RebalancePlan, type TransferProgress, type TransferSummary } from "../../api/earlybird/v1/cluster_pb.js";
import { explain, readPages, sleep } from "../element/api";
import { h, update } from "../element/dom";
import type { ConsoleApi } from "./api";
import { button } from "./controls";
import { count, duration, explainFailure, shorten, words } from "./format";
import { describeMenu, type Page } from "./sales";
import { describeTable } from "./table";

const REFRESH_MS = 2_000;
/** So many performances are shown, and so many more with each press. */
const PLACEMENTS = 200;

type Step = { case: "progress"; value: TransferProgress } | { case: "summary"; value: TransferSummary } | { case: "plan"; value: RebalancePlan } | { case: undefined };

/** What is asked once more, and how it is done. */
interface Question {
  text: string;
  yes: string;
  run: () => Promise<unknown>;
}

/** What is being done, and how it went. */
interface Act {
  text: string;
  done: number;
  total: number;
  isOver: boolean;
  /** The node that is being emptied. */
  node?: string;
}

/** Also while another page is open: a node ends its moves when nobody reads of them any more. */
let acts: Act[] = [];

export async function openNodes(api: ConsoleApi, { head, main }: Page, signal: AbortSignal) {
  update(head, describeMenu("nodes"));
  let view: ClusterView | null = null;
  let placements: Placement[] = [];
  let shown = PLACEMENTS;
  let question: Question | null = null;
  /** Grows with each question and each act, so that a late answer knows that it is late. */
  let turn = 0;
  signal.addEventListener("abort", () => (acts = acts.filter(act => !act.isOver)));

  const render = () => {
    if (signal.aborted || !view) return;
    const { nodes } = view;
    const active = nodes.filter(node => node.state === ClusterNode_State.ACTIVE);
    const told = acts.filter(act => act.text);
    update(main, [
      h("section", { class: "asked", "data-key": "asked", "aria-live": "polite", hidden: !told.length && !question },
        question && h("p", { "data-key": "question" }, question.text),
        question && h("div", { class: "acts", "data-key": "acts" }, button("yes", question.yes, { class: "main" }), button("no", words.keep)),
        told.map(({ text, done, total, isOver }) => h("div", {}, h("p", {}, text), !isOver && total > 0 && h("progress", { max: total, value: done, "aria-label": text })))),
      h("header", { "data-key": "head" }, h("h2", {}, words.countNodes(nodes.length)), active.length > 1 && button("balance", words.balance)),
      describeTable(words.nodes, [words.node, "", words.commands, words.inMemory, words.shareOfShows, words.leaseLeft, ""], nodes.map(node => describeNode(node, view!, active.length))),
      h("h2", { "data-key": "owners" }, words.whoSellsWhat),
      describeTable(words.whoSellsWhat, [words.performance, words.node, words.commands, words.waiters, active.length > 1 ? words.moveIt : ""], placements.map(each => describePlacement(each, active))),
      h("p", { "data-key": "more", hidden: placements.length < shown }, button("more", words.morePerformances)),
    ]);
  };

  /** Does something, and says how it went. `step` returns that. */
  const run = async (text: string, step: (act: Act) => Promise<string>, node?: string) => {
    const act: Act = { text, done: 0, total: 0, isOver: false, node };
    acts = [...acts.filter(each => !each.isOver), act];
    question = null;
    turn++;
    render();
    try {
      act.text = await step(act);
    } catch (error) {
      act.text = explainFailure(error);
    }
    act.isOver = true;
    await refresh();
  };

  /** Follows moves to their end, whichever page is open. */
  const follow = async (act: Act, steps: AsyncIterable<{ event: Step }>) => {
    let [said, why] = ["", ""];
    for await (const { event } of steps) {
      if (event.case === "progress") {
        const { done, failed, total, error } = event.value;
        Object.assign(act, { done, total });
        why = error || why;
        act.text = describeMoves(words.countOf(count(done - failed), count(total)), failed, why);
      } else if (event.case === "summary") said = describeMoves(count(event.value.moved), event.value.failed, why);
      render();
    }
    return said;
  };

  const ask = (next: Question) => {
    question = next;
    acts = acts.filter(act => !act.isOver);
    turn++;
    render();
    // Not the other one: Enter may still be held.
    main.querySelector<HTMLElement>('[data-do="no"]')?.focus();
  };

  const actions: Record<string, (target: HTMLElement) => unknown> = {
    drain: ({ dataset: { node: name = "" } }) => ask({
      text: words.askDrain(shorten(name)),
      yes: words.drainNow(shorten(name)), run: () => run(words.draining(shorten(name)), act => follow(act, api.cluster.drainNode({ name })), name),
    }),
    undrain: ({ dataset: { node: name = "" } }) => run("", async () => {
      await api.cluster.undrainNode({ name });
      return words.undrained(shorten(name));
    }),
    balance: () => run("", async () => {
      const began = turn;
      const plan = await api.cluster.planRebalance({});
      if (turn !== began) return "";
      if (!plan.moves.length) return words.isBalanced;
      ask({
        text: words.askBalance(count(plan.moves.length), plan.nodes.map(node => words.nodeShare(shorten(node.node), count(node.bucketsBefore), count(node.bucketsAfter))).join(", ")),
        yes: words.moveThem, run: () => run(words.moving, act => follow(act, api.cluster.applyRebalance({}))),
      });
      return "";
    }),
    move: ({ dataset: { performance = "" }, parentElement }) => {
      const node = parentElement!.querySelector("select")!.value;
      return run(words.movesTo(shorten(performance), shorten(node)), async () => {
        await api.cluster.movePerformance({ performance, node });
        return words.sellsNow(shorten(performance), shorten(node));
      });
    },
    more: () => {
      shown += PLACEMENTS;
      return refresh();
    },
    yes: () => question?.run(),
    no: () => {
      question = null;
      turn++;
      render();
    },
  };
  main.addEventListener("click", event => {
    const target = (event.target as Element).closest<HTMLElement>("[data-do]");
    if (target) void actions[target.dataset.do!]?.(target);
  }, { signal });

  async function refresh() {
    try {
      const readPlacements = readPages(pageToken => api.cluster.listPlacements({ pageSize: PLACEMENTS, pageToken }), page => page.placements, shown);
      [view, placements] = await Promise.all([api.cluster.getCluster({}), readPlacements]);
      render();
    } catch (error) {
      if (!view && !signal.aborted) update(main, [h("p", { class: "empty", role: "alert" }, words.noAnswer(explain(error).message))]);
    }
  }
  while (!signal.aborted) {
    await refresh();
    await sleep(REFRESH_MS);
  }
}

const describeMoves = (moved: string, failed: number, why: string) => words.moved(moved, failed ? count(failed) : "", why);

function describeNode(node: ClusterNode, view: ClusterView, active: number) {
  const isGone = node.state === ClusterNode_State.DEAD;
  const state = node.suspected ? words.silent : words.nodeStates[ClusterNode_State[node.state]];
  const isDraining = node.state === ClusterNode_State.DRAINING;
  // The moves end early when the page that began them is closed. Then they can be begun again.
  const isLeft = isDraining && node.buckets > 0 && active > 0 && !acts.some(act => act.node === node.name && !act.isOver);
  const choice = h("div", { class: "move" },
    ((!isDraining && !isGone && active > 1) || isLeft) && button("drain", words.drain, { "data-node": node.name }),
    isDraining && button("undrain", words.undrain, { "data-node": node.name }));
  const share = view.buckets ? node.buckets / view.buckets : 0;
  return h("tr", { "data-key": node.name },
    h("td", {}, h("b", {}, shorten(node.name))), h("td", { class: (node.suspected || isGone) && "danger" }, state),
    h("td", {}, isGone ? "" : count(node.commandsPerS)), h("td", {}, isGone ? "" : count(node.performancesActive)),
    h("td", {}, `${Math.round(share * 100)}%`), h("td", {}, isGone ? "" : duration(node.leaseRemaining)), h("td", {}, choice));
}

function describePlacement({ performance, node, pinnedTo, commandsPerS, waiters }: Placement, active: ClusterNode[]) {
  const others = active.filter(each => each.name !== node);
  const choice = others.length > 0 && h("div", { class: "move" },
    h("select", { "aria-label": words.anotherNode(shorten(performance)) }, others.map(each => h("option", { value: each.name, "data-key": each.name }, shorten(each.name)))),
    button("move", words.move, { "data-performance": performance }));
  return h("tr", { "data-key": performance },
    h("td", {}, h("a", { href: `#/${performance}` }, h("b", {}, shorten(performance)))),
    h("td", {}, node ? shorten(node) : h("span", { class: "danger" }, words.nobody), pinnedTo && words.staysThere),
    h("td", {}, count(commandsPerS)), h("td", {}, count(waiters)), h("td", {}, choice));
}
