/**
 * What `--size` checks of a shipped suite, beyond its sizing.
 *
 * A search reaches five nodes by giving up contention, but most bugs need a second ballot or request rather than a
 * further node. So the suite's small configurations run first, and its walks keep the lemmas, which fail long before a
 * main property does.
 *
 * @module
 */
import { type AnyModel, names } from "../../src/index.ts"
import { isFuzzed, withoutCounts } from "../suite-definition/expected.ts"
import { configurationsAt, type SizedConfiguration, type Sizing } from "../suite-definition/sizing.ts"
import type { Configuration, Suite } from "../suite-definition/suite.ts"
import { forWalks, withoutProperties } from "../suite-definition/witness.ts"
import { isCore, isSmall } from "./core-selection.ts"
import { leavingOneCopy } from "./replication/failover/one-copy.ts"
import { stateLimit } from "./state-limit.ts"
import { withSymmetricFollowers } from "./symmetric-followers.ts"

/** A check that only looks for bugs. It is no evidence for the size, so the table lists only its violations. */
export interface PreliminaryCheck extends Configuration {
  /** A bug can make a search infinite, which must not hold up the later checks. */
  readonly maxStates?: number
}

/** The checks of a suite at a size. */
export interface SizePlan {
  readonly preliminary: ReadonlyArray<PreliminaryCheck>
  readonly configurations: ReadonlyArray<SizedConfiguration>
}

/** The additions that are particular to one suite. */
interface Additions {
  /** Further preliminary configurations. */
  readonly plus?: ReadonlyArray<string>
  /** The number of preliminary walks in which bare majorities take turns. */
  readonly rounds?: number
  /** Adapts the model of the walks to a size at which it would blame the correct protocol. */
  readonly fitted?: (model: AnyModel, size: number) => AnyModel
  /** For each search that symmetric followers speed up: the number of servers that may lead, starting from the first. */
  readonly leaders?: { readonly [check: string]: number | undefined }
}

/** The number of steps that a recovery may take was chosen for five servers, and more servers need more. */
const withoutStepLimit = (model: AnyModel, size: number): AnyModel =>
  withoutProperties(model, size > 5 ? ["recoversInTime"] : [])

const ADDITIONS: { readonly [suite: string]: Additions | undefined } = {
  "consensus/single-decree-paxos": { rounds: 400 },
  "consensus/multi-paxos": { rounds: 80, fitted: withoutStepLimit, leaders: { safety: 2, deadlock: 1 } },
  "replication/raft-cluster": { rounds: 75, fitted: withoutStepLimit, leaders: { safety: 2, progress: 1 } },
  "lock/token-lock": { plus: ["loses-and-crashes-2"] },
  "replication/failover": { fitted: leavingOneCopy },
}

/** A search of this size runs first even in a suite whose states are too costly for `--core`. */
const MAX_GENERATED = 12_000

const ROUND_STEPS_PER_NODE = 40

/** A configuration of a suite as a preliminary check. */
const asPreliminary = (row: Configuration): PreliminaryCheck =>
  "distinct" in row.expected
    ? { ...row, expected: withoutCounts(row.expected), maxStates: stateLimit(row.expected.distinct) }
    : { ...row, model: (constants) => forWalks(row.model(constants)) }

/** The configurations of a suite that run first. */
const smallRows = ({ configurations, name: suite }: Suite): ReadonlyArray<PreliminaryCheck> =>
  configurations
    .filter(({ expected, long, name: configuration }) => {
      const row = { suite, configuration, expected }
      const isChosen = isCore(row) || isSmall(row, MAX_GENERATED) ||
        ADDITIONS[suite]?.plus?.includes(configuration) === true
      return isChosen && expected.verdict === "holds" && long !== true
    })
    .map(asPreliminary)

/** The name of a companion's configuration among the checks of a core protocol. */
export const companionRowName = (suite: string, row: string): string => `${suite.split("/").at(-1)}-${row}`

/** The small configurations of a suite and its companions. Searches precede walks, whose counterexamples are longer. */
const firstRows = (suite: Suite, companions: ReadonlyArray<Suite>): ReadonlyArray<PreliminaryCheck> =>
  [
    ...smallRows(suite),
    ...companions.flatMap((one) =>
      smallRows(one).map((row) => ({ ...row, name: companionRowName(one.name, row.name) }))
    ),
  ].toSorted((one, other) => (one.maxStates ?? Number.MAX_VALUE) - (other.maxStates ?? Number.MAX_VALUE))

/** Declares the servers after the leaders symmetric, if the number of leaders is given. */
const withSymmetry = (row: SizedConfiguration, leaders: number | undefined): SizedConfiguration => {
  if (leaders === undefined) return row
  const followers = names("s", row.size).slice(leaders)
  return { ...row, model: (constants) => withSymmetricFollowers(row.model(constants), followers) }
}

/**
 * Plans the checks of a shipped suite, whose sizing has a check `walks`.
 *
 * @param hasSettings - whether `--set` is given. Other constants may break the assumptions of the small configurations,
 *   the lemmas and the symmetry of followers, so these are then left out.
 * @param companions - the suites that `companionsOf` names.
 */
export const sizePlan = (
  suite: Suite,
  sizing: Sizing,
  size: number,
  hasSettings = false,
  companions: ReadonlyArray<Suite> = [],
): SizePlan => {
  const { rounds, leaders = {}, fitted = (model) => model }: Additions = ADDITIONS[suite.name] ?? {}
  const sized = configurationsAt(suite, sizing, size)
    .map((row) => hasSettings ? row : withSymmetry(row, leaders[row.name]))
  const { configuration, properties = [] } = sizing.checks!["walks"]
  const plain = sized.find(({ name }) => name === "walks")!
  const { model } = hasSettings ? plain : suite.configurations.find(({ name }) => name === configuration)!
  const walks: SizedConfiguration = {
    ...plain,
    listed: properties,
    model: (constants) => forWalks(fitted(model(constants), size), properties),
  }
  const inRounds = (count: number): PreliminaryCheck =>
    asPreliminary({
      name: "rounds",
      constants: walks.constants,
      model: walks.model,
      expected: { verdict: "holds", fuzz: { walks: count, depth: ROUND_STEPS_PER_NODE * size, scheduler: "rounds" } },
    })
  return {
    preliminary: hasSettings
      ? []
      : [...firstRows(suite, companions), ...rounds === undefined ? [] : [inRounds(rounds)]],
    configurations: sized.map((one) => one === plain ? walks : one),
  }
}

/** The checks in the order of a run. The large searches come last. */
export const cheapestFirst = ({ configurations, preliminary }: SizePlan): ReadonlyArray<PreliminaryCheck> => [
  ...preliminary,
  ...configurations.filter(({ expected }) => isFuzzed(expected)),
  ...configurations.filter(({ expected }) => !isFuzzed(expected)),
]
