/**
 * # A replicated log
 *
 * The specification of state machine replication, for any protocol. The servers' logs never conflict, only grow, and
 * contain only operations that clients requested. The service is linearizable: clients cannot distinguish it from a
 * single object that executes operations sequentially.
 *
 * The properties are stated over each server's applied `log`, and the history of client requests and responses.
 *
 * @module
 */
import type { Schema } from "effect"
import { type LogEntry } from "../../src/consensus/index.ts"
import { isServiceLinearizable } from "../../src/history/service-linearizability.ts"
import {
  type ClientHistory,
  type DeadlockFree,
  encode,
  type History,
  type Language,
  type Properties,
  type Recording,
  type RecordOf,
  type SequentialObject,
} from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"

/**
 * Records a history in which an operation starts with a client's input `ask`, and ends with the client's reply.
 *
 * @category Multi-Paxos
 */
export const clientHistoryRecording: Recording = {
  invocation: (seen) =>
    seen._tag === "Chosen" && seen.input === "ask"
      ? { client: seen.process, operation: seen.args.operation }
      : undefined,
  // After a session has expired the outcome is unknown, so the operation stays pending.
  response: (seen) =>
    seen._tag === "Replied" && seen.value?._tag !== "SessionExpired"
      ? { client: seen.from, result: seen.value }
      : undefined,
}

/**
 * The servers' logs, and the history.
 *
 * @category Multi-Paxos
 */
export type LogVariables = {
  readonly log: RecordOf<string, Schema.Schema<ReadonlyArray<LogEntry>>>
  readonly history: Schema.Schema<History>
}

const isPrefix = (one: ReadonlyArray<LogEntry> = [], other: ReadonlyArray<LogEntry> = []): boolean =>
  one.length <= other.length && one.every((entry, slot) => encode(entry) === encode(other[slot]))

const completedCount = (history: History): number =>
  Object.values(history).reduce((sum, { completed }) => sum + completed.length, 0)

/** All operations that a client has invoked, in order, including abandoned ones. */
const invokedBy = (client: string, { abandoned = [], completed, pending }: ClientHistory): ReadonlyArray<unknown> => {
  const abandonedAfter = (own: number) => abandoned.filter(({ after }) => (after[client] ?? 0) === own)
  return [
    ...completed.flatMap((answered, own) => [...abandonedAfter(own), answered]),
    ...abandonedAfter(completed.length),
    ...pending === null ? [] : [pending],
  ].map(({ operation }) => operation)
}

/**
 * The properties of a replicated log.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `prefixAgreement` | of any two logs, one is a prefix of the other; checked only with several requests | `∀ s, t : IsPrefix(log[s], log[t]) ∨ IsPrefix(log[t], log[s])` |
 * | `grows` | a log is append-only | `∀ s : IsPrefix(log[s], log′[s])` |
 * | `validity` | each entry is a no-op, or the operation that its client requested under that sequence number | `∀ s, e ∈ log[s] : e = Noop ∨ e.operation = requests[e.client][e.sequence]` |
 * | `linearizable` | the history is linearizable with respect to the object | `Linearizable(object, history)` |
 * | `mayAnswerAll` | in some run, all requests are answered | |
 *
 * @param language - the property constructors of a system that records {@link clientHistoryRecording}.
 * @param requests - the total number of requests.
 * @category Multi-Paxos
 */
export const replicatedLog = (
  { always, reachable, step }: Pick<Language<LogVariables>, "always" | "reachable" | "step">,
  { object, requests, servers }: {
    readonly servers: ReadonlyArray<string>
    readonly object: SequentialObject<any, any, any>
    readonly requests: number
  },
): Properties => {
  validateLimits({ requests })
  return {
    // With a single request, two logs cannot disagree.
    ...requests > 1 && {
      prefixAgreement: always(
        { pair: servers.flatMap((one, index) => servers.slice(index + 1).map((other) => ({ one, other }))) },
        ({ log }, { pair: { one, other } }) => isPrefix(log[one], log[other]) || isPrefix(log[other], log[one]),
      ),
    },
    grows: step({ s: servers }, (before, after, { s }) => isPrefix(before.log[s], after.log[s])),
    validity: always(
      { s: servers },
      ({ history, log }, { s }) =>
        log[s]?.every((entry) => {
          if (entry._tag === "Noop") return true
          const { client, operation, sequence } = entry
          const invoked = Object.hasOwn(history, client) ? invokedBy(client, history[client]) : []
          return sequence <= invoked.length && encode(invoked[sequence - 1]) === encode(operation)
        }) === true,
    ),
    linearizable: always(({ history }) => isServiceLinearizable(object, history)),
    mayAnswerAll: reachable(({ history }) => completedCount(history) === requests),
  }
}

/**
 * In every terminal state, all requests have been answered.
 *
 * This says nothing about infinite runs. It holds only if the run ends with a leader and live quorums, and if sent
 * messages arrive; a network with unbounded duplication can redeliver any of them.
 *
 * @param language - the property constructors of a service that records {@link clientHistoryRecording}.
 * @param requests - the total number of requests.
 * @category Multi-Paxos
 */
export const answers = (
  { deadlockFree }: Pick<Language<Pick<LogVariables, "history">>, "deadlockFree">,
  { requests }: { readonly requests: number },
): DeadlockFree => {
  validateLimits({ requests })
  return deadlockFree(({ history }) => completedCount(history) === requests)
}
