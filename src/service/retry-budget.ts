/**
 * # Retries with a budget
 *
 * A caller that is told that its call has failed tries again, and waits longer each time ({@link touchstone!backOff | back-off}). In a chain of services each one does so, and that multiplies: where three services
 * try three times each, one call becomes 27 at the last one, just when it has too much to do. A budget lets few of the calls through that are retries. After Beyer et al., *Site
 * Reliability Engineering* (2016), chapter 21, Deciding to retry.
 *
 * **It promises** that *n* calls lead to at most *n* + `reserve` + (*n* − 1) / `callsPerRetry` at the next one, and to no more than `attempts` for each. Along a chain these add up, and do not multiply:
 * see {@link mostCalls}.
 *
 * | what is missing | what happens | shown by |
 * |---|---|---|
 * | a budget | one call becomes 4, or 27 | `multiplied`, `three-services` |
 * | each retry is paid for | the same | `sabotage-retries-for-free` |
 * | a service that gives up says so | the caller waits for ever | `sabotage-gives-up-in-silence` |
 *
 * **In the end** every caller is told what came of its call.
 *
 * **It assumes** that a call may be carried out twice: give it an {@link idempotencyKey}. It assumes too that a service says when a call has failed, as a {@link circuitBreaker} does after a time-out, and that no message arrives twice.
 * A call that is refused is not tried again, for a breaker refuses it so that the service is left alone.
 *
 * **It does not offer** that a call is tried again: where many fail, most are not.
 *
 * **It costs** a number: what is left of the budget.
 *
 * **Not in the book**: the book compares how many of the last calls were retries. Here each call pays for a part of one, as in Finagle and gRPC, so that no time is needed. The `retryBudget` of `touchstone/balance` is Envoy's,
 * which counts what is at work at one moment: it does not bound retries that come one after the other.
 *
 * @module
 */
import { Schema } from "effect"
import { distinctNames } from "../model/definition.ts"
import { names } from "../model/domain.ts"
import { InvalidDefinition } from "../model/errors.ts"
import { backOff } from "../system/back-off.ts"
import { named } from "../system/blueprint.ts"
import type { Budget } from "../system/budget.ts"
import { machine, type MachineState } from "../system/machine.ts"
import type { AnyNetwork } from "../system/network.ts"
import { ignore } from "../system/process.ts"
import { system } from "../system/system.ts"
import type { Ticks } from "../system/ticks.ts"
import { caller, CallMessage, type CallOutcome, type Calls, callTimer, fallibleService } from "./call.ts"
import { type BreakerThresholds, circuitBreaker } from "./circuit-breaker.ts"

/** How many retries there may be: a `reserve`, and one more for so many calls. */
export interface RetryBudget {
  readonly reserve: number
  readonly callsPerRetry: number
}

/** When somebody tries again. */
export interface Retries {
  /** How often a call is tried at most, the first time included. */
  readonly attempts: number
  /** None unless given. */
  readonly budget?: RetryBudget | undefined
}

/** Refuses what is no whole number from 1. */
const refuseLess = (of: string, value: number, instead: string): void => {
  if (Number.isSafeInteger(value) && value >= 1) return
  throw new InvalidDefinition({ reason: `${of} is ${value}; give a whole number from 1${instead}` })
}

const checked = ({ attempts, budget }: Retries): Retries => {
  refuseLess("the number of attempts", attempts, "")
  if (budget !== undefined) {
    refuseLess("the reserve of a retry budget", budget.reserve, ", or 1 attempt if nothing is to be tried again")
    refuseLess("the number of calls per retry", budget.callsPerRetry, "")
  }
  return { attempts, budget }
}

/**
 * To how many calls at the last service some calls at the first one may lead.
 *
 * @param calls - how many there are.
 * @param chain - how each of the services on the way tries again, the first one first.
 * @throws InvalidDefinition when a number is no whole number from 1.
 *
 * @example
 * ```ts
 * import { mostCalls } from "touchstone/service"
 *
 * const retries = { attempts: 3 }
 * mostCalls(100, [retries, retries, retries]) // => 2700
 *
 * const budgeted = { attempts: 3, budget: { reserve: 1, callsPerRetry: 10 } }
 * mostCalls(100, [budgeted, budgeted, budgeted]) // => 134
 * ```
 */
export const mostCalls = (calls: number, chain: ReadonlyArray<Retries>): number =>
  chain.map(checked).reduce((all, { attempts, budget }) => {
    const tried = all * attempts
    // The reserve is full when the first call comes, so that one adds nothing to it.
    return budget === undefined
      ? tried
      : Math.min(tried, all + budget.reserve + Math.floor((all - 1) / budget.callsPerRetry))
  }, calls)

const retrierOf = (callers: ReadonlyArray<string>) =>
  machine({
    volatile: {
      /** What is left of the budget, in calls. */
      credit: Schema.Int,
      /** The call of each caller that is under way, `from` whom it came, and how often it was tried. */
      underWay: Schema.Record(
        Schema.String,
        Schema.Struct({ call: CallMessage.cases.Call, from: Schema.String, attempt: Schema.Int }),
      ),
    },
    messages: CallMessage,
    timers: callers.map(callTimer),
  })

