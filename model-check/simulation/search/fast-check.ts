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
 * @throws {@link SimulationError} if it is not installed.
 */
export const loadFastCheck = (feature: string): Promise<typeof FastCheck> =>
  import("fast-check").catch((error: { readonly code?: string }) => {
    if (error.code !== "ERR_MODULE_NOT_FOUND") throw error
    throw invalid(`${feature} needs fast-check; run npm install --save-dev fast-check`)
  })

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
  unsafeNext(): number
  jump(): void
  clone(): RandomSource
  getState(): Array<number>
}

/** A generator in the style of pure-rand, whose version 7, in early releases of fast-check 4, calls `unsafeNext`. */
const randomSource = (seed: number, drawn: number): RandomSource => {
  let count = drawn
  const next = (): number => mix(mix(seed, count++), seed)
  return {
    next,
    unsafeNext: next,
    jump: () => {},
    clone: () => randomSource(seed, count),
    getState: () => [seed, count],
  }
}

/** Walks the shrink trees of arbitraries. `fc.sample` does so too, but is asynchronous in version 5. */
export const generatorOf =
  (fc: typeof FastCheck): Generate => <A>(given: ArbitraryLike<A>, seed: number, path: ReadonlyArray<number>) => {
    const arbitrary = given as FastCheck.Arbitrary<A>
    let generated = arbitrary.generate(new fc.Random(randomSource(seed, 0)), undefined)
    for (const child of path) {
      const next = Iterator.from(arbitrary.shrink(generated.value, generated.context)).drop(child).next()
      if (next.done) return []
      generated = next.value
    }
    return [generated.value]
  }
