/**
 * Models that expect programming errors in their callbacks.
 *
 * @module
 */
import { Record } from "effect"
import { isModel, type Model } from "./model.ts"
import { rewrapping } from "./rewrapping.ts"
import { invalid } from "./validation/definition.ts"
import type { Variables } from "./variables/variable.ts"

/**
 * Declares that the callbacks of a model's shipped protocols, such as the `apply` of a replicated object, may fail with
 * programming errors. A check then continues as a deployment does, and lists them in the report's `caught`. Use it to
 * check that a service survives malformed operations.
 *
 * @example
 * ```ts
 * import { Effect } from "effect"
 * import { check, expectingFailures, unordered } from "touchstone"
 * import { primaryBackup } from "touchstone/replication"
 *
 * const object = { initial: "", apply: (_: string, name: any) => [name.trim(), "ok"] as const }
 * const clients = [{ operations: [null], requests: 1 }]
 * const { model } = primaryBackup({ object, servers: ["s1"], clients, network: unordered(), detector: "perfect" })
 * const report = await Effect.runPromise(check(expectingFailures(model())))
 * report.caught?.[0]?.kind // => "programming-error"
 * ```
 *
 * @category Models
 */
export const expectingFailures = <V extends Variables, A>(model: Model<V, A>): Model<V, A> => {
  if (!isModel(model)) {
    throw invalid("expectingFailures takes a model; for a system, pass system.model(…)")
  }
  return {
    ...model,
    expectsFailures: true,
    // A specification usually runs the same callbacks.
    properties: Record.map(
      model.properties,
      (one) => one.about === "behaviours" ? { ...one, abstract: expectingFailures(one.abstract) } : one,
    ),
    ...rewrapping(model, expectingFailures),
  }
}
