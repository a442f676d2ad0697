/**
 * Joint trees: the decision trees of many instances, traversed together.
 *
 * Instances of one action usually start with the same reads, after which most of them are disabled. So they are
 * traversed together while their reads agree, and disabled instances are dropped. A joint tree is built lazily from the
 * individual trees, when a state first reaches a node.
 *
 * A node is `[e, a, b, instance₁, outcome₁, … instanceₑ, outcomeₑ, asked₁, … askedₐ, branch₁, … branch_b]`: the
 * instances that are enabled there, those that must always be evaluated directly, and *branches* of instances that read
 * the same field next.
 *
 * @module
 */
import { Children } from "../../../src/model/children.ts"
import { DISABLED, JOINT_BRANCHES, JOINT_DIRECT, JOINT_HEADER, JOINT_STEPS, NOTHING } from "../abi.ts"
import type { Address, Heap } from "../heap.ts"
import type { Layout } from "../state/layout.ts"
import { REST } from "../thresholds.ts"
import type { Instance, Transitions } from "./transitions.ts"

/** Instances that go on by reading the same field. */
interface Branch {
  readonly field: number
  readonly instances: Array<number>
  /** Per instance: the node of its own tree that reads the field. */
  readonly nodes: Array<number>
}

/** What a branch takes, and an instance in it, in bytes. */
const BRANCH = 250
const INSTANCE = 16
/** A joint tree has at most so many numbers. */
const MOST = 1 << 24

/** The joint trees of one model. A tree is known by its number. */
export class JointTrees {
  /** What {@link walk} has found: instances, in their order, and their outcomes, or -1 where these must be asked for. */
  instances: Int32Array<ArrayBuffer>
  outcomes: Int32Array<ArrayBuffer>

  readonly #transitions: Transitions
  readonly #layout: Layout
  /** Per tree: its instances, and its root, or 0 if it has none yet. */
  readonly #added: Array<Array<number>> = []
  readonly #roots: Array<number> = []
  /** The number of changes to decision trees as of which these were made. */
  #changes = -1
  /** How often instances are still asked one by one: where trees keep changing, joint ones are not worth what it takes to make them. */
  #rest = 0
  #pool: Int32Array<ArrayBuffer>
  #used = NOTHING + JOINT_HEADER
  readonly #branches: Array<Branch | undefined> = [undefined]
  /** Per branch: its field. */
  #fields: Int32Array<ArrayBuffer>
  /** The nodes to which branches lead, by the value of the field. */
  readonly #children: Children
  #bytes = 0
  #waiting: Int32Array<ArrayBuffer>

  constructor(transitions: Transitions) {
    const { layout } = transitions
    const { memory } = layout
    this.#transitions = transitions
    this.#layout = layout
    this.instances = memory.words(16)
    this.outcomes = memory.words(16)
    this.#waiting = memory.words(16)
    this.#fields = memory.words(16)
    this.#pool = memory.words(64)
    this.#children = new Children(memory)
  }

  /** Plants a tree, and returns its number. */
  plant(): number {
    this.#roots.push(0)
    return this.#added.push([]) - 1
  }

  /** Adds an instance to a tree. */
  add(tree: number, instance: number): void {
    const added = this.#added[tree] as Array<number>
    added.push(instance)
    this.#roots[tree] = 0
    const { memory } = this.#layout
    this.instances = memory.grown(this.instances, added.length)
    this.outcomes = memory.grown(this.outcomes, added.length)
    this.#waiting = memory.grown(this.#waiting, added.length + 1)
  }

  /** Fells all trees. */
  clear(): void {
    this.#added.length = 0
    this.#roots.length = 0
    this.#changes = -1
  }

