/**
 * Novelty search. A *feature* is a hash of some abstract fact about a state or a burst, and a *place* is a position in
 * a walk. For each feature that walks have produced, the archive keeps the place nearest to the start that has it.
 * Walks continue only from these places (Lipovetzky and Geffner, *Width and serialization of classical planning
 * problems*, ECAI 2012).
 *
 * @module
 */
import { draw } from "./random.ts"

/**
 * A walk continues only from places at most this many bursts from the start. Nearer places are picked more often,
 * because distant ones would otherwise dominate by their number.
 */
const MAX_DEPTH = 24
/** A pick draws this many random features, and takes the least used one. */
const TOURNAMENT_SIZE = 8
/** The maximum number of saved features. */
const MAX_FEATURES = 2 ** 20

/** The rounds of `draw` for the other random choices. The tournament uses those below `TOURNAMENT_SIZE`. */
const ROUND = { deepest: TOURNAMENT_SIZE, bursts: TOURNAMENT_SIZE + 1 }

/** The distance of a place from the start, in bursts (at least one). Steps break ties. */
interface Distance {
  readonly bursts: number
  readonly steps: number
}

/** A feature that some walk has produced. */
interface FeatureEntry<P> {
  nearest: P
  /** The number of walks that have produced the feature. */
  found: number
  /** The number of walks that have continued from its nearest place. */
  picked: number
}

/** The feature with the lowest score is picked, which favours rare and little-used ones. */
const usageScore = ({ found, picked }: FeatureEntry<unknown>): number => (1 + picked) * Math.log(1 + found)

/**
 * An archive for one kind of feature. It maps the hash of each feature to the nearest place `P` that has the feature.
 */
export class NoveltyArchive<P extends Distance> {
  readonly #known = new Map<number, FeatureEntry<P>>()
  /**
   * Layer `i` lists the features whose nearest place is `i + 1` bursts from the start. A feature that has since moved
   * to a nearer layer is removed from its old layer only when `pick` draws it.
   */
  readonly #layers: Array<Array<FeatureEntry<P>>> = []

  /** Records the features of a place. On a tie the newer place wins, because the older one may be a dead end. */
  remember(place: P, features: ReadonlyArray<number>): void {
    for (const feature of features) {
      let known = this.#known.get(feature)
      const farther = place.bursts - (known?.nearest.bursts ?? Infinity)
      if (known === undefined) {
        if (this.#known.size === MAX_FEATURES) continue
        this.#known.set(feature, known = { nearest: place, found: 0, picked: 0 })
      }
      known.found++
      if ((farther || place.steps - known.nearest.steps) <= 0) known.nearest = place
      if (farther < 0) (this.#layers[place.bursts - 1] ??= []).push(known)
    }
  }

  /** Picks a place at a random distance, by tournament; `undefined` if no feature is at that distance. */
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
