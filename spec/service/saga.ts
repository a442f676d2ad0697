/**
 * # Saga
 *
 * The properties of orchestrated and choreographed sagas: each eventually completes or is fully compensated. Follows
 * Garcia-Molina and Salem, *Sagas* (SIGMOD 1987).
 *
 * The properties examine the effects on the services' data, not the services' own records: each step also writes to a
 * {@link withJournal | journal}.
 *
 * @module
 */
import type { Schema } from "effect"
import {
  type Always,
  InvalidDefinition,
  type Language,
  type Liveness,
  type Properties,
  type RecordOf,
  type Reply,
  type SetOf,
  type State,
  type StateOf,
} from "../../src/index.ts"
import { ifDone, type sagaOrchestrator, type SagaOutcome, type SagaStep } from "../../src/service/index.ts"
import { type TimerLanguage, waits } from "../timer-discipline.ts"

/**
 * The variables that these properties read: each service's data and step records, and the reported outcomes.
 *
 * @category Sagas
 */
export type SagaVariables = {
  readonly kept: RecordOf<string, Schema.Schema<Schema.Json>>
  readonly steps: RecordOf<string, Schema.Schema<{ readonly [step: string]: "done" | "undone" }>>
  readonly replies: SetOf<Reply<string, SagaOutcome>>
}

type Observed = State<SagaVariables>

/**
 * The steps of each saga, by its name.
 *
 * @category Sagas
 */
export type Sagas = { readonly [saga: string]: ReadonlyArray<SagaStep> }

/** The number of executions of a saga step, and of its compensation. */
interface ExecutionCounts {
  readonly done: number
  readonly undone: number
}

type Journal = { readonly [step: string]: ExecutionCounts }

/**
 * A service's data, with a journal of the steps that have changed it.
 *
 * @category Sagas
 */
export type Journaled<S> = { readonly value: S; readonly journal: Journal }

const NEVER: ExecutionCounts = { done: 0, undone: 0 }

const entry = (saga: string, { name }: SagaStep): string => `${saga}: ${name}`

/** A step that also writes into a journal, in the same transaction. */
const journaled = <S>(step: SagaStep<S>): SagaStep<Journaled<S>> => {
  const name = (saga: string): string => entry(saga, step)
  const noted = (journal: Journal, saga: string, kind: keyof ExecutionCounts): Journal => {
    const { [name(saga)]: times = NEVER } = journal
    return { ...journal, [name(saga)]: { ...times, [kind]: times[kind] + 1 } }
  }
  const { does, undoes, ...others } = step
  return {
    ...others,
    does: ({ journal, value }, saga) =>
      ifDone(does(value, saga), (after: S) => ({ value: after, journal: noted(journal, saga, "done") })),
    ...undoes !== undefined && {
      undoes: ({ journal, value }: Journaled<S>, saga: string) =>
        ifDone(undoes(value, saga), (after) => ({ value: after, journal: noted(journal, saga, "undone") })),
    },
  }
}

/**
 * The data of each service, by name.
 *
 * @category Sagas
 */
export type ServiceData = { readonly [service: string]: Schema.Json }

/**
 * Instruments sagas and the services' initial data, so that each step also writes to a journal in the same transaction.
 *
 * @example
 * ```ts
 * import { withJournal } from "touchstone/spec/service"
 *
 * const take = { name: "take", service: "stock", does: (left: number) => left > 0 ? left - 1 : undefined }
 * const { sagas, services } = withJournal({ sagas: { order1: [take] }, services: { stock: 5 } })
 * sagas["order1"]?.[0]?.does(services["stock"], "order1")
 * // => { value: 4, journal: { "order1: take": { done: 1, undone: 0 } } }
 * ```
 *
 * @category Sagas
 */
export const withJournal = (
  { sagas, services }: { readonly sagas: Sagas; readonly services: ServiceData },
): { readonly sagas: Sagas; readonly services: ServiceData } => {
  // Instrument each step once, so that sagas still share their common steps.
  const steps = new Map(Object.values(sagas).flat().map((step) => [step, journaled(step)]))
  return {
    sagas: Object.fromEntries(
      Object.entries(sagas).map(([saga, own]) => [saga, own.map((step) => steps.get(step) as SagaStep)]),
    ),
    services: Object.fromEntries(
      Object.entries(services).map(([service, value]) => [service, { value, journal: {} }]),
    ),
  }
}

