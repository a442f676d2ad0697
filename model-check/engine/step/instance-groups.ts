/**
 * Instance groups, which evaluate many instances of an action with a single call.
 *
 * An action with many bindings starts with all its instances in one group. The group runs the action once, on proxies
 * for the arguments (`shared-arguments.ts`), and memoises the result in its own decision tree.
 *
 * If the action reads only arguments on which the instances agree, its outcome holds for all of them. Otherwise the
 * group *splits* by the argument that differs, and each subgroup is evaluated instead. Small subgroups are evaluated
 * instance by instance.
 *
 * A *member* of a split or a joint tree is stored as an integer: an instance as its ID, and group `n` as `−1 − n`.
 *
 * Destructuring reads a parameter immediately, so an action shares more calls if it reads its parameters after its
 * guard.
 *
 * @module
 */
import { abandonIfPromise } from "../../../src/model/user-code.ts"
import { assertInvariant } from "../assert-invariant.ts"
import { BindingFailed } from "../memo/call-errors.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import { LimitReached } from "../memory.ts"
import { holdsInstance } from "../state/snapshot.ts"
import { GROUPED_INSTANCES, MAX_SPLITS, SMALLEST_GROUP } from "../thresholds.ts"
import type { Bound } from "./parameter-domain.ts"
import { ABORT, type ArgumentUse, countUnsupported, Part, SharedArguments } from "./shared-arguments.ts"
import type { Transitions } from "./transitions.ts"

/** The estimated size of a group in bytes, without its decision tree. */
const GROUP_BYTES = 1_200
/** The estimated bytes that a group or a split needs for each action instance that it lists. */
const MEMBER_BYTES = 24

/**
 * Signals that an action threw or misused a proxy when it ran for a whole group of instances, with proxies as
 * arguments. The action is then run for each instance with the real arguments. That gives the exact error, if any.
 */
class CallFailed extends Error {}

/** The data shared by the groups of one action. */
interface Family {
  readonly action: number
  readonly root: Part
  /** How much more splitting this action may do. Each split subtracts the number of instances in the split group. */
  room: number
}

/** Instances of one action that are evaluated together. */
export interface Group {
  readonly family: Family
  /** The IDs of the action instances, in ascending order. */
  readonly instances: ReadonlyArray<number>
  readonly shared: SharedArguments
  /**
   * Runs the action once for the whole group, with memoisation. An even result is `2 · outcome`, and all instances
   * share that outcome. An odd result is `2 · index + 1`, and means that the group splits as in `splits[index]`.
   */
  readonly call: MemoizedCall
  /**
   * The splits of this group so far. In each, `part` is the argument (or part of one) on which the instances differ.
   * `members` lists the resulting subgroups and single instances, and is computed on demand.
   */
  readonly splits: Array<{ readonly part: Part; members?: ReadonlyArray<number> }>
  /**
   * Whether the action has thrown or misused a proxy while it ran for the whole group. If so, each instance is
   * evaluated separately whenever the group's decision tree has no result.
   */
  hasFailed: boolean
}

/**
 * The result of evaluating a group. A number is the outcome that all its instances share. An array lists the subgroups
 * and single instances to evaluate instead.
 */
export type Decision = number | ReadonlyArray<number>

const isSplit = (result: number): boolean => result % 2 === 1

/** The groups of one model. */
export class InstanceGroups {
  readonly #transitions: Transitions
  readonly #groups: Array<Group> = []
  /** For each action that has groups: the root group, which contains all its instances. */
  readonly #roots = new Map<number, number>()

