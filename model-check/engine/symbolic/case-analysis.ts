/**
 * Case analysis: runs a check on every state of a set, once per distinct sequence of reads.
 *
 * A check depends on few fields, so the set is first projected onto those. Each field that the check reads then splits
 * the projection into cases, one per value. If a decision tree has no result for a case, the model's function is
 * called.
 *
 * **A function only ever sees values that occur together in a state of the set.** Its input is a member of the
 * projection. If it reads any other field, the input is first extended to a full state of the set. So any error that
 * the function throws, and any milestone (coverage point) that it reaches, belongs to a reachable state.
 *
 * @module
 */
import type { DecisionTrees } from "../memo/decision-tree.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import { after, type Written } from "../step/outcomes.ts"
import type { Transitions } from "../step/transitions.ts"
import { DIAGRAM_WORK, MAX_COMPLETIONS, PROJECTION_SHARE } from "../thresholds.ts"
import { EMPTY, type Task } from "./diagrams.ts"
import { cofactors, project } from "./projection.ts"
import { ANY } from "./relation.ts"
import { type State, type StateSets, successor } from "./state-sets.ts"

/** A check to run on every state of a set. */
export interface Check {
  /** The fields that the check is known to read. The analysis adds any others that it turns out to read. */
  readonly fields: Set<number>
  /** Updates `fields` with the fields that the check's decision trees now read. It is called before each projection. */
  readonly refresh: () => void
  /**
   * Checks the current case. It must be safe to repeat: reading a field outside the projection throws, and the check is
   * then run again with that field included.
   */
  readonly run: () => void
  /** Whether the remaining cases no longer matter. */
  readonly isOver: () => boolean
  /**
   * The projected states on which this check has already passed, as a decision diagram. The analysis skips these
   * states, and adds new ones. The check's owner must protect the diagram from garbage collection.
   */
  passed?: number
}

/** Interrupts a check that reads a field outside the projection. Preallocated, to avoid capturing a stack trace. */
const UNPROJECTED = new Error("the field is not in the projection")

/** One case split: the projected states are divided by the value of one field. */
interface Split {
  readonly field: number
  /** The cases, as flat pairs of a value and its cofactor: the states in which the field has that value. */
  readonly cofactors: ReadonlyArray<number>
  /** The index in `cofactors` of the current case's pair. */
  at: number
}

interface Planned {
  readonly check: Check
  readonly levels: ReadonlyArray<number>
  readonly key: string
}

const agrees = (state: State, pattern: State): boolean => {
  for (let field = 0; field < pattern.length; field++) {
    if (pattern[field] !== ANY && pattern[field] !== state[field]) return false
  }
  return true
}

/** Runs checks on sets of states, case by case. Only a running check may call the methods other than {@link run}. */
export class CaseAnalysis {
  readonly #transitions: Transitions
  readonly #sets: StateSets
  #set = EMPTY
  /** The check that is running. */
  #check: Check | undefined
  /** The diagram levels of the fields that the running check may read. The set is projected onto them. */
  #levels: ReadonlySet<number> = new Set()
  /** The projected states that the running check must examine. Those on which it has already passed are left out. */
  #projection = EMPTY
  readonly #splits: Array<Split> = []
  /** The values that the current case fixes, by field. A field that the check has not read yet is `ANY`. */
  #values = new Int32Array(0)
  /** Counts how often the running check has needed a full state. Finding one is costly: it traverses the whole set. */
  #completions = 0
  /** The full state that `#complete` found last. It is reused as long as it matches the requested fields. */
  #completed: State | undefined

  constructor(transitions: Transitions, sets: StateSets) {
    this.#transitions = transitions
    this.#sets = sets
    sets.diagrams.protect(() => [
      this.#set,
      this.#projection,
      ...this.#splits.flatMap((split) => split.cofactors.filter((_, at) => at % 2 === 1)),
    ])
  }

