/**
 * The general search of one task, and the longest valid order with which it explains a violation.
 *
 * @module
 */
import { Transitions } from "../../../../src/history/transitions.ts"
import { WitnessSearch } from "../../../../src/history/witness.ts"
import { minimum } from "../../../../src/model/values/extremes.ts"
import type { Criterion } from "../consistency.ts"
import { completedAt } from "../recorded-operation.ts"
import { type Refutation, violationOf } from "../violation.ts"
import type { FastPath } from "./decider.ts"
import { type Decider, eachTask, type Inquiry, type Task } from "./inquiry.ts"
import { type Clues, Probes } from "./probes.ts"
import { runWhile } from "./run-while.ts"

/** The steps of the first turn of a search. Turns start small, because most partitions need few steps. */
export const FIRST_SLICE = 256
/** The steps of its later turns. */
export const LAST_SLICE = 8_192
/** After a fast path has refuted at most this many operations, a search gets some steps for each to find the longest order. */
const [MAX_EXPLAINED, EXPLAINING_STEPS] = [5_000, 16]

/** The search of one task, which can be stopped and started again with more memory. */
export class PartitionSearch {
  readonly task: Task
  /** The running search. Its tables exist only from its first step to its last, since partitions may be many. */
  search: ReturnType<Criterion["search"]> | undefined
  readonly #inquiry: Inquiry
  #probes: Probes | undefined
  /** The memory limit, between {@link start} and the end of the search. */
  #bytes: number | undefined
  /** How far the stopped searches have come. */
  #until = -Infinity

  constructor(inquiry: Inquiry, task: Task) {
    this.#inquiry = inquiry
    this.task = task
  }

  /** The time up to which the task has a witness: the earliest response that is missing from some valid order. */
  get until(): number {
    if (this.task.witness !== undefined) return Infinity
    const orders = this.search === undefined ? [] : [new Set(this.search.order), new Set(this.search.longest)]
    const missing = orders.map((order) => this.task.threads.recorded.filter((_, entry) => !order.has(entry)))
    return Math.max(this.#until, ...missing.map((operations) => minimum(operations.map(completedAt))))
  }

  /** Whether the search has been started, and has not ended. */
  get isOpen(): boolean {
    return this.#bytes !== undefined && this.search?.ending === undefined
  }

  start(bytes: number): void {
    this.#probes?.restart()
    this.#bytes = bytes
  }

  stop(): void {
    this.#until = this.until
    this.search = this.#bytes = undefined
  }

  /**
   * Continues the search.
   *
   * @param known - the clues of a fast path that has refuted the task. The search may still find the longest order.
   */
  run(steps: number, known?: Clues): Refutation | undefined {
    const { check: { hasTime }, criterion } = this.#inquiry
    const { task } = this
    const search = this.search ??= criterion.search(new Transitions(criterion.object), task.threads, this.#bytes)
    const probes = this.#probes ??= new Probes(task, this.#inquiry.viewOf(task), hasTime)
    const { progress } = search
    runWhile(search, steps, hasTime)
    if (search.ending === "found") task.witness = task.operationsAt(search.order)
    const clues = task.witness === undefined
      ? known ?? probes.after(search, steps, search.progress - progress)
      : undefined
    if (task.witness !== undefined) {
      this.stop()
      return undefined
    }
    if (clues === undefined && search.ending !== "none") return undefined
    const culprits = clues?.conflict ?? clues?.leads ?? []
    const isAtViolation = search.ending === "none" || clues?.window !== undefined ||
      task.operationsAt(search.stuck).some((one) => culprits.includes(one))
    // The longest order is informative only if the search got to the violation, and causal replicas need not share an order.
    const hasOrder = isAtViolation && !criterion.isCausal
    // Under program order alone, a stuck entry blocks no other process, so the order would run far past it.
    if (hasOrder && !criterion.isProgramOrder && search instanceof WitnessSearch) search.extendLongest(LAST_SLICE)
    return {
      ...clues,
      problem: task,
      longest: task.operationsAt(hasOrder ? search.longest : []),
      stuck: task.operationsAt(hasOrder ? search.stuck : []),
    }
  }
}

/** The longest order of a task that a fast path has refuted. It is `undefined` if a wrong hint has misled that path. */
const withLongestOrder = (inquiry: Inquiry, task: Task, clues: Clues): Refutation | undefined => {
  const { length } = task.operations
  if (length > MAX_EXPLAINED || inquiry.check.isExplained === false) {
    return { ...clues, problem: task, longest: [], stuck: [] }
  }
  const search = new PartitionSearch(inquiry, task)
  search.start(inquiry.check.bytes)
  return search.run(FIRST_SLICE + (inquiry.criterion.isProgramOrder ? 0 : EXPLAINING_STEPS * length), clues)
}

/** The decider that runs a fast path on each open task. */
export const fast = ({ check: decide, ...scope }: FastPath): Decider => ({
  ...scope,
  decide: eachTask((task, inquiry) => {
    const { check, criterion } = inquiry
    const found = decide(inquiry.viewOf(task))
    if (found === undefined || "order" in found) return found && task.operationsAt(found.order)
    const suspects = task.operationsAt(found.wrong)
    const clues = found.isComplete ? { conflict: suspects } : { suspects, leads: task.operationsAt(found.leads ?? []) }
    const among = found.among && new Set(task.operationsAt(found.among))
    const operations = among && task.operations.filter((one) => among.has(one))
    const refutation = operations === undefined
      ? withLongestOrder(inquiry, task, clues)
      : { ...clues, problem: { operations, process: task.process }, longest: [], stuck: [] }
    return refutation === undefined ? task.witness : violationOf(check.object, check.operations, criterion, refutation)
  }),
})
