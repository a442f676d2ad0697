/**
 * # Quorum systems
 *
 * A quorum system defines which sets of acceptors suffice. A phase 1 quorum lets a leader start, and a phase 2 quorum
 * chooses a value. Safety requires only that *every phase 1 quorum intersects every phase 2 quorum*: the common member
 * tells a later leader what an earlier one may have chosen. Two quorums of the same phase need not intersect (Howard,
 * Malkhi and Spiegelman, *Flexible Paxos: quorum intersection revisited*, 2016).
 *
 * The table shows how many of *n* acceptors may be down, as computed by `resilience` of `touchstone/spec/consensus`.
 * *Any* is the worst case: quorums remain whichever acceptors fail. *Some* is the best case: quorums remain if the
 * right ones fail. A single number applies to both.
 *
 * | system | phase 1 | phase 2 | with a stable leader | with a leader change |
 * |---|---|---|---|---|
 * | {@link majority} | more than half | more than half | ⌈*n* / 2⌉ − 1 | ⌈*n* / 2⌉ − 1 |
 * | {@link unanimous} | all | all | 0 | 0 |
 * | {@link flexible} | any *p* | any *q*, with *p* + *q* > *n* | *n* − *q* | *n* − max(*p*, *q*) |
 * | {@link grid}, *r* rows and *c* columns | a row | a column | any *c* − 1, some *r* (*c* − 1) | any min(*r*, *c*) − 1, some (*r* − 1) (*c* − 1) |
 *
 * A grid of 2 rows and 3 columns tolerates any 2 or some 4 failures with a stable leader, and any 1 or some 2 with a
 * leader change.
 *
 * @module
 */
import { Data } from "effect"
import { InvalidDefinition } from "../model/errors.ts"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { subsets } from "../model/variables/domain.ts"

/**
 * A set of acceptors that suffices for a phase.
 *
 * @category Quorums
 */
export type Quorum = ReadonlyArray<string>

/**
 * The quorums of both phases. Create one with {@link quorumSystem}, {@link majority}, {@link flexible}, {@link grid} or
 * {@link unanimous}.
 *
 * @category Quorums
 */
export interface QuorumSystem {
  /** The names of all members. */
  readonly members: ReadonlyArray<string>
  /** The quorums of phase 1. */
  readonly phase1: ReadonlyArray<Quorum>
  /** The quorums of phase 2. */
  readonly phase2: ReadonlyArray<Quorum>
}

/**
 * A quorum of phase 1 and a quorum of phase 2 have no member in common.
 *
 * @category Errors
 */
export class QuorumsDoNotIntersect extends Data.TaggedError("QuorumsDoNotIntersect")<{
  readonly phase1: Quorum
  readonly phase2: Quorum
}> {
  override get message(): string {
    return `the quorum {${this.phase1.join(", ")}} of phase 1 and the quorum {${
      this.phase2.join(", ")
    }} of phase 2 have no member in common, so phase 1 can miss what phase 2 has stored; to explore the resulting violations, give quorumSystem these quorums and mayBeDisjoint: true`
  }
}

/**
 * Creates a quorum system from its quorums. Minimal quorums are enough, since any superset of a quorum also counts.
 *
 * @throws {@link QuorumsDoNotIntersect}
 * @throws InvalidDefinition when a phase has no quorum, or a quorum has a name that is not a member.
 *
 * @category Quorums
 * @example
 * ```ts
 * import { quorumSystem } from "touchstone/consensus"
 *
 * const leaderless = quorumSystem({
 *   members: ["a1", "a2", "a3"],
 *   phase1: [["a1", "a2"], ["a1", "a3"]],
 *   phase2: [["a1"]],
 * })
 * leaderless.phase2 // => [["a1"]]
 * ```
 */
export const quorumSystem = (definition: {
  /** The names of all members. */
  readonly members: ReadonlyArray<string>
  /** The quorums of phase 1. */
  readonly phase1: ReadonlyArray<Quorum>
  /** The quorums of phase 2. Defaults to those of phase 1. */
  readonly phase2?: ReadonlyArray<Quorum>
  /** Permits quorums that do not intersect. That is unsafe, and serves only to demonstrate the failure. */
  readonly mayBeDisjoint?: boolean
}): QuorumSystem => {
  const { mayBeDisjoint = false, members, phase1, phase2 = phase1 } = knownOptions("quorumSystem", definition, [
    "members",
    "phase1",
    "phase2",
    "mayBeDisjoint",
  ])
  if (phase1.length === 0 || phase2.length === 0) {
    throw new InvalidDefinition({ reason: "a quorum system without a quorum in each phase decides nothing" })
  }
  for (const name of [...phase1, ...phase2].flat()) {
    if (!members.includes(name)) {
      throw new InvalidDefinition({ reason: `a quorum has ${name}, which is not among ${members.join(", ")}` })
    }
  }
  for (const one of mayBeDisjoint ? [] : phase1) {
    const other = phase2.find((quorum) => !quorum.some((name) => one.includes(name)))
    if (other !== undefined) throw new QuorumsDoNotIntersect({ phase1: one, phase2: other })
  }
  return { members, phase1, phase2 }
}

