/**
 * # A replicated service
 *
 * What clients expect of a service, however many servers keep it running: it looks like one object, and answers.
 *
 * The properties are about the history of what clients asked and were answered, which the system records as `askedAndReplied`.
 *
 * @module
 */
import type { Schema } from "effect"
import {
  type Always,
  type CommonVariables,
  type DeadlockFree,
  type History,
  isLinearizable,
  type Language,
  type Liveness,
  type Processes,
  type Reachable,
  type SequentialObject,
} from "../../src/index.ts"
import { atomicService } from "../../src/replication/atomic-service.ts"
import { implyingRefinement } from "../../src/system/specification.ts"

/** The history, and who is up. */
export type ServiceVariables = Pick<CommonVariables<Processes>, "status"> & { readonly history: Schema.Schema<History> }

/** Whether a client waits for an answer. */
export const isWaiting = (history: History, client: string): boolean =>
  Object.hasOwn(history, client) && history[client]?.pending !== null

/**
 * A service that looks like one object.
 *
 * | property | meaning |
 * |---|---|
 * | `linearizable` | what the clients asked and were answered could have been answered by the object |
 * | `mayAnswerAll` | some behaviour leads to the answer to all requests |
 *
 * @param requests - how many requests there are in all.
 */
export const replicatedService = (
  { always, reachable }: Pick<Language<ServiceVariables>, "always" | "reachable">,
  { object, requests }: { readonly object: SequentialObject<any, any, any>; readonly requests: number },
): { readonly linearizable: Always; readonly mayAnswerAll: Reachable } => ({
  // Linearizability is observational refinement of the atomic object (Filipović, O'Hearn, Rinetzky and Yang, 2010).
  linearizable: implyingRefinement(atomicService, always(({ history }) => isLinearizable(object, history))),
  mayAnswerAll: reachable(({ history }) =>
    Object.values(history).reduce((sum, { completed }) => sum + completed.length, 0) === requests
  ),
})

/** In a state in which nothing can happen any more, no client waits for an answer. */
export const nobodyWaits = (
  { deadlockFree }: Pick<Language<ServiceVariables>, "deadlockFree">,
  clients: ReadonlyArray<string>,
): DeadlockFree => deadlockFree(({ history }) => !clients.some((client) => isWaiting(history, client)))

/** Whoever asks is answered in the end. */
export const serviceAnswers = (
  { leadsTo }: Pick<Language<ServiceVariables>, "leadsTo">,
  clients: ReadonlyArray<string>,
): Liveness =>
  leadsTo(
    { client: clients },
    ({ history }, { client }) => isWaiting(history, client),
    ({ history }, { client }) => !isWaiting(history, client),
  )
