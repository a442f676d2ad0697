/**
 * Runs a fast-check property for our own searches.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import { withoutGlobals } from "./fast-check.ts"

/**
 * Generates values until `test` returns `"failed"`, and then shrinks that value. `"stop"` ends the search or the
 * shrinking. The caller keeps the failures that it needs; the last one is the smallest.
 *
 * @param fc - the package, which is an optional peer dependency.
 * @throws what `test` or the arbitrary throws.
 */
export const runProperty = async <A>(
  fc: typeof FastCheck,
  arbitrary: FastCheck.Arbitrary<A>,
  seed: number,
  test: (value: A) => Promise<"passed" | "failed" | "stop">,
): Promise<void> => {
  let thrown: { readonly error: unknown } | undefined
  const property = fc.property(arbitrary, async (value) => {
    const outcome = await test(value).catch((error: unknown) => {
      thrown = { error }
      return "stop"
    })
    if (outcome === "stop") throw new fc.PreconditionFailure(true)
    return outcome === "passed"
  })
  // The default plugin is the reporter, which throws on a failure.
  await fc.assert(property, { ...withoutGlobals(fc), noDefaultPlugins: true, seed, numRuns: Number.MAX_SAFE_INTEGER })
  if (thrown !== undefined) throw thrown.error
}
