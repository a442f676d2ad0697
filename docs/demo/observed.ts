/**
 * What the clients of a system see while there is trouble, and whether it could be.
 *
 * @module
 */
import { setTimeout as pause } from "node:timers/promises"
import { type HistoryVerdict, judge, type RecordedOperation } from "../../model-check/oracle/index.ts"
import { readHistory } from "../../model-check/testing/experiment/index.ts"
import type { Cluster } from "./cluster.ts"
import { type Trouble, troubles } from "./troubles.ts"

/** What is known so far. */
export interface Observed {
  readonly operations: ReadonlyArray<RecordedOperation<any, any>>
  readonly answered: number
  readonly verdict: HistoryVerdict<any, any>
}

/** Judges what the clients have recorded until now. */
export const judged = ({ history, whole }: Cluster): Observed => {
  const { operations } = readHistory(history)
  return {
    operations,
    answered: operations.filter(({ outcome }) => outcome._tag === "Ok").length,
    verdict: judge(whole.object, operations, { milliseconds: 10_000 }),
  }
}

/**
 * Lets there be trouble for some time, and judges what the clients see again and again: until it cannot be, or the time is over.
 *
 * @param told - is told of what is known, and of each trouble.
 */
export const observe = async (
  cluster: Cluster,
  { milliseconds, told = () => {}, ...how }: {
    readonly seed: number
    readonly milliseconds: number
    readonly kinds?: ReadonlyArray<Trouble["what"]> | undefined
    readonly told?: (news: Observed | Trouble) => void
  },
): Promise<Observed> => {
  const end = performance.now() + milliseconds
  let observed = judged(cluster)
  const isOver = () => performance.now() > end || observed.verdict.verdict !== "consistent"
  const trouble = troubles(cluster, { ...how, isOver, told })
  while (!isOver()) {
    await pause(1_000)
    observed = judged(cluster)
    told(observed)
  }
  await trouble
  return observed.verdict.verdict === "consistent" ? judged(cluster) : observed
}
