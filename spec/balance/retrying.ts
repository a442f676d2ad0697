/**
 * # Retries and a slow backend
 *
 * Clients time out on a slow backend and retry. Their first requests keep running, because no client cancels them. A
 * slow backend therefore receives more work and becomes slower still: a retry storm.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type Always,
  type Language,
  type Model,
  type Properties,
  record,
  type RecordOf,
  type Step,
  variables,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"

/**
 * The variables of {@link retrying}.
 *
 * @category Overload
 */
export type RetryingVariables = {
  /** The number of each client's requests that the backend is working on. */
  readonly atWork: RecordOf<string, Schema.Int>
}

/**
 * The property constructors and model builder that {@link retrying} returns.
 *
 * @category Overload
 */
export interface RetryingSystem extends Omit<Language<RetryingVariables>, "model"> {
  /** Builds the model with these properties. */
  readonly model: (properties: Properties) => Model<RetryingVariables>
  /** The backend's load exceeds the number of waiting clients by at most `more`. */
  readonly noStorm: (more: number) => Always
  /**
   * When a retry starts, the backend's load is at most `percent` of the load without retries, or `minimum` more than
   * it.
   */
  readonly loadAtRetry: (limit: { readonly percent: number; readonly minimum: number }) => Step
}

/**
 * Models clients that retry against a slow backend.
 *
 * @category Overload
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { retryBudget } from "touchstone/balance"
 * import { retrying } from "touchstone/spec/balance"
 * import { Effect } from "effect"
 *
 * const mayRetry = retryBudget({ percent: 20, minimum: 1 })
 * const system = retrying({ clients: ["c1", "c2", "c3"], retries: 1, cancels: false, mayRetry })
 * Effect.runSync(check(system.model({ noStorm: system.noStorm(1) }))).verdict // => "holds"
 * ```
 */
export const retrying = (
  definition: {
    /** The names of the clients. */
    readonly clients: ReadonlyArray<string>
    /** The number of retries per client. */
    readonly retries: number
    /** Whether a retry cancels the previous attempt. */
    readonly cancels: boolean
    /** A budget that decides from the active requests and retries. By default, every retry is allowed. */
    readonly mayRetry?: (atWork: { readonly requests: number; readonly retries: number }) => boolean
  },
): RetryingSystem => {
  const { cancels, clients, mayRetry = () => true, retries } = knownOptions("retrying", definition, [
    "clients",
    "retries",
    "cancels",
    "mayRetry",
  ])
  validateLimits({ retries })
  const language: Language<RetryingVariables> = variables({ atWork: record(clients, Schema.Int) })
  const { action, always, model, step } = language
  type Work = { readonly [client: string]: number }
  const requests = (atWork: Work): number => clients.reduce((sum, client) => sum + atWork[client], 0)
  const waiting = (atWork: Work): number => clients.filter((client) => atWork[client] > 0).length
  return {
    ...language,
    noStorm: (more) => {
      validateLimits({ more })
      return always((s) => requests(s.atWork) <= waiting(s.atWork) + more)
    },
    loadAtRetry: ({ minimum, percent }) =>
      step((before, after) => {
        const [all, first] = [requests(after.atWork), waiting(after.atWork)]
        const isRetry = all > requests(before.atWork) && first === waiting(before.atWork)
        return !isRetry || all - first <= minimum || 100 * all <= percent * first
      }),
    model: (properties) =>
      model({
        name: "clients that ask again",
        initial: { atWork: () => 0 },
        actions: {
          ask: action({ client: clients }, (s, { client }) => s.atWork[client] === 0 && { atWork: { [client]: 1 } }),
          retry: action({ client: clients }, (s, { client }) => {
            const atWork = s.atWork[client]
            const all = requests(s.atWork)
            return atWork > 0 && atWork <= retries && mayRetry({ requests: all, retries: all - waiting(s.atWork) }) &&
              { atWork: { [client]: cancels ? atWork : atWork + 1 } }
          }),
          answer: action({ client: clients }, (s, { client }) => {
            const atWork = s.atWork[client]
            return atWork > 0 && { atWork: { [client]: atWork - 1 } }
          }),
        },
        properties,
      }),
  }
}
