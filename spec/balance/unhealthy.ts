/**
 * # Health
 *
 * A model of a balancer with active and passive health checks. The environment chooses the results of probes and
 * requests, so a probe can fail on a working backend and succeed on a broken one.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type Backend,
  type Balancer,
  Ejections,
  Health,
  type HealthCheck,
  type Membership,
  outcomes,
  type OutlierEjection,
  panicBelow,
} from "../../src/balance/index.ts"
import {
  implies,
  type Language,
  type Model,
  type Properties,
  range,
  record,
  type RecordOf,
  type State,
  variables,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"

/** A backend's last result, and its number of consecutive occurrences, capped at a threshold. */
const Streak = Schema.Struct({ succeeded: Schema.Boolean, times: Schema.Int })

/**
 * The variables of {@link withHealthChecks}.
 *
 * @category Health checks
 */
export type HealthVariables = {
  readonly balancer: Schema.Schema<Membership>
  /** The number of active requests on each backend. */
  readonly load: RecordOf<string, Schema.Int>
  /** Each backend's health state, according to the probes. */
  readonly health: RecordOf<string, typeof Health>
  /** The backends that are ejected for failed requests. */
  readonly ejections: typeof Ejections
  /**
   * Ghost state: the latest streak of probe results, and the latest request results since the last ejection.
   */
  readonly probed: RecordOf<string, typeof Streak>
  readonly answered: RecordOf<string, typeof Streak>
  /** Whether a request was rejected. */
  readonly refused: Schema.Boolean
}

type Observed = State<HealthVariables>

/**
 * A balancer, and the health checks of its backends.
 *
 * @category Health checks
 */
export interface HealthChecked<S extends Membership, C> {
  readonly balancer: Balancer<S, C>
  readonly backends: ReadonlyArray<Backend>
  readonly inFlight: number
  /** Active checks, and their thresholds. */
  readonly check: HealthCheck
  readonly fall: number
  readonly rise: number
  /** Passive checks, and their threshold. */
  readonly ejection: OutlierEjection
  readonly failures: number
  /** The maximum percentage of ejected backends. */
  readonly percent: number
  /** The panic threshold: if a lower percentage of the backends is available, all are candidates. */
  readonly panic: number
  /** Selects the candidates, given the available backends. Defaults to `panicBelow(panic)`. */
  readonly candidates?: ReturnType<typeof panicBelow>
}

/**
 * The property constructors and model builder that {@link withHealthChecks} returns.
 *
 * @category Health checks
 */
export interface HealthCheckedSystem extends Omit<Language<HealthVariables>, "model"> {
  /** The definition that was passed in. */
  readonly definition: HealthChecked<any, any>
  /** Builds the model with these properties. */
  readonly model: (properties: Properties) => Model<HealthVariables>
}

const next = ({ succeeded, times }: typeof Streak.Type, result: boolean, cap: number): typeof Streak.Type =>
  result === succeeded ? { succeeded, times: Math.min(cap, times + 1) } : { succeeded: result, times: 1 }

/** Whether a backend is marked healthy and is not ejected. */
const isAvailable = (s: Observed, backend: string): boolean =>
  s.health[backend].healthy && !s.ejections.ejected.includes(backend)

/**
 * Models a balancer whose backends are probed, ejected and readmitted.
 *
 * @category Health checks
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { backends, healthCheck, outlierEjection, roundRobin } from "touchstone/balance"
 * import { healthy, withHealthChecks } from "touchstone/spec/balance"
 * import { Effect } from "effect"
 *
 * const checked = withHealthChecks({
 *   balancer: roundRobin,
 *   backends: backends({ a: 1, b: 1 }),
 *   inFlight: 1,
 *   check: healthCheck({ fall: 1, rise: 1 }),
 *   fall: 1,
 *   rise: 1,
 *   ejection: outlierEjection({ failures: 1, percent: 50 }),
 *   failures: 1,
 *   percent: 50,
 *   panic: 50,
 * })
 * Effect.runSync(check(checked.model(healthy(checked)))).verdict // => "holds"
 * ```
 */
