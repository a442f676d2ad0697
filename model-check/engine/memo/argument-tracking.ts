/**
 * Detects a function that compares objects of the state with `===`. Each access to the state returns a new object, so
 * such a comparison is always false, whatever the contents.
 *
 * The tracker records which objects the function receives without reading them. The function is then called again, with
 * one shared placeholder for all those objects. A pure function returns the same result, unless it compares them.
 *
 * @module
 */
import { type View, viewOf } from "./views.ts"

const throwUnread = (): never => {
  throw new Error("this part of the state was not read in the previous call")
}

/** `LIST` is the placeholder for an unread list, and `OTHER` for any other unread object. Reading either one throws. */
const [LIST, OTHER] = [viewOf([], {})(throwUnread), viewOf({}, {})(throwUnread)]

/** Tracks the state objects that a function receives in successive calls. */
export class ArgumentTracker {
  /**
   * The names of the objects to replace by a placeholder, keyed by access index. The first state object that a call
   * receives has access index 0, the second has 1, and so on.
   */
  replaced: ReadonlyMap<number, string> = new Map()
  #count = 0
  #unread = new Map<number, string>()

  /** The names of the objects that the last call received but did not read, by access index. */
  get unread(): ReadonlyMap<number, string> {
    return this.#unread
  }

  /** Starts a call. */
  begin(): void {
    this.#count = 0
    this.#unread = new Map()
  }

  /** Returns a tracked view of the named part of the state, or a placeholder. */
  give(part: View, name: string): object {
    const index = this.#count++
    // A function may call `Array.isArray` without reading anything, so a list needs a placeholder that is an array.
    if (this.replaced.has(index)) return Array.isArray(part()) ? LIST : OTHER
    const unread = this.#unread.set(index, name)
    return part(() => unread.delete(index))
  }
}