const isJournaled = (data: unknown): data is Journaled<Schema.Json> =>
  typeof data === "object" && data !== null && Object.hasOwn(data, "journal")

/**
 * A service's data {@link withJournal}.
 *
 * @throws InvalidDefinition when it has no journal, which is needed to count the executions of a step.
 */
export const dataOf = (s: Observed, service: string): Journaled<Schema.Json> => {
  const data: unknown = s.kept[service]
  if (isJournaled(data)) return data
  throw new InvalidDefinition({
    reason: `the service ${service} keeps no journal; wrap the definition of the sagas in withJournal`,
  })
}

const times = (s: Observed, saga: string, step: SagaStep): ExecutionCounts =>
  dataOf(s, step.service).journal[entry(saga, step)] ?? NEVER

/** Whether a step has been executed and not compensated. */
const isInEffect = (s: Observed, saga: string, step: SagaStep): boolean => {
  const { done, undone } = times(s, saga, step)
  return done > undone
}

/** Whether a saga has reported this outcome to its client. */
export const hasReported = ({ replies }: Observed, saga: string, outcome: SagaOutcome["outcome"]): boolean =>
  replies.some({ _tag: "Reply", value: { saga, outcome } })

/**
 * The invariants of sagas {@link withJournal}.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `once` | a step is executed at most once, and compensated only after that and at most once | `∀ step : undone[step] ≤ done[step] ≤ 1` |
 * | `inOrder` | the steps in effect are a prefix of the saga | `∀ i < j : inEffect(j) ⇒ inEffect(i)` |
 * | `whole` | once an outcome is reported, all steps are in effect, or none | `(told(done) ⇒ ∀ i : inEffect(i)) ∧ (told(undone) ⇒ ∀ i : ¬inEffect(i))` |
 *
 * @category Sagas
 */
export const sagaProperties = ({ always }: Pick<Language<SagaVariables>, "always">, sagas: Sagas): Properties => {
  const each = { saga: Object.keys(sagas) }
  const stepsOf = (saga: string) => sagas[saga] ?? []
  return {
    once: always(each, (s, { saga }) =>
      stepsOf(saga).every((step) => {
        const { done, undone } = times(s, saga, step)
        return done <= 1 && undone <= done
      })),
    inOrder: always(each, (s, { saga }) => {
      const left = stepsOf(saga).map((step) => isInEffect(s, saga, step))
      return !left.includes(false) || !left.includes(true, left.indexOf(false))
    }),
    whole: always(
      each,
      (s, { saga }) =>
        (!hasReported(s, saga, "done") || stepsOf(saga).every((step) => isInEffect(s, saga, step))) &&
        (!hasReported(s, saga, "undone") || !stepsOf(saga).some((step) => isInEffect(s, saga, step))),
    ),
  }
}

/**
 * Once any service has recorded a step of a saga, its outcome is eventually reported, so no saga stays partly executed.
 *
 * @param outcomes - the permitted outcomes of each saga. Defaults to both.
 *
 * @category Sagas
 */
export const sagaEnds = (
  { leadsTo }: Pick<Language<SagaVariables>, "leadsTo">,
  sagas: Sagas,
  outcomes: (saga: string) => ReadonlyArray<SagaOutcome["outcome"]> = () => ["done", "undone"],
): Liveness =>
  leadsTo(
    { saga: Object.keys(sagas) },
    (s, { saga }) => (sagas[saga] ?? []).some((step) => s.steps[step.service]?.[entry(saga, step)] !== undefined),
    (s, { saga }) => outcomes(saga).some((outcome) => hasReported(s, saga, outcome)),
  )

/**
 * An orchestrator has a retry timer exactly while it awaits a response, and a deadline timer exactly while every
 * requested step can still be compensated.
 *
 * @param hasDeadline - whether the sagas have a deadline.
 *
 * @category Sagas
 */
export const orchestratorsWait = (system: TimerLanguage, sagas: Sagas, hasDeadline: boolean): Always =>
  waits(system, Object.keys(sagas), ({ at, phase }: StateOf<ReturnType<typeof sagaOrchestrator>>, saga) => {
    if (phase === "undoing") return ["retry"]
    if (phase !== "doing") return []
    const requested = sagas[saga]?.slice(0, at + 1) ?? []
    return hasDeadline && requested.every(({ undoes }) => undoes !== undefined) ? ["retry", "deadline"] : ["retry"]
  })
