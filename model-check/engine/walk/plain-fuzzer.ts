/**
 * The default fuzzer of a plain model, in which two kinds of walks take turns.
 *
 * The requested walks are guided (`fuzzer.ts`). They rank every action instance at each step, and so find a step
 * whose guard accepts few arguments. The *extra* walks are direct (`drawing-scheduler.ts`). They are much faster where
 * the combinations of arguments are many. They only propose violations: the compiled model repeats the walk, and
 * decides.
 *
 * The turns depend on counted work instead of a clock, so a seed repeats them. The guided walks are those of `swarm`,
 * unless the model has a wide action (`narrowing.ts`). The requested walks then alternate between direct walks of the
 * whole model (`scanning-scheduler.ts`) and guided walks of a sample, if direct walks can check all its properties.
 * Neither kind tries many different arguments in one state, so the extra walks then draw them uniformly.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { type DirectWalker, isCheckedDirectly } from "./direct-walker.ts"
import { DrawingScheduler } from "./drawing-scheduler.ts"
import { Fuzzer } from "./fuzzer.ts"
import type { Narrowing } from "./narrowing.ts"
import { draw } from "./random.ts"
import type { RenewingWalker } from "./renewing-walker.ts"
import { type Prefix, ScanningScheduler } from "./scanning-scheduler.ts"
import { type FuzzedWalk, replayed } from "./system-fuzzer.ts"
import type { WalkerOptions } from "./walker.ts"

/** The approximate times of the parts of walks, in microseconds. */
const COST = {
  guided: { step: 4, rankedInstance: 1 / 20, call: 10, binding: 10 },
  direct: { step: 5, scannedElement: 1 / 8, call: 1 },
}
/** The extra walks may add this fraction to the work of a whole run. */
const EXTRA_SHARE = 1 / 4
/** The extra walks get their share early, at the pace of the guided walks, but for at most this many of those. */
const HORIZON = 10_000
/** The guided walks do this much work alone. They find a shallow bug sooner, and a short run needs no other walks. */
const HEAD_START = 250_000
/** The compilation counts as at most this many bindings, since a wide action is probably never bound. */
const MAX_ADVANCE = 2 ** 17
/** The assumed work of a guided walk, until one has been made. */
const FIRST_GUESS = 200
/** Beside a sample, each requested walk pays for one extra walk of the full depth, or for up to this many short ones. */
const MAX_UNIFORM_WALKS = 8

type IsOpen = (property: string) => boolean

/** Whether a model is no system, and direct walks can draw its steps. */
export const isDrawable = ({ numbers, processes }: AnyModel): boolean => (processes ?? numbers) === undefined

/** Makes the walks of one fuzzing run, for a model that {@link isDrawable}. */
export class PlainFuzzer {
  extraWalks = 0
  readonly #narrowing: Narrowing
  readonly #walkers: RenewingWalker
  readonly #guided: Fuzzer
  readonly #horizon: number
  readonly #onCall: WalkerOptions["onCall"]
  #scheduler: DrawingScheduler | undefined
  #scanning: ScanningScheduler | undefined
  /** The model of the guided walks, once they have started. */
  #guidedModel: AnyModel | undefined
  /** Cleared if direct walks can find nothing, or the compiled model has refuted one. */
  #draws: boolean
  #made = 0
  /** The number of requested walks that the uniform walks have used up. */
  #uniformCost = 0
  /**
   * The guided work includes the compilation from the start, so the extra walks of a large model come before that.
   * `steady` is the part that recurs once the caches are warm.
   */
  readonly #work = { guided: 0, steady: 0, extra: 0 }

  /** @param requested - the number of requested walks. */
  constructor(narrowing: Narrowing, walkers: RenewingWalker, requested: number, onCall?: WalkerOptions["onCall"]) {
    const { whole } = narrowing
    this.#narrowing = narrowing
    this.#walkers = walkers
    this.#guided = new Fuzzer(whole, walkers)
    this.#horizon = Math.min(requested, HORIZON)
    this.#onCall = onCall
    this.#work.guided = COST.guided.binding * Math.min(narrowing.size, MAX_ADVANCE)
    this.#draws = this.#maySample ||
      Object.values(whole.properties).some(({ about }) => about === "states" || about === "steps")
  }

  /** The walker of the direct walks, once they have started. */
  get direct(): DirectWalker | undefined {
    return this.#scheduler?.direct
  }

  /** Whether the guided walks see only a sample of each wide action. */
  get isSampled(): boolean {
    return this.#guidedModel !== undefined && this.#guidedModel !== this.#narrowing.whole
  }

