/**
 * Joint trees, which traverse the decision trees of many action instances together.
 *
 * Instances of one action usually start with the same reads, after which most of them are disabled. A joint tree makes
 * these common reads once, and drops the disabled instances. Each node is built from the individual trees when a state
 * first reaches it.
 *
 * A node is `[e, a, b, instance₁, outcome₁, … instanceₑ, outcomeₑ, direct₁, … directₐ, branch₁, … branch_b]`. It lists:
 * - `e` instances that are enabled there, each with its outcome;
 * - `a` instances or groups whose decision trees were abandoned, so that they must be evaluated in every state;
 * - `b` *branches*, each for the instances that read the same field next.
 *
 * A group of instances (`instance-groups.ts`) is traversed like a single instance, until its tree either gives an
 * outcome for all of them or splits the group into subgroups. So the instances of a disabled group are never visited.
 *
 * @module
 */
import { ChildTable } from "../../../src/model/values/child-table.ts"
import { DISABLED, JOINT_BRANCHES, JOINT_DIRECT, JOINT_HEADER, JOINT_STEPS, NOTHING } from "../abi.ts"
import { assertInvariant } from "../assert-invariant.ts"
import type { Address, Heap } from "../heap.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import type { Layout } from "../state/layout.ts"
import { DENSE_RANGE, MAX_JOINT_WORDS, REST, SORT_MOVES } from "../thresholds.ts"
import { InstanceGroups } from "./instance-groups.ts"
import type { Transitions } from "./transitions.ts"

/** A branch of a joint tree: action instances and groups whose decision trees all read the same field next. */
interface Branch {
  readonly field: number
  readonly members: Array<number>
  /** The current node in each member's own decision tree, parallel to `members`. All these nodes read `field`. */
  readonly nodes: Array<number>
  /** The branch that precedes this one on the path from the root. */
  readonly parent: Branch | undefined
  /** The value that `parent.field` must have for a walk to reach this branch. */
  readonly value: number
}

/** The contents of a node while it is built. */
interface Joined {
  /** The enabled action instances, each followed by its outcome (its interned writes). */
  readonly enabled: Array<number>
  readonly directs: Array<number>
  readonly branches: Map<number, Branch>
}

/**
 * Returns the value that `field` has on the path from a joint tree's root to the branch `last`, or -1 if the path does
 * not read it. The path ends by reading `value` from `last.field`.
 */
const valueOnPath = (field: number, last: Branch, value: number): number => {
  let found = value
  for (let branch: Branch | undefined = last; branch !== undefined; branch = branch.parent) {
    if (branch.field === field) return found
    found = branch.value
  }
  return -1
}

/** The estimated size of a branch, in bytes. */
const BRANCH_BYTES = 250
/** The estimated size of each action instance in a branch, in bytes. */
const INSTANCE_BYTES = 16

/** The joint trees of one model. Each tree has an integer ID. */
export class JointTrees {
  /** The action instances that the last {@link walk} found, in ascending order. */
  instances: Int32Array<ArrayBuffer>
  /** The outcome of each entry of `instances`, or -1 if the caller must evaluate that instance. */
  outcomes: Int32Array<ArrayBuffer>

  readonly #transitions: Transitions
  readonly #layout: Layout
  readonly #groups: InstanceGroups
  /** For each joint tree: its members, which are action instances and groups. */
  readonly #added: Array<Array<number>> = []
  /** For each joint tree: its number of action instances, including those inside its groups. */
  readonly #sizes: Array<number> = []
  /** For each joint tree: its root node, or 0 if the root is not built yet. */
  readonly #roots: Array<number> = []
  /** The value of `DecisionTrees.changes` at the last reset. If that counter has moved on, all nodes are stale. */
  #changes = -1
  /**
   * How many more calls of {@link walk} will bypass the joint trees. The countdown starts whenever all nodes are
   * discarded, because rebuilding them is wasted work while the decision trees keep changing.
   */
  #cooldown = 0
  /** The nodes of all joint trees. Index 0 means "not built". The index `NOTHING` always holds an empty node. */
  #pool: Int32Array<ArrayBuffer>
  #used = NOTHING + JOINT_HEADER
  /** All branches, indexed by ID. ID 0 is unused, because `#children` uses 0 to mark an empty entry. */
  readonly #branches: Array<Branch | undefined> = [undefined]
  /** The field that each branch reads. */
  #fields: Int32Array<ArrayBuffer>
  /** The edges of the trees. Maps a branch and the value of its field to the child node. */
  readonly #children: ChildTable
  #bytes = 0
  /**
   * The stack of nodes that the current walk has yet to visit. No two of them share an action instance, so the number
   * of instances bounds the size of the stack.
   */
  #waiting: Int32Array<ArrayBuffer>
  /** The groups for which the last walk found no result in the joint tree. {@link decide} evaluates them. */
  readonly #undecided: Array<number> = []
  /** The number of groups in `#undecided` that have been evaluated. */
  #decided = 0
  /** The number of action instances that the last walk has found so far. */
  #found = 0
  /**
   * Scratch space for `#sortMany`: the outcome of each action instance. All entries are `DISABLED` (0) between calls.
   */
  #sorting: Int32Array<ArrayBuffer>

