/**
 * The walks in rounds that follow the default's walks of a system, if those find no violation.
 *
 * They come last and are counted apart, so a seed keeps the walks and counterexamples that it has without them. Their
 * number depends on counted work instead of a clock, so a seed repeats them too.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { draw } from "./random.ts"
import type { RenewingWalker } from "./renewing-walker.ts"
import { type FuzzedWalk, SystemFuzzer } from "./system-fuzzer.ts"
import type { WalkerOptions } from "./walker.ts"

/** The rounds may add this fraction to the work of the walks before them. */
const EXTRA_SHARE = 1 / 4
/**
 * After a time limit, the rounds get this fraction of the elapsed time, as the last cycle check of liveness does. They
 * take none from within the limit: walks speed up as caches fill, so a run that lags may still finish.
 */
export const OVERTIME_SHARE = 1 / 10
/** The approximate time of a step, and of a call whose result is memoised. A call in a direct walk takes 1. */
const COST = { step: 4, memoisedCall: 10 }

/** Estimates the time that some walks have taken. */
export const workOf = (steps: number, walkers: RenewingWalker, fuzzer: SystemFuzzer | undefined): number =>
  COST.step * steps + COST.memoisedCall * walkers.userCalls + (fuzzer?.direct.userCalls ?? 0)

/** Makes the extra walks of one fuzzing run. */
export class ExtraRounds {
  readonly fuzzer: SystemFuzzer
  walks = 0
  readonly #walkers: RenewingWalker
  readonly #maxWork: number
  #steps = 0

  /** @param earlierWork - the {@link workOf} the walks before them. */
  constructor(model: AnyModel, walkers: RenewingWalker, earlierWork: number, onCall?: WalkerOptions["onCall"]) {
    this.fuzzer = new SystemFuzzer(model, walkers, { onCall, scheduler: "rounds", isLenient: true })
    this.#walkers = walkers
    this.#maxWork = this.#work + EXTRA_SHARE * earlierWork
  }

  /** Whether they have used up their share. */
  get isSpent(): boolean {
    return this.#work >= this.#maxWork
  }

  /**
   * Makes the next walk of the scheduler `rounds`. It seeks no witnesses, since a report counts those per requested walk.
   *
   * @throws a ModelError.
   */
  walk(seed: number, depth: number): FuzzedWalk {
    const walk = this.fuzzer.walk(draw(seed, this.walks++, 2 ** 32), depth, () => false)
    // An empty walk must count too, or the rounds might never end.
    this.#steps += 1 + walk.length
    return walk
  }

  get #work(): number {
    return workOf(this.#steps, this.#walkers, this.fuzzer)
  }
}
