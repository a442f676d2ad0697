/**
 * Confirms a history with many timeouts, for any object.
 *
 * An update with an unknown outcome may take effect at any later time, so each dead end of an exact search tries every
 * subset of them. But most take effect soon or never. This search assumes so, first for a short time and then for a longer
 * one. Its witness is valid, and its failure proves nothing.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import { Transitions } from "../../../../src/history/transitions.ts"
import { WitnessSearch } from "../../../../src/history/witness.ts"
import { concatenated } from "../../../../src/model/values/lookup.ts"
import type { JudgedObject } from "../consistency.ts"
import { prunedTransitions } from "./pruned-transitions.ts"
import { runWhile } from "./run-while.ts"

/** The times after which an update expires, in mean durations of an operation. */
const EXPIRIES = [16, 1_024]
/** A search gives up after this many steps without progress, or fewer in a short history. */
const [MAX_PATIENCE, PATIENCE_PER_ENTRY] = [2 ** 18, 64]

/**
 * Looks for a linearization in which updates with unknown outcomes expire.
 *
 * @param threads - an entry without a result is alone in its thread.
 */
export const orderWithExpiry = (
  object: JudgedObject,
  threads: ReadonlyArray<ReadonlyArray<Entry>>,
  bytes: number,
  hasTime: () => boolean,
): ReadonlyArray<number> | undefined => {
  const entries = concatenated(threads)
  const completed = entries.filter(({ answer }) => answer !== undefined)
  const duration = completed.reduce((sum, { invoked, returned }) => sum + returned - invoked, 0) / completed.length
  if (!Number.isFinite(duration)) return undefined
  const patience = Math.min(MAX_PATIENCE, PATIENCE_PER_ENTRY * entries.length)
  const transitions = prunedTransitions(new Transitions(object), entries)
  for (const expiry of EXPIRIES) {
    const search = new WitnessSearch(transitions, threads, { bytes, expiry: expiry * duration })
    let [progress, since] = [0, 0]
    runWhile(search, Infinity, () => {
      if (search.progress > progress) [progress, since] = [search.progress, search.steps]
      return search.steps - since < patience && hasTime()
    })
    if (search.ending === "found") return search.order
    if (search.ending === "memory" || !hasTime()) return undefined
  }
  return undefined
}
