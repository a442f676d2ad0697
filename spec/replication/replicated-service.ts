/**
 * # A replicated service
 *
 * The properties that clients expect of any replicated service: it is linearizable, and requests complete.
 *
 * They read the history of invocations and responses, which the system records with `clientHistoryRecording`.
 *
 * @module
 */
import type { Schema } from "effect"
import { isServiceLinearizable } from "../../src/history/service-linearizability.ts"
import {
  type Always,
  type CommonVariables,
  type DeadlockFree,
  type History,
  type Language,
  type Liveness,
  type Processes,
  type Reachable,
  type SequentialObject,
  type State,
} from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import { atomicService } from "../../src/replication/atomic-service.ts"
import { implyingRefinement } from "../../src/system/composition/specification.ts"

/**
 * The variables that these properties read: the history and the status of each process.
 *
 * @category Replicated services
 */
export type ServiceVariables = Pick<CommonVariables<Processes>, "status"> & { readonly history: Schema.Schema<History> }

/** Whether a client has a pending operation. */
export const isWaiting = (history: History, client: string): boolean =>
  Object.hasOwn(history, client) && history[client]?.pending !== null

/** Whether a process still has its volatile state. */
export const isRunning = ({ status }: State<Pick<ServiceVariables, "status">>, process: string): boolean =>
  status[process] === "up" || status[process] === "paused"

/**
 * Linearizability, and a witness that the workload can complete.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `linearizable` | the history is linearizable with respect to the sequential object | `∃ order of the operations : legal(object, order) ∧ respects(order, real time)` |
 * | `mayAnswerAll` | all requests can complete | `completed = requests` |
 *
 * @param requests - the total number of requests.
 *
 * @category Replicated services
 */
export const replicatedService = (
  { always, reachable }: Pick<Language<ServiceVariables>, "always" | "reachable">,
  { object, requests }: { readonly object: SequentialObject<any, any, any>; readonly requests: number },
): { readonly linearizable: Always; readonly mayAnswerAll: Reachable } => {
  validateLimits({ requests })
  return {
    // Linearizability is observational refinement of the atomic object (Filipović, O'Hearn, Rinetzky and Yang, 2010).
    linearizable: implyingRefinement(atomicService, always(({ history }) => isServiceLinearizable(object, history))),
    mayAnswerAll: reachable(({ history }) =>
      Object.values(history).reduce((sum, { completed }) => sum + completed.length, 0) === requests
    ),
  }
}

/**
 * No client has a pending operation in a terminal state.
 *
 * @category Replicated services
 */
export const noPendingOperations = (
  { deadlockFree }: Pick<Language<ServiceVariables>, "deadlockFree">,
  clients: ReadonlyArray<string>,
): DeadlockFree => deadlockFree(({ history }) => !clients.some((client) => isWaiting(history, client)))

/**
 * Every pending operation eventually completes.
 *
 * @category Replicated services
 */
export const serviceAnswers = (
  { leadsTo }: Pick<Language<ServiceVariables>, "leadsTo">,
  clients: ReadonlyArray<string>,
): Liveness =>
  leadsTo(
    { client: clients },
    ({ history }, { client }) => isWaiting(history, client),
    ({ history }, { client }) => !isWaiting(history, client),
  )

/**
 * Liveness for clients that restart or whose sessions expire. Their operations may stay pending in the history, so
 * these properties read the clients' own state.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `nobodyWaits` | no client is waiting in a terminal state | `terminal ⇒ ∀ c : ¬waiting[c]` |
 * | `answers` | a waiting client eventually stops waiting | `∀ c : waiting[c] ↝ ¬waiting[c]` |
 *
 * @category Replicated services
 */
export const clientsFinish = (
  { deadlockFree, leadsTo }: Pick<Language<Pick<CommonVariables<Processes>, "state">>, "deadlockFree" | "leadsTo">,
  clients: ReadonlyArray<string>,
): { readonly nobodyWaits: DeadlockFree; readonly answers: Liveness } => {
  const waits = (client: unknown): boolean => (client as { readonly waiting: boolean }).waiting
  return {
    nobodyWaits: deadlockFree(({ state }) => !clients.some((client) => waits(state[client]))),
    answers: leadsTo(
      { client: clients },
      ({ state }, { client }) => waits(state[client]),
      ({ state }, { client }) => !waits(state[client]),
    ),
  }
}
