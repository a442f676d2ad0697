/**
 * # Circuit breaker
 *
 * Stands between callers and a service that may fail. When calls have failed, it *opens*: callers are refused at once instead of waiting for a time-out, and the service is left alone.
 * After a rest it lets one call through, to see whether the service is back. After Nygard, *Release It!* (2nd edition, 2018), chapter 5.
 *
 * | the circuit is | a call | it becomes |
 * |---|---|---|
 * | `closed` | is passed on | `open` after so many `failures` in a row |
 * | `open` | is refused | `half-open` after a `rest` |
 * | `half-open` | is passed on if it is the first: the *probe* | `closed` if the probe is answered, else `open` |
 *
 * **It promises** that no call reaches the service through it while it is open, and one at a time while it is half-open.
 *
 * | what is missing | what happens | shown by |
 * |---|---|---|
 * | an open circuit refuses calls | callers wait for a service that is down | `sabotage-passes-while-open` |
 * | there is one probe | all callers come at once when the service is barely back | `sabotage-many-probes` |
 * | what was passed on earlier counts for nothing | an old answer closes it, although the service is down again | `sabotage-late-answer-counts` |
 * | the rest begins again when the probe fails | it is open for ever | `sabotage-no-second-rest` |
 *
 * **In the end** it is closed if the service is well in the end *and somebody calls*: it learns only from calls. Without a caller it stays half-open for ever (`nobody-calls`).
 *
 * **It assumes** that each caller has one call at a time, for another one takes its place; and that no call arrives twice, for an old one would do so too. The breaker keeps all in memory: when it restarts, it is closed.
 *
 * **It does not offer** that it opens only when something is wrong. It cannot tell a slow service from one that is down (`only-slow`). Nor does it know whether a call that has
 * failed was carried out: a caller that tries again needs an idempotency key.
 *
 * **It costs** a message more, there and back. As a part of the caller's own program it costs none.
 *
 * **Not in the book**: that an earlier call counts for nothing. The book does not say which calls the breaker counts.
 *
 * @module
 */
import { Schema } from "effect"
import { distinctNames } from "../model/definition.ts"
import { names } from "../model/domain.ts"
import { InvalidDefinition } from "../model/errors.ts"
import { named } from "../system/blueprint.ts"
import type { Budget } from "../system/budget.ts"
import type { Clock } from "../system/clock.ts"
import type { Faults } from "../system/fault.ts"
import { machine, type MachineState } from "../system/machine.ts"
import type { AnyNetwork } from "../system/network.ts"
import { andThen, ignore } from "../system/process.ts"
import { system } from "../system/system.ts"
import { wholeTicks } from "../system/ticks.ts"
import { caller, CallMessage, type CallOutcome, type Calls, callTimer, fallibleService } from "./call.ts"

/** When a breaker opens, and for how long: each is 1 unless given. */
export interface BreakerThresholds {
  /** After how many failures in a row it opens. */
  readonly failures?: number
  /** For how many ticks it is open. */
  readonly rest?: number
  /** After how many ticks without an answer a call has failed. */
  readonly timeout?: number
}

const breakerOf = (callers: ReadonlyArray<string>) =>
  machine({
    volatile: {
      circuit: Schema.Literals(["closed", "open", "half-open"]),
      /** How many calls have failed in a row while it was closed. */
      failures: Schema.Int,
      /** The call of each caller that is under way, and `from` whom it came. It `counts` unless the circuit has changed since it was passed on. */
      underWay: Schema.Record(
        Schema.String,
        Schema.Struct({ id: Schema.Int, from: Schema.String, counts: Schema.Boolean }),
      ),
    },
    messages: CallMessage,
    timers: ["rest", ...callers.map(callTimer)],
  })

/** The state of a {@link circuitBreaker}. */
export type BreakerState = MachineState<ReturnType<typeof breakerOf>>

/**
 * A circuit breaker. Callers call it instead of the service, and get the service's own answers.
 *
 * @param definition - the names of the `callers` and of the `service`; its {@link BreakerThresholds}.
 * @throws InvalidDefinition when a caller is named twice, or a threshold is no whole number from 1.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { circuitBreaker } from "touchstone/service"
 *
 * const breaker = circuitBreaker({ callers: ["order"], service: "payment", failures: 3, rest: 30, timeout: 2 })
 * const call = { _tag: "Message", message: { _tag: "Call", caller: "order", id: 7, request: null } } as const
 * const open = { circuit: "open", failures: 0, underWay: {} } as const
 * const reaction = react("breaker", breaker, open, call, { now: 0, from: "order" })
 * reaction._tag === "Next" && reaction.commands
 * // => [{ _tag: "Send", to: "order", message: { _tag: "Refused", caller: "order", id: 7 } }]
 * ```
 */
