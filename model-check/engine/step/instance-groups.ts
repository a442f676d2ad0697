/**
 * Instance groups: one call decides all instances of an action that agree on the arguments that the call reads.
 *
 * The instances of an action with many bindings start as one group. A group is a memoised call with a decision tree of
 * its own, and runs the action on shared arguments (`shared-arguments.ts`). Its result is either an outcome, which
 * holds for all its instances, or a *split*: the action read an argument on which they differ, so the subgroups that
 * agree on it are evaluated instead. Small subgroups are evaluated instance by instance.
 *
 * A *member* of a split or of a joint tree is the number of an instance, or `−1 − n` for group `n`.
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
/** The estimated size in bytes of listing one action instance in a group or a split. */
const MEMBER_BYTES = 24

/**
 * Signals that an action failed when it was called once for a whole group, on stand-in arguments. The action is then
 * called with each instance's real arguments, which gives the exact error, if there is one.
 */
class CallFailed extends Error {}

/** The data shared by the groups of one action. */
interface Family {
  readonly action: number
  readonly root: Part
  /** The remaining budget for splits. Splitting a group costs its number of action instances. */
  room: number
}

/** Instances of one action that are evaluated together. */
export interface Group {
  readonly family: Family
  /** The numbers of the action instances, in ascending order. */
  readonly instances: ReadonlyArray<number>
  readonly shared: SharedArguments
  /**
   * The memoised call of the action. If all instances have the same outcome (the number of an interned result), the
   * call returns `2 · outcome`. If the group must be split, it returns `2 · index + 1` for an index into `splits`.
   */
  readonly call: MemoizedCall
  /**
   * The ways in which this group has been split. `part` is the part of the arguments on which the action instances
   * differ. `members` lists the resulting subgroups and single instances, and is computed on demand.
   */
  readonly splits: Array<{ readonly part: Part; members?: ReadonlyArray<number> }>
  /**
   * Set once the action has failed on the group's stand-in arguments. From then on, the instances are evaluated
   * individually whenever the group's decision tree has no result.
   */
  hasFailed: boolean
}

/**
 * The result of evaluating a group: either the outcome (the interned result of the action) that all its instances
 * share, or the subgroups and single instances to evaluate instead.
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
   * Groups the action instances that take no set or bag element as an argument. `gates.ts` selects the other instances.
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
   * The largest groups that are worth evaluating. A group that splits before it reads the state is replaced by its
   * subgroups.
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
   * The call that determines an action instance's result in the state at `words[base]`. This is a group's call if that
   * group has one result for all its instances. Otherwise it is the instance's own call.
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
    // The budget is spent, so the instances are evaluated individually.
    if (family.room < instances.length) return instances
    this.#transitions.layout.memory.take(MEMBER_BYTES * instances.length)
    family.room -= instances.length
    return shared.partition(part).flatMap((positions) => {
      const same = positions.map((position) => instances[position])
      return same.length < SMALLEST_GROUP ? same : this.#add(family, same)
    })
  }

  /**
   * Whether an instance must be evaluated on its own. This is the case if its arguments contain class instances, or
   * have insertion orders to audit, because a shared call neither checks for mutation nor audits orders.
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
        // Attribute errors to the first instance. An error in the group's call applies to that instance too.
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

  /** Runs a group's action on shared arguments. The result is encoded as described at {@link Group.call}. */
  #evaluate({ family: { action }, call, shared, splits }: Group): number {
    const transitions = this.#transitions
    const use: ArgumentUse = {}
    const unsupported = countUnsupported()
    const outcome = transitions.calls.run(call.callee, () => {
      try {
        const returned = transitions.call(action, shared.standIn(use))
        if (use.differing === undefined) return transitions.outcomeOfUpdate(action, call.callee, returned)
        // The action read an argument on which the instances differ, but caught the resulting `ABORT`. Its return value
        // is meaningless.
        abandonIfPromise(returned)
      } catch (cause) {
        // Other errors are reproduced by calling the action again with its real arguments. These two would not recur.
        if (cause instanceof LimitReached || cause instanceof BindingFailed) throw cause
        if (cause !== ABORT) return -1
      }
      return 0
    })
    if (outcome < 0 || countUnsupported() > unsupported) throw new CallFailed()
    // If an earlier step stored an argument in the state, the real argument is `===` to the value read back. The proxy
    // that stands in for the argument is not. So split the group if the call used both such a proxy and an object from
    // the state.
    const part = use.differing ?? (use.replaced && this.#mayHaveReadObject(call) ? use.replaced : undefined)
    if (part === undefined) return 2 * outcome
    const split = splits.findIndex((known) => known.part === part)
    return 2 * (split < 0 ? splits.push({ part }) - 1 : split) + 1
  }

  /**
   * Whether the last call may have read an object from the state. Always true for a direct call (one without a decision
   * tree), because its reads may not be logged.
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
