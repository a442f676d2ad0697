/**
 * How each protocol of the README's table is fuzzed with fast-check. `npm run fuzz` runs this plan, and the table and
 * the protocols' pages report it.
 *
 * @module
 */
import { isDecidedByWalks } from "../../model-check/engine/walk/walk.ts"
import type { ConstantsOf } from "../../model-check/suite-definition/constant.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import type { AnyModel } from "../../src/index.ts"

/** The least number of behaviours that fast-check generates for each protocol. */
export const RUNS = 100

/** A configuration of a suite, and the size at which it is fuzzed. */
interface Plan {
  readonly configuration: string
  /** The one constant that the table shows. It replaces the configuration's own. */
  readonly size: ConstantsOf
  /** The noun for the size, if that is not the name of its constant. */
  readonly unit?: string
  /** The maximum number of steps in a behaviour. */
  readonly depth: number
}

/** The plans, by suite name. */
export const PLANS: { readonly [suite: string]: Plan } = {
  "commit/two-phase-commit": { configuration: "all-faults-4", size: { participants: 5 }, depth: 80 },
  "consensus/single-decree-paxos": { configuration: "all-faults-5", size: { acceptors: 5 }, depth: 120 },
  "consensus/multi-paxos": { configuration: "all-faults-5", size: { servers: 5 }, depth: 120 },
  "replication/raft-cluster": {
    configuration: "store-all-faults-5",
    size: { terms: [9, 9, 9, 9, 9] },
    unit: "servers",
    depth: 120,
  },
  "lock/optimistic-lock": { configuration: "loses-and-crashes-5", size: { updates: [1, 2, 4, 8, 16] }, depth: 80 },
  "lock/pessimistic-lock": { configuration: "all-faults-5", size: { clients: 5 }, depth: 100 },
  "balance/round-robin": { configuration: "anything", size: { backends: 10 }, depth: 60 },
  "balance/uniform-random": { configuration: "anything", size: { backends: 10 }, depth: 60 },
  "replication/redundant-workers": { configuration: "all-faults-5", size: { workers: 4 }, depth: 100 },
  "replication/failover": { configuration: "all-faults-5", size: { servers: 4 }, depth: 100 },
  // Keys do not expire here. If they do, a retry that waits out a long outage of the service takes effect again.
  "service/idempotency-key": { configuration: "crashes", size: { clients: 4 }, depth: 100 },
  "service/transactional-outbox": { configuration: "all-faults", size: { orders: 5 }, depth: 120 },
  "service/saga": { configuration: "all-faults-5", size: { steps: 3 }, depth: 100 },
  "service/circuit-breaker": { configuration: "all-faults-5", size: { callers: 3 }, depth: 100 },
  "service/retry-budget": { configuration: "all-features-5", size: { callers: 2 }, depth: 100 },
  "service/deadline": { configuration: "chain-5", size: { timeouts: [12, 8, 6, 4] }, depth: 80 },
}

/**
 * The model that is fuzzed for a suite. It omits the witnesses of combined faults, which the suite's own walks reach.
 *
 * @throws if the suite has no plan, or lacks the plan's configuration or constant.
 */
export const fuzzedModel = ({ configurations, name }: Suite): AnyModel => {
  const plan = PLANS[name]
  const configuration = configurations.find(({ name }) => name === plan?.configuration)
  if (configuration === undefined) throw new Error(`name a configuration of ${name} in test/fuzz/references.ts`)
  const { constants, covers = [] } = configuration
  const unknown = Object.keys(plan.size).find((constant) => !(constant in constants))
  if (unknown !== undefined) throw new Error(`${name} has no constant ${unknown}; correct test/fuzz/references.ts`)
  const model = configuration.model({ ...constants, ...plan.size })
  const properties = Object.entries(model.properties).filter(([name]) => !covers.includes(name))
  return { ...model, properties: Object.fromEntries(properties) }
}

/** The properties of that model that a generated behaviour can violate. */
export const fuzzedProperties = (suite: Suite): ReadonlyArray<string> =>
  Object.entries(fuzzedModel(suite).properties)
    .filter(([, property]) => property.sought === "counterexample" && isDecidedByWalks(property)).map(([name]) => name)
    // Its deadline can be more steps than a behaviour has.
    .filter((name) => name !== "recoversInTime")

/** The size of that model in words: `5 participants`. */
export const fuzzedSize = ({ name }: Suite): string => {
  const [[constant, value]] = Object.entries(PLANS[name].size)
  return `${Array.isArray(value) ? value.length : value} ${PLANS[name].unit ?? constant}`
}
