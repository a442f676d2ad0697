/**
 * fast-check, an optional peer, for the kits and the searches that sample.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import { mix } from "../base/hash.ts"
import { invalid } from "../base/simulation-error.ts"
import type { ArbitraryLike, Generate } from "../scheduling/sample.ts"

/**
 * @param feature - the kit or option that needs the package.
 * @throws {@link SimulationError} if it is not installed, or is too old.
 */
export const loadFastCheck = async (feature: string): Promise<typeof FastCheck> => {
  const fc = await import("fast-check").catch((error: { readonly code?: string }) => {
    if (error.code !== "ERR_MODULE_NOT_FOUND") throw error
    throw invalid(`${feature} needs fast-check; run npm install --save-dev fast-check`)
  })
  // Only npm enforces the range of a peer.
  if (parseInt(fc.__version) < 5) {
    throw invalid(`${feature} needs fast-check 5, not ${fc.__version}; run npm install --save-dev fast-check@5`)
  }
  return fc
}

/**
 * Parameters that turn off the global configuration and plugins, which are meant for the user's own properties. Their
 * timeouts would abandon a running execution, or shorten a sample.
 */
export const withoutGlobals = (fc: typeof FastCheck): object => ({
  ...Object.fromEntries(Object.keys(fc.readConfigureGlobal()).map((key) => [key, undefined])),
  noGlobalPlugins: true,
})

interface RandomSource {
  next(): number
  jump(): void
  clone(): RandomSource
  getState(): Array<number>
}

/** A generator in the style of pure-rand, which `fc.Random` wraps. */
const randomSource = (seed: number, drawn: number): RandomSource => {
  let count = drawn
  return {
    next: () => mix(mix(seed, count++), seed),
    jump: () => {},
    clone: () => randomSource(seed, count),
    getState: () => [seed, count],
  }
}

/** Walks the shrink trees of arbitraries. `fc.sample` does so too, but is asynchronous. */
export const generatorOf =
  (fc: typeof FastCheck): Generate => <A>(given: ArbitraryLike<A>, seed: number, path: ReadonlyArray<number>) => {
    const arbitrary = given as FastCheck.Arbitrary<A>
    let generated = arbitrary.generate(new fc.Random(randomSource(seed, 0)), undefined)
    for (const child of path) {
      const next = arbitrary.shrink(generated.value, generated.context).drop(child).next()
      if (next.done) return []
      generated = next.value
    }
    return [generated.value]
  }
