/**
 * Checks causal consistency for any object, as defined by Ahamad et al., *Causal memory: definitions, implementation,
 * and programming* (Distributed Computing 9, 1995).
 *
 * The search is depth-first, like that for a linearization. Each process has a replica. A step runs the next operation
 * of one process, after possibly applying updates from others. Updates are applied as late as possible.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import type { Recorded, Transitions } from "../../../../src/history/transitions.ts"
import { ValueInterner } from "../../../../src/history/value-interner.ts"
import type { SearchOutcome } from "../../../../src/history/witness.ts"
import { IsolatedReplica } from "./causal-pruning.ts"

/** An update, with the vector clock of its process's replica when it was made. */
interface Update {
  readonly recorded: Recorded
  /** Its index in program order. */
  readonly index: number
  readonly after: ReadonlyArray<number>
}

interface Replica {
  readonly state: number
  /** The vector clock: the number of updates applied from each process. */
  readonly applied: ReadonlyArray<number>
}

interface Node {
  /** The number of operations that each process has finished. */
  readonly finished: ReadonlyArray<number>
  readonly replicas: ReadonlyArray<Replica>
  readonly changes: ReadonlyArray<ReadonlyArray<Update>>
  /** For each process, the interned ID of its updates and their dependencies. */
  readonly made: ReadonlyArray<number>
  /** The process that has just applied a remote update, and must take the next step. */
  readonly turn: number | undefined
  /** The processes that advanced in the last step. */
  readonly changed: ReadonlyArray<number>
  /** The number of completed operations that remain. */
  readonly left: number
  /** The operation executed by the step from `before`, if any. */
  readonly entry: number | undefined
  readonly before: Node | undefined
}

/** A search for an execution in which each process applies the updates in causal order. */
export class CausalSearch {
  readonly transitions: Transitions
  readonly #threads: ReadonlyArray<ReadonlyArray<Entry>>
  /** The global index of each thread's first entry. */
  readonly #offsets: ReadonlyArray<number>
  readonly #maxBytes: number
  /** Interns sequences of updates with their dependencies. */
  readonly #updateIds = new ValueInterner()
  readonly #pruners: ReadonlyArray<IsolatedReplica>
  readonly #visited = new Set<string>()
  readonly #stack: Array<Iterator<Node>>
  /** Nodes whose feasibility check ran out of steps. They are retried with a larger budget. */
  #deferred: Array<Node> = []
  #retrying = new Set<Node>()
  #pruning: Iterator<number, undefined> | undefined
  #pruningBudget = 1_000
  #bytes = 0
  #best: Node
  steps = 0
  ending: SearchOutcome | undefined

