/**
 * Finds the holder of a lock at the time that another process acquired it.
 *
 * @module
 */
import { Transitions } from "../../../src/history/transitions.ts"
import type { Criterion } from "./consistency.ts"
import type { Operations, RecordedOperation } from "./recorded-operation.ts"

/**
 * A violation of mutual exclusion: the operation `recorded` is impossible because another process held the lock, which
 * it acquired with the operation `by`.
 *
 * @category Linearizability
 */
export interface Held<Operation, Result> {
  readonly recorded: RecordedOperation<Operation, Result>
  readonly by: RecordedOperation<Operation, Result>
  /** The longest that it can have held the lock, for timed objects. */
  readonly milliseconds?: number
}

/** The step limit, which suffices to try all orders of a small core. */
const MAX_STEPS = 20_000

/**
 * Finds the holder, if the object is a lock.
 *
 * @param core - the operations whose results conflict.
 */
export const findHolder = (
  { byPart, isRealTime, object, search: searchFor, threadsOf }: Criterion,
  core: Operations,
): Held<any, any> | undefined => {
  if (!isRealTime || !byPart || !("step" in object) || object.owned === undefined) return undefined
  const { initial, owned, step } = object
  const threads = threadsOf(core, new Set(core), undefined)
  const search = searchFor(new Transitions(object), threads)
  search.run(MAX_STEPS)
  if (search.ending !== "none") return undefined
  const entries = threads.threads.flat()
  const { recorded } = threads
  /** A possible state after the longest order, and the entry by which its owner acquired the lock. */
  type Candidate = { readonly state: unknown; readonly by: number | undefined }
  const candidates = search.longest.reduce<ReadonlyArray<Candidate>>((candidates, entry) => {
    const { answer, during, operation } = entries[entry]
    return candidates.flatMap(({ by, state }) =>
      step(state, operation, answer, during).map((next): Candidate => {
        if (owned.by(next) === null) return { state: next, by: undefined }
        return { state: next, by: owned.by(next) === owned.by(state) ? by : entry }
      })
    )
  }, [{ state: initial, by: undefined }])
  const [found] = candidates.flatMap(({ by }) =>
    by === undefined ? [] : search.stuck.filter((stuck) => recorded[stuck].process !== recorded[by].process)
      .map((stuck) => ({ by, stuck }))
  )
  if (found === undefined) return undefined
  const { by, stuck } = found
  const milliseconds = (entries[stuck]?.during?.until ?? Infinity) - (entries[by]?.during?.from ?? 0)
  return { recorded: recorded[stuck], by: recorded[by], ...(milliseconds < Infinity && { milliseconds }) }
}
