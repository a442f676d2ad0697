/**
 * The callbacks through which an application takes part in a process.
 *
 * @module
 */
import { Effect, Layer, Predicate } from "effect"
import { knownOptions } from "../../model/validation/options.ts"
import { deepCopy } from "../../model/values/copy.ts"
import { Environment } from "../ports.ts"

/**
 * An application's callbacks. Each may return a value, a promise or an Effect. A callback that fails is retried with
 * backoff: that of an input while the input is due, and the others until they succeed.
 *
 * @category Application
 */
export interface Application<S = any, R = any> {
  /**
   * The inputs that the application supplies: `{ vote: async (transaction) => ({ yes: await canCommit(transaction) })
   * }`.
   *
   * A call that has started continues even if its input stops being due, so use {@link withLock} for the work that a
   * lock protects. `forget` is called once no other input of its instance is outstanding.
   */
  readonly inputs?: {
    /** Returns the arguments of an input when it is due. It may be called again after a crash. */
    readonly [input: string]: (instance: string, state: S) => unknown
  }
  /** Receives a reply for which no `request` is waiting. */
  readonly reply?: (instance: string, value: R) => unknown
  /**
   * Receives each new state of an instance, in order, once it is durable. After a restart it receives the latest state
   * again, so its effects must be idempotent. The states are copies, which share their unchanged parts with each other.
   *
   * The process may be in a later state by the time of a call or a retry, so a state does not show that a lock is held.
   */
  readonly changed?: (instance: string, state: S) => unknown
}

const toEffect = (call: () => unknown): Effect.Effect<any, unknown> =>
  Effect.flatMap(Effect.try({ try: call, catch: (cause) => cause }), (value) => {
    if (Effect.isEffect(value)) return value as Effect.Effect<unknown, unknown>
    if (!Predicate.isPromiseLike(value)) return Effect.succeed(value)
    return Effect.tryPromise({ try: () => value, catch: (cause) => cause })
  })

/**
 * Builds the {@link Environment} service from an application's callbacks.
 *
 * @category Application
 *
 * @example
 * ```ts
 * import { Environment, environment } from "touchstone/runtime"
 * import { Effect } from "effect"
 *
 * const layer = environment({ inputs: { vote: async (transaction) => ({ yes: transaction !== "t13" }) } })
 * await Effect.runPromise(Effect.provide(Environment.use(({ choose }) => choose("vote", "t1", {})), layer)) // => { yes: true }
 * ```
 */
export const environment = (options: Application): Layer.Layer<Environment> => {
  const { changed, inputs = {}, reply } = knownOptions("environment", options, ["inputs", "reply", "changed"])
  // Reusing earlier copies keeps the cost of a step independent of the parts that it leaves unchanged.
  const copies = new WeakMap<object, object>()
  return Layer.succeed(Environment)({
    inputs: Object.keys(inputs),
    choose: (input, instance, state) => toEffect(() => inputs[input]?.(instance, state)),
    reply: (instance, value) => !reply ? Effect.void : toEffect(() => reply(instance, value)),
    changed: (instance, state) => !changed ? Effect.void : toEffect(() => changed(instance, deepCopy(state, copies))),
  })
}
