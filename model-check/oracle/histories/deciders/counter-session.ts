/**
 * Refutes the history of a counter that only grows by one process's results alone. Under sequential and causal
 * consistency, a process never sees less than it has seen before, plus its own additions since. The general search would
 * first try every order of the other processes' additions.
 *
 * @module
 */
import { nextStates } from "../../../../src/history/transitions.ts"
import type { Criterion } from "../consistency.ts"
import { answerOf, isCompleted, type Operations, type RecordedOperation } from "../recorded-operation.ts"
import { countAfter, isCounter, withMonotonicity, withUnseenAdditions } from "./counters.ts"

/**
 * A count that is too low, followed by the operations of its process since it last saw the count. The count comes first,
 * because an explanation lists only the start of a long core.
 *
 * @param operations - in invocation order.
 */
export const decreasingSession = ({ object }: Criterion, operations: Operations): Operations | undefined => {
  const relaxed = isCounter(object) ? withUnseenAdditions(withMonotonicity(object, operations)) : undefined
  if (relaxed === undefined) return undefined
  const sessions = new Map<string, { count: unknown; since: Array<RecordedOperation> }>()
  for (const recorded of operations.filter(isCompleted)) {
    const session = sessions.getOrInsertComputed(recorded.process, () => ({ count: relaxed.initial, since: [] }))
    session.count = nextStates(relaxed, session.count, recorded.operation, answerOf(recorded)).at(0)
    if (session.count === undefined) return [recorded, ...session.since]
    if (countAfter(recorded) !== undefined) session.since = []
    session.since.push(recorded)
  }
  return undefined
}
