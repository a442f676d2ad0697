/**
 * Tracks the objects of the state that a function receives: which ones it reads, and whether it compares them with
 * `===`.
 *
 * Each access returns a new object, so `===` is false for any two, whatever their contents. A pure function that makes
 * no such comparison returns the same result if all the objects that it does not read are replaced by a single one.
 *
 * @module
 */
import { type View, viewOf } from "./views.ts"

const refuse = (): never => {
  throw new Error("this part of the state was not read in the previous call")
}

/** What is given in place of lists, and of all else. */
const [LIST, OTHER] = [viewOf([], {})(refuse), viewOf({}, {})(refuse)]

/** The parts that a function is given in one run after the other. */
export class PartsGiven {
  /** In place of the parts that are given at these places, in the order of a run, one object is given. */
  replaced: ReadonlyMap<number, string> = new Map()
  #count = 0
  #unread = new Map<number, string>()

  /** Those of the last run that the function has not looked into: their names, by their places. */
  get unread(): ReadonlyMap<number, string> {
    return this.#unread
  }

  /** A run begins. */
  begin(): void {
    this.#count = 0
    this.#unread = new Map()
  }

  /** What the function is given for a part of this name. */
  give(part: View, name: string): object {
    const place = this.#count++
    if (this.replaced.has(place)) return Array.isArray(part()) ? LIST : OTHER
    const unread = this.#unread.set(place, name)
    return part(() => unread.delete(place))
  }
}
