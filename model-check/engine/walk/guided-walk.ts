/**
 * Guided walks: walks that go on from where earlier ones have come to something new.
 *
 * A walk by chance alone hardly ever finds what takes several rare steps in a row. So what each walk has seen for the first
 * time is remembered, as the numbers that lead there, and later walks start there: this is what coverage-guided fuzzers
 * (Zalewski, *american fuzzy lop*) and exploration in reinforcement learning (Ecoffet, Huizinga, Lehman, Stanley and Clune,
 * *First return, then explore*, Nature 590, 2021) have in common.
 *
 * What is new is a *place*: a state without the elements of sets and bags, such as messages on an unordered network. With these, nearly
 * every state would be new, and being new would mean nothing.
 *
 * @module
 */
import type { Asked } from "../../../src/model/errors.ts"
import type { Model } from "../../../src/model/model.ts"
import type { Layout } from "../state/layout.ts"
import type { Observer } from "../step/observer.ts"
import type { Transitions } from "../step/transitions.ts"
import { BurstWalker } from "./burst-walk.ts"
import { draw } from "./draw.ts"
import { RenewingWalker } from "./renewing-walker.ts"
import { type Segments, SLOW, type Walk, type Walker } from "./walk.ts"

/**
 * A walk, and all the numbers of it: those given, and those of the earlier walk that it went on from.
 *
 * @category Fuzzing
 */
export interface GuidedWalk extends Walk {
  /** The numbers: `walks(model)(...segments)` is the same walk. */
  readonly segments: Segments
}

/** A place, and how to get there. */
interface Known {
  readonly place: number
  readonly segments: Segments
  /** How many steps of these segments lead there. */
  readonly steps: number
  /** How many walks have gone on from here. */
  picked: number
}

/**
 * The place of a state: a number of 53 bits for the values of all variables but the elements of sets and bags. Two walkers of one model
 * agree on it.
 */
const placeOf = (layout: Layout, words: Int32Array, base: number): number => {
  const { keyBase, keyHi, keyLo, mask, shift, valueField, word } = layout
  let lo = 0
  let hi = 0
  for (const field of valueField) {
    if (field < 0) continue
    const bits = (words[base + (word[field] as number)] as number) >>> (shift[field] as number)
    const at = (keyBase[field] as number) + (bits & (mask[field] as number))
    lo ^= keyLo[at] as number
    hi ^= keyHi[at] as number
  }
  return (hi >>> 11) * 2 ** 32 + (lo >>> 0)
}

/** No more places are remembered than this. */
const MOST_KNOWN = 2 ** 16
/** One walk in so many starts at the beginning. */
const AFRESH = 8
/** Where a walk goes on from is, of so many places, the one that was picked least. */
const CONTENDERS = 6

/** The first round in which is drawn what is slow. */
const SLOWNESS = CONTENDERS + 1

/** The first steps of a walk. */
const cut = (segments: Segments, steps: number): Segments => {
  const taken: Array<ReadonlyArray<number>> = []
  let left = steps
  for (const segment of segments) {
    if (left === 0) break
    taken.push(segment.slice(0, left + 1))
    left -= Math.min(left, segment.length - 1)
  }
  return taken
}

/** The numbers of one of many walks that are chosen by a seed: for at most so many steps. */
export const numbersOf = (seed: number, walk: number, steps: number): ReadonlyArray<number> => {
  const from = draw(seed, walk, 2 ** 32)
  return Array.from({ length: steps + 1 }, (_, step) => draw(from, step, 2 ** 32))
}

/** Makes guided walks of a model, and remembers where they have come to something new. */
export class GuidedWalker {
  readonly #model: Model<any>
  readonly #slows: boolean
  readonly walkers: RenewingWalker
  /** The places to which the last walk has come, one for each step. */
  readonly #places: Array<number> = []
  readonly #known: Array<Known> = []
  /** Where among the known ones a place is. */
  readonly #positions = new Map<number, number>()

  /**
   * @param limit - the bytes that may be held.
   * @param onCall - called before each call of a function of the model.
   * @param stutters - whether steps are taken that change nothing.
   * @param slows - whether something is slow in every second walk that goes on from an earlier one.
   * @throws a ModelError.
   */
  constructor(model: Model<any>, limit = Infinity, onCall?: (asked: Asked) => void, stutters = false, slows = false) {
    this.#model = model
    this.#slows = slows
    const observe = ({ layout }: Transitions): Observer => ({
      found: (state, _from, _instance, words, base) => {
        if (state > 0) this.#places[state - 1] = placeOf(layout, words, base)
      },
    })
    this.walkers = new RenewingWalker(model, { most: limit, observe, onCall, stutters })
  }