  /**
   * Looks for the instances of a tree that are, or may be, enabled in the state at `words[base]`.
   *
   * @returns how many they are.
   */
  walk(tree: number, words: Int32Array, base: number): number {
    if (this.#changes !== this.#transitions.questions.trees.changes) this.#forget()
    if (this.#rest > 0) {
      this.#rest--
      return this.#ask(this.#added[tree] as Array<number>, 0)
    }
    const root = this.#roots[tree] === 0 ? this.#begin(tree) : this.#roots[tree] as number
    if (root === 0) return this.#ask(this.#added[tree] as Array<number>, 0)
    const { mask, shift, word } = this.#layout
    const { instances, outcomes } = this
    const waiting = this.#waiting
    let count = 0
    let length = 0
    waiting[length++] = root
    while (length > 0) {
      const node = waiting[--length] as number
      let at = node + JOINT_HEADER
      const asked = at + 2 * (this.#pool[node + JOINT_STEPS] as number)
      const branches = asked + (this.#pool[node + JOINT_DIRECT] as number)
      const end = branches + (this.#pool[node + JOINT_BRANCHES] as number)
      for (; at < asked; at += 2) {
        instances[count] = this.#pool[at] as number
        outcomes[count++] = this.#pool[at + 1] as number
      }
      for (; at < branches; at++) {
        instances[count] = this.#pool[at] as number
        outcomes[count++] = -1
      }
      for (; at < end; at++) {
        const branch = this.#pool[at] as number
        const field = this.#fields[branch] as number
        const value = ((words[base + (word[field] as number)] as number) >>> (shift[field] as number)) &
          (mask[field] as number)
        let child = this.#children.get(branch, value)
        if (child === 0) {
          child = this.#join(this.#branches[branch] as Branch, value)
          if (child === 0) {
            count = this.#ask((this.#branches[branch] as Branch).instances, count)
            continue
          }
          this.#children.set(branch, value, child)
        }
        if (child !== NOTHING) waiting[length++] = child
      }
    }
    this.#sort(count)
    return count
  }

  /** The node with which a tree begins; 0 where it does not know anything now. */
  root(tree: number): number {
    const isReady = this.#changes === this.#transitions.questions.trees.changes && this.#rest === 0
    return isReady ? this.#roots[tree] as number : 0
  }

  /** As the kernel sees them. */
  image(heap: Heap): Address {
    return heap.struct("JointTrees", {
      pool: (this.#pool = heap.house(this.#pool)).byteOffset,
      fields: (this.#fields = heap.house(this.#fields)).byteOffset,
      children: heap.struct("Children", this.#children.moveTo(heap)),
      waiting: (this.#waiting = heap.house(this.#waiting)).byteOffset,
    })
  }

  /** Brings what was found into the order of the instances, so that steps are taken as they were declared. */
  #sort(count: number): void {
    const { instances, outcomes } = this
    for (let from = 1; from < count; from++) {
      const instance = instances[from] as number
      const outcome = outcomes[from] as number
      let to = from
      for (; to > 0 && (instances[to - 1] as number) > instance; to--) {
        instances[to] = instances[to - 1] as number
        outcomes[to] = outcomes[to - 1] as number
      }
      instances[to] = instance
      outcomes[to] = outcome
    }
  }

  #begin(tree: number): number {
    const instances = this.#added[tree] as Array<number>
    return this.#roots[tree] = this.#join({ field: -1, instances, nodes: instances.map(() => 0) }, 0)
  }

  /** Finds instances whose functions must be asked. */
  #ask(instances: ReadonlyArray<number>, found: number): number {
    let count = found
    for (const instance of instances) {
      this.instances[count] = instance
      this.outcomes[count++] = -1
    }
    return count
  }

  /** Where the instances of a branch come to by a value; 0 if one of them has not learned that yet, or there is no room. */
  #join({ instances, nodes }: Branch, value: number): number {
    const { trees } = this.#transitions.questions
    const enabled: Array<number> = []
    const asked: Array<number> = []
    const branches = new Map<number, Branch>()
    for (let at = 0; at < instances.length; at++) {
      const instance = instances[at] as number
      const { question } = this.#transitions.instances[instance] as Instance
      const next = question.direct ? 0 : trees.next(question.tree, nodes[at] as number, value)
      if (question.direct) asked.push(instance)
      else if (next === 0) return 0
      else if (next > 0) {
        const field = trees.fieldAt(next)
        const branch = branches.get(field) ?? { field, instances: [], nodes: [] }
        branches.set(field, branch)
        branch.instances.push(instance)
        branch.nodes.push(next)
      } else if (next !== -1 - DISABLED) enabled.push(instance, -1 - next)
    }
    if (enabled.length + asked.length + branches.size === 0) return NOTHING
    const node = this.#used
    const length = JOINT_HEADER + enabled.length + asked.length + branches.size
    if (node + length > MOST) return 0
    const { memory } = this.#layout
    this.#pool = memory.grown(this.#pool, node + length)
    this.#used += length
    this.#pool.set([enabled.length / 2, asked.length, branches.size, ...enabled, ...asked], node)
    let at = node + JOINT_HEADER + enabled.length + asked.length
    for (const branch of branches.values()) {
      const bytes = BRANCH + INSTANCE * branch.instances.length
      memory.take(bytes)
      this.#bytes += bytes
      const number = this.#branches.push(branch) - 1
      this.#fields = memory.grown(this.#fields, number + 1)
      this.#fields[number] = branch.field
      this.#pool[at++] = number
    }
    return node
  }

  #forget(): void {
    this.#changes = this.#transitions.questions.trees.changes
    this.#roots.fill(0)
    // Nothing has been made since.
    if (this.#used === NOTHING + JOINT_HEADER) return
    this.#layout.memory.give(this.#bytes)
    this.#bytes = 0
    this.#used = NOTHING + JOINT_HEADER
    this.#rest = REST * (this.#branches.length - 1)
    this.#branches.length = 1
    this.#children.keep(() => false)
  }
}
