/**
 * Creates the *expanders* of cycle checks. The search stores no edges, so a cycle check uses an expander to compute the
 * successors of known states again.
 *
 * An expander borrows the exploration's frontier, transition tables and kernel. These work only on the frontier's
 * current page, so an expander with its own queue copies its states to that page. Only `isolated` borrows none of them.
 *
 * @module
 */
import { Expander, type ExpanderContext } from "../liveness/expander.ts"
import type { Scope } from "../liveness/liveness.ts"
import { type Frontier, PagedFrontier } from "../state/frontier.ts"
import { Successors } from "../step/successors.ts"
import type { Components } from "./components.ts"
import { KernelDriver } from "./kernel-driver.ts"
import { representSuccessors } from "./representatives.ts"

/** How an expander lists successors. */
type Listing = Pick<ExpanderContext, "frontier" | "queue" | "relist" | "successors" | "take">

/** Creates the `Scope` of each cycle check of an exploration: the states to check, and an expander for them. */
export class Expanders {
  readonly #components: Components
  /**
   * The queue of states to expand again during a cycle check of a partial graph. Like `#parked` and `#isolated`, it is
   * created on first use, because most searches end before their first such check.
   */
  #queue: Frontier | undefined
  /** Holds a copy of the exploration's current frontier page while a cycle check overwrites that page. */
  #parked: Frontier | undefined
  /** The separate buffers that {@link isolated} uses. */
  #isolated: Listing | undefined

  constructor(components: Components) {
    this.#components = components
  }

  /**
   * Prepares a cycle check of the complete graph. The exploration's frontier is empty by then, so the check uses it as
   * its queue.
   */
  whole(states: number): Scope {
    const { accelerator, frontier } = this.#components
    const take = (): boolean => {
      const hasPage = frontier.take()
      accelerator?.onNextPage()
      return hasPage
    }
    return this.#scope(states, true, this.#borrowing(frontier, take))
  }

  /**
   * Prepares a cycle check of the first `states` states. The batch of successors must be empty. The check overwrites
   * the frontier's current page.
   */
  partial(states: number): Scope {
    const queue = this.#queue ??= this.#spare()
    return this.#scope(states, false, this.#borrowing(queue, () => this.#takeFrom(queue)))
  }

  /**
   * Like {@link partial}, but with separate buffers. Use it after an interrupt, when the exploration's own batch and
   * tables may be half updated.
   */
  isolated(states: number): Scope {
    if (this.#isolated === undefined) {
      const { liveness, transitions } = this.#components
      const queue = this.#spare()
      const successors = new Successors(transitions, queue, { stutters: liveness?.countsStutters === true })
      this.#isolated = { frontier: queue, queue, successors, relist: () => undefined, take: () => queue.take() }
    }
    return this.#scope(states, false, this.#isolated)
  }

  /**
   * Saves the current page before a cycle check overwrites it. The copy is kept in a spare frontier, so that its
   * vectors are repacked when the layout changes.
   */
  park(): void {
    const { count, words } = this.#components.frontier.current
    ;(this.#parked ??= this.#spare()).pushAll(words, count)
  }

  /** Restores the page that `park` saved. */
  unpark(): void {
    this.#takeFrom(this.#parked as Frontier)
  }

  /** Discards the states and successors that a {@link partial} check has left behind when it threw an error. */
  abandon(): void {
    const { successors, transitions } = this.#components
    while (this.#queue?.take() === true);
    successors.count = 0
    successors.isPaused = false
    // Within one unit of work, a function without a decision tree would repeat its last result for the next state.
    transitions.calls.slice.done(0)
  }

  #spare(): Frontier {
    const { frontier: { current, stride }, transitions: { layout } } = this.#components
    return new PagedFrontier(layout, "bfs", current.words.length / stride)
  }

  #takeFrom(queue: Frontier): boolean {
    const { accelerator, frontier: { current } } = this.#components
    if (!queue.take()) return false
    current.count = queue.current.count
    current.words.set(queue.current.words.subarray(0, current.count * queue.stride))
    accelerator?.onNextPage()
    return true
  }

  #borrowing(queue: Frontier, take: () => boolean): Listing {
    const { accelerator, frontier, successors } = this.#components
    const kernel = accelerator && new KernelDriver(this.#components, accelerator)
    return { frontier, queue, successors, take, relist: (from, notesStutters) => kernel?.relist(from, notesStutters) }
  }

  #scope(states: number, isWhole: boolean, listing: Listing): Scope {
    const { paths, transitions, visited } = this.#components
    const context: ExpanderContext = {
      ...listing,
      transitions,
      states,
      vector: (state) => paths.vector(state),
      lookUp: (batch) => {
        representSuccessors(transitions, batch)
        visited.insert(batch, (index) => batch.vector(index))
      },
    }
    return { states, isWhole, expander: (obligations) => new Expander(context, obligations) }
  }
}
