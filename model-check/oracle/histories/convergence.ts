/**
 * Chooses the queries that must agree under eventual consistency. Replicas need time to settle, and only the user knows how
 * much, so a stale query that may have come too early neither passes nor fails a history.
 *
 * @module
 */
import { collectionOf } from "../../../src/history/collections.ts"
import { ValueCodes } from "../../../src/history/registers.ts"
import { maximum } from "../../../src/model/values/extremes.ts"
import type { JudgedObject } from "./consistency.ts"
import type { HistoryVerdict } from "./history-verdict.ts"
import {
  answerOf,
  completedAt,
  inInvocationOrder,
  isCompleted,
  type Operations,
  type RecordedOperation,
} from "./recorded-operation.ts"

/**
 * A read of a grow-only set that no delay explains, because it repeats a member or has one that nobody added. It follows
 * the earlier additions of its members.
 */
const impossibleRead = (object: JudgedObject, happened: Operations): Operations | undefined => {
  if (collectionOf(object) !== "grow-only-set") return undefined
  const codes = new ValueCodes()
  for (const part of Map.groupBy(happened, ({ operation }) => object.part?.(operation)).values()) {
    const adds = part.filter(({ operation }) => operation._tag === "Add")
    const added = new Set(adds.map(({ operation }) => codes.of(operation.value)))
    for (const read of part) {
      const { values } = Object(answerOf(read)?.result)
      if (!Array.isArray(values)) continue
      const members = new Set(values.map((value) => codes.of(value)))
      if (members.size === values.length && members.isSubsetOf(added)) continue
      const earlier = adds.filter((add) => isCompleted(add) && completedAt(add) < read.invoked)
      return [...earlier.filter(({ operation }) => members.has(codes.of(operation.value))), read]
    }
  }
  return undefined
}

/**
 * The verdict on a history at the level `convergent`.
 *
 * @param operations - the whole history. A final query that has failed still shows that the earlier ones were not final.
 * @param settlingTime - how long the replicas may differ after the last update; 0 if the user has not said.
 * @param check - checks that one order of some operations' updates explains all their queries.
 */
export const convergence = (
  object: JudgedObject,
  operations: Operations,
  settlingTime: number,
  check: (happened: Operations) => HistoryVerdict<any, any>,
): HistoryVerdict<any, any> => {
  const isQuery = ({ operation }: RecordedOperation): boolean => object.isQuery?.(operation) === true
  const all = inInvocationOrder(operations)
  const happened = all.filter(({ outcome }) => outcome._tag !== "Failed")
  const impossible = impossibleRead(object, happened)
  if (impossible !== undefined) return check(impossible)
  const quietFrom = maximum(
    happened.filter((one) => !isQuery(one)).map((one) => isCompleted(one) ? completedAt(one) : one.invoked),
  )
  const checkOnly = (isSettled: (query: RecordedOperation) => boolean) =>
    check(happened.filter((one) => !isQuery(one) || (one.invoked > quietFrom && isSettled(one))))
  if (settlingTime > 0 || all.some(({ isFinal }) => isFinal)) {
    return checkOnly(({ invoked, isFinal }) => isFinal || (settlingTime > 0 && invoked > quietFrom + settlingTime))
  }
  const immediately = checkOnly(() => true)
  if (immediately.verdict !== "inconsistent") return immediately
  const lastQueries = new Set(
    new Map(all.filter(isQuery).map((one) => [JSON.stringify([one.process, object.part?.(one.operation)]), one]))
      .values(),
  )
  const atLast = checkOnly((query) => lastQueries.has(query))
  return atLast.verdict === "consistent" ? { verdict: "unknown", reached: "end" } : atLast
}
