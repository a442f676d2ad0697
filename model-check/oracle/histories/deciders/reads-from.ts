/**
 * Computes the reads-from relation of a history, if it is unambiguous.
 *
 * @module
 */
import { Data } from "effect"
import type { Entry } from "../../../../src/history/entry-table.ts"
import { QueryChangesState } from "../../../../src/history/object-errors.ts"
import type { SequentialObject } from "../../../../src/history/sequential-object.ts"
import { ANY_RESULT } from "../../../../src/history/transitions.ts"
import { ValueInterner } from "../../../../src/history/value-interner.ts"
import { show } from "../../../../src/model/values/show.ts"

/** An operation that the object declares a blind write (`overwrites`) depends on the previous state. */
class KeepsState extends Data.TaggedError("KeepsState")<{ readonly operation: unknown }> {
  override get message(): string {
    return `overwrites is true for ${
      show(this.operation)
    }, but its result or its next state depends on the previous state`
  }
}

/** The source of a read that saw the initial state. */
export const INITIAL_WRITE = -1
/** Marks an ambiguous result, which more than one write could explain. */
const AMBIGUOUS = -2

/** The possible states of one partition, with the entries that wrote them. */
interface Partition {
  readonly states: Array<unknown>
  readonly writes: Array<number>
  /** For each query, maps a result to the write that explains it. */
  readonly answers: Map<number, ReadonlyMap<number, number>>
}

/**
 * Maps each read to the write that it saw, or to {@link INITIAL_WRITE}. It applies if every operation is a blind write
 * or read-only, and each result identifies its write.
 *
 * @returns `undefined` if it does not apply; `wrong` for an entry whose result no write explains.
 * @throws {@link KeepsState}; QueryChangesState.
 */
export const readsFrom = (
  object: SequentialObject<any, any, any>,
  entries: ReadonlyArray<Entry>,
): ReadonlyMap<number, number> | { readonly wrong: ReadonlyArray<number> } | undefined => {
  const { isQuery, overwrites, part } = object
  if (isQuery === undefined || overwrites === undefined) return undefined
  const interner = new ValueInterner()
  const parts = new Map<string | undefined, Partition>()
  const empty = (): Partition => ({ states: [object.initial], writes: [INITIAL_WRITE], answers: new Map() })
  const partOf = (operation: unknown): Partition => parts.getOrInsertComputed(part?.(operation), empty)
  const queries: Array<number> = []
  for (const [index, { answer, operation }] of entries.entries()) {
    if (isQuery(operation)) {
      if (answer !== undefined) queries.push(index)
      continue
    }
    if (!overwrites(operation)) return undefined
    const { states, writes } = partOf(operation)
    const [state, result] = object.apply(object.initial, operation)
    // A wrong `overwrites` would give a wrong verdict, so test it on a second state.
    const [again, same] = object.apply(states.at(-1), operation)
    if (interner.of(state) !== interner.of(again) || interner.of(result) !== interner.of(same)) {
      throw new KeepsState({ operation })
    }
    if (answer !== undefined && answer !== ANY_RESULT && interner.of(answer.result) !== interner.of(result)) {
      return { wrong: [index] }
    }
    states.push(state)
    writes.push(index)
  }
  const sources = new Map<number, number>()
  for (const index of queries) {
    const { answer, operation } = entries[index]
    const { answers, states, writes } = partOf(operation)
    const writeByResult = answers.getOrInsertComputed(interner.of(operation), () => {
      const found = new Map<number, number>()
      for (const [at, state] of states.entries()) {
        const [after, answer] = object.apply(state, operation)
        if (interner.of(after) !== interner.of(state)) throw new QueryChangesState({ operation })
        const result = interner.of(answer)
        found.set(result, found.has(result) ? AMBIGUOUS : writes[at])
      }
      return found
    })
    const seen = writeByResult.get(interner.of(answer?.result))
    if (seen === undefined) return { wrong: [index] }
    if (seen === AMBIGUOUS) return undefined
    sources.set(index, seen)
  }
  return sources
}
