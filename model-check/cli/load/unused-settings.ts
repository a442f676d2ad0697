/**
 * Finds the values of `--set` that a configuration does not use.
 *
 * A setting is rejected only if it is certainly unused. A user's model may read a constant late in its search, or read
 * it only to replace it. If a short search leaves either possibility open, the user gets a warning instead.
 *
 * @module
 */
import { Effect, Result } from "effect"
import type { AnyModel } from "../../../src/model/model.ts"
import { isOrderIndependent } from "../../../src/model/reduction/order-independent.ts"
import type { ConstantsOf, ConstantValue } from "../../suite-definition/constant.ts"
import type { Configuration } from "../../suite-definition/suite.ts"
import { tracked } from "../../suite-definition/used-constants.ts"

/** The number of states in a short search. */
const MAX_STATES = 5_000

/** A configuration to which `--set` has been applied. */
interface Reconfigured {
  readonly configuration: Configuration
  readonly constants: ConstantsOf
  /** The names of its constants that are set. */
  readonly set: ReadonlyArray<string>
}

/** The report of a short search, or `undefined` if the model has an error, which its real check will report. */
const shortSearch = Effect.fnUntraced(function*(model: AnyModel) {
  const { check } = yield* Effect.promise(() => import("../../check/check.ts"))
  const exit = yield* Effect.exit(check(model, { maxStates: MAX_STATES, keepGoing: true }))
  return exit._tag === "Success" ? exit.value : undefined
})

/** The constants that are set, but that the model certainly never reads. Fails with the exception of its builder. */
export const unusedSettings = Effect.fnUntraced(function*({ configuration, constants, set }: Reconfigured) {
  const reads = tracked(constants)
  const model = yield* Effect.try({ try: () => configuration.model(reads.constants), catch: (cause) => ({ cause }) })
  const unread = () => set.filter((name) => !Object.hasOwn(reads.used(), name))
  // Only the shipped models have this mark, and they read their constants while they are built.
  if (unread().length === 0 || isOrderIndependent(model)) return unread()
  const report = yield* shortSearch(model)
  return report !== undefined && report.stopped === undefined ? unread() : []
})

/** A value that makes any arithmetic, conversion or access to a field throw. */
const poison = (): ConstantValue => {
  const { proxy, revoke } = Proxy.revocable([], {})
  revoke()
  return proxy
}

/** The changed constants of a user's model with any value of which a short search finds the same states. */
export const ineffectiveSettings = Effect.fnUntraced(function*({ configuration, constants, set }: Reconfigured) {
  const changed = set.filter((name) => String(configuration.constants[name]) !== String(constants[name]))
  if (changed.length === 0) return []
  const { probe } = yield* Effect.promise(() => import("../../engine/transfer/probe.ts"))
  return changed.filter((name) => {
    const behaviourWith = (value: ConstantValue): string | undefined =>
      Result.getOrUndefined(
        Result.try(() => JSON.stringify(probe(configuration.model({ ...constants, [name]: value }), {}))),
      )
    const given = behaviourWith(constants[name])
    // The poison comes last, because a loop that counts until it equals the constant would never end.
    return given !== undefined &&
      [configuration.constants[name], poison()].every((value) => behaviourWith(value) === given)
  })
})
