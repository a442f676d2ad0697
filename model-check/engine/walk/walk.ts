/**
 * Walks: single behaviours of a model, with the safety and `reachable` properties evaluated at every step.
 *
 * A walk is determined by a list of numbers. Each number chooses a step by *rendezvous hashing*: every step is ranked
 * by a hash of the number and of the step's name and arguments, and the enabled step of highest rank is taken. So a
 * number tends to select the same step wherever that step is enabled, and a walk shrinks well when numbers are removed.
 * Users store these numbers: their meaning must never change.
 *
 * The numbers come in *segments*. The first number of a segment is a *swarm seed*, which takes no step and makes some
 * actions rarer than others (Groce, Zhang, Eide, Chen and Regehr, *Swarm testing*, ISSTA 2012). The seed 0 makes all
 * actions equally likely. The bits of a seed above the lowest 32 make individual action instances rarer, which slows
 * down one process or one message.
 *
 * A walk is an explicit search that takes one step per state. Later walks reuse its memoised results.
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import type { AnyModel, Property } from "../../../src/model/model.ts"
import type { PlainState, Trace } from "../../../src/model/trace.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { maximum } from "../../../src/model/values/extremes.ts"
import { CHANGE, DISABLED, FRESH, HEADER, HI, LO } from "../abi.ts"
import type { Found } from "../check/checks.ts"
import { ExplicitSearch } from "../explore/explicit-search.ts"
import type { InitialStates } from "../explore/initial-states.ts"
import { inMemory, type Stores } from "../explore/parts.ts"
import { LimitReached, type Memory } from "../memory.ts"
import { key } from "../state/fingerprint.ts"
import { type Frontier, PagedFrontier } from "../state/frontier.ts"
import type { VaryingLocations } from "../state/varying-locations.ts"
import type { Observer } from "../step/observer.ts"
import { kindOf } from "../step/step-kind.ts"
import type { Choice, Chosen } from "../step/successors.ts"
import type { Transitions } from "../step/transitions.ts"
import { WALKER_BYTES, WALKER_OUTCOMES } from "../thresholds.ts"

/**
 * A property that a walk violates.
 *
 * @category Fuzzing
 */
export interface Violation {
  readonly property: string
  readonly kind: Property["kind"]
  /** The arguments for which it is violated. */
  readonly parameters: { readonly [name: string]: unknown }
}

/**
 * One behaviour of a model, with the verdicts of the properties on it.
 *
 * @category Fuzzing
 */
export interface Walk {
  /** The number of steps taken. */
  readonly length: number
  /** The first violation; the walk ends with it. */
  readonly violation: Violation | undefined
  /** The properties of kind `reachable` that some state of the walk satisfies. */
  readonly reached: ReadonlySet<string>
  /** The states and steps of the walk, computed on demand. */
  readonly trace: Trace
}

/** Mixes a choice and a hash into 32 bits, with the finalizer of MurmurHash3. */
const mix = (choice: number, hash: number): number => {
  let mixed = choice ^ hash
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b)
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35)
  return (mixed ^ (mixed >>> 16)) >>> 0
}

/** A number in (0, 1] from a choice and a hash. */
const uniform = (choice: number, hash: number): number => (mix(choice, hash) + 1) / 2 ** 32

const smallest = (matches: (number: number) => boolean): number => {
  for (let number = 0;; number++) if (matches(number)) return number
}

/** A *rarity* is the inverse of a step's weight in the random choice. Rarities are powers of this number. */
const RARER = 4
/** The rarest steps have a rarity (inverse weight) of `RARER ** RAREST`. */
const RAREST = 3

/**
 * A swarm seed (the first number of a segment) packs two seeds. `seed % SLOW` makes some actions rarer. The quotient
 * `seed / SLOW` makes individual action instances rarer.
 */
export const SLOW = 2 ** 32

/** The rarity (inverse weight) that a seed gives to the action or action instance with this hash. */
const rarityOf = (seed: number, hash: number): number => seed === 0 ? 1 : RARER ** (mix(seed, hash) % (RAREST + 1))

