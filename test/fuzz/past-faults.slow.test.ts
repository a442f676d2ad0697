/**
 * The general fuzzed configurations were written for no fault in particular. Within their shipped number of walks, they
 * must find each fault that a release had.
 */
import { describe, expect, it } from "vitest"
import { draw } from "../../model-check/engine/walk/random.ts"
import { RenewingWalker } from "../../model-check/engine/walk/renewing-walker.ts"
import { SystemFuzzer } from "../../model-check/engine/walk/system-fuzzer.ts"
import type { Row } from "../../model-check/suite-definition/suite.ts"
import { withoutProperties } from "../../model-check/suite-definition/witness.ts"
import { fuzzedServices } from "../../model-check/suites/consensus/multi-paxos/fuzzed.ts"
import { fuzzedClusters } from "../../model-check/suites/replication/raft-cluster/fuzzed.ts"
import { orderIndependent } from "../../src/model/reduction/order-independent.ts"
import { MULTI_PAXOS_FAULTS, RAFT_FAULTS } from "./past-faults.ts"

/**
 * The first violation of a property in the walks of a configuration. Unlike a search, this does not shrink it, which takes
 * long. The other properties are left out, since a duty would report the faulty step before its symptom.
 */
const violationOf = ({ constants, expected, model }: Row<any>, property: string): string | undefined => {
  const { depth, seed = 0, walks } = Object(expected).fuzz
  const whole = model(constants)
  const built = orderIndependent(
    withoutProperties(whole, Object.keys(whole.properties).filter((name) => name !== property)),
  )
  const fuzzer = new SystemFuzzer(built, new RenewingWalker(built))
  for (let walk = 0; walk < walks; walk++) {
    const { violation } = fuzzer.walk(draw(seed, walk, 2 ** 32), depth, () => false)
    if (violation !== undefined) return violation.property
  }
  return undefined
}

describe.each([
  { protocol: "Raft", rows: fuzzedClusters, faults: RAFT_FAULTS },
  { protocol: "Multi-Paxos", rows: fuzzedServices, faults: MULTI_PAXOS_FAULTS },
])("fuzzing $protocol", ({ faults, rows }) => {
  it.each(faults)("finds that $symptom", ({ bug, configuration, property }) => {
    expect(violationOf(rows(bug).find(({ name }) => name === configuration)!, property)).toBe(property)
  })
})