  /**
   * Runs checks on all states of a set, which must have been passed to `StateSets.admit`.
   *
   * @throws a ModelError.
   */
  *run(set: number, checks: ReadonlyArray<Check>): Task {
    if (set === EMPTY) return
    this.#set = set
    this.#completed = undefined
    this.#values = new Int32Array(this.#sets.levelOf.length).fill(ANY)
    for (let open = checks; open.length > 0;) {
      const planned = open.filter((check) => !check.isOver()).map((check) => this.#plan(check))
      const again: Array<Check> = []
      planned.sort((one, other) => one.key < other.key ? -1 : Number(one.key > other.key))
      yield* this.#divide(planned, set, again)
      open = again
    }
    this.#set = EMPTY
  }

  get isRunning(): boolean {
    return this.#check !== undefined
  }

  /**
   * Reads a field in the current case. The first read of a field splits the case into one subcase per value. The check
   * continues in the first subcase, and the others are visited later.
   */
  readonly read = (field: number): number => {
    if (field >= this.#values.length) return 0
    if (this.#values[field] !== ANY) return this.#values[field]
    const level = this.#sets.levelOf[field]
    if (!this.#levels.has(level)) {
      this.#check!.fields.add(field)
      throw UNPROJECTED
    }
    const split = { field, cofactors: cofactors(this.#sets.diagrams, this.#rest, level), at: 0 }
    this.#splits.push(split)
    return this.#values[field] = split.cofactors[0]
  }

  /**
   * The result of a decision tree in the current case, or -1 if the tree has not learned that path. For the tree of a
   * step predicate, pass the step's `writes`: they give the values of the next state.
   */
  lookUp(trees: DecisionTrees, tree: number, writes?: Written): number {
    let node = trees.next(tree, 0, 0)
    while (node > 0) {
      const read = trees.fieldAt(node)
      const value = writes === undefined ? this.read(read) : this.#readAfter(read >> 1, (read & 1) === 0 ? [] : writes)
      node = trees.next(tree, node, value)
    }
    return -1 - node
  }

  /** Whether a step changes the state in the current case. */
  changes(writes: Written): boolean {
    // First try only the fields that the current case already fixes. They often decide the result, and reading any
    // other field would split the case further.
    for (const mayRead of [false, true]) {
      for (let at = 0; at < writes.length; at += 2) {
        if (writes[at + 1] < 0) return true
        if ((mayRead || this.#values[writes[at]] !== ANY) && this.read(writes[at]) !== writes[at + 1]) return true
      }
    }
    return false
  }

  /**
   * Calls `evaluate` with a packed state of the current case, and with its successor if `writes` is given.
   *
   * @throws a ModelError.
   */
  call<A>(writes: Written | undefined, evaluate: (before: Int32Array, after: Int32Array) => A): A {
    const sets = this.#sets
    const { layout, calls: { recorder } } = this.#transitions
    const pattern = this.#pattern()
    if (writes !== undefined) sets.admitStep(writes)
    layout.settle()
    const vectors = (state: State): readonly [Int32Array, Int32Array] => {
      const before = sets.pack(state)
      return [before, writes === undefined ? before : sets.pack(successor(layout, state, writes))]
    }
    recorder.beforeRead = (field) => {
      if (pattern[field] !== ANY) return
      recorder.beforeRead = undefined
      // The function is reading a field outside the projection, so load a full state of the set. This is safe in the
      // middle of the call: the full state matches `pattern`, and so matches all reads so far.
      const [before, next] = vectors(this.#complete(pattern))
      recorder.load(0, before, 0)
      recorder.load(1, next, 0)
    }
    try {
      return evaluate(...vectors(writes === undefined ? pattern : pattern.map((value) => Math.max(value, 0))))
    } finally {
      recorder.beforeRead = undefined
    }
  }

  /** Evaluates a memoised function on one state of the current case, so that its decision tree learns that path. */
  learn(call: MemoizedCall, writes?: Written): void {
    const { calls } = this.#transitions
    this.call(
      writes,
      (before, next) => call.steps ? calls.evaluateStep(call, before, 0, next, 0) : calls.evaluate(call, before, 0),
    )
  }

  /** A state of the set that belongs to the current case. It is the state on which {@link call} runs. */
  state(): State {
    return this.#complete(this.#pattern())
  }

  /** The projected states that belong to the current case. The fields that the case fixes are set to 0 in them. */
  get #rest(): number {
    const last = this.#splits.at(-1)
    return last === undefined ? this.#projection : last.cofactors[last.at + 1]
  }

  /** Picks one projected state of the current case. The fields outside the projection are `ANY`. */
  #pattern(): State {
    const pattern = this.#values.slice()
    for (const level of this.#levels) {
      const field = this.#sets.fieldAt[level]
      if (pattern[field] === ANY) pattern[field] = 0
    }
    return this.#sets.pick(this.#rest, pattern)
  }

  #complete(pattern: State): State {
    const last = this.#completed
    if (last !== undefined && agrees(last, pattern)) return last
    this.#completions++
    const state = this.#completed = this.#sets.find(this.#set, pattern)
    if (state === undefined) throw new Error("internal error: a member of a projection has no state")
    return state
  }

  #readAfter(field: number, writes: Written): number {
    for (let at = 0; at < writes.length; at += 2) {
      if (writes[at] === field) return writes[at + 1] < 0 ? after(this.read(field), writes[at + 1]) : writes[at + 1]
    }
    return this.read(field)
  }

  /**
   * Finds the diagram levels that a check reads, and a sort key that brings checks with similar fields together. The
   * key compares ordinary fields, such as a local state, before set and bag elements.
   */
  #plan(check: Check): Planned {
    const { fieldAt, levelOf } = this.#sets
    check.refresh()
    const levels = [...check.fields].filter((field) => field < levelOf.length).map((field) => levelOf[field])
      .toSorted((one, other) => other - one)
    const values = levels.filter((level) => this.#transitions.layout.isValue(fieldAt[level]))
    const text = (some: ReadonlyArray<number>): string => some.map((level) => 1e6 + level).join()
    return { check, levels, key: `${text(values)} ${text(levels)}` }
  }

  /**
   * Runs the checks, each on the projection of `set` onto the fields that the check reads.
   *
   * Projecting the whole set for every check would be slow. So the list of checks is halved repeatedly, and each half
   * starts from the projection of its parent group, which is much smaller than the whole set.
   *
   * The stack is explicit, because in a recursion each `yield` would pass through every enclosing generator.
   */
  *#divide(all: ReadonlyArray<Planned>, set: number, again: Array<Check>): Task {
    const { diagrams } = this.#sets
    /**
     * The groups of checks that are still to run. Each group starts from `from`, a projection of `set` that keeps all
     * fields that the group reads. `width` is the number of levels in that projection.
     */
    const groups = [{ planned: all, from: set, width: Infinity }]
    let projection = EMPTY
    const release = diagrams.protect(() => [projection, ...groups.map(({ from }) => from)])
    for (let group = groups.pop(); group !== undefined; group = groups.pop()) {
      const { from, planned, width } = group
      if (planned.every(({ check }) => check.isOver())) continue
      const levels = new Set<number>()
      for (const one of planned) for (const level of one.levels) levels.add(level)
      const isUniform = planned[0].key === planned[planned.length - 1].key
      const narrows = levels.size < (isUniform ? width : PROJECTION_SHARE * width)
      projection = narrows ? yield* project(diagrams, from, levels) : from
      if (isUniform) {
        for (const { check } of planned) if (!(yield* this.#enumerate(check, projection, levels))) again.push(check)
      } else {
        const middle = planned.length >> 1
        for (const half of [planned.slice(middle), planned.slice(0, middle)]) {
          groups.push({ planned: half, from: projection, width: narrows ? levels.size : width })
        }
      }
    }
    release()
  }

  /** Runs a check on each case of a projection. Returns false if it must be repeated with more fields. */
  *#enumerate(check: Check, projection: number, levels: ReadonlySet<number>): Task<boolean> {
    const { diagrams } = this.#sets
    const { calls } = this.#transitions
    this.#projection = diagrams.difference(projection, check.passed ?? EMPTY)
    if (this.#projection === EMPTY || check.isOver()) return true
    this.#check = check
    this.#levels = levels
    this.#completions = 0
    let isComplete = true
    let cases = 0
    do {
      const callsBefore = calls.userCalls
      try {
        check.run()
      } catch (error) {
        if (error !== UNPROJECTED) throw error
        isComplete = false
      }
      if (calls.userCalls > callsBefore || ++cases % DIAGRAM_WORK === 0) yield
    } while (!check.isOver() && (isComplete || this.#completions < MAX_COMPLETIONS) && this.#nextCase())
    for (const { field } of this.#splits.splice(0)) this.#values[field] = ANY
    this.#check = undefined
    if (isComplete && check.passed !== undefined && !check.isOver()) {
      check.passed = diagrams.union(check.passed, projection)
    }
    yield
    return isComplete
  }

  #nextCase(): boolean {
    for (let split = this.#splits.at(-1); split !== undefined; split = this.#splits.at(-1)) {
      split.at += 2
      if (split.at < split.cofactors.length) {
        this.#values[split.field] = split.cofactors[split.at]
        return true
      }
      this.#values[split.field] = ANY
      this.#splits.pop()
    }
    return false
  }
}
