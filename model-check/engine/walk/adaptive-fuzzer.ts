/**
 * The default fuzzer. It makes the coverage-guided walks of `fuzzer.ts`, which memoise the model's calls. While
 * memoisation does not pay, it inserts *direct* walks between them, which run on plain values (`direct-walker.ts`).
 *
 * On a bounded model, calls soon recur. Guided walks are then faster than direct ones, and find more. If terms or logs
 * grow without a bound, most steps are new, and memoising one costs about ten direct steps.
 *
 * The choice between the two kinds of walk reads no clock, so a seed always gives the same walks. It is based on the
 * number of new *outcomes* (distinct sets of writes), and not on the number of calls, which the audits increase. That
 * matters because the review of insertion orders (`check/order-review.ts`) must repeat the same walks with different
 * audits.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { isCheckedDirectly, obstacleToDirectWalks } from "./direct-walker.ts"
import { Fuzzer } from "./fuzzer.ts"
import { ProfileFuzzer, type ProfileWalk } from "./profile-fuzzer.ts"
import { draw } from "./random.ts"
import type { RenewingWalker } from "./renewing-walker.ts"
import type { WalkerOptions } from "./walker.ts"

/**
 * The tolerated number of cache misses per step, where a miss is an action result (an outcome) that was not seen
 * before. Up to this rate, a memoised, guided walk is not much slower than a direct walk on plain values.
 */
const TOLERATED_MISS_RATE = 0.35
/**
 * Every cache starts empty, so this many cache misses beyond `TOLERATED_MISS_RATE` are ignored at the start. A short
 * run therefore makes no direct (unmemoised) walks.
 */
const WARM_UP_MISSES = 300
/**
 * Each cache miss beyond `TOLERATED_MISS_RATE` adds this many steps to the budget for direct (unmemoised) walks, once
 * `WARM_UP_MISSES` are used up. Even if no call ever recurs, guided walks still get about a fifth of the time.
 */
const STEPS_PER_MISS = 200
/**
 * The share of a direct walk's depth in which faults may occur. `ProfileFuzzer` defaults to a third, but at the default
 * depth that is too short for most faults to start.
 */
const FAULTY_SHARE = 1

/** Whether direct walks can stand in for guided ones: they can run the model, and evaluate all its properties. */
export const isAdaptable = (model: AnyModel): boolean =>
  obstacleToDirectWalks(model) === undefined && isCheckedDirectly(model)

/** Makes the walks of one fuzzing run, for a model that {@link isAdaptable}. */
export class AdaptiveFuzzer {
  readonly profiles: ProfileFuzzer
  readonly #guided: Fuzzer
  readonly #walkers: RenewingWalker
  readonly #witnesses: ReadonlyArray<string>
  #guidedWalks = 0
  /**
   * The remaining budget for direct walks, in steps. Cache misses in guided walks raise it, and direct walks spend it.
   * It stays negative while memoisation pays off.
   */
  #credit = -STEPS_PER_MISS * WARM_UP_MISSES

  /** @throws a ModelError. */
  constructor(model: AnyModel, walkers: RenewingWalker, onCall?: WalkerOptions["onCall"]) {
    this.profiles = new ProfileFuzzer(model, walkers, onCall, FAULTY_SHARE)
    this.#guided = new Fuzzer(model, walkers)
    this.#walkers = walkers
    this.#witnesses = Object.keys(model.properties).filter((name) => model.properties[name].kind === "reachable")
  }

  /**
   * The walk with this index, of at most `depth` steps.
   *
   * @param isOpen - whether a property is still undecided.
   * @throws a ModelError.
   */
  walk(seed: number, index: number, depth: number, isOpen: (property: string) => boolean): ProfileWalk {
    if (this.#credit >= depth) {
      const walk = this.profiles.walk(draw(seed, index, 2 ** 32), depth, isOpen)
      this.#credit -= depth
      if (walk.length === depth || (walk.violation !== undefined && isOpen(walk.violation.property))) return walk
      // The direct walk ended early, which suggests that the model is bounded, and that memoisation will pay off. So
      // discard that walk, and make a guided walk instead. If all behaviours are shorter than `depth`, the model thus
      // loses no guided walk.
      this.#credit = 0
    }
    const { outcomes } = this.#walkers.next().transitions
    const known = outcomes.length
    // Guided walks are counted separately from direct walks, so that they get the same seeds as under the scheduler
    // `swarm`.
    const walk = this.#guided.guided(draw(seed, this.#guidedWalks++, 2 ** 32), depth)
    // A test may require witnesses for its `reachable` properties, and guided walks find rare ones sooner. So there are
    // no direct walks until all witnesses are found.
    if (!this.#witnesses.some(isOpen)) {
      this.#credit += STEPS_PER_MISS * (outcomes.length - known - TOLERATED_MISS_RATE * walk.length)
    }
    return walk
  }
}
