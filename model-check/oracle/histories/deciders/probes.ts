/**
 * The checks that run beside a general search once it is slow. Each would cost more than a fast search, or needs the place
 * at which the search has stalled. They get about as many steps as it has had.
 *
 * @module
 */
import { concatenated } from "../../../../src/model/values/lookup.ts"
import type { Criterion } from "../consistency.ts"
import { isCompleted } from "../recorded-operation.ts"
import type { Refutation } from "../violation.ts"
import type { View } from "./decider.ts"
import { inProgramOrder } from "./fast-paths.ts"
import type { Task } from "./inquiry.ts"
import { checkByMatching } from "./queue-matching.ts"
import { relaxedConflict } from "./relaxed-swaps.ts"
import { twoHolders } from "./two-holders.ts"
import { refutedWindow, type Window } from "./window.ts"

/** The least steps before the first check for a result that no operation can explain. The interval then doubles. */
const FIRST_PROBE_STEPS = 4_096
/** A search has stalled if it needs more steps than this for each further operation. */
const STALLED_STEPS = 64
/** Updates with unknown outcomes stay ready for ever, so this many make every step slow. */
const MANY_UNKNOWN = 256
/** The work that matching the values of a queue may take for each operation, and for each step of the general search. */
const [MATCHING_WORK_PER_OPERATION, MATCHING_WORK_PER_STEP] = [256, 16]
/** The search of a window does not observe the memory limit. */
const MAX_WINDOW_STEPS = 2 ** 22

type Search = ReturnType<Criterion["search"]>

/** What a probe knows of a violation. */
export type Clues = Omit<Refutation, "problem" | "longest" | "stuck">

/** The probes of one task. */
export class Probes {
  readonly #task: Task
  readonly #view: View
  readonly #hasTime: () => boolean
  readonly #hasManyUnknown: boolean
  #hasRelaxed = false
  #nextProbe = FIRST_PROBE_STEPS
  /** The length of the longest order, the steps at which it last grew, and the further steps before a window is tried. */
  #stall = { longest: 0, since: 0, patience: FIRST_PROBE_STEPS }

  constructor(task: Task, view: View, hasTime: () => boolean) {
    this.#task = task
    this.#view = view
    this.#hasTime = hasTime
    this.#hasManyUnknown = task.threads.recorded.filter((one) => !isCompleted(one)).length > MANY_UNKNOWN
  }

  /** Prepares for a search that starts again. */
  restart(): void {
    this.#stall = { longest: 0, since: 0, patience: FIRST_PROBE_STEPS }
  }

  /**
   * Runs the probes that are due after a turn of the search. One may give the task its witness.
   *
   * @param progress - how much longer the longest order has become in these `steps`.
   */
  after(search: Search, steps: number, progress: number): Clues | undefined {
    // This reads the whole partition, so a long one is probed only when its search has stalled or failed.
    const mayProbe = this.#task.threads.recorded.length > FIRST_PROBE_STEPS
      ? search.ending !== undefined || STALLED_STEPS * progress < steps
      : search.ending === undefined
    const clues = mayProbe && search.steps >= this.#nextProbe ? this.#probeWhole(search) : undefined
    if (clues !== undefined || search.ending === "none" || this.#task.witness !== undefined) return clues
    const window = this.#refutedWindow(search)
    if (window !== undefined) return { window }
    const conflict = this.#relaxedConflict(search)
    return conflict && { conflict: this.#task.operationsAt(conflict) }
  }

  /** Tries to decide the task without trying all orders. */
  #probeWhole({ ending, steps, transitions }: Search): Clues | undefined {
    const [task, hasTime] = [this.#task, this.#hasTime]
    const { criterion, listings, threads } = this.#view
    const isFirst = this.#nextProbe === FIRST_PROBE_STEPS
    this.#nextProbe = 2 * steps
    const entries = concatenated(threads.threads)
    if (criterion.isAtomic && criterion.byPart && ending !== "none") {
      const work = MATCHING_WORK_PER_OPERATION * entries.length + MATCHING_WORK_PER_STEP * steps
      const match = (some: typeof threads.threads[number]) => checkByMatching(criterion.object, some, work, hasTime)
      const matched = inProgramOrder(threads, match(entries), listings, match)
      if (matched !== undefined && "wrong" in matched) {
        return { suspects: task.operationsAt(matched.wrong), leads: task.operationsAt(matched.leads ?? []) }
      }
      task.witness = matched && task.operationsAt(matched.order)
      if (matched !== undefined) return undefined
    }
    const entry = transitions.impossible(entries, steps, hasTime)
    if (entry !== undefined) return { suspects: [threads.recorded[entry]], impossible: threads.recorded[entry] }
    // This test has no step limit, so repeating it would find nothing new.
    const holders = isFirst ? twoHolders(criterion, task.operations, hasTime) : undefined
    return holders && { suspects: holders, holders }
  }

  /** Runs once, as soon as the search is slow. A fast search needs no help, and also finds the longest order. */
  #relaxedConflict(search: Search): ReadonlyArray<number> | undefined {
    const hasStalled = this.#stall.patience > FIRST_PROBE_STEPS || search.ending === "memory"
    const isSlow = hasStalled || search.steps > FIRST_PROBE_STEPS + STALLED_STEPS * search.progress
    if (this.#hasRelaxed || !(isSlow || this.#hasManyUnknown)) return undefined
    this.#hasRelaxed = true
    return relaxedConflict(search)
  }

  /** If the search has stalled, tries to refute its dead end locally, with as many steps as it has had since. */
  #refutedWindow(search: Search): Window | undefined {
    const { longest, patience, since } = this.#stall
    if (search.longest.length > longest) {
      // The patience stays, so that a correct history pays for few windows, however often it stalls.
      this.#stall = { longest: search.longest.length, since: search.steps, patience }
    } else if (search.steps - since >= patience || search.ending === "memory") {
      this.#stall.patience *= 4
      // The longest order is recorded only at dead ends, so the search may be past it.
      const resultsIn = (order: ReadonlyArray<number>): number =>
        this.#task.operationsAt(order).filter(isCompleted).length
      if (resultsIn(search.order) > resultsIn(search.longest)) return undefined
      return refutedWindow(
        this.#view.criterion,
        this.#task.operations,
        this.#task.operationsAt(search.stuck),
        Math.min(patience, MAX_WINDOW_STEPS),
        this.#hasTime,
      )
    }
    return undefined
  }
}