  /**
   * Creates the initial groups. An action instance that takes a set or bag element is never grouped: `gates.ts` handles
   * it.
   *
   * @param isOn - whether grouping is enabled.
   */
  constructor(transitions: Transitions, isOn: boolean) {
    this.#transitions = transitions
    const { instances } = transitions
    if (!isOn) return
    const ungated = instances.keys().filter((number) => instances[number].elementFields.length === 0)
    for (const [action, numbers] of Map.groupBy(ungated, (number) => instances[number].action)) {
      if (numbers.length < GROUPED_INSTANCES || numbers.some((one) => this.#needsOwnCall(one))) continue
      this.#roots.set(action, this.#add({ action, root: new Part(), room: MAX_SPLITS * numbers.length }, numbers))
    }
  }

  /** Decodes a reference to a group. In lists that mix action instances and groups, group `n` is stored as `−1 − n`. */
  group(member: number): Group {
    return this.#groups[-1 - member]
  }

  /**
   * Returns the groups with which to start evaluating a state. A group that splits before it reads the state would
   * split in every state, so its subgroups are returned instead.
   */
  useful(): ReadonlyArray<number> {
    const { trees } = this.#transitions.calls
    const below = (member: number): ReadonlyArray<number> => {
      if (member >= 0) return []
      const group = this.group(member)
      if (group.hasFailed) return []
      const root = trees.next(group.call.tree, 0, 0)
      const decision = root < 0 ? this.decision(group, -1 - root) : undefined
      return typeof decision === "object" ? decision.flatMap(below) : [member]
    }
    return [...this.#roots.values()].flatMap(below)
  }

  /**
   * Evaluates a group on the state at `words[base]`.
   *
   * @throws `Paused`; a ModelError if the action is impure.
   */
  decide(group: Group, words: Int32Array, base: number): Decision {
    const { calls } = this.#transitions
    if (group.hasFailed) {
      // The action can no longer run for the whole group, but the results in the group's decision tree are still valid.
      const known = calls.trees.walk(group.call.tree, words, base)
      return known < 0 ? group.instances : this.decision(group, known)
    }
    try {
      return this.decision(group, calls.evaluate(group.call, words, base))
    } catch (cause) {
      if (!(cause instanceof CallFailed)) throw cause
      group.hasFailed = true
      return group.instances
    }
  }

  /** Decodes a group's result. */
  decision(group: Group, result: number): Decision {
    if (!isSplit(result)) return result >> 1
    const split = group.splits[result >> 1]
    return split.members ??= this.#split(group, split.part)
  }

  /**
   * Finds the memoised call that gives an action instance its outcome in the state at `words[base]`. If a group has one
   * outcome for all its instances there, this is the group's call. Otherwise it is the instance's own call.
   */
  deciding(instance: number, words: Int32Array, base: number): MemoizedCall {
    const { instances, calls: { trees } } = this.#transitions
    const { action, call } = instances[instance]
    const contains = (member: number) => member < 0 && this.group(member).instances.includes(instance)
    for (let member = [this.#roots.get(action) ?? 0].find(contains); member !== undefined;) {
      const group = this.group(member)
      const result = trees.walk(group.call.tree, words, base)
      if (result < 0) break
      if (!isSplit(result)) return group.call
      member = group.splits[result >> 1]?.members?.find(contains)
    }
    return call
  }

  #split({ family, instances, shared }: Group, part: Part): ReadonlyArray<number> {
    // This action has used up its budget for splits, so evaluate the instances individually.
    if (family.room < instances.length) return instances
    this.#transitions.layout.memory.take(MEMBER_BYTES * instances.length)
    family.room -= instances.length
    return shared.partition(part).flatMap((positions) => {
      const same = positions.map((position) => instances[position])
      return same.length < SMALLEST_GROUP ? same : this.#add(family, same)
    })
  }

  /**
   * Whether an action instance must stay out of groups, because its arguments need a check that a group's call omits.
   * Class instances must be checked for mutation, and some other objects for dependence on insertion order.
   */
  #needsOwnCall(instance: number): boolean {
    const args = this.#argumentsOf(instance)
    const { parameters } = this.#transitions.layout.orders
    return holdsInstance(args) || (parameters.size > 0 && Object.values(args).some((value) => parameters.has(value)))
  }

  #argumentsOf(instance: number): Bound {
    return this.#transitions.instances[instance].call.callee.parameters
  }

  #add(family: Family, instances: ReadonlyArray<number>): number {
    const transitions = this.#transitions
    assertInvariant(instances.length > 0, "a group has an instance")
    transitions.layout.memory.take(GROUP_BYTES)
    const all = instances.map((instance) => this.#argumentsOf(instance))
    const group: Group = {
      family,
      instances,
      shared: new SharedArguments(all, family.root, transitions.copiesArguments[family.action] === true),
      call: transitions.calls.add({
        // Report errors under the first instance's name. An error in the group's call applies to that instance too.
        callee: transitions.instances[instances[0]].call.callee,
        steps: false,
        compute: () => this.#evaluate(group),
        show: (result) => isSplit(result) ? "a result that depends on its parameters" : transitions.show(result >> 1),
        isPartial: isSplit,
      }),
      splits: [],
      hasFailed: false,
    }
    return -this.#groups.push(group)
  }

  /** Runs the action once for a whole group. Returns an outcome or a split, encoded as in {@link Group.call}. */
  #evaluate({ family: { action }, call, shared, splits }: Group): number {
    const transitions = this.#transitions
    const use: ArgumentUse = {}
    const unsupported = countUnsupported()
    const outcome = transitions.calls.run(call.callee, () => {
      try {
        const returned = transitions.call(action, shared.standIn(use))
        if (use.differing === undefined) return transitions.outcomeOfUpdate(action, call.callee, returned)
        // The action read an argument on which the instances differ. That read threw `ABORT`, but the action caught it
        // and carried on. So its return value is meaningless: discard it.
        abandonIfPromise(returned)
      } catch (cause) {
        // Rethrow `LimitReached` and `BindingFailed` now, because a second call would not throw them again. Other
        // errors can wait: they recur when the action is called with its real arguments.
        if (cause instanceof LimitReached || cause instanceof BindingFailed) throw cause
        if (cause !== ABORT) return -1
      }
      return 0
    })
    if (outcome < 0 || countUnsupported() > unsupported) throw new CallFailed()
    // Also split if the action used a proxy for an argument and read an object from the state. It may have compared the
    // two with `===`. An earlier step may have stored the real argument in the state, so the comparison could be true
    // for the real argument, but never for the proxy.
    const part = use.differing ?? (use.replaced && this.#mayHaveReadObject(call) ? use.replaced : undefined)
    if (part === undefined) return 2 * outcome
    const split = splits.findIndex((known) => known.part === part)
    return 2 * (split < 0 ? splits.push({ part }) - 1 : split) + 1
  }

  /**
   * Whether the last call may have read an object from the state. It is always true for a direct call, which might not
   * log its reads.
   */
  #mayHaveReadObject({ direct }: MemoizedCall): boolean {
    const { layout, calls: { recorder: { log } } } = this.#transitions
    if (direct) return true
    for (let at = 0; at < log.length; at += 2) {
      const field = log[at] >> 1
      if (field < 0) continue
      const value = layout.content(field, log[at + 1])
      if (typeof value === "object" && value !== null) return true
    }
    return false
  }
}
