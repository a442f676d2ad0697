/**
 * The suite for a backend that fails fast. It attracts all requests under least connections but not under round robin,
 * and ejection limits the damage.
 *
 * @module
 */
import { failingFast } from "../../../spec/balance/failing-fast.ts"
import { backends, leastConnections, outlierEjection, roundRobin } from "../../../src/balance/index.ts"
import { type AnyModel, names } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { failingFastPage } from "./failing-fast.page.ts"

const constants = {
  backends: atLeast(2, "backends, of which the last is broken"),
  inFlight: atLeast(1, "maximum active requests"),
  mayFail: atLeast(0, "maximum consecutive failed requests"),
}

type Constants = ConstantsOf<typeof constants>

const modelOf = (
  { backends: count, inFlight, mayFail }: Constants,
  balancer: typeof leastConnections | typeof roundRobin,
  failures?: number,
): AnyModel => {
  const system = failingFast({
    balancer: balancer as typeof leastConnections,
    backends: backends(Object.fromEntries(names("b", count).map((name) => [name, 1]))),
    broken: `b${count}`,
    inFlight,
    mayFail,
    ...(failures !== undefined && { ejection: outlierEjection({ failures, percent: 50 }) }),
  })
  return system.model({ fewFail: system.fewFail })
}

/** Round robin, which includes the broken backend. */
const withRoundRobin = (constants: Constants): AnyModel => modelOf(constants, roundRobin)

/** A backend is ejected after two consecutive failures. */
const ejected = (constants: Constants): AnyModel => modelOf(constants, leastConnections, 2)

/** Least connections, which always finds the broken backend idle. */
const blackHole = (constants: Constants): AnyModel => modelOf(constants, leastConnections)

/** A backend is ejected only after three consecutive failures. */
const ejectedLate = (constants: Constants): AnyModel => modelOf(constants, leastConnections, 3)

/** The suite `failing-fast`. */
export const failingFastSuite: Suite = suite({
  name: "balance/failing-fast",
  page: failingFastPage,
  description: "A backend that fails immediately looks idle, and attracts all requests",
  source: "Beyer et al., Site Reliability Engineering (2016), chapter 20, Load balancing in the datacenter",
  constants,
  // dprint-ignore
  configurations: [
    holds("round-robin", "Round robin", { constants: { backends: 2, inFlight: 3, mayFail: 1 }, model: withRoundRobin }),
    holds("ejected", "Ejection after two consecutive failures", {
      constants: { backends: 3, inFlight: 3, mayFail: 2 }, model: ejected,
    }),
    violated("black-hole", "Least connections", {
      constants: { backends: 3, inFlight: 3, mayFail: 5 }, model: blackHole, violates: "fewFail", steps: 6,
    }),
    violated("ejected-late", "Ejection after three consecutive failures", {
      constants: { backends: 3, inFlight: 3, mayFail: 2 }, model: ejectedLate, violates: "fewFail", steps: 3,
    }),
  ],
})
