/**
 * The fuzzer for long runs of large systems: independent direct walks, each under a random fault mix, or in
 * rounds (`round-scheduler.ts`).
 *
 * A walk that finds something is replayed on the compiled model. So verdicts, traces, errors and the choices for a
 * replay always come from the compiled model, whichever scheduler made the walk.
 *
 * The scheduler `profiles` is for long runs of systems; it rejects plain models, constraints and views. Each walk
 * repeats one pattern of faults: broadcasts that miss a node, restarts just after a step, late messages, or partitions,
 * which may be one-way. Faults end within a third of the depth.
 *
 * @module
 */
import { InvalidDefinition } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { shrinkList } from "../../../src/model/values/shrink.ts"
import { type DirectStep, DirectWalker, isCheckedDirectly } from "./direct-walker.ts"
import { FaultMixScheduler, STABILIZE } from "./fault-mix-scheduler.ts"
import { randomFaultMix } from "./fault-mix.ts"
import { Random } from "./random.ts"
import { hashOf } from "./rendezvous.ts"
import type { RenewingWalker } from "./renewing-walker.ts"
import { RoundScheduler } from "./round-scheduler.ts"
import { NO_STEP } from "./scheduler.ts"
import { isAboutProgress, type Walk, type WalkPath } from "./walk.ts"
import type { Walker, WalkerOptions } from "./walker.ts"

/** By default, faults are confined to this first fraction of a walk's depth. The rest is left for recovery. */
const FAULTY_SHARE = 1 / 3
/**
 * Each walk in rounds draws the fraction of its depth that they may use, and leaves the rest to the fair suffix. Only a
 * property about progress needs a long suffix.
 */
const ROUND_SHARES = { safety: [0.9], progress: [FAULTY_SHARE, 0.9, 0.9] }
/** The total number of steps that may be spent on shrinking the part of a counterexample before its fair suffix. */
const SHRINK_EFFORT = 100_000

/** The result of a walk. */
export interface FuzzedWalk extends Pick<Walk, "length" | "reached" | "violation"> {
  /**
   * Set if the walk ran only on plain values. It found no violation and no witness that needs a trace, so it was not
   * replayed on the compiled model.
   */
  readonly isDirect?: true
}

/** The options of a {@link SystemFuzzer}. */
interface Options extends Pick<WalkerOptions, "onCall"> {
  /** Default: `profiles`. */
  readonly scheduler?: "profiles" | "rounds"
  /** The fraction of the depth to which a mix's faults are confined. */
  readonly faultyShare?: number
  /**
   * Whether only the compiled model may raise an error. Walks that the user has not requested must not reject a model
   * just because direct walks cannot run it faithfully.
   */
  readonly isLenient?: boolean
  /**
   * Whether the model needs no audit, and its witnesses no trace. Only violations are then replayed, which saves much of
   * a short run: each step is new to the compiled model, and costs ten direct steps.
   */
  readonly isTrusted?: boolean
}

/** Repeats the steps of a direct walk on the compiled model, as far as they are possible there. */
export const replayed = (walker: Walker, seed: number, path: ReadonlyArray<DirectStep>): Walk => {
  const hashes = path.map(({ name, parameters }) => hashOf(name, parameters)).values()
  return walker.steered(seed, (point) => {
    const { value: hash } = hashes.next()
    return point.open.find((instance) => point.hashOf(instance) === hash && point.isEnabled(instance)) ?? NO_STEP
  })
}

/** Makes the walks of one fuzzing run. */
export class SystemFuzzer {
  readonly direct: DirectWalker
  readonly #name: string
  readonly #checksAll: boolean
  readonly #isLenient: boolean
  readonly #isTrusted: boolean
  readonly #faultyShare: number
  readonly #roundShares: ReadonlyArray<number>
  readonly #walkers: RenewingWalker
  readonly #scheduler: FaultMixScheduler
  readonly #rounds: RoundScheduler | undefined
  /** The last walk: its settings, and its steps before the fair suffix. */
  #last: { readonly seed: number; readonly depth: number; readonly faulty: ReadonlyArray<DirectStep> } | undefined