/**
 * Flexible Paxos quorums: any `phase1` acceptors in phase 1, and any `phase2` in phase 2. A small phase 2 speeds up the
 * common case, but needs more acceptors for a leader change.
 *
 * @throws {@link QuorumsDoNotIntersect} when `phase1 + phase2` does not exceed the number of acceptors.
 *
 * @category Quorums
 * @example
 * ```ts
 * import { flexible } from "touchstone/consensus"
 *
 * flexible(["a1", "a2", "a3"], { phase1: 3, phase2: 1 }).phase2 // => [["a1"], ["a2"], ["a3"]]
 * ```
 */
export const flexible = (
  members: ReadonlyArray<string>,
  options: {
    /** The size of a quorum in phase 1. */
    readonly phase1: number
    /** The size of a quorum in phase 2. */
    readonly phase2: number
  },
): QuorumSystem => {
  const { phase1, phase2 } = knownOptions("flexible", options, ["phase1", "phase2"])
  wholeNumber("phase1", phase1)
  wholeNumber("phase2", phase2)
  return quorumSystem({ members, phase1: subsets(members, phase1), phase2: subsets(members, phase2) })
}

/**
 * Majority quorums: more than half of the acceptors, in both phases.
 *
 * @category Quorums
 * @example
 * ```ts
 * import { majority } from "touchstone/consensus"
 *
 * majority(["a1", "a2", "a3"]).phase1 // => [["a1", "a2"], ["a1", "a3"], ["a2", "a3"]]
 * ```
 */
export const majority = (members: ReadonlyArray<string>): QuorumSystem => {
  const size = Math.floor(members.length / 2) + 1
  return flexible(members, { phase1: size, phase2: size })
}

/**
 * Unanimous quorums: all acceptors, in both phases. This is safe, but makes no progress while one acceptor is down.
 *
 * @category Quorums
 * @example
 * ```ts
 * import { unanimous } from "touchstone/consensus"
 *
 * unanimous(["a1", "a2", "a3"]).phase2 // => [["a1", "a2", "a3"]]
 * ```
 */
export const unanimous = (members: ReadonlyArray<string>): QuorumSystem => quorumSystem({ members, phase1: [members] })

/**
 * Grid quorums: a row in phase 1, and a column in phase 2. About √*n* of *n* acceptors suffice in each phase.
 *
 * @param rows - the acceptors row by row, all rows equally long.
 * @throws {@link QuorumsDoNotIntersect} when a row is too short to meet every column.
 *
 * @category Quorums
 * @example
 * ```ts
 * import { grid } from "touchstone/consensus"
 *
 * grid([["a1", "a2"], ["a3", "a4"]]).phase2 // => [["a1", "a3"], ["a2", "a4"]]
 * ```
 */
export const grid = (rows: ReadonlyArray<ReadonlyArray<string>>): QuorumSystem => {
  const width = Math.max(0, ...rows.map((row) => row.length))
  const columns = Array.from({ length: width }, (_, column) => rows.flatMap((row) => row.slice(column, column + 1)))
  return quorumSystem({ members: rows.flat(), phase1: rows, phase2: columns })
}

/**
 * Whether these acceptors contain a quorum.
 *
 * @param quorums - the quorums of one phase.
 *
 * @category Quorums
 * @example
 * ```ts
 * import { hasQuorum, majority } from "touchstone/consensus"
 *
 * hasQuorum(majority(["a1", "a2", "a3"]).phase1, ["a3", "a1"]) // => true
 * ```
 */
export const hasQuorum = (quorums: ReadonlyArray<Quorum>, acceptors: ReadonlyArray<string>): boolean =>
  quorums.some((quorum) => quorum.every((name) => acceptors.includes(name)))

/**
 * Groups the members that can be exchanged without changing the quorums, for a system's `symmetric` (symmetry
 * reduction). All members of a majority system are interchangeable; those of a grid are not.
 *
 * @category Quorums
 * @example
 * ```ts
 * import { interchangeable, majority, quorumSystem } from "touchstone/consensus"
 *
 * interchangeable(majority(["a1", "a2", "a3"])) // => [["a1", "a2", "a3"]]
 * interchangeable(quorumSystem({ members: ["a1", "a2", "a3"], phase1: [["a1"]] })) // => [["a1"], ["a2", "a3"]]
 * ```
 */
export const interchangeable = ({ members, phase1, phase2 }: QuorumSystem): ReadonlyArray<ReadonlyArray<string>> => {
  const textOf = (quorums: ReadonlyArray<Quorum>, one: string, other: string) =>
    quorums.map((quorum) =>
      JSON.stringify(quorum.map((name) => name === one ? other : name === other ? one : name).toSorted())
    ).toSorted().join()
  const areSymmetric = (one: string, other: string) =>
    [phase1, phase2].every((quorums) => textOf(quorums, one, other) === textOf(quorums, one, one))
  return [...Map.groupBy(members, (name) => members.find((first) => areSymmetric(first, name))).values()]
}
