// The words of the operator's pages: nodes and activity.

import { t } from "../../text/language";
import { words as shared } from "../words";

export const words = {
  ...shared,
  countNodes: (count: number): string => t(count === 1 ? "1 node" : `${count} nodes`, `노드 ${count}개`),
  states: { ACTIVE: t("Active", "활성"), DRAINING: t("Draining", "드레인 중"), DEAD: t("Down", "다운") } as Record<
    string,
    string
  >,
  share: t("Bucket share", "버킷 비율"),
  seconds: (count: bigint): string => t(`${count} s`, `${count}초`),
  drain: t("Drain", "드레인"),
  drainNow: (node: string): string => t(`Drain ${node}`, `${node} 드레인`),
  askDrain: (node: string): string =>
    t(
      `All dates on ${node} will move to other nodes. It receives no new ones until you undrain or restart it. Sales continue.`,
      `${node}의 모든 회차를 다른 노드로 이동합니다. 드레인을 해제하거나 재시작할 때까지 새 회차가 배정되지 않습니다. 판매는 계속됩니다.`,
    ),
  draining: (node: string): string => t(`Draining ${node}.`, `${node} 노드를 드레인하는 중입니다.`),
  undrain: t("Undrain", "드레인 해제"),
  undrained: (node: string): string =>
    t(
      `${node} is active again. It receives dates at the next rebalance.`,
      `${node} 노드가 다시 활성화되었습니다. 다음 리밸런싱 때 회차가 배정됩니다.`,
    ),
  balance: t("Rebalance", "리밸런싱"),
  balanceNow: t("Start rebalance", "리밸런싱 시작"),
  askBalance: (count: string, nodes: string): string =>
    t(
      `Buckets (groups of dates) to move: ${count}. Buckets per node: ${nodes}.`,
      `버킷(회차 묶음) ${count}개를 이동합니다. 노드별 버킷 수: ${nodes}.`,
    ),
  nodeShare: (node: string, from: string, to: string): string =>
    t(`${node} from ${from} to ${to}`, `${node} ${from} → ${to}`),
  isBalanced: t("The cluster is already balanced.", "클러스터가 이미 균형 상태입니다."),
  balancing: t("Rebalancing.", "리밸런싱 중입니다."),
  moved: (count: string): string => t(`Buckets moved: ${count}.`, `이동한 버킷: ${count}.`),
  movedOf: (count: string, all: string): string =>
    t(`Buckets moved: ${count} of ${all}.`, `이동한 버킷: ${all}개 중 ${count}개.`),
  failed: (count: string, cause: string): string => t(`Failed: ${count} (${cause}).`, `실패: ${count} (${cause}).`),

  placements: t("Dates by node", "회차별 담당 노드"),
  waiters: t("Waitlist", "예매 대기"),
  nobody: t("No owner", "담당 노드 없음"),
  pinned: t(" (pinned)", " (고정)"),
  move: t("Move", "이동"),
  target: (date: string): string => t(`Target node for ${date}`, `${date} 회차를 이동할 노드`),
  moreDates: t("Show more dates", "회차 더 보기"),

  jobs: t("Background jobs", "백그라운드 작업"),
  olderJobs: t("Show older jobs", "이전 작업 더 보기"),
  log: t("Admin log", "관리자 작업 이력"),
  noEntries: t("No entries yet.", "이력이 없습니다."),
  olderEntries: t("Show older entries", "이전 이력 더 보기"),
  when: t("Time", "일시"),
  who: t("User", "작업자"),
  key: (name: string): string => t(`Key ${name}`, `API 키 ${name}`),
  what: t("Action", "작업"),
  details: t("Details", "상세"),
  outcome: t("Result", "결과"),
  succeeded: t("Succeeded", "성공"),
};
