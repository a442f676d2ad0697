/**
 * Coverage-guided walks from lists of random choices, as used by `guidedWalks`, `conforms` and the `uniform` scheduler.
 * Users store their seeds, so the choices made here must not change.
 *
 * A purely random walk rarely takes several unlikely steps in a row. So the choices that first led to something new are
 * saved, and later walks continue from there (Zalewski, *american fuzzy lop*; Ecoffet, Huizinga, Lehman, Stanley and
 * Clune, *First return, then explore*, Nature 590, 2021).
 *
 * A state counts as new only if its *cell* is new, as in the paper by Ecoffet and others. Here a cell is a state
 * without the elements of its sets and bags, such as the messages of an unordered network. If those elements counted,
 * almost every state would be new.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { knownOptions } from "../../../src/model/validation/options.ts"
import type { Layout } from "../state/layout.ts"
import type { Observer } from "../step/observer.ts"
import type { Transitions } from "../step/transitions.ts"
import { requireStatedRules } from "../unstated-rules.ts"
import { BurstWalker } from "./burst-walk.ts"
import { draw } from "./random.ts"
import { type Segments, SLOW } from "./rendezvous.ts"
import { RenewingWalker } from "./renewing-walker.ts"
import type { Walk } from "./walk.ts"
import type { Walker, WalkerOptions } from "./walker.ts"

/**
 * A walk with all its random choices, including those of the earlier walk that it continued.
 *
 * @category Fuzzing
 */
export interface GuidedWalk extends Walk {
  /** The choices that replay this walk: pass them as `walks(model)(...segments)`. */
  readonly segments: Segments
}

/**
 * A saved point from which later walks can continue: the hash of a state (see `cellOf`), and a walk that reaches it.
 */
interface CorpusEntry {
  readonly cell: number
  readonly segments: Segments
  /** The number of steps of `segments` that lead to the saved state. */
  readonly steps: number
  /** How many walks have continued from here. */
  picked: number
}

/**
 * The cell of a state: a 53-bit hash of all variables except the elements of sets and bags. It is the same for all
 * walkers of a model.
 */
const cellOf = (layout: Layout, words: Int32Array, base: number): number => {
  const { keyBase, keyHi, keyLo, mask, shift, valueField, word } = layout
  let lo = 0
  let hi = 0
  for (const field of valueField) {
    if (field < 0) continue
    const bits = words[base + word[field]] >>> shift[field]
    const at = keyBase[field] + (bits & mask[field])
    lo ^= keyLo[at]
    hi ^= keyHi[at]
  }
  return (hi >>> 11) * 2 ** 32 + (lo >>> 0)
}

/** The maximum number of saved points from which later walks can continue. */
const MAX_CORPUS = 2 ** 16
/** One walk in this many starts from an initial state. */
const RESTART_ONE_IN = 8
/**
 * A walk draws this many random entries of the corpus, and continues from the entry that has been picked least often.
 */
const TOURNAMENT_SIZE = 6

/**
 * The `round` argument of `draw` that decides whether a walk makes some action instances rare. Round `SLOWNESS + 1`
 * selects those instances.
 */
const SLOWNESS = TOURNAMENT_SIZE + 1

/** Truncates a walk's choices, so that they replay only its first `steps` steps. */
const prefixOf = (segments: Segments, steps: number): Segments => {
  const taken: Array<ReadonlyArray<number>> = []
  let left = steps
  for (const segment of segments) {
    if (left === 0) break
    taken.push(segment.slice(0, left + 1))
    left -= Math.min(left, segment.length - 1)
  }
  return taken
}

/** Generates the random choices for one walk of a run: a swarm seed, and then one choice per step. */
export const numbersOf = (seed: number, walk: number, steps: number): ReadonlyArray<number> => {
  const from = draw(seed, walk, 2 ** 32)
  return Array.from({ length: steps + 1 }, (_, step) => draw(from, step, 2 ** 32))
}

/**
 * Makes coverage-guided walks. It saves the new states that they discover, so that later walks can continue from there.
 */
export class GuidedWalker {
  readonly #model: AnyModel
  readonly #slows: boolean
  readonly walkers: RenewingWalker
  /** For each step of the last walk: the hash of the resulting state (see `cellOf`). */
  readonly #cells: Array<number> = []
  readonly #corpus: Array<CorpusEntry> = []
  /** Maps the hash of each saved state (see `cellOf`) to its index in `#corpus`. */
  readonly #positions = new Map<number, number>()

