/**
 * Coverage-guided walks in {@link Bursts}, for systems of many replicas.
 *
 * A walk continues from the end of an earlier burst, and adds a few more bursts. Coverage is measured in *features*.
 * For each feature, the walk that reaches it in the fewest bursts is saved.
 *
 * There are two kinds of features (`counting-abstraction.ts`). A *pair* is two abstract facts that hold in one state. A
 * *change* describes how a process's state differs after a fault and its recovery.
 *
 * Changes are needed because pairs miss some recoveries. For example, a replica that restarts in the protocol's first
 * view looks as if it had never left that view.
 *
 * @module
 */
import { type Burst, Bursts } from "./burst.ts"
import { type AbstractState, changes, CountingAbstraction, newPairs } from "./counting-abstraction.ts"
import { NoveltyArchive } from "./novelty-search.ts"
import { draw } from "./random.ts"
import type { Segments } from "./rendezvous.ts"
import { perWalker, type RenewingWalker } from "./renewing-walker.ts"
import type { ChoicePoint, Scheduler } from "./scheduler.ts"
import type { Walk } from "./walk.ts"
import type { Walker } from "./walker.ts"

/** The number of bursts that a walk adds. */
const BURSTS = 4
/** One walk in this many starts from an initial state. */
const RESTART_ONE_IN = 12
/**
 * One walk in this many backs up by one burst before it continues an earlier walk. It may then find a similar state
 * that allows more progress.
 */
const BACKTRACK_ONE_IN = 3

/** The `round` argument of `draw` for each random decision. Distinct rounds make the decisions independent. */
const ROUND = { afresh: 0, changes: 1, pick: 2, back: 3 }

/** The end of a burst, and the path to it. */
interface End {
  /** The random number that selects the walk's initial state. */
  readonly start: number
  /** The hashes of all steps of the walk that contains this burst. */
  readonly path: ReadonlyArray<number>
  /** The number of steps of `path` that lead to the end of the burst. */
  readonly steps: number
  readonly bursts: number
  /** The end of the previous burst. */
  readonly former: End | undefined
}

/** A boundary between bursts: the start of a burst that this walk adds, or the end of the last one. */
interface Boundary {
  readonly steps: number
  readonly state: AbstractState
  readonly burst: Burst | undefined
}

/** Makes walks that consist of bursts. If a burst ends with new coverage, later walks can continue from its end. */
export class BurstWalker {
  readonly #walkers: RenewingWalker
  readonly #burstsOf = perWalker(({ transitions }) => new Bursts(transitions))
  readonly #abstractionOf = perWalker(({ transitions }) => new CountingAbstraction(transitions.layout))
  /**
   * The two kinds of coverage features have separate archives, and each archive starts half of the walks. Otherwise the
   * thousands of pairs of facts would crowd out the few dozen state changes that faults cause.
   */
  readonly #pairs = new NoveltyArchive<End>()
  readonly #changes = new NoveltyArchive<End>()

  constructor(walkers: RenewingWalker) {
    this.#walkers = walkers
  }

  /**
   * @param ending - creates a scheduler for the steps after the last burst.
   * @throws a ModelError.
   */
  walk(
    [seed = 0, ...choices]: ReadonlyArray<number>,
    ending?: (walker: Walker) => Scheduler,
  ): Walk & { readonly segments: Segments } {
    const walker = this.#walkers.next()
    const afterwards = ending?.(walker)
    const from = this.#pick(seed)
    const { bursts = 0, start = seed, steps = 0, path: before = [] } = from ?? {}
    const path: Array<number> = []
    const stops: Array<Boundary> = []
    let last = -1
    let isStuck = false
    const next = (point: ChoicePoint, choice: number): number | undefined => {
      const { base, hashOf, isEnabled, open, words } = point
      if (path.length < steps) return open.find((one) => hashOf(one) === before[path.length] && isEnabled(one))
      if (stops.length > BURSTS) return afterwards?.(point)
      const former = stops.at(-1)?.burst
      const following = former?.next(point, choice) ?? -1
      if (following >= 0) return following
      const isOver = stops.length === BURSTS
      const burst = isOver ? undefined : this.#burstsOf(walker).start(point, choice, last, former)
      stops.push({ steps: path.length, state: this.#abstractionOf(walker).of(words, base), burst })
      return isOver ? afterwards?.(point) : burst?.first ?? -1
    }
    const walk = walker.steered(start, (point) => {
      const choice = choices[path.length]
      const instance = choice === undefined ? undefined : next(point, choice)
      if (instance !== undefined && instance >= 0) path.push(point.hashOf(last = instance))
      isStuck = instance === -1
      return instance
    })
    let end = from
    for (const [index, stop] of stops.slice(1).entries()) {
      end = { start, path, steps: stop.steps, bursts: bursts + index + 1, former: end }
      const { burst, state } = stops[index]
      this.#pairs.remember(end, newPairs(state, stop.state))
      if (burst?.isWholeFault) this.#changes.remember(end, changes(state, stop.state))
    }
    const { lastPath } = walker
    // If the walk got stuck, append an extra choice. A replay detects a deadlock only when it attempts another step.
    const more = isStuck || path.length > walk.length ? [0] : []
    let segments: Segments | undefined
    // Compute `segments` lazily. Finding the choices that replay a walk costs more than the walk itself, and most walks
    // are discarded.
    return Object.defineProperty(walk, "segments", {
      enumerable: true,
      get: () => segments ??= [[...walker.numbers(lastPath), ...more]],
    }) as Walk & { readonly segments: Segments }
  }

  #pick(seed: number): End | undefined {
    if (draw(seed, ROUND.afresh, RESTART_ONE_IN) === 0) return undefined
    const by = draw(seed, ROUND.pick, 2 ** 32)
    const end = (draw(seed, ROUND.changes, 2) === 0 ? this.#changes.pick(by) : undefined) ?? this.#pairs.pick(by)
    return draw(seed, ROUND.back, BACKTRACK_ONE_IN) === 0 ? end?.former : end
  }
}
