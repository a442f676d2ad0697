/**
 * # Envoy's health state of a backend
 *
 * A model of one backend that is probed repeatedly. The environment chooses each result.
 *
 * @module
 */
import { Schema } from "effect"
import { type EnvoyHealthCheck, Health, ProbeResult } from "../../src/balance/index.ts"
import { implies, type Language, type Model, type Properties, type State, variables } from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"

/**
 * The variables of {@link probedByEnvoy}.
 *
 * @category Health checks
 */
export type EnvoyHealthVariables = {
  /** The backend's health state. */
  readonly health: typeof Health
  /** The result of the last probe. */
  readonly last: Schema.NullOr<typeof ProbeResult>
  /** Whether that was the first probe. */
  readonly first: Schema.Boolean
  /** The number of consecutive successes or failures, capped at the higher threshold. */
  readonly inARow: Schema.Int
}

/**
 * The thresholds of an {@link touchstone/balance!EnvoyHealthCheck | EnvoyHealthCheck}.
 *
 * @category Health checks
 */
export interface EnvoyThresholds {
  readonly unhealthyThreshold: number
  readonly healthyThreshold: number
}

/**
 * The property constructors and model builder that {@link probedByEnvoy} returns.
 *
 * @category Health checks
 */
export interface EnvoyProbedSystem extends Omit<Language<EnvoyHealthVariables>, "model"> {
  readonly thresholds: EnvoyThresholds
  /** Builds the model with these properties. */
  readonly model: (properties: Properties) => Model<EnvoyHealthVariables>
}

/**
 * Models a backend that is probed with this health check.
 *
 * @param thresholds - the thresholds that the check is expected to have.
 *
 * @category Health checks
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { envoyHealthCheck } from "touchstone/balance"
 * import { envoyHealthProperties, probedByEnvoy } from "touchstone/spec/balance"
 * import { Effect } from "effect"
 *
 * const thresholds = { unhealthyThreshold: 2, healthyThreshold: 2 }
 * const probed = probedByEnvoy(envoyHealthCheck(thresholds), thresholds)
 * Effect.runSync(check(probed.model(envoyHealthProperties(probed)))).verdict // => "holds"
 * ```
 */
export const probedByEnvoy = (check: EnvoyHealthCheck, thresholds: EnvoyThresholds): EnvoyProbedSystem => {
  const { healthyThreshold, unhealthyThreshold } = thresholds
  validateLimits({ healthyThreshold, unhealthyThreshold })
  const language: Language<EnvoyHealthVariables> = variables({
    health: Health,
    last: Schema.NullOr(ProbeResult),
    first: Schema.Boolean,
    inARow: Schema.Int,
  })
  const maxThreshold = Math.max(...Object.values(thresholds))
  return {
    ...language,
    thresholds,
    model: (properties) =>
      language.model({
        name: "a backend that Envoy probes",
        initial: { health: check.start, last: null, first: false, inARow: 0 },
        actions: {
          probe: language.action({ result: ProbeResult.literals }, (s, { result }) => {
            const continuesStreak = (result === "success") === (s.last === "success")
            return {
              health: check.probed(s.health, result),
              last: result,
              first: s.last === null,
              inARow: continuesStreak ? Math.min(maxThreshold, s.inARow + 1) : 1,
            }
          }),
        },
        properties,
      }),
  }
}

/**
 * The behaviour that Envoy's documentation specifies for a probed backend.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `firstDecides` | it is unhealthy until it is probed, and then follows the first probe | `last = null ∨ first ⇒ (healthy ⇔ last = success)` |
 * | `obeyed` | it is unhealthy after an unexpected response | `last = unexpected ⇒ ¬healthy` |
 * | `patient` | it becomes unhealthy only on an unexpected response or at the failure threshold, and healthy only on the first probe or at the success threshold | `healthy′ ≠ healthy ⇒ (healthy′ ⇔ last′ = success) ∧ (inARow′ ≥ threshold(last′) ∨ (healthy′ ∧ first′) ∨ last′ = unexpected)` |
 * | `prompt` | its state follows the results once they reach their threshold | `last ≠ null ∧ inARow ≥ threshold(last) ⇒ (healthy ⇔ last = success)` |
 *
 * @category Health checks
 */
export const envoyHealthProperties = ({ always, step, thresholds }: EnvoyProbedSystem): Properties => {
  const { healthyThreshold, unhealthyThreshold } = thresholds
  /** Whether the consecutive results have reached their threshold. */
  const isThreshold = ({ inARow, last }: State<EnvoyHealthVariables>) =>
    inARow >= (last === "success" ? healthyThreshold : unhealthyThreshold)
  return {
    firstDecides: always(
      implies((s) => s.last === null || s.first, (s) => s.health.healthy === (s.last === "success")),
    ),
    obeyed: always(implies((s) => s.last === "unexpected", (s) => !s.health.healthy)),
    patient: step(implies(
      (before, after) => before.health.healthy !== after.health.healthy,
      (_, after) =>
        after.health.healthy === (after.last === "success") &&
        (isThreshold(after) || (after.health.healthy ? after.first : after.last === "unexpected")),
    )),
    prompt: always(implies(
      (s) => s.last !== null && isThreshold(s),
      (s) => s.health.healthy === (s.last === "success"),
    )),
  }
}
