/**
 * Prunes trace validation by counting: can the remaining events still occur, in any order?
 *
 * Suppose that a coordinator aborts, and sixteen participants receive its decision. If the log has one delivery too
 * many, a plain search must refute every order. But once the participants are independent, it is enough to count how
 * often each can still take each action. If no sum matches the log, the state is pruned. This is the marking equation
 * of Petri nets, and the counts of a run are its Parikh vector (Parikh, *On Context-Free Languages*, JACM 13(4), 1966).
 *
 * Nothing is assumed about the model. The recorded reads and writes of its functions show, for each state, whether the
 * participants are independent.
 *
 * @module
 */
import { maximum } from "../../../src/model/values/extremes.ts"
import { DISABLED } from "../../engine/abi.ts"
import type { SymmetricModel } from "../../engine/reduce/symmetric-model.ts"
import type { CompiledModel, CompiledState } from "../../engine/step/compiled-model.ts"
import type { Written } from "../../engine/step/outcomes.ts"
import type { Expected } from "./expected-event.ts"
import { StepKinds } from "./step-kinds.ts"

/** A Parikh vector: step counts by action. Actions that differ only in a symmetric name share an entry. */
type Counts = ReadonlyMap<number, number>

/** The Parikh vectors of the runs that one participant can take alone. */
interface Runs {
  readonly counts: ReadonlyArray<Counts>
  /** The actions that cannot be bounded, because they may involve other participants or repeat indefinitely. */
  readonly open: ReadonlySet<number>
}

/** A step that is enabled now, or that other participants may enable. */
interface Step {
  readonly action: number
  readonly isOpen: boolean
  readonly writes: Written
}

/** In `open`: no action can be bounded. */
const ALL = -1
const UNKNOWN: Runs = { counts: [], open: new Set([ALL]) }
/** Pruning is abandoned beyond these numbers of runs per participant, and of sums. */
const MAX_RUNS = 200
const MAX_SUMS = 2 ** 18

/**
 * Encodes Parikh vectors as mixed-radix numbers, one digit per action. The bases are large enough that sums never
 * carry.
 */
class MixedRadix {
  /** One more than the greatest number. */
  size = 1
  readonly #places = new Map<number, { readonly unit: number; readonly base: number }>()

  /** Adds a digit for an action whose count is at most `max`. */
  add(action: number, max: number): void {
    this.#places.set(action, { unit: this.size, base: max + 1 })
    this.size *= max + 1
  }

  /** Encodes a vector; undefined if a count exceeds its maximum. */
  of(counts: Counts): number | undefined {
    let sum = 0
    for (const [action, count] of counts) {
      const { base, unit } = this.#places.get(action) ?? { base: 1, unit: 0 }
      if (count >= base) return undefined
      sum += count * unit
    }
    return sum
  }
}

/** Decides whether the participants can still take the steps that the events require. */
export class ParikhBounds {
  readonly #compiled: CompiledModel
  readonly #facts: SymmetricModel["facts"]
  readonly #kinds: StepKinds
  /** The actions that events have needed so far. */
  readonly #needed = new Set<number>()
  /** Memoised runs, keyed by participant, its local state and the shared state. */
  readonly #runs = new Map<string, Runs>()

  constructor({ compiled, facts, names }: SymmetricModel) {
    this.#compiled = compiled
    this.#facts = facts
    this.#kinds = new StepKinds(compiled, names)
  }