export const circuitBreaker = (
  { callers, failures: most = 1, rest = 1, service, timeout = 1 }: BreakerThresholds & {
    readonly callers: ReadonlyArray<string>
    readonly service: string
  },
) => {
  distinctNames({ named: "callers of a circuit breaker", remedy: "give each a name of its own" }, callers)
  wholeTicks("the rest of a circuit breaker", rest, 1)
  wholeTicks("the timeout of a circuit breaker", timeout, 1)
  if (!Number.isSafeInteger(most) || most < 1) {
    throw new InvalidDefinition({
      reason: `a circuit breaker opens after ${most} failures; give a whole number from 1`,
    })
  }
  const { cancelTimer, next, process, send, setTimer } = breakerOf(callers)

  /** Whatever was passed on before counts for nothing from now on. */
  const becomes = (circuit: BreakerState["circuit"], { underWay }: BreakerState): BreakerState => {
    const earlier = Object.entries(underWay).map(([caller, call]) => [caller, { ...call, counts: false }] as const)
    return { circuit, failures: 0, underWay: Object.fromEntries(earlier) }
  }

  const succeeded = (state: BreakerState) =>
    next(state.circuit === "half-open" ? becomes("closed", state) : { ...state, failures: 0 })

  const failed = (state: BreakerState) =>
    state.circuit === "half-open" || state.failures + 1 === most
      ? next(becomes("open", state), setTimer("rest", rest))
      : next({ ...state, failures: state.failures + 1 })

  /** A call has ended: its caller is told, and the circuit learns from it if it counts. */
  const end = (state: BreakerState, outcome: CallOutcome) => {
    const { caller, id } = outcome
    const { [caller]: call, ...underWay } = state.underWay
    if (call?.id !== id) return ignore
    const told = next({ ...state, underWay }, send(call.from, outcome), cancelTimer(callTimer(caller)))
    return call.counts ? andThen(told, outcome._tag === "Answer" ? succeeded : failed) : told
  }

  return process({
    initial: { circuit: "closed", failures: 0, underWay: {} },
    receive: {
      Call: (state, call, { from }) => {
        const { caller, id } = call
        const isProbed = Object.values(state.underWay).some(({ counts }) => counts)
        if (state.circuit === "open" || (state.circuit === "half-open" && isProbed)) {
          return next(state, send(from, { _tag: "Refused", caller, id }))
        }
        const underWay = { ...state.underWay, [caller]: { id, from, counts: true } }
        return next({ ...state, underWay }, send(service, call), setTimer(callTimer(caller), timeout))
      },
      Answer: end,
      Failed: end,
    },
    timers: {
      rest: (state: BreakerState) => next(becomes("half-open", state)),
      ...Object.fromEntries(
        callers.map((caller) => [
          callTimer(caller),
          (state: BreakerState) => end(state, { _tag: "Failed", caller, id: state.underWay[caller]?.id ?? 0 }),
        ]),
      ),
    },
    observed: ["circuit"],
  })
}

/**
 * Callers `c1`, `c2`, …, which call a `service` through a `breaker`.
 *
 * @param definition - how many `callers`, and their {@link Calls}; the {@link BreakerThresholds} of the breaker; `outages`: how often something is wrong with the service; the `network`, the
 *   `clock` and the `faults`, of which the last two are none unless given.
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { callsThroughBreaker } from "touchstone/service"
 *
 * const { definition } = callsThroughBreaker({ callers: 2, calls: 1, outages: 1, network: unordered() })
 * definition.processes.map(({ name }) => name) // => ["breaker", "service", "c1", "c2"]
 * ```
 */
export const callsThroughBreaker = (
  { callers: many, calls, clock, faults = {}, isDue, network, outages, ...thresholds }: Calls & BreakerThresholds & {
    readonly callers: number
    readonly outages: Budget
    readonly network: AnyNetwork
    readonly clock?: Clock | undefined
    readonly faults?: Faults
  },
) => {
  const callers = names("c", many)
  return system({
    name: "circuit breaker",
    processes: [
      named("breaker", circuitBreaker({ callers, service: "service", ...thresholds })),
      named("service", fallibleService({ outages })),
      ...callers.map((self) => named(self, caller({ self, to: "breaker", calls, isDue }))),
    ],
    network,
    ...(clock !== undefined && { clock }),
    faults,
    alike: [callers],
  })
}
