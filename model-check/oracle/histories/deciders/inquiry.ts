/**
 * One check of a history, while its deciders run: its subproblems, and the witnesses that have been found.
 *
 * @module
 */
import { Transitions } from "../../../../src/history/transitions.ts"
import type { Criterion, JudgedObject, Threads } from "../consistency.ts"
import type { Subproblem } from "../core.ts"
import type { HistoryVerdict, UndecidedHistory } from "../history-verdict.ts"
import { isCompleted, type Operations } from "../recorded-operation.ts"
import { appliesTo, type Scope, type View } from "./decider.ts"
import { type Listing, listingsOf } from "./program-order.ts"

/** The general search decides this many operations immediately. */
const FEW_OPERATIONS = 12

/** The inputs that all deciders of one check share. */
export interface HistoryCheck {
  /** The specification, without staleness. */
  readonly object: JudgedObject
  /** The whole history, including the operations that failed. */
  readonly operations: Operations
  readonly bytes: number
  readonly hasTime: () => boolean
  /** The verdict at a limit, given the time before which each partition has a witness. */
  readonly atLimit: (reached: "time" | "memory", until: number) => UndecidedHistory
  /** Checks the same history for linearizability, within a limit. Only the weaker models use it. */
  readonly linearize?: (hasTime: () => boolean) => HistoryVerdict<any, any>
  /** False if nobody will read the longest order of a violation, so that no search is run for it. */
  readonly isExplained?: boolean
  /** The size of the subproblems that a decider leaves alone if it `skipsFew`. */
  readonly few?: number
}

/** A subproblem that needs a witness. */
export class Task implements Subproblem {
  witness: Operations | undefined
  readonly operations: Operations
  readonly process: string | undefined
  readonly #criterion: Criterion
  #threads: Threads | undefined

  constructor(criterion: Criterion, operations: Operations, process: string | undefined) {
    this.#criterion = criterion
    this.operations = operations
    this.process = process
  }

  /** With all results. They are made on demand, because the fast path for long registers needs none. */
  get threads(): Threads {
    return this.#threads ??= this.#criterion.threadsOf(this.operations, ALL_RESULTS, this.process)
  }

  operationsAt(entries: ReadonlyArray<number>): Operations {
    const { recorded } = this.threads
    return entries.map((entry) => recorded[entry])
  }
}

/** One object for all tasks, since a criterion memoises its sessions by it. */
const ALL_RESULTS = { has: isCompleted }

/** An entry of a plan. */
export interface Decider extends Scope {
  /**
   * Gives some tasks their witnesses, or returns the verdict on the whole history.
   *
   * @param open - the tasks that have no witness yet. Calling it splits the history, which takes time.
   */
  readonly decide: (inquiry: Inquiry, open: () => ReadonlyArray<Task>) => HistoryVerdict<any, any> | undefined
}

/** The state of one check. */
export class Inquiry {
  readonly check: HistoryCheck
  readonly criterion: Criterion
  /** The operations that did not fail, in invocation order. */
  readonly operations: Operations
  readonly #split: () => ReadonlyArray<Operations>
  #tasks: ReadonlyArray<Task> | undefined
  #listings: ReadonlyArray<Listing> | undefined
  #transitions: Transitions | undefined

  /** @param split - lists of operations that can be checked separately. If the criterion is `byPart`, each is a partition. */
  constructor(
    check: HistoryCheck,
    criterion: Criterion,
    operations: Operations,
    split: () => ReadonlyArray<Operations>,
  ) {
    this.check = check
    this.criterion = criterion
    this.operations = operations
    this.#split = split
  }

  /** One for each list, and each of the criterion's processes. */
  get tasks(): ReadonlyArray<Task> {
    const { criterion } = this
    return this.#tasks ??= this.#split()
      .flatMap((own) => criterion.processes.map((process) => new Task(criterion, own, process)))
  }

  viewOf({ threads }: Task): View {
    const { check: { bytes, hasTime, operations }, criterion } = this
    const transitions = this.#transitions ??= new Transitions(criterion.object)
    const mayContinue = (): boolean => hasTime() && transitions.bytes <= bytes
    return { criterion, threads, transitions, mayContinue, listings: () => this.#listings ??= listingsOf(operations) }
  }

  /**
   * Runs the deciders that apply, in their order, until one has the verdict or each task has a witness.
   *
   * @param plan - its last decider must leave no task open.
   * @returns `undefined` if each task has a witness.
   */
  follow(plan: ReadonlyArray<Decider>): HistoryVerdict<any, any> | undefined {
    const { few = FEW_OPERATIONS } = this.check
    for (const decider of plan) {
      if (this.#tasks?.every(({ witness }) => witness !== undefined)) break
      if (!appliesTo(decider, this.criterion)) continue
      const isOpen = ({ operations, witness }: Task): boolean =>
        witness === undefined && !(decider.skipsFew && operations.length <= few)
      const verdict = decider.decide(this, () => this.tasks.filter(isOpen))
      if (verdict !== undefined) return verdict
    }
    return undefined
  }
}

/** Decides each open task in turn, while there is time. The function returns its witness, a violation, or nothing. */
export const eachTask =
  (
    decide: (task: Task, inquiry: Inquiry) => Operations | HistoryVerdict<any, any> | undefined,
  ): Decider["decide"] =>
  (inquiry, open) => {
    for (const task of open()) {
      if (!inquiry.check.hasTime()) break
      const found = decide(task, inquiry)
      if (found !== undefined && "verdict" in found) return found
      task.witness = found
    }
    return undefined
  }
