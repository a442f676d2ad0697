/**
 * The number of walks that it takes to find the seeded bugs of all suites.
 *
 * @module
 */
import { suites } from "../../model-check/suites/index.ts"
import { type AnyModel, ValueOutsideDomain } from "../../src/index.ts"
import { search } from "./fuzz.ts"

/** The depth of a walk: well above the length of the longest counterexample. */
const STEPS = 59
/** With five replicas some bugs need longer walks, and short walks find others sooner. */
export const STEPS_AMONG_FIVE = [STEPS, 100]

/** A configuration that is expected to violate a property. */
export interface SeededBug {
  readonly name: string
  readonly model: AnyModel
  /** The length of a shortest counterexample, in steps. */
  readonly shortest: number | undefined
}

/** The replication protocols, and the constants that give them five replicas. */
const FIVE: { readonly [suite: string]: { readonly [constant: string]: number } } = {
  "replication/abd-register": { replicas: 5 },
  "replication/redundant-workers": { workers: 5 },
  "replication/raft": { servers: 5 },
  "replication/raft-cluster": {},
  "replication/raft-reads": {},
  "replication/viewstamped-replication": { replicas: 5 },
  "replication/heartbeat": { servers: 5 },
  "replication/primary-backup": { servers: 5 },
  "replication/chain-replication": { servers: 5 },
  "replication/failover": { servers: 5 },
}

/**
 * Per suite or configuration: the faults and requests without which its bug cannot occur among five nodes, mostly
 * because a majority is now three. They change the model only; the fuzzer has the same settings for every bug.
 */
const BUDGETS: { readonly [suiteOrConfiguration: string]: { readonly [constant: string]: number } } = {
  "replication/abd-register/majority-stops": { stops: 3 },
  "replication/abd-register/sabotage-late-answer-counts": { writes: 4 },
  // The entries of a second client bring a snapshot to a follower.
  "replication/raft-cluster/sabotage-snapshot-without-answers": { clients: 2 },
  "replication/viewstamped-replication/majority-stops": { stops: 3 },
  "replication/primary-backup": { failures: 4 },
  "replication/primary-backup/sabotage-reads-alone-slow": { failures: 2, reads: 2 },
  "replication/primary-backup/sabotage-not-fenced": { failures: 1 },
  // All five must be suspected, and one of them must have rejoined.
  "replication/primary-backup/sabotage-promoted-without-state": { failures: 8 },
  "replication/chain-replication/only-slow": { failures: 4 },
  "replication/failover": { failures: 4 },
  "replication/failover/not-fenced": { failures: 1 },
}

/**
 * All configurations that are expected to violate a safety property or to deadlock.
 *
 * @param constantsOf - maps the name and the constants of a configuration to other constants, or to `undefined` to skip it.
 */
export const seededBugs = (
  constantsOf: (name: string, own: object) => object | undefined = (_, own) => own,
): ReadonlyArray<SeededBug> =>
  suites.flatMap(({ configurations, name: suite }) =>
    configurations.flatMap(({ constants, expected, model: build, name }) => {
      const given = constantsOf(`${suite}/${name}`, constants)
      if (expected.verdict === "holds" || given === undefined) return []
      const model = build(given as typeof constants)
      const { about, kind } = model.properties[expected.property] ?? {}
      if (kind === "reachable" || about === "cycles") return []
      return [{ name: `${suite}/${name}`, model, shortest: expected.steps }]
    })
  )

/** Extends a list with one term per server to five servers. The added ones never become candidates. */
const termsOfFive = (own: object): object =>
  "terms" in own && Array.isArray(own.terms) ? { terms: [...own.terms, 0, 0, 0, 0].slice(0, 5) } : {}

/** The seeded bugs of the replication protocols, with five replicas. */
export const amongFive = (): ReadonlyArray<SeededBug> =>
  seededBugs((name, own) => {
    const suite = name.slice(0, name.lastIndexOf("/"))
    return FIVE[suite] && { ...own, ...termsOfFive(own), ...FIVE[suite], ...BUDGETS[suite], ...BUDGETS[name] }
  })

/** A violation that was found. */
export interface Found {
  /** The number of walks made, the failing one included. */
  readonly runs: number
  /** The length of the shrunk counterexample, if shrinking was requested. */
  readonly steps: number | undefined
}

/**
 * Searches for a violation in at most `bound` walks. A value outside its variable's domain is one too, as it violates
 * `TypeOK` in TLA+; it ends the search without a count, so it is reported with the whole bound.
 */
export const find = async (
  model: AnyModel,
  seed: number,
  bound: number,
  shrinks: boolean,
): Promise<Found | undefined> => {
  try {
    const { counterexample, walks } = await search(model, { walks: bound, depth: STEPS, seed, shrinks })
    return counterexample && { runs: walks, steps: shrinks ? counterexample.steps.length - 1 : undefined }
  } catch (error) {
    if (!(error instanceof ValueOutsideDomain)) throw error
    return { runs: bound, steps: undefined }
  }
}
