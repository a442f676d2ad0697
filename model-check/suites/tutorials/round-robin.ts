/**
 * The suite for the load balancer of tutorials, with three successive bugs and their fixes.
 *
 * @module
 */
import { balancerProperties, evenly } from "../../../spec/balance/fairness.ts"
import { type LoadBalancing, loadBalancing } from "../../../spec/balance/load-balancing.ts"
import {
  backends,
  type Balancer,
  equallyLikely,
  type Membership,
  roundRobin,
  type RoundRobinState,
  uniformRandom,
} from "../../../src/balance/index.ts"
import { type AnyModel, names } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { holds, violated } from "../rows.ts"
import { showing } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { tutorialRoundRobinPage } from "./round-robin.page.ts"

const constants = { backends: atLeast(1, "backends") }

type Constants = ConstantsOf<typeof constants>

type Turns = Balancer<typeof RoundRobinState.Type, null>

const among = <S extends Membership, C>(
  { backends: count }: Constants,
  balancer: Balancer<S, C>,
  events: NonNullable<LoadBalancing<S, C>["events"]>,
) =>
  loadBalancing({
    balancer,
    backends: backends(Object.fromEntries(names("b", count).map((name) => [name, 1]))),
    inFlight: 1,
    events,
    window: "itself",
  })

/** All fixes: the balancer rotates through a fixed list, and skips unhealthy backends. */
const inTurn = (constants: Constants): AnyModel => {
  const balanced = among(constants, roundRobin, ["fail", "die"])
  return balanced.model({ ...balancerProperties(balanced), evenly: evenly(balanced) })
}

/** Random selection under the name of round robin: `servers[Math.floor(Math.random() * servers.length)]`. */
const random = (constants: Constants): AnyModel => {
  const balanced = among(constants, {
    ...uniformRandom,
    name: "a round robin that throws dice",
    chances: ({ members }) => equallyLikely(members),
    choose: (state, _, choice) => ({ state, backend: choice }),
  }, [])
  return balanced.model({ evenly: evenly(balanced) })
}

/** A counter without a health check: `servers[i++ % servers.length]`. */
const noHealthCheck = (constants: Constants): AnyModel => {
  const balancer: Turns = {
    ...roundRobin,
    name: "a round robin without a health check",
    choose: ({ members, next }) => ({
      state: { members, next: (next + 1) % members.length },
      backend: members[next],
    }),
  }
  const balanced = among(constants, balancer, ["fail"])
  return showing(balanced, balancerProperties(balanced), "onlyHealthy")
}

/**
 * A counter with a health check, `const up = servers.filter(isUp); up[i++ % up.length]`, which indexes a list that
 * changes. The model counts modulo a multiple of all possible lengths, which is equivalent.
 */
const filtered = (constants: Constants): AnyModel => {
  const multiple = Array.from({ length: constants.backends }, (_, index) => index + 1).reduce(
    (product, n) => product * n,
    1,
  )
  const balancer: Turns = {
    ...roundRobin,
    name: "a round robin among those that are up",
    choose: ({ members, next }, { candidates }) =>
      candidates.length === 0 ? { state: { members, next }, backend: null } : {
        state: { members, next: (next + 1) % multiple },
        backend: candidates[next % candidates.length]?.name ?? null,
      },
  }
  const balanced = among(constants, balancer, ["fail"])
  return balanced.model({ evenly: evenly(balanced) })
}

/** The suite `tutorials/round-robin`. */
export const tutorialRoundRobinSuite: Suite = suite({
  name: "tutorials/round-robin",
  page: tutorialRoundRobinPage,
  description: "The load balancer of tutorials, with random selection or a counter, and the fixes of its bugs",
  source: "common tutorial code, and the upstream module of nginx",
  constants,
  // dprint-ignore
  configurations: [
    holds("in-turn", "All fixes; servers become unhealthy and crash", { constants: { backends: 3 }, model: inTurn }),
    violated("throws-dice", "`servers[Math.floor(Math.random() * servers.length)]`", {
      constants: { backends: 2 }, model: random, violates: "evenly", steps: 3,
    }),
    violated("no-health-check", "`servers[i++ % servers.length]`", {
      constants: { backends: 2 }, model: noHealthCheck, violates: "onlyHealthy", steps: 2,
    }),
    violated("counts-the-living", "`up[i++ % up.length]`", {
      constants: { backends: 3 }, model: filtered, violates: "evenly", steps: 5,
    }),
  ],
})