export const withHealthChecks = <S extends Membership, C>(definition: HealthChecked<S, C>): HealthCheckedSystem => {
  knownOptions(
    "withHealthChecks",
    definition,
    [
      "balancer",
      "backends",
      "inFlight",
      "check",
      "fall",
      "rise",
      "ejection",
      "failures",
      "percent",
      "panic",
      "candidates",
    ],
  )
  const { backends, check, ejection, failures, fall, inFlight, panic, rise } = definition
  validateLimits({ inFlight, fall, rise, failures, percent: definition.percent })
  /** The model never inspects the balancer's state, so its type is erased. */
  const balancer = definition.balancer as Balancer<any, unknown> as Balancer<Membership, unknown>
  const names = backends.map(({ name }) => name)
  const language: Language<HealthVariables> = variables({
    balancer: balancer.state,
    load: record(names, Schema.Int),
    health: record(names, Health),
    ejections: Ejections,
    probed: record(names, Streak),
    answered: record(names, Streak),
    refused: Schema.Boolean,
  })
  const { action } = language
  const candidates = definition.candidates ?? panicBelow(panic)
  const start = balancer.start(backends)
  const key = "k"
  const maxOutcomes = outcomes(balancer, start, { key, candidates: backends }).length
  const results = [false, true]
  const fresh = { succeeded: true, times: 0 }
  return {
    ...language,
    definition,
    model: (properties) =>
      language.model({
        name: `${balancer.name} with health checks`,
        initial: {
          balancer: start,
          load: () => 0,
          health: () => ({ healthy: true, against: 0 }),
          ejections: ejection.start(names),
          probed: () => fresh,
          answered: () => fresh,
          refused: false,
        },
        actions: {
          probe: action({ backend: names, succeeded: results }, (s, { backend, succeeded }) => {
            const before = s.health[backend]
            const health = check(before, succeeded)
            return {
              health: { [backend]: health },
              probed: { [backend]: next(s.probed[backend], succeeded, Math.max(fall, rise)) },
              refused: false,
            }
          }),
          request: action({ outcome: range(0, maxOutcomes - 1) }, (s, { outcome }) => {
            if (names.reduce((sum, name) => sum + s.load[name], 0) >= inFlight) return false
            const available = names.filter((name) => isAvailable(s, name))
            const chosen = outcomes(balancer, s.balancer, { key, candidates: candidates(backends, available) })[outcome]
            if (chosen === undefined) return false
            const { backend, state } = chosen
            return backend === null
              ? { refused: true }
              : { balancer: state, load: { [backend]: s.load[backend] + 1 }, refused: false }
          }),
          answer: action({ backend: names, succeeded: results }, (s, { backend, succeeded }) => {
            const load = s.load[backend]
            if (load === 0) return false
            return {
              balancer: balancer.release(s.balancer, backend),
              load: { [backend]: load - 1 },
              ejections: ejection.answered(s.ejections, backend, succeeded),
              answered: { [backend]: next(s.answered[backend], succeeded, failures) },
              refused: false,
            }
          }),
          readmit: action({ backend: names }, (s, { backend }) =>
            s.ejections.ejected.includes(backend) && {
              ejections: ejection.readmit(s.ejections, backend),
              answered: { [backend]: fresh },
              refused: false,
            }),
        },
        properties,
      }),
  }
}