/** Ends a walk without a deadlock check, since a step may still be enabled. */
const END_WALK: Chosen = { instance: -1, kinds: CHANGE }

/** A hash of a value, which is the same on every machine. */
export const hashOf = (of: string, value: unknown): number => key(0, [of], encode(value))[0]

/**
 * The numbers of a walk. Each segment has a swarm seed, and then one number per step.
 *
 * @category Fuzzing
 */
export type Segments = ReadonlyArray<ReadonlyArray<number>>

/** The path of a walk: the index of its initial state, and the numbers of its instances. */
export interface WalkPath {
  readonly start: number
  readonly taken: ReadonlyArray<number>
}

/** The state at `words[base]`, in which a scheduler chooses the next step. */
export interface ChoicePoint {
  /** The instances that may be enabled. */
  readonly open: Int32Array
  readonly words: Int32Array
  readonly base: number
  /** 53 bits of the fingerprint of the state. */
  readonly fingerprint: number
  /** The hash of an instance's name and arguments. It is the same for all walkers of a model. */
  readonly hashOf: (instance: number) => number
  /** Whether the walk may take an instance. */
  readonly isEnabled: (instance: number) => boolean
  /** Whether an instance is enabled and changes the state. */
  readonly changes: (instance: number) => boolean
  /** Whether the step of an enabled instance is a fault. */
  readonly isFault: (instance: number) => boolean
}

/** A scheduler returns this to end the walk. The last state is then checked for deadlock. */
export const NO_STEP = -1

/** Chooses the next instance of a walk, or {@link NO_STEP}. */
export type Scheduler = (point: ChoicePoint) => number

/** The options of a {@link Walker}. */
export interface WalkerOptions {
  /** The memory account to which all memoised data is charged. */
  readonly memory?: Memory
  /** The memory limit, in bytes. */
  readonly memoryLimit?: number
  /** Called before each call of a function of the model. */
  readonly onCall?: ((callee: ModelCall) => void) | undefined
  /**
   * The locations whose insertion order is known to vary. The search adds those that it finds.
   *
   * @internal
   */
  readonly varying?: VaryingLocations | undefined
  /** Whether walks take stuttering steps. */
  readonly stutters?: boolean
  /**
   * Whether `follow` and `extend` continue when the path leaves a deadlocked state by a fault. The trace of an
   * exhaustive search may contain such a step.
   */
  readonly passesDeadlocks?: boolean
  /** Creates an observer of the walks. The states of each walk are numbered from 0. */
  readonly observe?: (transitions: Transitions) => Observer
}

/** Whether a finite path can decide a property. Liveness needs a lasso (`lasso-finder.ts`). */
export const isDecidedByWalks = ({ about }: Property): boolean => about !== "graph" && about !== "cycles"

/** Holds the compiled model with its memoised results, and the current walk. */
export class Walker {
  readonly #search: ExplicitSearch
  readonly #properties: ReadonlyArray<readonly [name: string, property: Property]>
  readonly #stutters: boolean
  readonly #passesDeadlocks: boolean
  /** Whether the model has a deadlock property. */
  readonly #checksDeadlock: boolean
  readonly #initial: InitialStates
  readonly #initialHashes: ReadonlyArray<number>
  readonly #actionHashes: ReadonlyArray<number>
  /** Per instance: the hash of its name and arguments. */
  readonly #hashes: Array<number> = []
  /** Per action: how rare it is in this segment. */
  readonly #rarities: Array<number> = []
  /** The seed that makes individual action instances rarer, on top of the rarity of their action. 0 turns this off. */
  #slow = 0
  #transitions!: Transitions
  /** Kept to read the walk's last state, which stays on the frontier's current page even after it was dequeued. */
  #frontier!: Frontier
  /** How the next step is chosen. */
  #choose: Choice = () => END_WALK
  #start = 0
  #taken: Array<number> = []

