import { inspect } from "node:util"
import { describe, expect, it } from "vitest"
import { probe } from "../../../model-check/engine/transfer/probe.ts"
import type { ConstantValue } from "../../../model-check/suite-definition/constant.ts"
import type { Configuration, Suite } from "../../../model-check/suite-definition/suite.ts"
import { tracked } from "../../../model-check/suite-definition/used-constants.ts"
import { suites } from "../../../model-check/suites/index.ts"
import type { AnyModel } from "../../../src/index.ts"
import { long } from "../../support/slow.ts"

/** The number of states in a short search. */
const STATES = 160

/**
 * By suite or by row, the constants that are used without an effect on a short search. Either their effect lies deeper,
 * or they qualify something that the row has none of, as the requests per client do without clients.
 */
const WITHOUT_EFFECT: { readonly [suiteOrRow: string]: ReadonlyArray<string> } = {
  "consensus/single-decree-paxos": ["retrying", "crashing"],
  "consensus/multi-paxos": ["crashing"],
  // These rows have one server, so both values name the same contacts.
  "consensus/multi-paxos/falsy-values-replayed": ["contacts"],
  "consensus/multi-paxos/sabotage-null-state-replaced": ["contacts"],
  "lock/pessimistic-lock": ["requests", "extensions"],
  "lock/maekawa": ["requestSets"],
  "lock/semaphore": ["permits"],
  "balance/consistent-hashing": ["percent", "inFlight"],
  "balance/maglev": ["moved"],
  "balance/health-check": ["percent", "panic", "rise"],
  "balance/herd": ["most"],
  "balance/retrying": ["retries", "more"],
  "replication/abd-register": ["reads"],
  "replication/raft-cluster": ["requests"],
  "replication/primary-backup": ["reads"],
  "service/saga": ["refused"],
  "service/circuit-breaker": ["failures"],
  "service/retry-budget": ["attempts", "callsPerRetry", "reserve"],
}

const shapeOf = ({ actions, assumptions, initial, name, properties, system }: AnyModel): string => {
  const parameters = Object.entries(actions).map(([action, { parameters }]) => [action, parameters])
  const parts = [name, system?.options, initial, assumptions, Object.keys(properties), parameters]
  return inspect(parts, { depth: 8, maxArrayLength: null, breakLength: Infinity })
}

/** The model of a row with another value of a constant, if one of a few such values suits it. */
const modelWithAnother = (suite: Suite, { constants, model }: Configuration, name: string): AnyModel | undefined => {
  const own = constants[name]
  const near: Array<ConstantValue> = typeof own === "number"
    ? [own - 1, own + 1]
    : typeof own === "boolean"
    ? [!own]
    : []
  const texts = new Set([...near, ...suite.configurations.map((other) => other.constants[name])].map(String))
  texts.delete(String(own))
  const values = [...texts].map(suite.constants[name].read).filter((read) => "value" in read)
  for (const { value } of values.slice(0, 3)) {
    try {
      return model({ ...constants, [name]: value })
    } catch {
      continue
    }
  }
  return undefined
}

describe.each(suites)("each row of $name", (suite) => {
  // Otherwise `--set` would reject a constant that the row uses.
  it("reads its constants while it is built", () => {
    for (const row of suite.configurations) {
      const { constants, used } = tracked(row.constants)
      const [model, early] = [row.model(constants), used()]
      if (Object.keys(early).length < Object.keys(constants).length) probe(model, {}, STATES / 4)
      expect([row.name, used()]).toEqual([row.name, early])
    }
  })

  long("depends on each constant that it reads, rather than replacing it", () => {
    const replaced = suite.configurations.flatMap((row) => {
      const { constants, used } = tracked(row.constants)
      const model = row.model(constants)
      const shape = shapeOf(model)
      const exempt = new Set([suite.name, `${suite.name}/${row.name}`].flatMap((key) => WITHOUT_EFFECT[key] ?? []))
      let behaviour: string | undefined
      return Object.keys(used()).filter((name) => {
        const other = exempt.has(name) ? undefined : modelWithAnother(suite, row, name)
        if (other === undefined || shapeOf(other) !== shape) return false
        behaviour ??= inspect(probe(model, {}, STATES))
        return inspect(probe(other, {}, STATES)) === behaviour
      }).map((name) => `${row.name}: ${name}`)
    })
    expect(replaced).toEqual([])
  }, 900_000)
})
