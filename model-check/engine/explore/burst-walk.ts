/**
 * Guided walks in {@link Bursts}, for many processes that do the same.
 *
 * A walk goes on from where a burst of an earlier one has ended, and makes a few more. Such an end is remembered if its outline has a pair of marks that no
 * other has had after so few bursts: this is the *novelty* of Lipovetzky and Geffner, *Width and serialization of classical planning problems* (ECAI 2012). There
 * are far more ends after many bursts than after few, so it is first drawn after how many a walk goes on.
 *
 * @module
 */
import type { Model } from "../../../src/model/model.ts"
import { Bursts } from "./burst.ts"
import { draw } from "./draw.ts"
import { MARKS, Outlines } from "./outline.ts"
import { type Junction, type Segments, type Walk, Walker } from "./walk.ts"

/** So many bursts a walk makes of its own. */
const BURSTS = 4
/** It goes on after at most so many, and the fewer, the more often. */
const DEEPEST = 24
/** One walk in so many starts at the beginning. */
const AFRESH = 6
/** Where a walk goes on from is, of so many ends, the one that was picked least. */
const CONTENDERS = 4
/** No more pairs of marks are remembered than this. */
const MOST_PAIRS = 2 ** 20

/** What is drawn from the first number of a walk, after the contenders. */
const ROUND = { afresh: CONTENDERS, deepest: CONTENDERS + 1, bursts: CONTENDERS + 2 }

/** The end of a burst, and how to get there. */
interface End {
  /** The number that chooses the initial state. */
  readonly start: number
  /** The hashes of the steps of a walk, and how many of them lead here. */
  readonly way: ReadonlyArray<number>
  readonly steps: number
  readonly bursts: number
  /** How many walks have gone on from here. */
  picked: number
  /** To how many pairs of marks no way is shorter. It is forgotten when there are none. */
  pairs: number
}

/** Makes walks in bursts, and remembers where these have come to something new. */
export class BurstWalker {
  readonly #model: Model<any>
  #walker!: Walker
  #bursts!: Bursts
  #outlines!: Outlines
  /** By the number of bursts that lead there, less one. */
  readonly #ends: Array<Array<End>> = []
  readonly #nearest = new Map<number, End>()

  /** @throws a ModelError. */
  constructor(model: Model<any>) {
    this.#model = model
    this.#renew()
  }

  /** @throws a ModelError. */
  walk([seed = 0, ...choices]: ReadonlyArray<number>): Walk & { readonly segments: Segments } {
    if (this.#walker.full) this.#renew()
    const walker = this.#walker
    const from = draw(seed, ROUND.afresh, AFRESH) === 0 ? undefined : this.#pick(seed)
    const { bursts = 0, start = seed, steps = 0, way: before = [] } = from ?? {}
    const way: Array<number> = []
    /** Where its own bursts begin, and where the last one ends. */
    const stops: Array<{ readonly steps: number; readonly outline: ReadonlyArray<number> }> = []
    let isStuck = false
    const next = (junction: Junction, choice: number): number | undefined => {
      const { base, hashOf, isEnabled, open, words } = junction
      if (way.length < steps) return open.find((one) => hashOf(one) === before[way.length] && isEnabled(one))
      const following = stops.length === 0 ? -1 : this.#bursts.follow(junction, choice)
      if (following >= 0) return following
      stops.push({ steps: way.length, outline: this.#outlines.of(words, base) })
      return stops.length > BURSTS ? undefined : this.#bursts.begin(junction, choice)
    }
    const walk = walker.steered(start, (junction) => {
      const choice = choices[way.length]
      const instance = choice === undefined ? undefined : next(junction, choice)
      if (instance !== undefined && instance >= 0) way.push(junction.hashOf(instance))
      isStuck = instance === -1
      return instance
    })
    for (const [index, { outline, steps }] of stops.entries()) {
      const former = stops[index - 1]?.outline
      if (former !== undefined) {
        this.#remember({ start, way, steps, bursts: bursts + index, picked: Infinity, pairs: 0 }, outline, former)
      }
    }
    const { went } = walker
    // That nothing goes on is seen when one more step is asked for.
    const more = isStuck || way.length > walk.length ? [0] : []
    let segments: Segments | undefined
    // The numbers take longer than the walk, and most walks are of no interest.
    return Object.defineProperty(walk, "segments", {
      enumerable: true,
      get: () => segments ??= [[...walker.numbers(went), ...more]],
    }) as Walk & { readonly segments: Segments }
  }

  #renew(): void {
    this.#walker = new Walker(this.#model, {
      observe: (transitions) => {
        this.#bursts = new Bursts(transitions)
        this.#outlines = new Outlines(transitions.layout)
        return {}
      },
    })
  }

  #pick(seed: number): End | undefined {
    const deepest = Math.min(this.#ends.length, 1 + draw(seed, ROUND.deepest, DEEPEST))
    const ends = this.#ends[draw(seed, ROUND.bursts, deepest)] ?? []
    let best: End | undefined
    for (let round = 0; round < CONTENDERS && ends.length > 0;) {
      const at = draw(seed, round, ends.length)
      const end = ends[at] as End
      if (end.pairs === 0) {
        ends[at] = ends.at(-1) as End
        ends.pop()
        continue
      }
      if (best === undefined || end.picked < best.picked) best = end
      round++
    }
    if (best !== undefined) best.picked++
    return best
  }

  #remember(end: End, outline: ReadonlyArray<number>, former: ReadonlyArray<number>): void {
    for (const mark of outline.filter((one) => !former.includes(one))) {
      for (const other of outline) {
        const pair = (mark + other) % MARKS
        const known = this.#nearest.get(pair)
        const isNearer = known === undefined
          ? this.#nearest.size < MOST_PAIRS
          : (end.bursts - known.bursts || end.steps - known.steps) < 0
        if (!isNearer) continue
        // What was tried from nearly the same place counts half.
        end.picked = Math.min(end.picked, (known?.picked ?? 0) >> 1)
        if (known !== undefined) known.pairs--
        end.pairs++
        this.#nearest.set(pair, end)
      }
    }
    if (end.pairs > 0) (this.#ends[end.bursts - 1] ??= []).push(end)
  }
}