  /**
   * @param limit - the memory limit, in bytes.
   * @param onCall - called before each call of a function of the model.
   * @param stutters - whether walks take stuttering steps.
   * @param slows - whether to make some action instances rare. This applies to half of the walks that continue an
   * earlier walk.
   * @throws a ModelError.
   */
  constructor(
    model: AnyModel,
    limit = Infinity,
    { onCall, varying }: Pick<WalkerOptions, "onCall" | "varying"> = {},
    stutters = false,
    slows = false,
  ) {
    this.#model = model
    this.#slows = slows
    const observe = ({ layout }: Transitions): Observer => ({
      found: (state, _from, _instance, words, base) => {
        if (state > 0) this.#cells[state - 1] = cellOf(layout, words, base)
      },
    })
    this.walkers = new RenewingWalker(model, { memoryLimit: limit, observe, onCall, stutters, varying })
  }

  /** The walker that made the last walk. */
  get walker(): Walker {
    return this.walkers.current
  }

  /** @throws a ModelError. */
  walk(choices: ReadonlyArray<number>): GuidedWalk {
    const [swarmSeed = 0, ...rest] = choices
    let before: Segments = []
    if (this.#corpus.length > 0 && draw(swarmSeed, TOURNAMENT_SIZE, RESTART_ONE_IN) > 0) {
      const from = this.#corpus[this.#pick(swarmSeed, (one, other) => one.picked < other.picked)]
      from.picked++
      before = prefixOf(from.segments, from.steps)
    }
    const steps = before.reduce((steps, segment) => steps + segment.length - 1, 0)
    const isSlow = this.#slows && before.length > 0 && draw(swarmSeed, SLOWNESS, 2) === 0
    const slow = isSlow ? draw(swarmSeed, SLOWNESS + 1, 2 ** 20) * SLOW : 0
    const segments = [...before, [swarmSeed + slow, ...rest.slice(steps)]]
    const walk = this.walkers.next().walk(segments)
    const { length, violation } = walk
    const isOver = violation !== undefined && this.#model.properties[violation.property]?.about !== "ends"
    // A state at the length limit or at a violation is not saved, because no walk can continue from it.
    const savable = Math.min(rest.length - 1, isOver ? length - 1 : length)
    for (let index = 0; index < savable; index++) {
      this.#remember({ cell: this.#cells[index], segments, steps: index + 1, picked: 0 })
    }
    return Object.assign(walk, { segments })
  }

  #pick(by: number, isBetter: (one: CorpusEntry, other: CorpusEntry) => boolean): number {
    const corpus = this.#corpus
    let best = draw(by, 0, corpus.length)
    for (let round = 1; round < TOURNAMENT_SIZE; round++) {
      const other = draw(by, round, corpus.length)
      if (isBetter(corpus[other], corpus[best])) best = other
    }
    return best
  }

  #remember(found: CorpusEntry): void {
    const corpus = this.#corpus
    const position = this.#positions.get(found.cell)
    if (position !== undefined) {
      const { picked, steps } = corpus[position]
      if (found.steps < steps) corpus[position] = { ...found, picked }
      return
    }
    let free = corpus.length
    if (free === MAX_CORPUS) {
      free = this.#pick(found.cell, (one, other) => one.picked > other.picked)
      this.#positions.delete(corpus[free].cell)
    }
    corpus[free] = found
    this.#positions.set(found.cell, free)
  }
}

/**
 * Creates a function that makes coverage-guided walks. A walk may continue from a new state that an earlier walk found.
 *
 * @param model - the model; it may be infinite.
 * @param options - `slows` makes individual steps rare, like a slow process or connection. It affects half of the walks
 * that continue an earlier one. `bursts` instead runs a step and all its consequences while other messages wait. Both
 * help with many replicas, and are off by default.
 * @returns a function that makes a walk from `choices`: a swarm seed, and then one integer per step. That also limits
 *   the walk's length, including the steps that it replays. A walk depends on earlier walks, so use its `segments` to
 *   reproduce it. The function throws a ModelError if the model is invalid.
 * @throws a ModelError if an initial state is invalid, or if a shipped protocol needs its rules stated, as for `check`.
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
  model: AnyModel,
  options: { readonly bursts?: boolean; readonly slows?: boolean } = {},
): (choices: ReadonlyArray<number>) => GuidedWalk => {
  const { bursts = false, slows = false } = knownOptions("guidedWalks", options, ["bursts", "slows"])
  requireStatedRules(model)
  const guided = bursts
    ? new BurstWalker(new RenewingWalker(model))
    : new GuidedWalker(model, Infinity, undefined, false, slows)
  return (choices) => guided.walk(choices)
}
