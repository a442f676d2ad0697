/**
 * The suite for active and passive health checks, with thresholds, an ejection cap and panic mode. Seeded bugs follow.
 *
 * @module
 */
import {
  type HealthChecked,
  type HealthCheckedSystem,
  healthy,
  withHealthChecks,
} from "../../../spec/balance/unhealthy.ts"
import { backends, type Health, healthCheck, outlierEjection, roundRobin } from "../../../src/balance/index.ts"
import { type AnyModel, names } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { showing } from "../sabotage.ts"
import { routes } from "./balancing.ts"
import { healthCheckPage } from "./health-check.page.ts"

const constants = {
  backends: atLeast(1, "backends"),
  fall: atLeast(1, "consecutive failed probes that make a backend unhealthy"),
  rise: atLeast(1, "consecutive successful probes that make a backend healthy"),
  failures: atLeast(1, "consecutive failed requests that eject a backend"),
  percent: atLeast(0, "maximum percentage of ejected backends"),
  panic: atLeast(0, "the percentage of available backends below which all are candidates"),
}

type Constants = ConstantsOf<typeof constants>

type Variation = Partial<Pick<HealthChecked<any, null>, "backends" | "candidates" | "check" | "ejection">>

const checked = (
  { backends: count, failures, fall, panic, percent, rise }: Constants,
  change: Variation = {},
): HealthCheckedSystem =>
  withHealthChecks({
    balancer: roundRobin,
    backends: backends(Object.fromEntries(names("b", count).map((name) => [name, 1]))),
    inFlight: 1,
    check: healthCheck({ fall, rise }),
    fall,
    rise,
    ejection: outlierEjection({ failures, percent }),
    failures,
    percent,
    panic,
    ...change,
  })

/** Probes and requests succeed or fail arbitrarily. */
const arbitraryResults = (constants: Constants): AnyModel => {
  const system = checked(constants)
  return system.model(healthy(system))
}

/** The claim that there is always a candidate, for a balancer that never panics. */
const noCandidates = (constants: Constants): AnyModel => {
  const system = checked(constants)
  return system.model({ neverRefused: system.always((s) => !s.refused) })
}

/** The claim that only available backends are selected, for a balancer that panics. */
const unhealthySelected = (constants: Constants): AnyModel => {
  const system = checked(constants)
  const withoutPanic = healthy({ ...system, definition: { ...system.definition, panic: 0 } })
  return showing(system, withoutPanic, "onlyAble")
}

const broken =
  (
    property: string,
    change: (constants: Constants) => Variation,
  ) =>
  (constants: Constants): AnyModel => {
    const system = checked(constants, change(constants))
    return showing(system, healthy(system), property)
  }

/** One failed probe marks a backend unhealthy, regardless of the threshold. */
const hasty = broken("patient", ({ rise }) => ({ check: healthCheck({ fall: 1, rise }) }))

/** A success does not reset the count of failed probes. */
const notInARow = broken("patient", ({ fall, rise }) => ({
  check: (health, succeeded) => succeeded === health.healthy ? health : healthCheck({ fall, rise })(health, succeeded),
}))

/** It takes one failure more than the threshold. */
const late = broken("prompt", ({ fall, rise }) => ({ check: healthCheck({ fall: fall + 1, rise }) }))

/** An unhealthy backend is never checked for recovery. */
const neverRecovers = broken("prompt", ({ fall, rise }) => ({
  check: (health, succeeded) => health.healthy ? healthCheck({ fall, rise })(health, succeeded) : health,
}))

/** There is no cap, so all backends can be ejected. */
const noFloor = broken("floor", ({ failures, percent }) => ({
  ejection: {
    ...outlierEjection({ failures, percent }),
    answered: outlierEjection({ failures, percent: 100 }).answered,
  },
}))

/** A success does not reset the count of failed requests. */
const unforgiving = broken("forCause", ({ failures, percent }) => {
  const ejection = outlierEjection({ failures, percent })
  return {
    ejection: {
      ...ejection,
      answered: (state, backend, succeeded) => succeeded ? state : ejection.answered(state, backend, false),
    },
  }
})

/** It takes one failure more than the threshold. */
const slowEjection = broken("ejectedAtOnce", ({ failures, percent }) => ({
  ejection: outlierEjection({ failures: failures + 1, percent }),
}))

/** An ejected backend is still selected. */
const withoutEffect = (constants: Constants): AnyModel => {
  const system = checked({ ...constants, panic: 100 })
  return showing(
    system,
    healthy({ ...system, definition: { ...system.definition, panic: constants.panic } }),
    "onlyAble",
  )
}

const holding = (change: (constants: Constants) => Variation) => (constants: Constants): AnyModel => {
  const system = checked(constants, change(constants))
  return system.model(healthy(system))
}

/** The first backend drains. */
const draining = (constants: Constants): Variation => ({
  backends: names("b", constants.backends).map((name, index) => ({ name, weight: Math.min(index, 1) })),
})

/** A healthy backend prevents panic mode although it drains. */
const drainingCounts = broken("neverRefused", (constants) => ({
  ...draining(constants),
  candidates: (all, available) =>
    available.length * 100 < constants.panic * all.length ? all : all.filter(({ name }) => available.includes(name)),
}))