  /** @throws a ModelError. */
  constructor(
    model: AnyModel,
    { memory, memoryLimit, observe, onCall, passesDeadlocks = false, stutters = false, varying }: WalkerOptions = {},
  ) {
    this.#stutters = stutters
    this.#passesDeadlocks = passesDeadlocks
    this.#properties = Object.entries(model.properties).filter(([, property]) => isDecidedByWalks(property))
    this.#checksDeadlock = this.#properties.some(([, { about }]) => about === "ends")
    const stores: Stores = {
      ...inMemory,
      frontier: (layout) => this.#frontier = new PagedFrontier(layout, "dfs", 1),
      // Every state counts as new, because walks may revisit states.
      visited: () => ({
        count: 0,
        insert: ({ count, found }) => {
          for (let index = 0; index < count; index++) found[index] = FRESH
        },
      }),
      traces: () => ({
        push: (parent, instance) => {
          if (parent >= 0) this.#taken.push(instance)
          else [this.#start, this.#taken] = [instance, []]
        },
        set: (state, _, instance) => void (this.#taken[state - 1] = instance),
        path: (state) => ({ initial: this.#start, instances: this.#taken.slice(0, state) }),
      }),
    }
    const options = {
      ...(memoryLimit !== undefined && { memory: memoryLimit }),
      ...(onCall !== undefined && { onCall }),
      varying,
    }
    this.#search = new ExplicitSearch({ ...model, properties: Object.fromEntries(this.#properties) }, options, {
      ...(memory !== undefined && { memory }),
      ...(observe !== undefined && { observe }),
      stores,
      choice: (transitions) => {
        this.#transitions = transitions
        return (open, count, words, base) => this.#choose(open, count, words, base)
      },
    })
    this.#initial = this.#search.initial()
    this.#initialHashes = this.#initial.plain.map((state) => hashOf("initial state", state))
    this.#actionHashes = this.#transitions.actions.map((action) => hashOf("action", action))
  }

  /** Whether its caches are so large that it should be replaced. */
  get full(): boolean {
    const { outcomes, calls } = this.#transitions
    return outcomes.length > WALKER_OUTCOMES || calls.trees.bytes > WALKER_BYTES
  }

  /** @throws a ModelError. */
  walk(segments: Segments): Walk {
    let segment = 0
    let at = 1
    this.#choose = (open, count, words, base) => {
      while (at >= (segments[segment]?.length ?? Infinity)) [segment, at] = [segment + 1, 1]
      const { [0]: swarmSeed = 0, [at]: choice } = segments[segment] ?? []
      if (choice === undefined) return END_WALK
      if (at === 1) this.#setRarities(swarmSeed)
      const instance = this.#pick(
        choice,
        open.subarray(0, count),
        (one) => this.#mayTake(one, this.#stutters, words, base),
      )
      at++
      return this.#chosen(instance, open, count, words, base)
    }
    return this.#from(this.startOf(segments[0]?.[0] ?? 0))
  }

  /**
   * Makes a walk whose steps a scheduler chooses. {@link numbers} converts it into numbers.
   *
   * @param steer - returns the next instance; -1 if none can be taken; `undefined` if the walk is long enough.
   * @throws a ModelError.
   */
  steered(start: number, steer: (point: ChoicePoint) => number | undefined): Walk {
    this.#choose = (open, count, words, base) => {
      const instance = steer(this.#choicePoint(open, count, words, base))
      return instance === undefined ? END_WALK : this.#chosen(instance, open, count, words, base)
    }
    return this.#from(this.startOf(start))
  }

  /** The compiled model. */
  get transitions(): Transitions {
    return this.#transitions
  }

  /** The milestones that steps have reached: markers that actions attach to their updates, for example for coverage. */
  get milestones(): ReadonlySet<string> {
    return this.#transitions.milestones
  }

  /** Calls of the model's functions. */
  get userCalls(): number {
    return this.#search.progress().userCalls
  }

