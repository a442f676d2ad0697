/**
 * Runs a fast-check property whose failure is a result, for tests of the counterexample or of the number of runs.
 *
 * @module
 */
import * as fc from "fast-check"

/** Like `fc.assert`, but resolves with the details of the run, whether or not the property has failed. */
export const runDetails = async <Inputs>(
  property: fc.Property<Inputs>,
  parameters: fc.Parameters<Inputs> = {},
): Promise<fc.RunDetails<Inputs>> => {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<Inputs>>()
  const plugins = [...parameters.plugins ?? [], () => ({ onAllRunsComplete: resolve })]
  // The default plugin is the reporter, which throws.
  await fc.assert(property, { ...parameters, plugins, noDefaultPlugins: true })
  return promise
}
