/**
 * # Circuit breaker
 *
 * The properties of a circuit breaker: which calls it forwards, and which outcomes change its state.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type Always,
  type CommonVariables,
  ghost,
  type GhostStep,
  type Language,
  type Processes,
  type Properties,
  type Reachable,
  type RecordOf,
  system,
} from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import { type BreakerState, CallMessage, type callsThroughBreaker, callTimer } from "../../src/service/index.ts"
import { type TimerLanguage, waits } from "../timer-discipline.ts"
import { openCalls } from "./call.ts"

/** The ghost state of a breaker. */
const Forwarded = Schema.Struct({
  /**
   * The outstanding calls forwarded since the circuit last changed state, by caller. A completed probe stays in the
   * list, because it must change the circuit's state.
   */
  calls: Schema.Record(Schema.String, Schema.Array(Schema.Struct({ id: Schema.Int }))),
  /** The consecutive failures among calls forwarded while the circuit was closed. A success resets it. */
  failed: Schema.Int,
})

/**
 * The variables that these properties read, of the breaker and of the service.
 *
 * @category Circuit breaker
 */
export type BreakerVariables = Pick<CommonVariables<Processes>, "status"> & {
  readonly circuit: RecordOf<"breaker", Schema.Schema<BreakerState["circuit"]>>
  readonly passed: RecordOf<"breaker", typeof Forwarded>
  readonly isWell: RecordOf<"service", Schema.Schema<boolean>>
}

const callsIn = ({ calls }: typeof Forwarded.Type): number => Object.values(calls).flat().length

const passed = ghost({
  of: ["breaker"],
  schema: Forwarded,
  initial: { calls: {}, failed: 0 },
  next: ({ calls, failed }, { before, reaction: { commands, state } }: GhostStep<BreakerState>) => {
    const sent = commands.flatMap((command) =>
      command._tag === "Send" && Schema.is(CallMessage)(command.message) ? [command.message] : []
    )
    const ended = sent.filter(({ caller, id }) => calls[caller]?.some((call) => call.id === id))
    const left = new Map(Object.entries(calls))
    for (const { caller, id } of before.circuit === "half-open" ? [] : ended) {
      left.set(caller, left.get(caller)?.filter((call) => call.id !== id) ?? [])
    }
    for (const { _tag, caller, id } of sent) if (_tag === "Call") left.set(caller, [...left.get(caller) ?? [], { id }])
    // A call that ends because another replaces it says nothing about the service.
    const counts = before.circuit === "closed" && !sent.some(({ _tag }) => _tag === "Call")
    return {
      calls: before.circuit !== state.circuit
        ? {}
        : Object.fromEntries([...left].filter(([, pending]) => pending.length > 0)),
      failed: ended.some(({ _tag }) => _tag === "Answer")
        ? 0
        : failed + (counts ? ended.length : 0),
    }
  },
})

/**
 * Adds ghost variables to a circuit breaker system, which record the forwarded and the open calls.
 *
 * @category Circuit breaker
 */
export const withCallGhosts = ({ definition }: Pick<ReturnType<typeof callsThroughBreaker>, "definition">) =>
  system({ ...definition, ghosts: { passed, open: openCalls(definition.processes) } })

/**
 * The invariants of a circuit breaker.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `refusesWhileOpen` | no call is forwarded while it is open | `circuit = open ⇒ passed.calls = ∅` |
 * | `oneProbe` | at most one call is forwarded while it is half-open | `circuit = half-open ⇒ Cardinality(passed.calls) ≤ 1` |
 * | `learnsFromThese` | it is closed exactly while the consecutive failures are below the threshold | `circuit = closed ⇔ passed.failed < failures` |
 *
 * @param failures - the number of consecutive failures that opens it.
 *
 * @category Circuit breaker
 */
export const breakerProperties = (
  { always }: Pick<Language<BreakerVariables>, "always">,
  failures: number,
): Properties => {
  validateLimits({ failures })
  return {
    refusesWhileOpen: always(({ circuit, passed }) => circuit.breaker !== "open" || callsIn(passed.breaker) === 0),
    oneProbe: always(({ circuit, passed }) => circuit.breaker !== "half-open" || callsIn(passed.breaker) <= 1),
    learnsFromThese: always(({ circuit, passed }) =>
      (circuit.breaker === "closed") === passed.breaker.failed < failures
    ),
  }
}

/**
 * A witness that a closed breaker does not serialise calls: those of all callers can be outstanding concurrently.
 *
 * @category Circuit breaker
 */
export const passesAll = ({ reachable }: Pick<Language<BreakerVariables>, "reachable">, callers: number): Reachable => {
  validateLimits({ callers })
  return reachable(({ circuit, passed }) => circuit.breaker === "closed" && callsIn(passed.breaker) === callers)
}

/**
 * The cool-down timer is set exactly while the breaker is open, and each outstanding call has a timeout.
 *
 * @category Circuit breaker
 */
export const breakerWaits = (language: TimerLanguage): Always =>
  waits(language, ["breaker"], ({ circuit, underWay }: BreakerState) => [
    ...circuit === "open" ? ["rest"] : [],
    ...Object.keys(underWay).map(callTimer),
  ])

/**
 * The breaker is open only while the service is failing or down. A circuit breaker does not guarantee this.
 *
 * @category Circuit breaker
 */
export const opensOnlyDuringOutage = ({ always }: Pick<Language<BreakerVariables>, "always">): Always =>
  always(({ circuit, isWell, status }) => circuit.breaker !== "open" || !isWell.service || status["service"] !== "up")

/**
 * The breaker does not stay open or half-open forever while the service is healthy.
 *
 * @category Circuit breaker
 */
export const eventuallyCloses = (
  { infinitelyOften }: Pick<Language<BreakerVariables>, "infinitelyOften">,
) =>
  infinitelyOften(({ circuit, isWell, status }) =>
    circuit.breaker === "closed" || !isWell.service || status["service"] !== "up"
  )