  /** The path of the last walk. */
  get lastPath(): WalkPath {
    return { start: this.#start, taken: this.#taken }
  }

  /**
   * Follows a path, skipping the steps that are disabled or change nothing.
   *
   * @param visit - called with each state and its position, unless the state violates a property or the constraint.
   * @throws a ModelError.
   */
  follow({ start, taken }: WalkPath, visit?: (point: ChoicePoint, position: number) => void): Walk {
    this.#take(taken, visit)
    return this.#from(start)
  }

  /**
   * Continues the last walk with these instances, as {@link follow} would, unless that walk violated a property.
   *
   * @throws a ModelError.
   */
  extend(taken: WalkPath["taken"]): Walk {
    this.#take(taken)
    this.#search.resume()
    return this.#run()
  }

  /** The current state of a walk that has violated no property. */
  get state(): PlainState {
    return this.#transitions.layout.plain(this.#frontier.current.words, HEADER)
  }

  /** The action instances that match a filter and are enabled in the current state. */
  enabled(isWanted: (action: string, parameters: Violation["parameters"]) => boolean): ReadonlyArray<number> {
    this.#transitions.layout.settle()
    const { words } = this.#frontier.current
    return [...this.#transitions.instances.keys()].filter((instance) => {
      const { name, parameters } = this.#transitions.instances[instance].call.callee
      return isWanted(name, parameters) && this.#transitions.outcome(instance, words, HEADER) !== DISABLED
    })
  }

  /**
   * The smallest numbers that reproduce a path, as one segment.
   *
   * @param isFrugal - whether to find the same numbers with far fewer calls of the model. Set it only in a run without
   * guided walks. Those walks depend on when the walker is replaced, and fewer calls fill its cache more slowly.
   */
  numbers({ start, taken }: WalkPath, isFrugal = false): ReadonlyArray<number> {
    const swarmSeed = smallest((number) => this.startOf(number) === start)
    this.#setRarities(swarmSeed)
    const choices: Array<number> = []
    const rivals = new Set<number>()
    this.#choose = (open, count, words, base) => {
      const instance = taken[choices.length]
      if (instance === undefined) return END_WALK
      const point = this.#choicePoint(open, count, words, base)
      choices.push(isFrugal ? this.#numberByRivals(instance, point, rivals) : this.#numberByPicks(instance, point))
      return { instance, kinds: CHANGE }
    }
    this.#from(start)
    return [swarmSeed, ...choices]
  }

  /**
   * The numbers that reproduce a walk. A deadlock needs one extra number, because it is detected only when another step
   * is attempted.
   */
  replayOf(path: WalkPath, isDeadlock: boolean, isFrugal = false): ReadonlyArray<number> {
    return [...this.numbers(path, isFrugal), ...isDeadlock ? [0] : []]
  }

  /** The smallest number for which `#pick` chooses this instance. Finding it evaluates nearly all other instances. */
  #numberByPicks(instance: number, { isEnabled, open }: ChoicePoint): number {
    // Many numbers are tried in one state, so each instance is evaluated once, and dropped if it is disabled.
    const [candidates, enabled] = [new Set(open), new Set<number>()]
    const mayTake = (one: number): boolean => {
      if (enabled.has(one) || isEnabled(one)) enabled.add(one)
      else candidates.delete(one)
      return enabled.has(one)
    }
    return smallest((number) => this.#pick(number, candidates, mayTake) === instance)
  }

