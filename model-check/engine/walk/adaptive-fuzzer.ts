/**
 * The default fuzzer: the guided walks of `fuzzer.ts`, with direct walks between them while memoisation does not pay.
 *
 * On a bounded model, calls soon recur. Guided walks are then faster than direct ones, and find more. If terms or logs
 * grow without a bound, most steps are new, and memoising one costs about ten direct steps.
 *
 * The choice reads no clock, so a seed repeats. It counts new outcomes, not calls, so that audits do not affect it: the
 * review of insertion orders (`check/order-review.ts`) must meet the same walks again.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { isCheckedDirectly, obstacleToDirectWalks } from "./direct-walker.ts"
import { Fuzzer } from "./fuzzer.ts"
import { ProfileFuzzer, type ProfileWalk } from "./profile-fuzzer.ts"
import { draw } from "./random.ts"
import type { RenewingWalker } from "./renewing-walker.ts"
import type { WalkerOptions } from "./walk.ts"

/** The first guided walks meet an empty cache on any model, so their misses say nothing. */
const WARM_UP_WALKS = 4
/** Up to this many new outcomes per step, a guided walk is not much slower than a direct one. */
const TOLERATED_MISS_RATE = 0.35
/** Each further one earns this many direct steps. Where nothing recurs, guided walks keep about a fifth of the time. */
const STEPS_PER_MISS = 200
/** Faults may last to the end of a direct walk: a third of the default depth would be over before most have started. */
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
  /** The direct steps that have been earned and not taken. It is negative once the cache has paid for itself. */
  #credit = 0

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
      // It ran out of steps, so the model's bounds are within reach, and its calls will recur. The walk is not counted,
      // so a model whose behaviours are all shorter than the depth loses none of its guided walks.
      this.#credit = 0
    }
    const { outcomes } = this.#walkers.next().transitions
    const known = outcomes.length
    // Guided walks have their own index, so that they are those of the scheduler `swarm`.
    const walk = this.#guided.guided(draw(seed, this.#guidedWalks++, 2 ** 32), depth)
    // A test may require its witnesses, and guidance reaches rare ones sooner. So no walk is diverted until then.
    if (this.#guidedWalks > WARM_UP_WALKS && !this.#witnesses.some(isOpen)) {
      this.#credit += STEPS_PER_MISS * (outcomes.length - known - TOLERATED_MISS_RATE * walk.length)
    }
    return walk
  }
}
