// The nodes of the cluster with their loads, and the actions that move many dates at once.

import type { JSX } from "preact";
import {
  type ClusterNode,
  type ClusterView,
  type RebalancePlan,
  ClusterNode_State as State,
} from "../../../../api/earlybird/v1/cluster_pb.js";
import { api } from "../../api/client";
import { useRead } from "../../api/reads";
import { count, shorten } from "../../text/format";
import { Action } from "../../ui/action";
import { Loaded } from "../../ui/loaded";
import { Badge, Page, Section } from "../../ui/page";
import { type Column, Table } from "../../ui/table";
import { Placements, REFRESH_MS } from "./placements";
import { follow, NO_DEADLINE, report, type Transfer, useTransfers } from "./transfers";
import { words } from "./words";

const listActive = ({ nodes }: ClusterView): string[] =>
  nodes.filter(node => node.state === State.ACTIVE).map(node => node.name);

function Rebalance(): JSX.Element {
  const ask = ({ moves, nodes }: RebalancePlan): JSX.Element | null => {
    const shares = nodes.map(each =>
      words.nodeShare(shorten(each.node), count(each.bucketsBefore), count(each.bucketsAfter)),
    );
    return moves.length ? <p>{words.askBalance(count(moves.length), shares.join(", "))}</p> : null;
  };
  async function begin(_: string, { moves }: RebalancePlan): Promise<void> {
    if (moves.length) void follow(words.balancing, api.cluster.applyRebalance({}, NO_DEADLINE));
    else report({ text: words.isBalanced, state: "done" });
  }
  return (
    <Action
      label={words.balance}
      review={() => api.cluster.planRebalance({})}
      confirm={ask}
      confirmLabel={words.balanceNow}
      run={begin}
    />
  );
}

function NodeActions({
  node: { name, state, buckets },
  others,
  isMoving,
}: {
  node: ClusterNode;
  others: number;
  isMoving: boolean;
}): JSX.Element {
  const id = shorten(name);
  // A drain ends early when its tab is closed. Then it can be begun again.
  const mayDrain = others > 0 && !isMoving && (state === State.ACTIVE || (state === State.DRAINING && buckets > 0));
  const drain = async (): Promise<void> =>
    void follow(words.draining(id), api.cluster.drainNode({ name }, NO_DEADLINE), name);
  return (
    <div class="acts">
      {mayDrain && (
        <Action label={words.drain} confirm={words.askDrain(id)} confirmLabel={words.drainNow(id)} run={drain} />
      )}
      {state === State.DRAINING && (
        <Action
          label={words.undrain}
          run={() => api.cluster.undrainNode({ name })}
          onDone={() => report({ text: words.undrained(id), state: "done" })}
        />
      )}
    </div>
  );
}

function NodeState({ node: { state, suspected } }: { node: ClusterNode }): JSX.Element {
  const tone = suspected || state === State.DEAD ? "danger" : state === State.DRAINING ? "amber" : "good";
  return <Badge tone={tone}>{suspected ? words.silent : words.states[State[state]]}</Badge>;
}

function NodeTable({ view, transfers }: { view: ClusterView; transfers: Transfer[] }): JSX.Element {
  const active = listActive(view);
  const figure = (head: string, read: (node: ClusterNode) => string): Column<ClusterNode> => ({
    head,
    cell: node => (node.state === State.DEAD ? "" : read(node)),
    isNumber: true,
  });
  const actions = (node: ClusterNode): JSX.Element => (
    <NodeActions
      node={node}
      others={active.filter(name => name !== node.name).length}
      isMoving={transfers.some(each => each.node === node.name && each.state === "running")}
    />
  );
  return (
    <Table
      label={words.nodes}
      rows={view.nodes}
      keyOf={node => node.name}
      columns={[
        { head: words.node, cell: node => <b class="node-name">{shorten(node.name)}</b> },
        { head: words.state, cell: node => <NodeState node={node} /> },
        figure(words.commands, node => count(node.commandsPerS)),
        figure(words.inMemory, node => count(node.performancesActive)),
        figure(words.share, node => `${count((100 * node.buckets) / (view.buckets || 1))}%`),
        figure(words.leaseLeft, node => words.seconds(node.leaseRemaining?.seconds ?? 0n)),
        { head: "", cell: actions },
      ]}
    />
  );
}

export function NodesPage(): JSX.Element {
  const query = useRead(api.cluster.getCluster, {}, { refetchInterval: REFRESH_MS });
  const transfers = useTransfers();
  return (
    <Page title={words.nodes}>
      <Loaded query={query}>
        {view => (
          <>
            <Section title={words.countNodes(view.nodes.length)} tools={listActive(view).length > 1 && <Rebalance />}>
              <div class="stack" aria-live="polite">
                {transfers.map(({ text, state, progress }, index) => (
                  <div class="stack" key={index}>
                    <p class={state === "failed" ? "result danger" : "result"}>{text}</p>
                    {state === "running" && progress && (
                      <progress max={progress.total} value={progress.done} aria-label={text} />
                    )}
                  </div>
                ))}
              </div>
              <NodeTable view={view} transfers={transfers} />
            </Section>
            <Placements active={listActive(view)} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