  /** @throws a ModelError. */
  constructor(
    model: AnyModel,
    walkers: RenewingWalker,
    { faultyShare = FAULTY_SHARE, isLenient = false, isTrusted = false, onCall, scheduler }: Options = {},
  ) {
    this.direct = new DirectWalker(model, onCall)
    this.#name = model.name
    this.#checksAll = isCheckedDirectly(model)
    this.#isLenient = isLenient
    // A replay also finds a deadlock that the direct walk has left by a fault, unless the model can always stabilize.
    this.#isTrusted = isTrusted && (!isAboutProgress(model) || STABILIZE in model.actions)
    this.#faultyShare = faultyShare
    this.#roundShares = ROUND_SHARES[isAboutProgress(model) ? "progress" : "safety"]
    this.#walkers = walkers
    this.#scheduler = new FaultMixScheduler(model, this.direct)
    this.#rounds = scheduler === "rounds" ? new RoundScheduler(model, this.direct) : undefined
  }

  /**
   * A walk of at most `depth` steps that depends only on the model and the seed.
   *
   * @param isOpen - whether a property is still undecided.
   * @throws a ModelError.
   */
  walk(seed: number, depth: number, isOpen: (property: string) => boolean): FuzzedWalk {
    // The first walk is replayed, because only the compiled model audits the purity of functions.
    const isFirst = this.#last === undefined
    this.#propose(seed, depth)
    const { path, reached, violated } = this.direct
    const needsReplay = !this.#isTrusted && (isFirst || reached.values().some(isOpen))
    if (this.#checksAll && violated === undefined && !needsReplay) {
      return { length: path.length, reached, violation: undefined, isDirect: true }
    }
    return this.#confirm(seed)
  }

  /**
   * Like {@link walk}, but the compiled model always replays it, so that it has a trace.
   *
   * @throws a ModelError.
   */
  replayed(seed: number, depth: number): Walk {
    this.#propose(seed, depth)
    return this.#confirm(seed)
  }

  #propose(seed: number, depth: number): void {
    this.#last = { seed, depth, faulty: this.#run(seed, depth, () => this.#disturb(new Random(~seed), depth)) }
  }

  /** Replays the direct walk on the compiled model, and compares the two. */
  #confirm(seed: number): Walk {
    const { path, state } = this.direct
    const walker = this.#walkers.next()
    const walk = replayed(walker, seed, this.direct.path)
    if (this.#isLenient || walk.violation !== undefined) return walk
    if (walk.length === path.length && state.equals(walker.state)) return walk
    throw new InvalidDefinition({
      reason: `${this.#name} behaves differently when a walk is repeated; its functions must be pure, and must not ` +
        "depend on the identity of objects or on the order of their keys",
    })
  }

  /**
   * Shrinks the last walk, if it violates `property`. Each shorter candidate gets a new fair suffix, since the old
   * suffix is rarely still possible after an earlier step is removed.
   *
   * @returns the shorter path on the current walker, if one was found.
   * @throws a ModelError.
   */
  *shrink(property: string): Generator<void, WalkPath | undefined> {
    if (this.direct.violated !== property) return undefined
    const { depth, faulty, seed } = this.#last!
    const follow = (steps: ReadonlyArray<DirectStep>) => this.#run(seed, depth, () => this.direct.follow(steps))
    let effort = SHRINK_EFFORT
    follow(
      yield* shrinkList(faulty, (part) => {
        if (effort <= 0) return undefined
        const taken = follow(part)
        effort -= this.direct.path.length
        return this.direct.violated === property ? taken : undefined
      }),
    )
    const walker = this.#walkers.current
    return replayed(walker, seed, this.direct.path).violation?.property === property ? walker.lastPath : undefined
  }

  /** Takes the steps before the fair suffix. */
  #disturb(random: Random, depth: number): void {
    if (this.#rounds !== undefined) {
      return this.#rounds.disturb(random, Math.ceil(depth * random.oneOf(this.#roundShares)))
    }
    const length = Math.ceil(depth * this.#faultyShare * (1 + random.below(16)) / 16)
    this.#scheduler.disturb(random, randomFaultMix(random), length)
  }

  /** Makes a direct walk, and returns the steps that `disturb` took. */
  #run(seed: number, depth: number, disturb: () => void): ReadonlyArray<DirectStep> {
    try {
      this.direct.start(this.#walkers.current.startOf(seed))
      disturb()
      const faulty = [...this.direct.path]
      this.#scheduler.settle(new Random(seed), depth)
      return faulty
    } catch (error) {
      // A direct walk throws the model's raw error. Replay the walk on the compiled model, which throws that error as a
      // ModelError with a trace.
      replayed(this.#walkers.current, seed, this.direct.path)
      if (this.#isLenient) return [...this.direct.path]
      throw error
    }
  }
}