  /**
   * Finds the same number as `#numberByPicks`, with fewer calls. A number is ruled out by any *rival*: an enabled
   * instance with a higher rank. A few rivals are enough to rule out most numbers.
   *
   * @param rivals - the rivals from earlier states, whose outcomes are probably memoised. New rivals are added.
   */
  #numberByRivals(instance: number, { isEnabled, open }: ChoicePoint, rivals: Set<number>): number {
    const likely = [...rivals]
    const enabled: Array<number> = []
    return smallest((number) => {
      const own = this.#rank(number, instance)
      const outranks = (one: number): boolean => this.#rank(number, one) > own
      if (enabled.some(outranks)) return false
      const wins = (one: number): boolean => outranks(one) && isEnabled(one)
      const rival = likely.find(wins) ?? open.find(wins)
      if (rival === undefined) return true
      enabled.push(rival)
      rivals.add(rival)
      return false
    })
  }

  /** Schedules these instances as the next steps, followed by a deadlock check. */
  #take(taken: WalkPath["taken"], visit?: (point: ChoicePoint, position: number) => void): void {
    let next = 0
    this.#choose = (open, count, words, base) => {
      visit?.(this.#choicePoint(open, count, words, base), this.#taken.length)
      for (; next < taken.length; next++) {
        const instance = taken[next]
        const place = open.indexOf(instance)
        if (place < 0 || place >= count) continue
        const outcome = this.#transitions.outcome(instance, words, base)
        if (outcome === DISABLED || !(this.#stutters || this.#changes(outcome, words, base))) continue
        next++
        // A path may leave a deadlocked state by a fault, but a replay from the walk's numbers stops there. So
        // `#chosen` stops there too. Otherwise shrinking could produce a path that its numbers do not reproduce.
        return this.#passesDeadlocks ? { instance, kinds: CHANGE } : this.#chosen(instance, open, count, words, base)
      }
      return { instance: -1, kinds: this.#kinds(open, count, words, base) }
    }
  }

  #choicePoint(open: Int32Array, count: number, words: Int32Array, base: number): ChoicePoint {
    this.#hashInstances()
    return {
      open: open.subarray(0, count),
      words,
      base,
      fingerprint: (words[base - HEADER + HI] >>> 11) * 2 ** 32 + (words[base - HEADER + LO] >>> 0),
      hashOf: (instance) => this.#hashes[instance],
      isEnabled: (instance) => this.#mayTake(instance, this.#stutters, words, base),
      changes: (instance) => this.#mayTake(instance, false, words, base),
      isFault: (instance) => this.#isFault(instance, words, base),
    }
  }

  #from(start: number): Walk {
    this.#search.restart(start)
    return this.#run()
  }

  #run(): Walk {
    while (!this.#search.run(Infinity));
    if (this.#search.stopped === "memory") throw new LimitReached()
    const { start, taken } = this.lastPath
    const { found } = this.#search
    const decided = found.size === 0 ? [] : this.#properties.filter(([name]) => found.has(name))
    const violations = decided.filter(([, { sought }]) => sought === "counterexample")
    // If a step property and a property of the step's target state are both violated, report the step property.
    const violated = violations.find(([name]) => (found.get(name) as Found).instance >= 0) ?? violations[0]
    const trace = (): Trace => this.#initial.path(start, taken)
    return {
      length: taken.length,
      violation: violated &&
        { property: violated[0], kind: violated[1].kind, parameters: this.decidedFor(violated[0]) },
      reached: new Set(decided.flatMap(([name, { sought }]) => sought === "example" ? [name] : [])),
      get trace() {
        return trace()
      },
    }
  }

  /** The arguments for which the last walk has decided a property. */
  decidedFor(property: string): Violation["parameters"] {
    return this.#search.found.get(property)?.parameters ?? {}
  }

  /** The number of steps after which the last walk decided a property. */
  decidedAfter(property: string): number {
    const { instance, state } = this.#search.found.get(property)!
    return instance < 0 ? state : state + 1
  }

  /** The initial state that a number chooses. */
  startOf(choice: number): number {
    const ranks = this.#initialHashes.map((hash) => mix(choice, hash))
    return ranks.indexOf(maximum(ranks))
  }

  #setRarities(seed: number): void {
    this.#slow = Math.trunc(seed / SLOW)
    this.#actionHashes.forEach((hash, action) => void (this.#rarities[action] = rarityOf(seed % SLOW, hash)))
  }

  #chosen(instance: number, open: Int32Array, count: number, words: Int32Array, base: number): Chosen {
    // Faults are optional, so a state that the walk leaves by a fault may still be a deadlock.
    const makesProgress = instance >= 0 && !(this.#checksDeadlock && this.#isFault(instance, words, base))
    return { instance, kinds: makesProgress ? CHANGE : this.#kinds(open, count, words, base) }
  }

  /**
   * A bit set of the kinds of steps that are enabled (see `kindOf`), for the deadlock check. The scan stops at the
   * first step that changes the state and is not a fault, since that step rules out a deadlock.
   */
  #kinds(open: Int32Array, count: number, words: Int32Array, base: number): number {
    let kinds = 0
    for (let index = 0; index < count && (kinds & CHANGE) === 0; index++) {
      const outcome = this.#transitions.outcome(open[index], words, base)
      if (outcome !== DISABLED) {
        kinds |= kindOf(this.#changes(outcome, words, base), this.#transitions.faults[outcome])
      }
    }
    return kinds
  }

  #isFault(instance: number, words: Int32Array, base: number): boolean {
    return this.#transitions.faults[this.#transitions.outcome(instance, words, base)]
  }

  /** The instance of highest rank that may be taken, or -1. */
  #pick(choice: number, open: Iterable<number>, mayTake: (instance: number) => boolean): number {
    this.#hashInstances()
    let best = -1
    let highest = -Infinity
    for (const instance of open) {
      // `uniform - 1` is a cheap upper bound on the rank, so instances that cannot win are skipped.
      if (uniform(choice, this.#hashes[instance]) - 1 <= highest) continue
      const rank = this.#rank(choice, instance)
      if (rank <= highest || !mayTake(instance)) continue
      best = instance
      highest = rank
    }
    return best
  }

  /**
   * The rank of an instance for the random number `choice`. The rank is a negated exponential variate, scaled by the
   * instance's rarity. So the chance of ranking highest is inversely proportional to the rarity.
   */
  #rank(choice: number, instance: number): number {
    const hash = this.#hashes[instance]
    const { action } = this.#transitions.instances[instance]
    return Math.log(uniform(choice, hash)) * this.#rarities[action] * rarityOf(this.#slow, hash)
  }

  #hashInstances(): void {
    const { instances } = this.#transitions
    for (let number = this.#hashes.length; number < instances.length; number++) {
      const { name, parameters } = instances[number].call.callee
      this.#hashes.push(hashOf(name, parameters))
    }
  }

  #mayTake(instance: number, stutters: boolean, words: Int32Array, base: number): boolean {
    const outcome = this.#transitions.outcome(instance, words, base)
    return outcome !== DISABLED && (stutters || this.#changes(outcome, words, base))
  }

  #changes(outcome: number, words: Int32Array, base: number): boolean {
    const writes = this.#transitions.outcomes[outcome]
    for (let at = 0; at < writes.length; at += 2) {
      if (this.#transitions.layout.get(words, base, writes[at]) !== writes[at + 1]) return true
    }
    return false
  }
}