/** The first backend has joined after the ejection policy started. */
const joined = ({ failures, percent }: Constants): Required<Pick<Variation, "ejection">> => {
  const ejection = outlierEjection({ failures, percent })
  return { ejection: { ...ejection, start: (members) => ejection.start(members.slice(1)) } }
}

/** Only the failures of the original members count. */
const joinerNotCounted = broken("ejectedAtOnce", (constants) => {
  const { ejection } = joined(constants)
  return {
    ejection: {
      ...ejection,
      answered: (state, backend, succeeded) =>
        backend in state.failures ? ejection.answered(state, backend, succeeded) : state,
    },
  }
})

const pair = { backends: 2, fall: 1, rise: 1, failures: 1, percent: 100, panic: 50 } as const
const three = { backends: 3, fall: 2, rise: 1, failures: 2, percent: 50, panic: 50 } as const
const two = { ...three, backends: 2, rise: 2 }

/** The suite `health-check`. */
export const healthCheckSuite: Suite = suite({
  name: "balance/health-check",
  page: healthCheckPage,
  description: "Active and passive health checks, with capped ejection and panic mode",
  source: "The documentation of Envoy: health checking, outlier detection, panic threshold",
  constants,
  pairwise: {
    features: {
      failedProbes: (s) => Object.values<Health>(s.health).some(({ healthy }) => !healthy),
      ejection: (s) => s.ejections.ejected.length > 0,
      panic: (s, { backends, panic }) =>
        100 * names("b", backends).filter((b) => s.health[b].healthy && !s.ejections.ejected.includes(b)).length <
        panic * backends,
    },
    progress: routes,
  },
  // dprint-ignore
  configurations: [
    holds("two", "Arbitrary results, with two servers", { constants: two, model: arbitraryResults }),
    holds("calm", "Arbitrary results, without panic mode", {
      constants: { ...three, backends: 2, panic: 0, percent: 100 }, model: arbitraryResults,
    }),
    holds("three", "Arbitrary results, with three servers", {
      constants: { ...three, failures: 1 }, model: arbitraryResults, covers: ["failedProbes + ejection + panic"],
    }),
    holds("draining", "One backend drains", { constants: pair, model: holding(draining) }),
    holds("joined", "One backend has joined later", { constants: pair, model: holding(joined) }),
    violated("sabotage-draining-counts", "A draining backend counts as healthy, and prevents panic mode", {
      constants: pair, model: drainingCounts, violates: "neverRefused", steps: 2,
    }),
    violated("sabotage-joiner-not-counted", "The failures of a backend that has joined later are not counted", {
      constants: pair, model: joinerNotCounted, violates: "ejectedAtOnce", steps: 2,
    }),
    violated("nobody-left", "All servers are unhealthy, without panic mode", {
      constants: { ...three, panic: 0 }, model: noCandidates, violates: "neverRefused", steps: 7,
    }),
    violated("sick-chosen", "Two of three servers are unhealthy, and the balancer panics", {
      constants: three, model: unhealthySelected, violates: "onlyAble", steps: 5,
    }),
    violated("sabotage-hasty", "One failed probe marks a backend unhealthy, regardless of the threshold", {
      constants: three, model: hasty, violates: "patient", steps: 1,
    }),
    violated("sabotage-not-in-a-row", "A success does not reset the count of failed probes", {
      constants: three, model: notInARow, violates: "patient", steps: 3,
    }),
    violated("sabotage-late", "It takes one failure more than the threshold", {
      constants: three, model: late, violates: "prompt", steps: 2,
    }),
    violated("sabotage-for-good", "An unhealthy backend is never checked for recovery", {
      constants: three, model: neverRecovers, violates: "prompt", steps: 3,
    }),
    violated("sabotage-no-floor", "There is no cap, so all backends can be ejected", {
      constants: three, model: noFloor, violates: "floor", steps: 10,
    }),
    violated("sabotage-unforgiving", "A success does not reset the count of failed requests", {
      constants: three, model: unforgiving, violates: "forCause", steps: 12,
    }),
    violated("sabotage-slow-ejection", "It takes one failure more than the threshold", {
      constants: three, model: slowEjection, violates: "ejectedAtOnce", steps: 8,
    }),
    violated("sabotage-without-effect", "An ejected backend is still selected", {
      constants: three, model: withoutEffect, violates: "onlyAble", steps: 3,
    }),
    violated("sabotage-hasty-2", "One failed probe marks a backend unhealthy, regardless of the threshold", {
      constants: two, model: hasty, violates: "patient", steps: 1,
    }),
    violated("sabotage-late-2", "It takes one failure more than the threshold", {
      constants: two, model: late, violates: "prompt", steps: 2,
    }),
    violated("sabotage-no-floor-2", "There is no cap, so all backends can be ejected", {
      constants: two, model: noFloor, violates: "floor", steps: 8,
    }),
    violated("sabotage-unforgiving-2", "A success does not reset the count of failed requests", {
      constants: two, model: unforgiving, violates: "forCause", steps: 8,
    }),
    violated("sabotage-without-effect-2", "An ejected backend is still selected", {
      constants: two, model: withoutEffect, violates: "onlyAble", steps: 3,
    }),
  ],
})
