/**
 * Checks the clients' history for linearizability while faults are injected.
 *
 * @module
 */
import { setTimeout as pause } from "node:timers/promises"
import { readHistory } from "../../model-check/experiment/index.ts"
import { type HistoryVerdict, judge, type RecordedOperation } from "../../model-check/oracle/index.ts"
import type { Cluster } from "./cluster.ts"
import { type Fault, injectFaults } from "./nemesis.ts"

/** The history so far, and its verdict. */
export interface Observed {
  readonly operations: ReadonlyArray<RecordedOperation<any, any>>
  readonly answered: number
  readonly verdict: HistoryVerdict<any, any>
}

/** Checks the history recorded so far. */
const judged = ({ history, deployment }: Cluster): Observed => {
  const { operations } = readHistory(history)
  return {
    operations,
    answered: operations.filter(({ outcome }) => outcome._tag === "Ok").length,
    verdict: judge(deployment.object, operations, { milliseconds: 10_000 }),
  }
}

/**
 * Injects faults and checks the history every second, until it is no longer consistent or time is up.
 *
 * @param onUpdate - called with each verdict and each fault.
 */
export const observe = async (
  cluster: Cluster,
  { milliseconds, onUpdate = () => {}, ...options }: {
    readonly seed: number
    readonly milliseconds: number
    readonly kinds?: ReadonlyArray<Fault["kind"]> | undefined
    readonly onUpdate?: (update: Observed | Fault) => void
  },
): Promise<Observed> => {
  const end = performance.now() + milliseconds
  let observed = judged(cluster)
  const isOver = () => performance.now() > end || observed.verdict.verdict !== "consistent"
  const nemesis = injectFaults(cluster, { ...options, isOver, onFault: onUpdate })
  while (!isOver()) {
    await pause(1_000)
    observed = judged(cluster)
    onUpdate(observed)
  }
  await nemesis
  return observed.verdict.verdict === "consistent" ? judged(cluster) : observed
}