  constructor(transitions: Transitions, groups = new InstanceGroups(transitions, false)) {
    const { layout } = transitions
    const { memory } = layout
    this.#transitions = transitions
    this.#layout = layout
    this.#groups = groups
    this.#sorting = memory.words(0)
    this.instances = memory.words(16)
    this.outcomes = memory.words(16)
    this.#waiting = memory.words(16)
    this.#fields = memory.words(16)
    this.#pool = memory.words(64)
    this.#children = new ChildTable(memory)
  }

  /** Adds an empty tree, and returns its ID. */
  addTree(): number {
    this.#roots.push(0)
    this.#sizes.push(0)
    return this.#added.push([]) - 1
  }

  /** Adds an action instance or a group to a tree. */
  add(tree: number, member: number): void {
    this.#added[tree].push(member)
    const size = this.#sizes[tree] += member < 0 ? this.#groups.group(member).instances.length : 1
    // Discard the root node, because it was built without the new member.
    this.#roots[tree] = 0
    const { memory } = this.#layout
    this.instances = memory.grown(this.instances, size)
    this.outcomes = memory.grown(this.outcomes, size)
    this.#waiting = memory.grown(this.#waiting, size + 1)
  }

  clear(): void {
    this.#added.length = 0
    this.#sizes.length = 0
    this.#roots.length = 0
    this.#changes = -1
  }

  /**
   * Looks for the action instances of a tree that are, or may be, enabled in the state at `words[base]`.
   *
   * @returns the number of instances found. If {@link isUndecided} is true afterwards, there may be more, and the
   * caller must call {@link decide}.
   */
  walk(tree: number, words: Int32Array, base: number): number {
    // An earlier walk may have been paused and never resumed. Discard the groups that it left to evaluate.
    if (this.isUndecided) this.#undecided.length = this.#decided = 0
    const count = this.#found = this.#walk(tree, words, base)
    if (!this.isUndecided) this.#sort(count)
    return count
  }

  /** Whether the last walk left some groups of action instances for {@link decide} to evaluate. */
  get isUndecided(): boolean {
    return this.#undecided.length > 0
  }

