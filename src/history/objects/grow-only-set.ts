/**
 * The specification of a grow-only set that is read as a whole, as in Jepsen's set tests.
 *
 * @module
 */
import { Schema } from "effect"
import { encode } from "../../model/values/encoding.ts"
import { asCollection } from "../collections.ts"
import { withCompactForm } from "../compact-form.ts"
import { Fingerprinted, ofText, withMember } from "../fingerprinted.ts"
import type { NondeterministicObject } from "../sequential-object.ts"
import { withResultTags } from "./result-tags.ts"

/**
 * The operations of a {@link growOnlySet}.
 *
 * @category Data types
 */
export const GrowOnlySetOperation = Schema.TaggedUnion({ Add: { value: Schema.Unknown }, Read: {} })
/**
 * The type of {@link GrowOnlySetOperation}.
 *
 * @category Data types
 */
export type GrowOnlySetOperation = typeof GrowOnlySetOperation.Type

/**
 * The results of a {@link growOnlySet}.
 *
 * @category Data types
 */
export const GrowOnlySetResult = Schema.TaggedUnion({
  AddOk: {},
  /** All members, each once, in any order. */
  ReadOk: { values: Schema.Array(Schema.Unknown) },
})
/**
 * The type of {@link GrowOnlySetResult}.
 *
 * @category Data types
 */
export type GrowOnlySetResult = typeof GrowOnlySetResult.Type

/** A representation of the states of a set, whose members are encodings. */
interface SetStates<S> {
  readonly empty: S
  readonly sizeOf: (set: S) => number
  readonly added: (set: S, member: string) => S
  readonly membersOf: (set: S) => Iterable<string>
}

const growOnlySetOver = <S>(
  { added, empty, membersOf, sizeOf }: SetStates<S>,
): NondeterministicObject<S, GrowOnlySetOperation, GrowOnlySetResult> => {
  const object = withResultTags<S, GrowOnlySetOperation, GrowOnlySetResult>({
    operations: GrowOnlySetOperation.cases,
    results: GrowOnlySetResult.cases,
  }, {
    initial: empty,
    isQuery: ({ _tag }) => _tag === "Read",
    step: (state, operation, answer) => {
      if (operation._tag === "Add") return [added(state, encode(operation.value))]
      if (answer?.result._tag !== "ReadOk") return [state]
      const { values } = answer.result
      if (values.length !== sizeOf(state)) return []
      const read = new Set(values.map((value) => encode(value)))
      return Iterator.from(membersOf(state)).every((one) => read.has(one)) ? [state] : []
    },
  })
  return asCollection("grow-only-set", object)
}

/** The newest member of a set, which links to the others. */
interface Newest {
  readonly member: string
  readonly size: number
  readonly previous: Newest | undefined
}

type Members = Fingerprinted<Newest> | null

const newestIn = (set: Members): Newest | undefined => set === null ? undefined : Fingerprinted.contentsOf(set)

/**
 * A set in which an add copies nothing. A persistent hash table would take a kilobyte for each state, which the memory limit
 * of a search could not see.
 */
const compactSet = (): NondeterministicObject<Members, GrowOnlySetOperation, GrowOnlySetResult> => {
  /** By member: its lowest position in any state, below which no list needs to be searched for it. */
  const lowest = new Map<string, number>()
  return growOnlySetOver<Members>({
    empty: null,
    sizeOf: (set) => newestIn(set)?.size ?? 0,
    *membersOf(set) {
      for (let at = newestIn(set); at !== undefined; at = at.previous) yield at.member
    },
    added: (set, member) => {
      const previous = newestIn(set)
      const size = (previous?.size ?? 0) + 1
      const from = Math.min(size, lowest.get(member) ?? size)
      for (let at = previous; at !== undefined && at.size >= from; at = at.previous) {
        if (at.member === member) return set
      }
      lowest.set(member, from)
      return new Fingerprinted(withMember(set?.fingerprint ?? 1n, ofText(member)), { member, size, previous })
    },
  })
}

/**
 * The specification of a grow-only set (G-Set) that starts empty, as in Jepsen's set tests. Its state is the sorted
 * encodings of its members.
 *
 * @example
 * ```ts
 * import { growOnlySet } from "touchstone/oracle"
 *
 * const { initial, step } = growOnlySet()
 * const [state = initial] = step(initial, { _tag: "Add", value: 1 }, undefined)
 * step(state, { _tag: "Read" }, { result: { _tag: "ReadOk", values: [1] } }).length // => 1
 * step(state, { _tag: "Read" }, { result: { _tag: "ReadOk", values: [] } }).length // => 0
 * ```
 *
 * @category Data types
 */
export const growOnlySet = (): NondeterministicObject<
  ReadonlyArray<string>,
  GrowOnlySetOperation,
  GrowOnlySetResult
> =>
  withCompactForm(
    compactSet,
    growOnlySetOver<ReadonlyArray<string>>({
      empty: [],
      sizeOf: ({ length }) => length,
      membersOf: (set) => set,
      added: (set, member) => set.includes(member) ? set : [...set, member].toSorted(),
    }),
  )