  /** @param threads - the operations of each process. A pending one takes effect at its position, or never. */
  constructor(transitions: Transitions, threads: ReadonlyArray<ReadonlyArray<Entry>>, bytes: number = Infinity) {
    this.transitions = transitions
    this.#threads = threads
    this.#maxBytes = bytes
    this.#pruners = threads.map((_, process) => new IsolatedReplica(transitions, threads, process))
    let at = 0
    this.#offsets = threads.map(({ length }) => (at += length) - length)
    const none = threads.map(() => 0)
    this.#best = {
      finished: none,
      replicas: threads.map(() => ({ state: transitions.initial, applied: none })),
      changes: threads.map(() => []),
      made: none,
      turn: undefined,
      changed: [...threads.keys()],
      left: threads.flat().filter(({ answer }) => answer !== undefined).length,
      entry: undefined,
      before: undefined,
    }
    this.#stack = [[this.#best][Symbol.iterator]()]
  }

  /** The order of operations at the furthest point that the search has reached. */
  get order(): ReadonlyArray<number> {
    const order: Array<number> = []
    for (let node: Node | undefined = this.#best; node !== undefined; node = node.before) {
      if (node.entry !== undefined) order.push(node.entry)
    }
    return order.toReversed()
  }

  get longest(): ReadonlyArray<number> {
    return this.order
  }

  get progress(): number {
    return this.order.length
  }

  /** The next completed operation of each process at that point. */
  get stuck(): ReadonlyArray<number> {
    return this.#threads.flatMap((thread, process) => {
      const next = thread.findIndex(({ answer }, index) =>
        index >= this.#best.finished[process] && answer !== undefined
      )
      return next < 0 ? [] : [this.#offsets[process] + next]
    })
  }

  run(steps: number = Infinity): boolean {
    for (let left = steps; left > 0 && this.ending === undefined; left--) {
      this.#step()
      this.steps++
    }
    return this.ending !== undefined
  }

  #step(): void {
    const progress = this.#pruning?.next()
    if (progress?.done === false) {
      this.#bytes += progress.value
      if (this.#bytes > this.#maxBytes) this.ending = "memory"
      return
    }
    this.#pruning = undefined
    const next = this.#stack.at(-1)?.next()
    if (next === undefined) {
      // The search is exhausted only once no deferred node is left.
      if (this.#deferred.length === 0) this.ending = "none"
      this.#pruningBudget *= 8
      this.#retrying = new Set(this.#deferred)
      this.#stack.push(this.#deferred.values())
      this.#deferred = []
      return
    }
    if (next.done === true) {
      this.#stack.pop()
      return
    }
    const node = next.value
    const replicas = node.replicas.flatMap(({ applied, state }) => [state, applied])
    const key = [node.turn, node.finished, node.made, ...replicas].join()
    // A deferred node was marked as visited the first time.
    if (!this.#retrying.delete(node) && this.#visited.has(key)) return
    this.#visited.add(key)
    this.#bytes += 2 * key.length + 64
    if (node.left < this.#best.left) this.#best = node
    if (node.left === 0) this.ending = "found"
    else if (this.#bytes > this.#maxBytes) this.ending = "memory"
    else this.#pruning = this.#expandIfFeasible(node)
  }

  /** Expands a node if each process could finish when considered alone. Defers it if that check exceeds the budget. */
  *#expandIfFeasible(node: Node): Generator<number, undefined> {
    const { changed, changes, finished, replicas } = node
    let isKnown = true
    for (const process of changed) {
      const { applied, state } = replicas[process]
      const from = applied.map((count, of) => of === process ? 0 : changes[of]?.[count]?.index ?? finished[of])
      const answer = this.#pruners[process].canFinish({ own: finished[process], from, state })
      let can = answer.next()
      for (let left = this.#pruningBudget; can.done !== true && left > 0; left--) {
        yield can.value
        can = answer.next()
      }
      if (can.done !== true) isKnown = false
      else if (!can.value) return
    }
    if (isKnown) this.#stack.push(this.#next(node))
    else this.#deferred.push(node)
  }

  *#next(node: Node): Generator<Node> {
    const turns = node.turn === undefined ? [...this.#threads.keys()] : [node.turn]
    // Run a query greedily if its result matches now: nothing depends on it.
    for (const process of turns) {
      const entry = this.#nextOf(node, process)
      if (
        entry?.answer !== undefined && this.#isQuery(entry) &&
        this.transitions.successors(node.replicas[process].state, entry).length > 0
      ) {
        yield this.#execute(node, process, undefined)
        return
      }
    }
    for (const process of turns) {
      const entry = this.#nextOf(node, process)
      if (entry === undefined) continue
      if (!this.#isQuery(entry)) {
        for (const state of this.transitions.successors(node.replicas[process].state, entry)) {
          yield this.#execute(node, process, state)
        }
      }
      // An indeterminate operation may also have had no effect.
      if (entry.answer === undefined) yield this.#execute(node, process, undefined)
    }
    for (const process of turns) {
      const entry = this.#nextOf(node, process)
      if (entry === undefined) continue
      const reached = this.#deliveries(node, process)
      const isEnabled = (next: Node): boolean =>
        this.transitions.successors(next.replicas[process].state, entry).length > 0
      // Try first the updates that enable the process's next operation.
      yield* reached.filter(isEnabled)
      yield* reached.filter((next) => !isEnabled(next))
    }
  }

  #nextOf({ finished }: Node, process: number): Entry | undefined {
    return this.#threads[process]?.[finished[process]]
  }

  #isQuery(entry: Entry): boolean {
    return this.transitions.isQuery(this.transitions.cachedKindOf(entry))
  }

  /** The node after a process's next operation. `state` is the new state if the operation took effect as an update. */
  #execute(node: Node, process: number, state: number | undefined): Node {
    const { changes, left, made, finished, replicas } = node
    const index = finished[process]
    const entry = this.#nextOf(node, process) as Entry
    const { applied } = replicas[process]
    const own = changes[process]
    const isChange = state !== undefined
    return {
      finished: finished.with(process, index + 1),
      replicas: isChange
        ? replicas.with(process, { state, applied: applied.with(process, own.length + 1) })
        : replicas,
      changes: isChange
        ? changes.with(process, [...own, {
          recorded: { operation: entry.operation, answer: undefined },
          index,
          after: applied,
        }])
        : changes,
      made: isChange ? made.with(process, this.#updateIds.of([made[process], index, applied])) : made,
      turn: undefined,
      changed: [process],
      left: entry.answer === undefined ? left : left - 1,
      entry: isChange || entry.answer !== undefined ? this.#offsets[process] + index : undefined,
      before: node,
    }
  }

  /** The nodes that result from delivering one causally ready remote update to a process's replica. */
  #deliveries(node: Node, process: number): ReadonlyArray<Node> {
    const { applied, state } = node.replicas[process]
    return node.changes.flatMap((made, other) => {
      const change = made[applied[other]]
      if (change === undefined || change.after.some((count, of) => count > applied[of])) return []
      const reached = applied.with(other, applied[other] + 1)
      return this.transitions.successors(state, change.recorded).map((state): Node => ({
        ...node,
        replicas: node.replicas.with(process, { state, applied: reached }),
        turn: process,
        changed: [process],
        entry: undefined,
        before: node,
      }))
    })
  }
}
