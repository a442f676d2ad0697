/**
 * Novelty search: for each feature that walks have produced, the nearest place that has it. Walks continue only from such
 * places (Lipovetzky and Geffner, *Width and serialization of classical planning problems*, ECAI 2012).
 *
 * @module
 */
import { draw } from "./draw.ts"

/** The greatest depth, in bursts, of a picked place. Shallow ones are preferred, since deep ones far outnumber them. */
const DEEPEST = 24
/** The least used of this many random features is picked. */
const CONTENDERS = 8
/** No more things are remembered than this. */
const MOST_KNOWN = 2 ** 20

/** What is drawn from a seed, after the contenders. */
const ROUND = { deepest: CONTENDERS, bursts: CONTENDERS + 1 }

/** How far away a place is: at least one burst. Where the bursts are as many, the steps count. */
interface Distance {
  readonly bursts: number
  readonly steps: number
}

/** Something that walks have come to. */
interface Known<P> {
  nearest: P
  /** How many walks have come to it, and how many have gone on from it. */
  found: number
  picked: number
}

/** What is seldom found is picked more often. */
const wearOf = ({ found, picked }: Known<unknown>): number => (1 + picked) * Math.log(1 + found)

/** Features of one kind, each by its hash, and the nearest places `P` that have them. */
export class Novelties<P extends Distance> {
  readonly #known = new Map<number, Known<P>>()
  /** By the number of bursts that lead there, less one. What has been found nearer since is taken out when it is met. */
  readonly #layers: Array<Array<Known<P>>> = []

  /** Of two places that are as near the later one is kept: they look the same, but it may be that only one of them leads on. */
  remember(place: P, things: ReadonlyArray<number>): void {
    for (const thing of things) {
      let known = this.#known.get(thing)
      const farther = place.bursts - (known?.nearest.bursts ?? Infinity)
      if (known === undefined) {
        if (this.#known.size === MOST_KNOWN) continue
        this.#known.set(thing, known = { nearest: place, found: 0, picked: 0 })
      }
      known.found++
      if ((farther || place.steps - known.nearest.steps) <= 0) known.nearest = place
      if (farther < 0) (this.#layers[place.bursts - 1] ??= []).push(known)
    }
  }

  /** A place that a seed chooses; none if nothing is known after as many bursts as that wants. */
  pick(seed: number): P | undefined {
    const deepest = Math.min(this.#layers.length, 1 + draw(seed, ROUND.deepest, DEEPEST))
    const bursts = 1 + draw(seed, ROUND.bursts, deepest)
    const layer = this.#layers[bursts - 1] ?? []
    let best: Known<P> | undefined
    for (let round = 0; round < CONTENDERS && layer.length > 0;) {
      const at = draw(seed, round, layer.length)
      const known = layer[at] as Known<P>
      if (known.nearest.bursts < bursts) {
        layer[at] = layer.at(-1) as Known<P>
        layer.pop()
        continue
      }
      if (best === undefined || wearOf(known) < wearOf(best)) best = known
      round++
    }
    if (best !== undefined) best.picked++
    return best?.nearest
  }
}
