/**
 * The default fuzzer, which mixes two kinds of walks. *Guided* walks use coverage and memoise the model's calls
 * (`fuzzer.ts`). *Direct* walks run on plain values (`direct-walker.ts`). The fuzzer adds direct walks while cache
 * misses are frequent.
 *
 * On a bounded model, calls soon recur. Guided walks are then faster than direct ones, and find more. If terms or logs
 * grow without a bound, most steps are new, and memoising one costs about ten direct steps.
 *
 * A seed always gives the same walks, because the fuzzer counts cache misses instead of reading a clock. Only a new
 * action result counts as a miss, so the extra calls that audits make do not affect the walks. `check/order-review.ts`
 * relies on that to repeat the same walks with different audits.
 *
 * All walks are those of `swarm` in these cases:
 *
 * - `profiles` rejects the model.
 * - The model has a liveness property, a refinement, or a property whose parameters use `each` or depend on each other.
 * - Some `reachable` property has not been reached yet.
 * - Every behaviour ends before the depth.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { isCheckedDirectly, obstacleToDirectWalks } from "./direct-walker.ts"
import { Fuzzer } from "./fuzzer.ts"
import { draw } from "./random.ts"
import type { RenewingWalker } from "./renewing-walker.ts"
import { type FuzzedWalk, SystemFuzzer } from "./system-fuzzer.ts"
import type { WalkerOptions } from "./walker.ts"

/**
 * The tolerated number of cache misses per step. A miss is an action result that was not seen before. Up to this rate,
 * memoised walks are nearly as fast as direct walks.
 */
const TOLERATED_MISS_RATE = 0.35
/**
 * The fuzzer makes no direct walk until it has seen this many cache misses beyond the tolerated rate. Early misses are
 * normal, because every cache starts empty. So a short run makes only guided walks.
 */
const WARM_UP_MISSES = 300
/**
 * Each cache miss beyond the tolerated rate earns this many steps of direct walks. Even if no call ever recurs, guided
 * walks still get about a fifth of the time.
 */
const STEPS_PER_MISS = 200
/**
 * Lets faults occur throughout a direct walk. `SystemFuzzer` normally confines them to the first third. At the default
 * depth, that third is too short for most faults to start.
 */
const FAULTY_SHARE = 1

/** Whether direct walks can run this model and evaluate all its properties, and so can replace guided walks. */
export const isAdaptable = (model: AnyModel): boolean =>
  obstacleToDirectWalks(model) === undefined && isCheckedDirectly(model)

/** Makes the walks of one fuzzing run, for a model that {@link isAdaptable}. */
export class AdaptiveFuzzer {
  readonly systemFuzzer: SystemFuzzer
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
    this.systemFuzzer = new SystemFuzzer(model, walkers, { onCall, faultyShare: FAULTY_SHARE })
    this.#guided = new Fuzzer(model, walkers)
    this.#walkers = walkers
    this.#witnesses = Object.keys(model.properties).filter((name) => model.properties[name].kind === "reachable")
  }

  /**
   * Makes walk number `index` of the run. The walk has at most `depth` steps.
   *
   * @param isOpen - whether a property is still undecided.
   * @throws a ModelError.
   */
  walk(seed: number, index: number, depth: number, isOpen: (property: string) => boolean): FuzzedWalk {
    if (this.#credit >= depth) {
      const walk = this.systemFuzzer.walk(draw(seed, index, 2 ** 32), depth, isOpen)
      this.#credit -= depth
      if (walk.length === depth || (walk.violation !== undefined && isOpen(walk.violation.property))) return walk
      // Discard the direct walk, and make a guided one instead. The direct walk ended early, so the model is probably
      // bounded, and memoisation will pay off. If all behaviours are shorter than `depth`, the run thus makes as many
      // guided walks as it would without direct walks.
      this.#credit = 0
    }
    const { outcomes } = this.#walkers.next().transitions
    const known = outcomes.length
    // Derive the seed from the count of guided walks, not from `index`. The nth guided walk then has the same seed as
    // under the `swarm` scheduler.
    const walk = this.#guided.guided(draw(seed, this.#guidedWalks++, 2 ** 32), depth)
    // Raise the budget for direct walks only once every `reachable` property has a witness. A test may require these
    // witnesses, and guided walks find rare ones sooner.
    if (!this.#witnesses.some(isOpen)) {
      this.#credit += STEPS_PER_MISS * (outcomes.length - known - TOLERATED_MISS_RATE * walk.length)
    }
    return walk
  }
}