/**
 * The properties of a balancer with health checks.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `patient` | a backend's health state changes only when consecutive results reach the threshold | `∀ b : healthy′[b] ≠ healthy[b] ⇒ probed′[b].succeeded = healthy′[b] ∧ probed′[b].times ≥ (IF healthy′[b] THEN rise ELSE fall)` |
 * | `prompt` | it does change then: no backend is healthy after `fall` consecutive failures, or unhealthy after `rise` successes | `∀ b : probed[b].succeeded = healthy[b] ∨ probed[b].times < (IF healthy[b] THEN fall ELSE rise)` |
 * | `floor` | the number of ejected backends never exceeds the cap | `Cardinality(ejected) ≤ mostEjected` |
 * | `forCause` | a backend is ejected only when its consecutive failures reach the threshold | `∀ b ∈ ejected′ ∖ ejected : ¬answered′[b].succeeded ∧ answered′[b].times ≥ failures` |
 * | `ejectedAtOnce` | a backend is ejected on the failure that reaches the threshold, unless the cap is reached | |
 * | `onlyAble` | a request goes only to a healthy backend that is not ejected, except in panic mode | `∀ b : load′[b] > load[b] ⇒ (healthy[b] ∧ b ∉ ejected) ∨ panics` |
 * | `neverRefused` | with a panic threshold, there is always a backend to select | `¬refused` |
 * | `mayPanic`, `mayEject`, `mayRecover` | in some run, a request is routed in panic mode, a backend is ejected, and a backend recovers | |
 *
 * @category Health checks
 */
export const healthy = ({ always, definition, reachable, step }: HealthCheckedSystem): Properties => {
  const { backends, failures, fall, panic, percent, rise } = definition
  const names = backends.map(({ name }) => name)
  const maxEjected = Math.max(Math.min(1, names.length - 1), Math.floor((names.length * percent) / 100))
  const healthOf = (s: Observed, backend: string): Health => s.health[backend]
  const serving = backends.filter(({ weight }) => weight > 0).map(({ name }) => name)
  const availableCount = (s: Observed): number => serving.filter((name) => isAvailable(s, name)).length
  const panics = (s: Observed): boolean => availableCount(s) * 100 < panic * serving.length
  const isRoutedTo = (before: Observed, after: Observed, backend: string): boolean =>
    after.load[backend] > before.load[backend]
  const isAnswered = (before: Observed, after: Observed, backend: string): boolean =>
    after.load[backend] < before.load[backend]
  return {
    patient: step(
      { backend: names },
      implies(
        (before, after, { backend }) => healthOf(before, backend).healthy !== healthOf(after, backend).healthy,
        (_, after, { backend }) => {
          const { succeeded, times } = after.probed[backend]
          const { healthy } = healthOf(after, backend)
          return succeeded === healthy && times >= (healthy ? rise : fall)
        },
      ),
    ),
    prompt: always({ backend: names }, (s, { backend }) => {
      const { succeeded, times } = s.probed[backend]
      const { healthy } = healthOf(s, backend)
      return succeeded === healthy || times < (healthy ? fall : rise)
    }),
    floor: always((s) => s.ejections.ejected.length <= maxEjected),
    forCause: step(
      { backend: names },
      implies(
        (before, after, { backend }) =>
          after.ejections.ejected.includes(backend) && !before.ejections.ejected.includes(backend),
        (_, after, { backend }) => {
          const { succeeded, times } = after.answered[backend]
          return !succeeded && times >= failures
        },
      ),
    ),
    ejectedAtOnce: step(
      { backend: names },
      implies(
        (before, after, { backend }) => {
          const { succeeded, times } = after.answered[backend]
          return isAnswered(before, after, backend) && !succeeded && times >= failures &&
            before.ejections.ejected.length < maxEjected
        },
        (_, after, { backend }) => after.ejections.ejected.includes(backend),
      ),
    ),
    onlyAble: step(
      { backend: names },
      implies(
        (before, after, { backend }) => isRoutedTo(before, after, backend),
        (before, _, { backend }) => isAvailable(before, backend) || panics(before),
      ),
    ),
    ...(panic > 0 && {
      neverRefused: always((s) => !s.refused),
      mayPanic: reachable((s) => names.some((name) => !isAvailable(s, name) && s.load[name] > 0) && panics(s)),
    }),
    mayEject: reachable((s) => s.ejections.ejected.length > 0),
    mayRecover: reachable((s) =>
      names.some((name) => {
        const { succeeded, times } = s.probed[name]
        return healthOf(s, name).healthy && succeeded && times >= rise && s.load[name] === 1
      })
    ),
  }
}
