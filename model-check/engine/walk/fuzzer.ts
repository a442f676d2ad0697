/**
 * The fuzzer: a portfolio of schedulers on one walker, since each finds bugs that the others miss.
 *
 * A walk has up to three parts. First, it may replay the start of an earlier walk, up to a state that was new at the
 * time (`novelty-search.ts`). It then continues with swarm phases (`swarm.ts`) or with bursts (`burst-walk.ts`).
 * Finally, it may have a fair suffix (`fair-suffix.ts`), which exposes deadlocks and violations of liveness.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { BurstWalker } from "./burst-walk.ts"
import { CountingAbstraction } from "./counting-abstraction.ts"
import { fairSuffix } from "./fair-suffix.ts"
import { numbersOf } from "./guided-walk.ts"
import { NoveltyArchive } from "./novelty-search.ts"
import { Random } from "./random.ts"
import { perWalker, type RenewingWalker } from "./renewing-walker.ts"
import { NO_STEP, type Scheduler } from "./scheduler.ts"
import { StepTraits } from "./step-traits.ts"
import { swarm } from "./swarm.ts"
import { isAboutProgress, type Walk } from "./walk.ts"
import type { Walker } from "./walker.ts"

/** The share of guided walks that use bursts. */
const BURSTS = 0.35
/**
 * The probability that a guided walk without bursts continues an earlier walk, instead of starting in an initial state.
 */
export const CONTINUED = 0.7
/**
 * `NoveltyArchive` measures the distance from the initial state in bursts. A swarm walk has no bursts, so this many of
 * its steps count as one burst.
 */
export const STEPS_PER_BURST = 4

/** The first steps of an earlier walk. */
interface Prefix {
  /** The random number that selects the walk's initial state. */
  readonly start: number
  /** The hashes of all steps of the earlier walk. */
  readonly path: ReadonlyArray<number>
  /** The number of steps of `path` that belong to the prefix. */
  readonly steps: number
  readonly bursts: number
}

/** Makes the walks of one fuzzing run. */
export class Fuzzer {
  readonly #walkers: RenewingWalker
  readonly #traitsOf: (walker: Walker) => StepTraits
  readonly #abstractionOf = perWalker(({ transitions }) => new CountingAbstraction(transitions.layout))
  readonly #bursts: BurstWalker
  readonly #prefixes = new NoveltyArchive<Prefix>()
  /** The share of walks that end in a fair suffix. */
  readonly #fairSuffixShare: number
  /**
   * The minimum number of steps before the fair suffix. It is 0 only for a model with liveness properties, which a
   * behaviour can violate by stuttering from the start.
   */
  readonly #minSteps: number

  constructor(model: AnyModel, walkers: RenewingWalker) {
    this.#walkers = walkers
    this.#traitsOf = perWalker(({ transitions }) => new StepTraits(model, transitions))
    this.#bursts = new BurstWalker(walkers)
    this.#fairSuffixShare = isAboutProgress(model) ? 0.5 : 0.25
    this.#minSteps = Object.values(model.properties).some(({ about }) => about === "cycles") ? 0 : 1
  }

  /**
   * A walk of at most `depth` steps that depends only on the model and the seed.
   *
   * @throws a ModelError.
   */
  independent(seed: number, depth: number): Walk {
    return this.#swarm(new Random(seed), depth, undefined, false)
  }

  /**
   * A coverage-guided walk of at most `depth` steps. It also depends on the guided walks before it.
   *
   * @throws a ModelError.
   */
  guided(seed: number, depth: number): Walk {
    const random = new Random(seed)
    if (!random.chance(BURSTS)) {
      return this.#swarm(random, depth, random.chance(CONTINUED) ? this.#prefixes.pick(random.seed()) : undefined, true)
    }
    const ending = random.chance(this.#fairSuffixShare)
      ? (walker: Walker) => fairSuffix(this.#traitsOf(walker), random)
      : undefined
    return this.#bursts.walk(numbersOf(random.seed(), 0, depth), ending)
  }

  #swarm(random: Random, depth: number, prefix: Prefix | undefined, learns: boolean): Walk {
    const walker = this.#walkers.next()
    const [traits, abstraction] = [this.#traitsOf(walker), this.#abstractionOf(walker)]
    const { path: earlier = [], start = random.seed(), steps: replayed = 0 } = prefix ?? {}
    const endsFairly = random.chance(this.#fairSuffixShare)
    // Choose how many steps the swarm scheduler adds to the replayed prefix. Prefer few, because short walks are cheap
    // and most bugs are near a new state. Also leave room for the fair suffix, if there is one.
    const room = Math.max(0, depth - replayed)
    const own = endsFairly
      ? Math.max(this.#minSteps - replayed, random.below(1 + Math.floor(room / random.oneOf([2, 4, 8]))))
      : Math.ceil(room / random.oneOf(prefix === undefined ? [1, 1, 2] : [1, 2, 4, 8]))
    const phases = swarm(traits, random)
    const ending: Scheduler = endsFairly ? fairSuffix(traits, random) : () => NO_STEP
    const path: Array<number> = []
    return walker.steered(start, (point) => {
      const { base, hashOf, isEnabled, open, words } = point
      const steps = path.length
      if (steps >= depth) return NO_STEP
      if (learns && steps > replayed && steps <= replayed + own) {
        const bursts = Math.ceil(steps / STEPS_PER_BURST)
        this.#prefixes.remember({ start, path, steps, bursts }, [abstraction.summary(words, base)])
      }
      const instance = steps < replayed
        ? open.find((one) => hashOf(one) === earlier[steps] && isEnabled(one))
        : (steps < replayed + own ? phases : ending)(point)
      if (instance !== undefined && instance !== NO_STEP) path.push(hashOf(instance))
      return instance
    })
  }
}