  /** The walker that made the last walk. */
  get walker(): Walker {
    return this.walkers.current
  }

  /** @throws a ModelError. */
  walk(choices: ReadonlyArray<number>): GuidedWalk {
    const [swarmSeed = 0, ...rest] = choices
    let before: Segments = []
    if (this.#known.length > 0 && draw(swarmSeed, CONTENDERS, AFRESH) > 0) {
      const from = this.#known[this.#pick(swarmSeed, (one, other) => one.picked < other.picked)] as Known
      from.picked++
      before = cut(from.segments, from.steps)
    }
    const steps = before.reduce((steps, segment) => steps + segment.length - 1, 0)
    const isSlow = this.#slows && before.length > 0 && draw(swarmSeed, SLOWNESS, 2) === 0
    const slow = isSlow ? draw(swarmSeed, SLOWNESS + 1, 2 ** 20) * SLOW : 0
    const segments = [...before, [swarmSeed + slow, ...rest.slice(steps)]]
    const walk = this.walkers.next().walk(segments)
    const { length, violation } = walk
    const isOver = violation !== undefined && this.#model.properties[violation.property]?.about !== "ends"
    // Where a walk ends because it is long enough, or because something is wrong there, none can go on.
    const most = Math.min(rest.length - 1, isOver ? length - 1 : length)
    for (let index = 0; index < most; index++) {
      this.#remember({ place: this.#places[index] as number, segments, steps: index + 1, picked: 0 })
    }
    return Object.assign(walk, { segments })
  }

  #pick(by: number, isBetter: (one: Known, other: Known) => boolean): number {
    const known = this.#known
    let best = draw(by, 0, known.length)
    for (let round = 1; round < CONTENDERS; round++) {
      const other = draw(by, round, known.length)
      if (isBetter(known[other] as Known, known[best] as Known)) best = other
    }
    return best
  }

  #remember(found: Known): void {
    const known = this.#known
    const position = this.#positions.get(found.place)
    if (position !== undefined) {
      const { picked, steps } = known[position] as Known
      if (found.steps < steps) known[position] = { ...found, picked }
      return
    }
    let free = known.length
    if (free === MOST_KNOWN) {
      free = this.#pick(found.place, (one, other) => one.picked > other.picked)
      this.#positions.delete((known[free] as Known).place)
    }
    known[free] = found
    this.#positions.set(found.place, free)
  }
}

/**
 * Walks of a model, each of which goes on from where an earlier one has come to something new.
 *
 * @param model - the model; it may be infinite.
 * @param options - whether something `slows` down in every second walk, as a process or a connection does: single steps are rare then, whatever their action is. That finds
 *   more where many processes do the same. Or whether, instead, walks go in `bursts`: a step and all that follows from it, while the rest waits and some
 *   processes are cut off. That finds what takes whole rounds of messages among many. Neither unless given.
 * @returns a function that makes a walk. It takes no more steps than `choices` has numbers after the first, those of the
 *   earlier walk included, so the last numbers may be of no use; give it as many as a walk should have steps. Where the walk
 *   goes depends on the walks that were made before, so it is by its `segments` that it can be made again. The function throws a
 *   ModelError when the model is at fault.
 * @throws a ModelError when the initial states are.
 *
 * @example
 * ```ts
 * import { TwoPhase } from "touchstone/spec/tla"
 * import { guidedWalks, walks } from "touchstone/model-check"
 *
 * const model = TwoPhase({ rms: 5 })
 * const walk = guidedWalks(model)
 * walk([17, 4, 42]).segments // => [[17, 4, 42]]
 * const { segments, length } = walk([5, 8, 13])
 * walks(model)(...segments).length === length // => true
 * ```
 *
 * @category Fuzzing
 */
export const guidedWalks = (
  model: Model<any>,
  { bursts = false, slows = false }: { readonly bursts?: boolean; readonly slows?: boolean } = {},
): (choices: ReadonlyArray<number>) => GuidedWalk => {
  const guided = bursts
    ? new BurstWalker(new RenewingWalker(model))
    : new GuidedWalker(model, Infinity, undefined, false, slows)
  return (choices) => guided.walk(choices)
}