  /** Whether these events may still occur, in any order and by any participant. */
  allow(state: CompiledState, needed: ReadonlyArray<Expected>): boolean {
    const common = new Map<number, number>()
    const own = new Map<number, Map<number, number>>()
    // A new kind of step may extend the participants' runs, so it invalidates the cache.
    if (needed.filter((expected) => this.#kinds.add(expected)).length > 0) this.#runs.clear()
    for (const expected of needed) {
      const { kind, owner } = this.#kinds.ofEvent(expected)
      if (!this.#needed.has(kind)) {
        this.#needed.add(kind)
        this.#runs.clear()
      }
      const counts = owner === undefined ? common : own.getOrInsertComputed(owner, () => new Map())
      counts.set(kind, (counts.get(kind) ?? 0) + 1)
    }
    const isNeeded = (action: number) =>
      action === ALL || common.has(action) || own.values().some((counts) => counts.has(action))
    if (this.#steps(state, isNeeded).some(({ isOpen }) => isOpen)) return true
    const keys = this.#keys(state)
    const runs = this.#facts.names.names.map((_, name) => this.#runsOf(state, name, keys))
    return runs.some(({ open }) => open.values().some(isNeeded)) ||
      isSum(
        Array.from(Map.groupBy(runs.keys(), (name) => own.get(name)), ([own = new Map(), names]) => ({
          counts: names.map((name) => runs[name].counts),
          own,
        })),
        common,
      )
  }

  /** A 64-bit hash per participant of the facts that mention only it, then one of the facts that mention none. */
  #keys(state: CompiledState): ReadonlyArray<string> {
    const { keyBase, keyHi, keyLo } = this.#compiled.layout
    const shared = this.#facts.names.names.length
    const [lo, hi] = [new Int32Array(shared + 1), new Int32Array(shared + 1)]
    for (let field = 0; field < state.length; field++) {
      const number = state[field]
      const about = this.#facts.namesInFact(field, number)
      if (about.length > 1) continue
      const [name = shared, key] = [about[0], keyBase[field] + number]
      lo[name] ^= keyLo[key]
      hi[name] ^= keyHi[key]
    }
    return Array.from(lo, (lo, name) => `${lo},${hi[name]}`)
  }

  /**
   * The enabled steps of a state, and the steps that cannot be bounded (`isOpen`).
   *
   * @param isWanted - selects the actions to examine.
   * @param of - restricts the result to steps that involve this participant.
   */
  #steps(state: CompiledState, isWanted: (action: number) => boolean, of?: number): ReadonlyArray<Step> {
    const { layout, transitions } = this.#compiled
    const { instances, words } = this.#compiled.look(state)
    const steps: Array<Step> = []
    for (const number of instances) {
      const instance = transitions.instances[number]
      const found = this.#kinds.ofInstance(number)
      if (found === "changed") {
        this.#runs.clear()
        return [{ action: ALL, isOpen: true, writes: [] }]
      }
      if (found === undefined || !isWanted(found.kind)) continue
      const action = found.kind
      const outcome = transitions.outcome(number, words, 0)
      const writes = this.#compiled.writes(state, outcome)
      const names = new Set<number>()
      const take = (about: ReadonlyArray<number>): void => about.forEach((name) => names.add(name))
      let [isOpen, changes] = [false, false]
      const read = (field: number): number => {
        const value = layout.get(words, 0, field)
        take(this.#facts.namesInFact(field, value))
        return value
      }
      // A scan of a set may depend on members that are not discovered yet.
      const endQuery = (): void => void (isOpen = true)
      // The read set of an unmemoised call is unknown.
      if (transitions.calls.trees.retrace(instance.call.tree, { read, endQuery }) !== outcome) {
        return [{ action: ALL, isOpen: true, writes }]
      }
      for (let at = 0; at < writes.length; at += 2) {
        const [field, after] = [writes[at], writes[at + 1]]
        const before = state[field] ?? 0
        changes ||= before !== after
        for (const about of [this.#facts.namesInFact(field, before), this.#facts.namesInFact(field, after)]) {
          take(about)
          isOpen ||= before !== after && about.length !== 1
        }
      }
      if (of !== undefined && !names.has(of)) continue
      // A stuttering step can repeat indefinitely.
      isOpen ||= names.size > 1 || (outcome !== DISABLED && !changes)
      if (isOpen || outcome !== DISABLED) steps.push({ action, isOpen, writes })
    }
    return steps
  }

  /** The runs of a participant while the others are idle. If no action is open, the others cannot affect them. */
  #runsOf(state: CompiledState, name: number, keys: ReadonlyArray<string>): Runs {
    const key = `${name}|${keys[name]}|${keys.at(-1)}`
    const known = this.#runs.get(key)
    if (known !== undefined) return known
    // A placeholder, so that a cycle back to this state yields no bound.
    this.#runs.set(key, UNKNOWN)
    const open = new Set<number>()
    const counts = new Map<string, Counts>([["", new Map()]])
    for (const { action, isOpen, writes } of this.#steps(state, (action) => this.#needed.has(action), name)) {
      if (isOpen) {
        open.add(action)
        continue
      }
      const after = this.#compiled.written(state, writes)
      const further = this.#runsOf(after, name, this.#keys(after))
      further.open.forEach((action) => open.add(action))
      for (const run of further.counts) {
        const longer = new Map(run).set(action, (run.get(action) ?? 0) + 1)
        counts.set(Array.from(longer, (count) => count.join()).toSorted().join(";"), longer)
      }
    }
    const runs = counts.size > MAX_RUNS ? UNKNOWN : { counts: [...counts.values()], open }
    this.#runs.set(key, runs)
    return runs
  }
}

/** Participants with the same requirements: the runs of each, and the required counts of the steps that name them. */
interface ParticipantGroup {
  readonly counts: ReadonlyArray<ReadonlyArray<Counts>>
  readonly own: Counts
}

/** Subset sum: whether one run per participant can be chosen so that the counts add up to the required ones. */
const isSum = (groups: ReadonlyArray<ParticipantGroup>, common: Counts): boolean => {
  /** The maximum total count of an action over some participants. */
  const maxCount = (names: ReadonlyArray<ReadonlyArray<Counts>>, action: number): number =>
    names.reduce((sum, runs) => sum + maximum(runs.map((run) => run.get(action) ?? 0)), 0)
  const allRuns = groups.flatMap(({ counts }) => counts)
  const digits = new MixedRadix()
  common.forEach((_, action) => digits.add(action, maxCount(allRuns, action)))
  const { size } = digits
  const wanted = digits.of(common)
  if (wanted === undefined) return false
  // Each bit is a sum that can be reached.
  let sums = 1n
  for (const { counts, own } of groups) {
    const digits = new MixedRadix()
    common.forEach((_, action) => digits.add(action, maxCount(allRuns, action)))
    own.forEach((_, action) => digits.add(action, maxCount(counts, action)))
    if (digits.size > MAX_SUMS) return true
    const isNeeded = (action: number) => common.has(action) || own.has(action)
    for (const runs of counts) {
      const numbers = new Set(runs.flatMap((run) => run.keys().every(isNeeded) ? digits.of(run) ?? [] : []))
      let next = 0n
      for (const number of numbers) next |= sums << BigInt(number)
      sums = next
    }
    const required = digits.of(own)
    if (required === undefined) return false
    // Keep the sums that meet the group's own counts exactly, and drop those digits.
    sums = BigInt.asUintN(size, sums >> BigInt(required))
  }
  return (sums >> BigInt(wanted) & 1n) === 1n
}
