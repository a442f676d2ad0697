/**
 * Novelty search. A *feature* is a hash of some abstract fact about a state or a burst. For each feature that walks
 * have produced, the archive keeps the position in a walk that is nearest to the start and has that feature. Walks
 * continue only from these positions (Lipovetzky and Geffner, *Width and serialization of classical planning problems*,
 * ECAI 2012).
 *
 * @module
 */
import { draw } from "./random.ts"

/**
 * A walk may continue an earlier walk from a position that is at most this many bursts from the initial state. Nearer
 * positions are picked more often, because the many distant positions would otherwise dominate.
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
 * The `round` arguments of `draw` with which `pick` chooses a distance. The values below `TOURNAMENT_SIZE` are taken,
 * because `pick` draws its candidate features with them.
 */
const ROUND = { deepest: TOURNAMENT_SIZE, bursts: TOURNAMENT_SIZE + 1 }

/** The distance of a position from the start, in bursts (at least one). Steps break ties. */
interface Distance {
  readonly bursts: number
  readonly steps: number
}

/** A feature that some walk has produced. */
interface FeatureEntry<P> {
  nearest: P
  /** The number of walks that have produced the feature. */
  found: number
  /** How often `nearest` was picked, on behalf of this feature, as the starting point of a new walk. */
  picked: number
}

/** The feature with the lowest score is picked, which favours rare and little-used ones. */
const usageScore = ({ found, picked }: FeatureEntry<unknown>): number => (1 + picked) * Math.log(1 + found)

/**
 * Stores the positions from which later walks can continue. For each feature (a hash of an abstract fact), it keeps the
 * position `P` that has the feature and is nearest to the initial state.
 */
export class NoveltyArchive<P extends Distance> {
  readonly #known = new Map<number, FeatureEntry<P>>()
  /**
   * The features, grouped by distance. Layer `i` lists the features that walks have reached in `i + 1` bursts, and no
   * fewer. If a feature is later reached in fewer bursts, its old entry stays until `pick` draws and removes it.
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