/**
 * Creates a pure function from numbers to a behaviour of a model. `behaviours` of `touchstone/fast-check` is the better
 * way to fuzz; use this to replay the numbers of a report, or to supply your own.
 *
 * @param model - the model; it may be infinite.
 * @returns a function that makes a walk. The first number of each segment makes some actions rarer (in the first segment it
 *   also chooses the initial state), and each further number takes a step. The walk ends with the numbers, at the first
 *   violation, or where no step changes the state. It throws a ModelError if the model is invalid.
 * @throws a ModelError if an initial state is invalid.
 *
 * @example
 * ```ts
 * import { TwoPhase } from "touchstone/spec/tla"
 * import { walks } from "touchstone/model-check"
 *
 * const walk = walks(TwoPhase({ rms: 5 }))
 * const { length, violation } = walk([17, 4, 42])
 * length // => 2
 * violation // => undefined
 * ```
 *
 * @example With numbers that fast-check generates and shrinks.
 * ```ts
 * import { paxosRegister } from "touchstone/spec/stateright"
 * import { traceLines, walks } from "touchstone/model-check"
 * import * as fc from "fast-check"
 *
 * const model = paxosRegister({ clients: 5 })
 * const walk = walks(model)
 * const schedule = fc.noBias(fc.array(fc.nat(), { maxLength: 100, size: "max" }))
 * const holds = fc.property(schedule, (choices) => {
 *   const walked = walk(choices)
 *   if (walked.violation !== undefined) throw new Error(traceLines(model, walked.trace).join("\n"))
 * })
 * await fc.assert(holds, { numRuns: 20, seed: 1 }) // => undefined
 * ```
 *
 * @category Fuzzing
 */
export const walks = (model: AnyModel): (...segments: Segments) => Walk => {
  let walker = new Walker(model)
  return (...segments) => {
    if (walker.full) walker = new Walker(model)
    return walker.walk(segments)
  }
}
