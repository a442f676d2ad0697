/**
 * A register with appends, reduced to the states that the reads of one history can tell apart.
 *
 * A string that is a prefix of one that was read is a node in the trie of those strings, so an append takes time in
 * proportion to its own length. All other strings are merged: no read matches one, and an append leads to another one.
 * Without this, every order of some appends would be a state of its own, even if a write follows before anyone reads.
 *
 * @module
 */
import type { GuardedObject } from "../../../../src/history/guarded-object.ts"
import type { Access } from "../../../../src/history/register-transitions.ts"
import { type Registers, textOf } from "../../../../src/history/registers.ts"
import type { SequentialObject } from "../../../../src/history/sequential-object.ts"
import { isSameValue } from "../../../../src/model/values/encoding.ts"
import { partitionPoint } from "../../../../src/model/values/lookup.ts"

/** A string, by its length and the range of the sorted strings that start with it. */
type Prefix = readonly [from: number, to: number, length: number]
/** A string, or any other value. */
type State = Prefix | { readonly value: unknown }

const UNSEEN: Prefix = [0, 0, 0]

/** @param entries - well-formed reads, writes and appends of one register. The result is valid only for these. */
export const readPrefixes = (
  { append, clear, initial, read, write }: Registers,
  entries: ReadonlyArray<Access>,
): SequentialObject<State, any, any> & Pick<GuardedObject, "looksFarAhead"> => {
  const values = entries.map(({ answer }) => answer?.result.value)
  const seen = [...new Set(values.filter((value) => typeof value === "string"))].toSorted()
  const places = new Map(seen.map((text, place) => [text, place]))
  const extended = ([from, to, length]: Prefix, suffix: string): Prefix => {
    const end = length + suffix.length
    const nextIn = (at: number): string => seen[from + at].slice(length, end)
    const first = from + partitionPoint(to - from, (at) => nextIn(at) < suffix)
    const last = from + partitionPoint(to - from, (at) => nextIn(at) <= suffix)
    return first === last ? UNSEEN : [first, last, end]
  }
  const stateOf = (value: unknown): State =>
    typeof value === "string" ? extended([0, seen.length, 0], value) : { value }
  const prefixOf = (state: State): Prefix => "value" in state ? stateOf(textOf(state.value)) as Prefix : state
  const resultIn = (state: State): unknown => {
    if ("value" in state) return { _tag: `${read}Ok`, value: state.value }
    const [from, to, length] = state
    // A string sorts before its extensions. If it was never read, any result that matches no read will do.
    return from < to && seen[from].length === length ? { _tag: `${read}Ok`, value: seen[from] } : null
  }
  return {
    initial: stateOf(initial(entries[0].operation)),
    looksFarAhead: true,
    isQuery: ({ _tag }) => _tag === read,
    overwrites: ({ _tag }) => _tag === write || _tag === clear?.tag,
    isTooLate: (state, { _tag }, { value }) => {
      if (_tag !== read) return false
      if (typeof value !== "string") return !("value" in state && isSameValue(state.value, value))
      const [[from, to], place] = [prefixOf(state), places.get(value)!]
      return place < from || place >= to
    },
    apply: (state, { _tag, value }) => {
      if (_tag === read) return [state, resultIn(state)]
      const next = _tag === append
        ? extended(prefixOf(state), "" + value)
        : stateOf(_tag === write ? value : clear!.value)
      return [next, { _tag: `${_tag}Ok` }]
    },
  }
}