  /**
   * Completes the last walk, by evaluating the groups for which it found no result.
   *
   * @returns how many action instances have been found in all.
   * @throws `Paused`; the next call continues.
   */
  decide(words: Int32Array, base: number): number {
    const undecided = this.#undecided
    for (; this.#decided < undecided.length; this.#decided++) {
      const group = this.#groups.group(undecided[this.#decided])
      const decision = this.#groups.decide(group, words, base)
      if (typeof decision !== "number") this.#found = this.#addUnevaluated(decision, this.#found)
      else if (decision !== DISABLED) {
        for (const instance of group.instances) {
          this.instances[this.#found] = instance
          this.outcomes[this.#found++] = decision
        }
      }
    }
    undecided.length = this.#decided = 0
    this.#sort(this.#found)
    return this.#found
  }

  #walk(tree: number, words: Int32Array, base: number): number {
    // Joint trees hold copies of the decision trees' nodes and results. So all joint trees are discarded when a
    // decision tree changes.
    if (this.#changes !== this.#transitions.calls.trees.changes) this.#forget()
    if (this.#cooldown > 0) {
      this.#cooldown--
      return this.#addUnevaluated(this.#added[tree], 0)
    }
    const root = this.#roots[tree] === 0 ? this.#buildRoot(tree) : this.#roots[tree]
    if (root === 0) return this.#addUnevaluated(this.#added[tree], 0)
    const { mask, shift, word } = this.#layout
    const { instances, outcomes } = this
    const waiting = this.#waiting
    let count = 0
    let length = 0
    waiting[length++] = root
    while (length > 0) {
      const node = waiting[--length]
      let at = node + JOINT_HEADER
      const directs = at + 2 * this.#pool[node + JOINT_STEPS]
      const branches = directs + this.#pool[node + JOINT_DIRECT]
      const end = branches + this.#pool[node + JOINT_BRANCHES]
      for (; at < directs; at += 2) {
        instances[count] = this.#pool[at]
        outcomes[count++] = this.#pool[at + 1]
      }
      for (; at < branches; at++) {
        const member = this.#pool[at]
        if (member < 0) this.#undecided.push(member)
        else {
          instances[count] = member
          outcomes[count++] = -1
        }
      }
      for (; at < end; at++) {
        const branch = this.#pool[at]
        const field = this.#fields[branch]
        const value = (words[base + word[field]] >>> shift[field]) &
          mask[field]
        let child = this.#children.get(branch, value)
        if (child === 0) {
          child = this.#join(this.#branches[branch] as Branch, value)
          // The child node cannot be built yet, so evaluate the branch's members one by one. That adds the missing path
          // to their decision trees, and a later walk can then build the node.
          if (child === 0) {
            count = this.#addUnevaluated((this.#branches[branch] as Branch).members, count)
            continue
          }
          this.#children.set(branch, value, child)
        }
        if (child !== NOTHING) waiting[length++] = child
      }
    }
    return count
  }

  /** The root node of a tree; 0 if it is not built or is stale. */
  root(tree: number): number {
    const isReady = this.#changes === this.#transitions.calls.trees.changes && this.#cooldown === 0
    return isReady ? this.#roots[tree] : 0
  }

  /** Moves the trees to the kernel's heap, and returns the address of their struct. */
  marshal(heap: Heap): Address {
    return heap.struct("JointTrees", {
      pool: (this.#pool = heap.adopt(this.#pool)).byteOffset,
      fields: (this.#fields = heap.adopt(this.#fields)).byteOffset,
      children: heap.struct("Children", this.#children.moveTo(heap)),
      waiting: (this.#waiting = heap.adopt(this.#waiting)).byteOffset,
    })
  }

  /** Sorts the results of a walk by action instance, so that steps are taken in declaration order. */
  #sort(count: number): void {
    const { instances, outcomes } = this
    // Use insertion sort, because there are usually few instances, and they are nearly sorted.
    for (let from = 1, moves = 0; from < count; from++) {
      // Insertion sort is quadratic at worst, so switch to `#sortMany` if it makes too many moves.
      if (moves > SORT_MOVES * (from + SORT_MOVES)) return this.#sortMany(count)
      const instance = instances[from]
      const outcome = outcomes[from]
      let to = from
      for (; to > 0 && instances[to - 1] > instance; to--) {
        instances[to] = instances[to - 1]
        outcomes[to] = outcomes[to - 1]
      }
      instances[to] = instance
      outcomes[to] = outcome
      moves += from - to
    }
  }

  /**
   * Sorts the results of a walk when there are many. Only `instances` is sorted: the outcomes are saved in `#sorting`
   * first, and read back in the new order.
   */
  #sortMany(count: number): void {
    const { instances, outcomes } = this
    const sorting = this.#sorting = this.#layout.memory.grown(this.#sorting, this.#transitions.instances.length)
    let [min, max] = [sorting.length, 0]
    for (let at = 0; at < count; at++) {
      const instance = instances[at]
      sorting[instance] = outcomes[at]
      min = Math.min(min, instance)
      max = Math.max(max, instance)
    }
    // If the instances are dense in their range, scanning the range is faster than a comparison sort.
    if (max - min > DENSE_RANGE * count) instances.subarray(0, count).sort()
    else {
      for (let instance = min, at = 0; instance <= max; instance++) {
        if (sorting[instance] !== DISABLED) instances[at++] = instance
      }
    }
    for (let at = 0; at < count; at++) {
      outcomes[at] = sorting[instances[at]]
      sorting[instances[at]] = DISABLED
    }
  }

  #buildRoot(tree: number): number {
    const members = this.#added[tree]
    // Start each member at the root of its own decision tree, which is node 0.
    const start: Branch = { field: -1, members, nodes: members.map(() => 0), parent: undefined, value: 0 }
    return this.#roots[tree] = this.#join(start, 0)
  }

  /**
   * Defers the members for which the joint tree has no result. An action instance is added to `instances` for the
   * caller to evaluate. A group is queued for {@link decide}. Returns the new number of entries in `instances`.
   */
  #addUnevaluated(members: ReadonlyArray<number>, found: number): number {
    let count = found
    for (const member of members) {
      if (member < 0) this.#undecided.push(member)
      else {
        this.instances[count] = member
        this.outcomes[count++] = -1
      }
    }
    return count
  }

  /**
   * Builds the node that follows a branch when the branch's field has this value. Returns 0 if a member's decision tree
   * has not learned that path, or if the pool is full.
   */
  #join(from: Branch, value: number): number {
    const { trees } = this.#transitions.calls
    const joined: Joined = { enabled: [], directs: [], branches: new Map() }
    const { directs, branches, enabled } = joined
    for (let at = 0; at < from.members.length; at++) {
      const member = from.members[at]
      const { direct, tree } = this.#callOf(member)
      if (direct) directs.push(member)
      else if (!this.#place(joined, member, trees.next(tree, from.nodes[at], value), from, value)) return 0
    }
    if (enabled.length + directs.length + branches.size === 0) return NOTHING
    const node = this.#used
    const length = JOINT_HEADER + enabled.length + directs.length + branches.size
    if (node + length > MAX_JOINT_WORDS) return 0
    const { memory } = this.#layout
    this.#pool = memory.grown(this.#pool, node + length)
    this.#used += length
    this.#pool.set([enabled.length / 2, directs.length, branches.size, ...enabled, ...directs], node)
    let at = node + JOINT_HEADER + enabled.length + directs.length
    for (const branch of branches.values()) {
      const bytes = BRANCH_BYTES + INSTANCE_BYTES * branch.members.length
      memory.take(bytes)
      this.#bytes += bytes
      const number = this.#branches.push(branch) - 1
      this.#fields = memory.grown(this.#fields, number + 1)
      this.#fields[number] = branch.field
      this.#pool[at++] = number
    }
    assertInvariant(at === this.#used, "a joint node fills exactly the words allocated for it")
    return node
  }

  #callOf(member: number): MemoizedCall {
    return (member < 0 ? this.#groups.group(member) : this.#transitions.instances[member]).call
  }

  /**
   * Adds an action instance or a group to a joint node under construction. `next` is the next node in the member's own
   * decision tree. Returns false if that tree has not learned the path.
   */
  #place(joined: Joined, member: number, next: number, parent: Branch, value: number): boolean {
    if (next > 0) {
      const field = this.#transitions.calls.trees.fieldAt(next)
      let branch = joined.branches.get(field)
      if (branch === undefined) joined.branches.set(field, branch = { field, members: [], nodes: [], parent, value })
      branch.members.push(member)
      branch.nodes.push(next)
      return true
    }
    if (member >= 0) {
      // A negative `next` is a leaf, encoded as `−1 − outcome`. Add the instance unless that outcome is `DISABLED`.
      if (next < -1 - DISABLED) joined.enabled.push(member, -1 - next)
      return next !== 0
    }
    const group = this.#groups.group(member)
    // If `next` is 0, the group's decision tree lacks this path, so the node cannot be built yet. But once the group's
    // call has thrown or misused a proxy, that tree never grows again. Add the instances one by one in that case.
    if (next === 0 && !group.hasFailed) return false
    const decision = next === 0 ? group.instances : this.#groups.decision(group, -1 - next)
    if (typeof decision !== "number") return decision.every((below) => this.#enter(joined, below, parent, value))
    if (decision !== DISABLED) { for (const instance of group.instances) joined.enabled.push(instance, decision) }
    return true
  }

  /**
   * Adds a subgroup or an action instance to a node, after its group has split. This member's decision tree starts with
   * reads that the group has already made. Skip those reads: the path to the node gives their values.
   */
  #enter(joined: Joined, member: number, parent: Branch, value: number): boolean {
    const { trees } = this.#transitions.calls
    const { direct, tree } = this.#callOf(member)
    if (direct) {
      joined.directs.push(member)
      return true
    }
    let next = trees.next(tree, 0, 0)
    while (next > 0) {
      const known = valueOnPath(trees.fieldAt(next), parent, value)
      if (known < 0) break
      next = trees.next(tree, next, known)
    }
    return this.#place(joined, member, next, parent, value)
  }

  /** Discards the nodes of all joint trees, and keeps their members. */
  #forget(): void {
    this.#changes = this.#transitions.calls.trees.changes
    this.#roots.fill(0)
    // Return early if no node was built since the last reset.
    if (this.#used === NOTHING + JOINT_HEADER) return
    this.#layout.memory.give(this.#bytes)
    this.#bytes = 0
    this.#used = NOTHING + JOINT_HEADER
    // The decision trees may change again, so bypass the joint trees for a while. Wait longer if there are more
    // branches to rebuild.
    this.#cooldown = REST * (this.#branches.length - 1)
    this.#branches.length = 1
    this.#children.keep(() => false)
  }
}