  /** Whether the next walk should be an extra one. */
  get isExtraDue(): boolean {
    if (!this.#draws) return false
    if (this.isSampled) return this.#uniformCost < this.#made - 1
    const { extra, guided, steady } = this.#work
    const hasStarted = this.#made > 0
    if (hasStarted ? guided < HEAD_START : !this.#narrowing.isLarge) return false
    const remaining = (hasStarted ? steady / this.#made : FIRST_GUESS) * Math.max(0, this.#horizon - this.#made)
    return extra < Math.min(guided, EXTRA_SHARE * (guided + remaining))
  }

  /**
   * Makes an extra walk. It seeks no witnesses, since a report counts those per requested walk.
   *
   * @throws a ModelError.
   */
  extraWalk(seed: number, depth: number, isOpen: IsOpen): FuzzedWalk {
    const before = this.#directWork
    const seeks = (property: string): boolean =>
      isOpen(property) && this.#narrowing.whole.properties[property].sought === "counterexample"
    const own = draw(~seed, this.extraWalks++, 2 ** 32)
    if (this.isSampled) {
      const walk = this.#directWalk((drawing) => this.#scanningWith(drawing).uniformWalk(own, depth), seeks)
      this.#uniformCost += Math.max(walk.length / depth, 1 / MAX_UNIFORM_WALKS)
      return walk
    }
    const walk = this.#directWalk((drawing) => drawing.walk(own, depth), seeks)
    this.#work.extra += this.#directWork - before + COST.direct.step * (1 + walk.length)
    return walk
  }

  /**
   * Makes a requested walk of at most `depth` steps.
   *
   * @throws a ModelError.
   */
  walk(seed: number, depth: number, isOpen: IsOpen): FuzzedWalk {
    this.#guidedModel ??= this.#maySample ? this.#narrowing.toSample(seed) : this.#narrowing.whole
    if (this.#made++ % 2 === 1 && this.isSampled) return this.#scanningWalk(seed, depth, isOpen)
    const walker = this.#walkers.next(this.#guidedModel)
    const { ranked, userCalls } = walker
    const { length } = walker.transitions.instances
    // The size of a model omits the bindings of dependent parameters, which are known only now.
    const bound = this.#made === 1 ? Math.min(length, this.#narrowing.size) : length
    const walk = this.#guided.guided(seed, depth)
    const { binding, call, rankedInstance, step } = COST.guided
    const steady = step * (1 + walk.length) + rankedInstance * (walker.ranked - ranked)
    this.#work.steady += steady
    this.#work.guided += steady + call * (walker.userCalls - userCalls) +
      binding * (walker.transitions.instances.length - bound)
    if (!this.isSampled || walk.violation?.kind !== "deadlockFree") return walk
    // The sample may lack the way out of this state. A direct walk confirms the deadlock, or continues.
    const { start, taken } = walker.lastPath
    const path = taken.map((instance) => walker.transitions.instances[instance].call.callee)
    return this.#scanningWalk(seed, depth, isOpen, { start, path, steps: path.length })
  }

  get #directWork(): number {
    const { call, scannedElement } = COST.direct
    return call * (this.direct?.userCalls ?? 0) + scannedElement * (this.direct?.state.scanned ?? 0)
  }

  /** Whether the model has a wide action, and direct walks can stand in for the combinations that a sample lacks. */
  get #maySample(): boolean {
    return this.#narrowing.wide.size > 0 && isCheckedDirectly(this.#narrowing.whole)
  }

  #scanningWalk(seed: number, depth: number, isOpen: IsOpen, prefix?: Prefix): FuzzedWalk {
    return this.#directWalk((drawing) => this.#scanningWith(drawing).walk(seed, depth, prefix), isOpen)
  }

  #scanningWith(drawing: DrawingScheduler): ScanningScheduler {
    return this.#scanning ??= new ScanningScheduler(this.#narrowing.whole, drawing, this.#narrowing.size)
  }

  /** Makes a direct walk, which the compiled model repeats if it appears to decide a property that is sought. */
  #directWalk(make: (drawing: DrawingScheduler) => void, seeks: IsOpen): FuzzedWalk {
    const scheduler = this.#scheduler ??= new DrawingScheduler(this.#narrowing.whole, this.#onCall)
    try {
      make(scheduler)
    } catch {
      // The compiled model throws this error again, as a ModelError with a trace, unless it finds a violation earlier
      // on the path. Only the whole model knows the number of an invalid initial state.
      this.#stopDrawing()
      return this.#confirm(scheduler, scheduler.direct.path.length === 0)
    }
    const { path, reached, violated } = scheduler.direct
    const isViolated = violated !== undefined && seeks(violated)
    if (!isViolated && !reached.values().some(seeks)) {
      return { length: path.length, reached, violation: undefined, isDirect: true }
    }
    // A narrowed model cannot decide a deadlock.
    const walk = this.#confirm(scheduler, isViolated && this.#narrowing.whole.properties[violated].about === "ends")
    const isRefuted = isViolated ? walk.violation === undefined : !walk.reached.values().some(seeks)
    if (isRefuted) this.#stopDrawing()
    return walk
  }

  #confirm({ direct: { path }, start }: DrawingScheduler, needsWhole: boolean): FuzzedWalk {
    const { isLarge, whole } = this.#narrowing
    if (needsWhole || !isLarge || this.#walkers.model === whole) {
      const walker = this.#walkers.next(whole)
      return replayed(walker, walker.seedFor(start), path)
    }
    return replayed(this.#walkers.next({ ...this.#narrowing.toSteps(path), initial: [whole.initial[start]] }), 0, path)
  }

  /** Leaves the rest of the run to guided walks of the whole model, since direct walks cannot run it faithfully. */
  #stopDrawing(): void {
    this.#draws = false
    this.#guidedModel = this.#narrowing.whole
  }
}
