/**
 * Novelty search (Lipovetzky and Geffner, *Width and serialization of classical planning problems*, ECAI 2012). A
 * *feature* is a hash of an abstract fact about a state or a burst. For each feature, an archive keeps the shortest
 * walk prefix that has produced it. New walks continue only from these prefixes.
 *
 * @module
 */
import { draw } from "./random.ts"

/**
 * A new walk reuses at most this many bursts of an earlier walk. Short prefixes are picked more often, because the many
 * long ones would otherwise dominate.
 */
const MAX_DEPTH = 24
/**
 * To choose where a walk continues, `pick` draws this many random features, and takes the one with the lowest
 * `usageScore`.
 */
const TOURNAMENT_SIZE = 8
/** The maximum number of saved features. */
const MAX_FEATURES = 2 ** 20

/**
 * The `round` arguments of `draw` for choosing a distance in `pick`. They start at `TOURNAMENT_SIZE`, because `pick`
 * uses the lower rounds to draw features.
 */
const ROUND = { deepest: TOURNAMENT_SIZE, bursts: TOURNAMENT_SIZE + 1 }

/** How far a position in a walk is from the start. Compare `bursts` first, which is at least 1, and then `steps`. */
interface Distance {
  readonly bursts: number
  readonly steps: number
}

/** A feature that some walk has produced. */
interface FeatureEntry<P> {
  nearest: P
  /** The number of walks that have produced the feature. */
  found: number
  /** How often this feature has been picked as the starting point of a new walk. */
  picked: number
}

/** Scores a feature for `pick`. The lowest score wins, which favours features that are rarely found or picked. */
const usageScore = ({ found, picked }: FeatureEntry<unknown>): number => (1 + picked) * Math.log(1 + found)

/**
 * Stores the positions from which later walks can continue. A *feature* is a hash of an abstract fact about a position.
 * For each feature, the archive keeps the position nearest to the initial state.
 */
export class NoveltyArchive<P extends Distance> {
  readonly #known = new Map<number, FeatureEntry<P>>()
  /**
   * Groups the features by distance: layer `i` has those that take `i + 1` bursts to reach. A feature that moves to a
   * nearer layer leaves a stale entry behind, which `pick` removes when it draws it.
   */
  readonly #layers: Array<Array<FeatureEntry<P>>> = []

  /**
   * Records that a position in a walk has these features. Each feature keeps the position that is nearest to the
   * initial state. On a tie the newer position wins, because the older one may be a dead end.
   */
  remember(position: P, features: ReadonlyArray<number>): void {
    for (const feature of features) {
      let known = this.#known.get(feature)
      const farther = position.bursts - (known?.nearest.bursts ?? Infinity)
      if (known === undefined) {
        if (this.#known.size === MAX_FEATURES) continue
        this.#known.set(feature, known = { nearest: position, found: 0, picked: 0 })
      }
      known.found++
      if ((farther || position.steps - known.nearest.steps) <= 0) known.nearest = position
      if (farther < 0) (this.#layers[position.bursts - 1] ??= []).push(known)
    }
  }

  /**
   * Picks a position from which a walk can continue. It chooses a random distance from the initial state, and then
   * holds a tournament among the features at that distance. Returns `undefined` if there is no such feature.
   */
  pick(seed: number): P | undefined {
    const deepest = Math.min(this.#layers.length, 1 + draw(seed, ROUND.deepest, MAX_DEPTH))
    const bursts = 1 + draw(seed, ROUND.bursts, deepest)
    const layer = this.#layers[bursts - 1] ?? []
    let best: FeatureEntry<P> | undefined
    for (let round = 0; round < TOURNAMENT_SIZE && layer.length > 0;) {
      const at = draw(seed, round, layer.length)
      const known = layer[at]
      if (known.nearest.bursts < bursts) {
        layer[at] = layer.at(-1) as FeatureEntry<P>
        layer.pop()
        continue
      }
      if (best === undefined || usageScore(known) < usageScore(best)) best = known
      round++
    }
    if (best !== undefined) best.picked++
    return best?.nearest
  }
}
