/**
 * How many walks it takes to find what is wrong with the sabotaged variants of all suites.
 *
 * @module
 */
import { walks } from "../../model-check/engine/walk/walk.ts"
import { suites } from "../../model-check/suites/index.ts"
import type { Model } from "../../src/index.ts"
import { search, shrink } from "./fuzz.ts"

/** The steps of a walk: many more than the longest counterexample has. */
const STEPS = 59
/** Among five replicas some take more, for each round does; and others are found sooner by short walks. */
export const STEPS_AMONG_FIVE = [STEPS, 100]

/** A configuration that must be found wrong. */
export interface Sabotage {
  readonly name: string
  readonly model: Model<any>
  /** The length of a shortest counterexample, in steps. */
  readonly shortest: number | undefined
}

/**
 * Constants by which there are five replicas, and as many faults and requests as it takes to go wrong among so many: of a suite, and of those of its configurations that
 * need others.
 */
const FIVE: { readonly [suiteOrConfiguration: string]: { readonly [constant: string]: number } } = {
  "replication/abd-register": { replicas: 5 },
  "replication/abd-register/sabotage-late-answer-counts": { writes: 4 },
  "replication/redundant-workers": { workers: 5 },
  "replication/raft": { servers: 5 },
  "replication/raft-cluster": {},
  // The entries of a second client bring a snapshot to a follower.
  "replication/raft-cluster/sabotage-snapshot-without-answers": { clients: 2 },
  "replication/raft-reads": {},
  "replication/viewstamped-replication": { replicas: 5 },
  "replication/heartbeat": { servers: 5 },
  "replication/primary-backup": { servers: 5, failures: 4 },
  "replication/primary-backup/sabotage-reads-alone-slow": { failures: 2, reads: 2 },
  "replication/primary-backup/sabotage-not-fenced": { failures: 1 },
  // All five must be taken for failed, and one of them has joined again.
  "replication/primary-backup/sabotage-promoted-without-state": { failures: 8 },
  "replication/chain-replication": { servers: 5 },
  "replication/chain-replication/only-slow": { failures: 4 },
  "replication/failover": { servers: 5, failures: 4 },
  "replication/failover/not-fenced": { failures: 1 },
}

/**
 * All configurations that are expected to violate a property, apart from those in which something is not reachable, or never happens in
 * the end: of that, no walk is a counterexample.
 *
 * @param constantsOf - the constants of a configuration, given its name and its own; those unless given. None leaves it out.
 */
export const sabotages = (
  constantsOf: (name: string, own: object) => object | undefined = (_, own) => own,
): ReadonlyArray<Sabotage> =>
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

/** Where a configuration has as many servers as it names terms, it has five: the others never become candidates. */
const termsOfFive = (own: object): object =>
  "terms" in own && Array.isArray(own.terms) ? { terms: [...own.terms, 0, 0, 0, 0].slice(0, 5) } : {}

/** Those of replication, with five replicas. */
export const amongFive = (): ReadonlyArray<Sabotage> =>
  sabotages((name, own) => {
    const { [name.slice(0, name.lastIndexOf("/"))]: five, [name]: more } = FIVE
    return five && { ...own, ...termsOfFive(own), ...five, ...more }
  })

/** What came of looking for a violation. */
export interface Found {
  /** The number of walks made, the failing one included. */
  readonly runs: number
  /** The steps of the failing walk when it has been shrunk, if that was asked for. */
  readonly steps: number | undefined
}

/** Looks for a violation in at most so many walks. */
export const find = (
  model: Model<any>,
  seed: number,
  bound: number,
  shrinks: boolean,
  steps = STEPS,
): Found | undefined => {
  const failing = search(model, bound, steps, seed)
  if (failing === undefined) return undefined
  const { counterexample } = shrinks ? shrink(model, failing.segments) : { counterexample: null }
  return { runs: failing.walks, steps: counterexample === null ? undefined : walks(model)(...counterexample[0]).length }
}
