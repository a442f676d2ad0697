/**
 * # Idempotency key
 *
 * The properties of a service whose clients retry: each request takes effect once.
 *
 * Each request appends its value to a log, which makes every execution visible.
 *
 * @module
 */
import type { Schema } from "effect"
import type { CommonVariables, Language, Processes, Properties, RecordOf } from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import type { KeyedAnswer } from "../../src/service/index.ts"
import { type TimerLanguage, waits } from "../timer-discipline.ts"

/**
 * The variables that these properties read: the service's log, and each client's latest response.
 *
 * @category Idempotency keys
 */
export type KeyedVariables = Pick<CommonVariables<Processes>, "status"> & {
  readonly object: RecordOf<"service", Schema.Schema<Schema.Json>>
  readonly answer: RecordOf<string, Schema.Schema<KeyedAnswer | null>>
}

/**
 * A client, and the value that its request appends.
 *
 * @category Idempotency keys
 */
export interface Appends {
  readonly client: string
  readonly value: string
}

const isAnswered = (answer: KeyedAnswer | null | undefined): boolean => answer != null && answer._tag !== "InProgress"

/**
 * The number of occurrences of a primitive value in a service's log.
 *
 * @category Idempotency keys
 */
export const timesDone = (log: Schema.Json | undefined, value: Schema.Json): number =>
  (log as ReadonlyArray<Schema.Json>).filter((entry) => entry === value).length

/**
 * The properties of requests with idempotency keys.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `once` | each request takes effect at most once | `∀ v : Count(log, v) ≤ 1` |
 * | `toldIsDone` | a completed request's value is in the log at the reported offset | `∀ c : completed(c) ⇒ log[offset[c]] = value[c]` |
 * | `mayAnswerAll` | every client can get a result | `∀ c : answered(c)` |
 *
 * @category Idempotency keys
 */
export const effectOnce = (
  { always, reachable }: Pick<Language<KeyedVariables>, "always" | "reachable">,
  requests: ReadonlyArray<Appends>,
): Properties => ({
  once: always(
    { value: [...new Set(requests.map(({ value }) => value))] },
    ({ object }, { value }) => timesDone(object.service, value) <= 1,
  ),
  toldIsDone: always({ request: requests }, ({ answer, object }, { request: { client, value } }) => {
    const response = answer[client]
    if (response?._tag !== "Completed") return true
    const { offset } = response.result as { readonly offset: number }
    return (object.service as ReadonlyArray<string>)[offset] === value
  }),
  mayAnswerAll: reachable(({ answer }) => requests.every(({ client }) => isAnswered(answer[client]))),
})

/**
 * The properties of clients that choose the same key by coincidence, if keys are scoped to the client.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `ownResult` | no client receives the result of another client's request | `∀ c ≠ d : completed(c) ∧ completed(d) ⇒ offset[c] ≠ offset[d]` |
 * | `oncePerClient` | there are no more effects than clients | `Len(log) ≤ Cardinality(clients)` |
 * | `mayCompleteAll` | every client's request can complete | |
 *
 * @category Idempotency keys
 */
export const effectPerClient = (
  { always, reachable }: Pick<Language<KeyedVariables>, "always" | "reachable">,
  clients: ReadonlyArray<string>,
): Properties => ({
  ownResult: always(({ answer }) => {
    const offsets = clients.flatMap((client) => {
      const response = answer[client]
      return response?._tag === "Completed" ? [(response.result as { readonly offset: number }).offset] : []
    })
    return new Set(offsets).size === offsets.length
  }),
  oncePerClient: always(({ object }) => (object.service as ReadonlyArray<string>).length <= clients.length),
  mayCompleteAll: reachable(({ answer }) => clients.every((client) => answer[client]?._tag === "Completed")),
})

/**
 * The service has a timer exactly while it has work, and a client exactly while it may retry.
 *
 * @param attempts - the maximum number of attempts per client.
 *
 * @category Idempotency keys
 */
export const keyedTimers = (
  language: TimerLanguage,
  { attempts, clients }: { readonly attempts: number; readonly clients: ReadonlyArray<string> },
): Properties => {
  validateLimits({ attempts })
  return {
    worksAwake: waits<{ readonly working: ReadonlyArray<unknown> }>(
      language,
      ["service"],
      ({ working }) => working.length > 0 ? ["work"] : [],
    ),
    asksAgain: waits<{ readonly answer: KeyedAnswer | null; readonly attempts: number }>(
      language,
      clients,
      (client) => isAnswered(client.answer) || client.attempts >= attempts ? [] : ["retry"],
    ),
  }
}

/**
 * Every client eventually gets a result, unless it stops permanently.
 *
 * @category Idempotency keys
 */
export const clientsEventuallyGetResults = (
  { eventually }: Pick<Language<KeyedVariables>, "eventually">,
  clients: ReadonlyArray<string>,
) =>
  eventually(
    { client: clients },
    ({ answer, status }, { client }) => isAnswered(answer[client]) || status[client] === "stopped",
  )
