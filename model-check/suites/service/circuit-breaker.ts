/**
 * A circuit breaker: it closes in the end if somebody calls, and each rule that it could leave out is for something.
 *
 * @module
 */
import {
  breakerProperties,
  breakerWaits,
  callsEnd,
  closesInTheEnd,
  failsNowAndThen,
  oneCallAtATime,
  opensForAReason,
  passesAll,
  rememberingCalls,
} from "../../../spec/service/index.ts"
import { lasts } from "../../../spec/timer-discipline.ts"
import {
  type AnyNetwork,
  type Budget,
  type Clock,
  connections,
  type Faults,
  names,
  unordered,
  view,
} from "../../../src/index.ts"
import { type BreakerState, callsThroughBreaker } from "../../../src/service/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, suite } from "../../suite-definition/suite.ts"
import { claims, type Timing } from "../claims.ts"
import { atLeast } from "../constants.ts"
import { next, send, without } from "../sabotage.ts"
import { circuitBreakerPage } from "./circuit-breaker/page.ts"

const constants = {
  callers: atLeast(1, "callers"),
  calls: atLeast(1, "calls of each"),
  failures: atLeast(1, "failures in a row after which the breaker opens"),
  outages: atLeast(0, "how often something is wrong with the service"),
}

type Constants = ConstantsOf<typeof constants>

/** What may go wrong, and whether callers call again and again. They may call as often as the constants say, unless that is given. */
interface Circumstances extends Timing {
  readonly network?: AnyNetwork
  readonly clock?: Clock
  readonly faults?: Faults
  readonly calls?: Budget
  readonly isDue?: boolean
}

const breaker = (
  { callers, calls, failures, outages }: Constants,
  { calls: given = calls, clock, faults = {}, isDue = false, network = unordered() }: Circumstances,
) =>
  rememberingCalls(
    callsThroughBreaker({ callers, calls: given, isDue, failures, outages, timeout: 3, network, clock, faults }),
  )

type Breaker = ReturnType<typeof breaker>

const always = (system: Breaker, { callers, failures }: Constants) => ({
  oneAtATime: oneCallAtATime(system, names("c", callers)),
  ...breakerProperties(system, failures),
  waits: breakerWaits(system),
})
const passes = (system: Breaker, { callers }: Constants) => ({ passesAll: passesAll(system, callers) })
const rests = (system: Breaker) => lasts(system, "breaker", { rest: 1, "call-c1": 3 })
const closes = (system: Breaker) => ({ closes: closesInTheEnd(system) })
const ends = (system: Breaker, { callers }: Constants) => ({ callsEnd: callsEnd(system, names("c", callers)) })
const recovers = (system: Breaker, { outages }: Constants) => failsNowAndThen(system, outages)
const hasReason = (system: Breaker) => ({ opensForAReason: opensForAReason(system) })

const { broken, claiming, violating } = claims(breaker, [always, closes, ends, hasReason], {})

const base = { callers: 1, calls: 2, failures: 1, outages: 0 }

/** The service crashes again and again, messages take at most 1 tick, and the breaker waits longer than an answer takes. How many calls there were before does not matter. */
const forEver: Circumstances = {
  network: connections({ delay: { min: 0, max: 1 } }),
  clock: {},
  faults: { crashRecovery: { total: "unbounded", of: ["service"] } },
  calls: "unbounded",
  timers: (model) => view(model, { difference: ["id"] }),
}

/** The suite `service/circuit-breaker`. */
export const circuitBreakerSuite: Suite = suite({
  name: "service/circuit-breaker",
  page: circuitBreakerPage,
  aliases: ["circuit-breaker"],
  description: "A breaker that refuses calls while a service is down, and finds out when it is back",
  source: "Nygard, Release It! (2nd edition, 2018), chapter 5, Circuit Breaker",
  constants,
  configurations: [
    holds(
      "somebody-calls",
      base,
      claiming({ ...forEver, isDue: true }, always, rests, closes, ends),
      1104,
      3905,
      30,
    ),
    holds("two-callers", { ...base, callers: 2 }, claiming({}, always, passes, ends), 10835, 36656, 28),
    holds(
      "two-failures",
      { ...base, calls: 4, failures: 2, outages: 1 },
      claiming({ network: unordered({ loss: 1 }) }, always, recovers),
      17491,
      90313,
      28,
    ),
    // Nothing is wrong any more, and nobody finds out.
    violating("nobody-calls", base, "closes", 7, {}),
    violating("only-slow", base, "opensForAReason", 3, {}),
    broken("sabotage-passes-while-open", base, "refusesWhileOpen", 6, "breaker", {
      receive: {
        Call: (usual, state: BreakerState, call) =>
          state.circuit === "open" ? next(state, send("service", call)) : usual(),
      },
    }),
    broken("sabotage-many-probes", { ...base, callers: 2 }, "oneProbe", 9, "breaker", {
      receive: {
        Call: (usual, state: BreakerState, call) =>
          state.circuit === "half-open" ? next(state, send("service", call)) : usual(),
      },
    }),
    broken("sabotage-late-answer-counts", { ...base, callers: 2 }, "learnsFromThese", 8, "breaker", {
      receive: {
        Answer: (usual, state: BreakerState, { caller }) =>
          usual({ ...state, underWay: { ...state.underWay, [caller]: { ...state.underWay[caller], counts: true } } }),
      },
    }),
    // It rests once, and not again when the probe has failed.
    broken("sabotage-no-second-rest", base, "waits", 8, "breaker", {
      timers: {
        "call-c1": (usual, { circuit }: BreakerState) =>
          circuit === "half-open" ? without(usual(), ({ timer }) => timer === "rest") : usual(),
      },
    }),
  ],
})
