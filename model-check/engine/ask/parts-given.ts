/**
 * The parts of the state that a function is given: which of them it looks into, and whether it compares them by `===`.
 *
 * A part is another object each time it is asked for, so `===` is false of any two, whatever they hold. A function that is pure and
 * compares none answers the same if it is given one and the same object in place of all parts that it does not look into.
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