/** The state of a {@link retrier}. */
export type RetrierState = MachineState<ReturnType<typeof retrierOf>>

/**
 * Somebody who passes calls on to the next service, and tries again those that have failed: a service that needs another one for its answer, or a proxy.
 *
 * @param definition - the names of the `callers` and of the next `service`; its {@link Retries}; and its `backOff`: how many ticks it waits before it tries again for the first time (`min`), and how
 *   many at most (`max`).
 * @throws InvalidDefinition when a caller is named twice, the bounds of the back-off are the wrong way round, or a number is no whole number from 1.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { retrier } from "touchstone/service"
 *
 * const orders = retrier({ callers: ["ann"], service: "payment", attempts: 2, backOff: { min: 10, max: 60 } })
 * const call = { _tag: "Call", caller: "ann", id: 1, request: null } as const
 * const state = { credit: 0, underWay: { ann: { call, from: "ann", attempt: 1 } } }
 * const failed = { _tag: "Message", message: { _tag: "Failed", caller: "ann", id: 1 } } as const
 * const reaction = react("orders", orders, state, failed, { now: 0, from: "payment" })
 * reaction._tag === "Next" && reaction.commands // => [{ _tag: "SetTimer", timer: "call-ann", after: 10 }]
 * ```
 */
export const retrier = ({ backOff: bounds = { min: 1, max: 1 }, callers, service, ...retries }: Retries & {
  readonly callers: ReadonlyArray<string>
  readonly service: string
  readonly backOff?: Ticks
}) => {
  distinctNames({ named: "callers of a retrier", remedy: "give each a name of its own" }, callers)
  const { attempts, budget } = checked(retries)
  const wait = backOff("a retrier", bounds)
  const { next, process, send, setTimer } = retrierOf(callers)
  const [price, most] = budget === undefined ? [0, 0] : [budget.callsPerRetry, budget.reserve * budget.callsPerRetry]

  const end = (state: RetrierState, outcome: CallOutcome) => {
    const { [outcome.caller]: tried, ...underWay } = state.underWay
    return tried?.call.id === outcome.id ? next({ ...state, underWay }, send(tried.from, outcome)) : ignore
  }

  return process({
    initial: { credit: most, underWay: {} },
    receive: {
      Call: ({ credit, underWay }, call, { from }) =>
        next(
          { credit: Math.min(most, credit + 1), underWay: { ...underWay, [call.caller]: { call, from, attempt: 1 } } },
          send(service, call),
        ),
      Answer: end,
      Refused: end,
      Failed: (state, outcome) => {
        const { caller, id } = outcome
        const tried = state.underWay[caller]
        if (tried?.call.id !== id || tried.attempt === attempts || state.credit < price) return end(state, outcome)
        const underWay = { ...state.underWay, [caller]: { ...tried, attempt: tried.attempt + 1 } }
        return next({ credit: state.credit - price, underWay }, setTimer(callTimer(caller), wait(tried.attempt)))
      },
    },
    timers: Object.fromEntries(
      callers.map((caller) => [
        callTimer(caller),
        (state: RetrierState) => {
          const tried = state.underWay[caller]
          return tried === undefined ? ignore : next(state, send(service, tried.call))
        },
      ]),
    ),
  })
}

/**
 * Callers `c1`, `c2`, …, which call a `service` through a chain `s1`, `s2`, … of others, each of which tries again.
 *
 * @param definition - how many `callers`, and their {@link Calls}; how many `services` there are on the way, and the {@link Retries} of each; the
 *   {@link BreakerThresholds} of a `breaker` before the last one, if there is one; `outages`: how often something is wrong with the last one; the `network`.
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { retriesInChain } from "touchstone/service"
 *
 * const { definition } = retriesInChain({ callers: 1, calls: 1, services: 2, attempts: 3, outages: 1, network: unordered() })
 * definition.processes.map(({ name }) => name) // => ["c1", "s1", "s2", "service"]
 * ```
 */
export const retriesInChain = ({ breaker, callers: many, calls, isDue, network, outages, services, ...retries }:
  & Calls
  & Retries
  & {
    readonly callers: number
    readonly services: number
    readonly breaker?: BreakerThresholds | undefined
    readonly outages: Budget
    readonly network: AnyNetwork
  }) =>
{
  const callers = names("c", many)
  const chain = [...names("s", services), ...breaker === undefined ? [] : ["breaker"], "service"]
  return system({
    name: "retries in a chain",
    processes: [
      ...callers.map((self) => named(self, caller({ self, to: chain[0]!, calls, isDue }))),
      ...names("s", services).map((name, index) =>
        named(name, retrier({ callers, service: chain[index + 1]!, ...retries }))
      ),
      ...breaker === undefined
        ? []
        : [named("breaker", circuitBreaker({ callers, service: "service", ...breaker }))],
      named("service", fallibleService({ outages })),
    ],
    network,
    alike: [callers],
  })
}
