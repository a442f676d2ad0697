/**
 * Computes the reads-from relation of a history, if it is unambiguous.
 *
 * @module
 */
import { Data } from "effect"
import { show } from "../model/show.ts"
import { Numbered } from "./numbered.ts"
import type { SequentialObject } from "./sequential-object.ts"
import { QueryChangesState, SOME_ANSWER } from "./transitions.ts"
import type { Entry } from "./witness.ts"

/** An operation that the object declares a blind write (`overwrites`) depends on the previous state. */
export class KeepsState extends Data.TaggedError("KeepsState")<{ readonly operation: unknown }> {
  override get message(): string {
    return `overwrites is true for ${
      show(this.operation)
    }, but its result or its next state depends on the previous state`
  }
}

/** The source of a read that saw the initial state. */
export const AT_FIRST = -1
/** Marks an ambiguous result, which more than one write could explain. */
const SEVERAL = -2

/** The possible states of one partition, with the entries that wrote them. */
interface Part {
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
export const sourcesOf = (
  object: SequentialObject<any, any, any>,
  entries: ReadonlyArray<Entry>,
): ReadonlyMap<number, number> | { readonly wrong: ReadonlyArray<number> } | undefined => {
  const { isQuery, overwrites, part } = object
  if (isQuery === undefined || overwrites === undefined) return undefined
  const numbered = new Numbered()
  const parts = new Map<string | undefined, Part>()
  const partOf = (operation: unknown): Part => {
    const name = part?.(operation)
    let found = parts.get(name)
    if (found === undefined) {
      found = { states: [object.initial], writes: [AT_FIRST], answers: new Map() }
      parts.set(name, found)
    }
    return found
  }
  const questions: Array<number> = []
  for (const [index, { answer, operation }] of entries.entries()) {
    if (isQuery(operation)) {
      if (answer !== undefined) questions.push(index)
      continue
    }
    if (!overwrites(operation)) return undefined
    const { states, writes } = partOf(operation)
    const [state, result] = object.apply(object.initial, operation)
    const [again, same] = object.apply(states.at(-1), operation)
    if (numbered.of(state) !== numbered.of(again) || numbered.of(result) !== numbered.of(same)) {
      throw new KeepsState({ operation })
    }
    if (answer !== undefined && answer !== SOME_ANSWER && numbered.of(answer.result) !== numbered.of(result)) {
      return { wrong: [index] }
    }
    states.push(state)
    writes.push(index)
  }
  const sources = new Map<number, number>()
  for (const index of questions) {
    const { answer, operation } = entries[index] as Entry
    const { answers, states, writes } = partOf(operation)
    const question = numbered.of(operation)
    let from = answers.get(question)
    if (from === undefined) {
      const found = new Map<number, number>()
      for (const [at, state] of states.entries()) {
        const [after, answer] = object.apply(state, operation)
        if (numbered.of(after) !== numbered.of(state)) throw new QueryChangesState({ operation })
        const result = numbered.of(answer)
        found.set(result, found.has(result) ? SEVERAL : writes[at] as number)
      }
      from = found
      answers.set(question, from)
    }
    const seen = from.get(numbered.of(answer?.result))
    if (seen === undefined) return { wrong: [index] }
    if (seen === SEVERAL) return undefined
    sources.set(index, seen)
  }
  return sources
}
