/**
 * Expands Jepsen's `:drain`, which dequeues until the queue is empty and returns all the values together.
 *
 * @module
 */
import type { RecordableName } from "../histories/recordable-object.ts"
import { completedAt, isCompleted, type Operations, type RecordedOperation } from "../histories/recorded-operation.ts"
import { UnreadableHistory } from "./unreadable-history.ts"

type Recorded = RecordedOperation<any, any>
type Call = readonly [operation: string, result: object]

/** Whether an operation is a drain that is still to be expanded. */
export const isDrain = ({ operation }: Recorded): boolean => operation._tag === "Drain"

/**
 * Replaces each drain with the operations that it stands for.
 *
 * @param lines - the line of each operation.
 * @throws {@link UnreadableHistory} if the outcome of a drain is unknown.
 */
export const withoutDrains = (
  object: RecordableName,
  operations: Operations,
  lines: ReadonlyArray<number>,
): ReadonlyArray<{ readonly recorded: Recorded; readonly line: number }> => {
  const last = operations.filter((one) => isDrain(one) && isCompleted(one))
    .toSorted((one, other) => completedAt(one) - completedAt(other)).at(-1)
  const endOf = (drain: Recorded): ReadonlyArray<Call> => {
    if (object === "queue") return [["Dequeue", { _tag: "Empty" }]]
    // A broker may hide a message from one drain, and deliver it to a later one.
    return drain === last ? [["Drained", { _tag: "DrainedOk" }]] : []
  }
  return operations.flatMap((recorded, index) => {
    const [{ invoked, outcome, process, unreadableTime }, line] = [recorded, lines[index]]
    if (!isDrain(recorded)) return [{ recorded, line }]
    if (outcome._tag === "Failed") return []
    if (outcome._tag === "Unknown") {
      const reason = "the outcome of this :drain is unknown, so the history of the queue cannot be checked"
      throw new UnreadableHistory({ line, column: 1, reason })
    }
    const dequeues = (outcome.result as ReadonlyArray<unknown>)
      .map((value): Call => ["Dequeue", { _tag: "DequeueOk", value }])
    return [...dequeues, ...endOf(recorded)].map(([_tag, result], at) => ({
      line,
      recorded: {
        process,
        ...at > 0 && { isContinued: true },
        ...unreadableTime && { unreadableTime },
        operation: { _tag },
        invoked,
        outcome: { _tag: "Ok", result, at: outcome.at } as const,
      },
    }))
  })
}
