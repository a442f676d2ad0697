/**
 * Random tests that generate inputs until they have reached their cases, so that they pass with any seed.
 *
 * @module
 */
import * as fc from "fast-check"
import { models, replay } from "./replay.ts"

/** How often each case has occurred so far. A condition on the whole run, such as a ratio, counts 1 while it is true. */
type Counts = { readonly [name: string]: number | boolean | undefined }

/** A test gives up after this many times the runs of the full tier, but not before `MIN_CAP` runs. */
const CAP_FACTOR = 10
const MIN_CAP = 200

/** The same count for each of several cases. */
export const sameCount = (names: Iterable<string>, count: number): { [name: string]: number } =>
  Object.fromEntries(Array.from(names, (name) => [name, count]))

/**
 * The parameters of `fc.assert` for a test that must reach some cases. It makes the runs of its tier, and continues
 * until each case has occurred often enough. At the cap it fails, and names the missing cases.
 *
 * @param runs - the number of runs in the full tier, which `models` scales.
 * @param minimums - how often each case must occur in the full tier. A smaller tier needs its share, and at least 1.
 * @param counts - returns the test's counters.
 */
export const reaching = <Inputs>(
  runs: number,
  minimums: { readonly [name: string]: number },
  counts: () => Counts,
): fc.Parameters<Inputs> => {
  const bounds = Object.entries(minimums)
  if (bounds.length === 0 || !bounds.every(([, minimum]) => minimum >= 1)) {
    throw new RangeError(`the bounds ${JSON.stringify(minimums)} cannot fail: require each case at least once`)
  }
  const planned = models(runs)
  // A replay of one input cannot reach every case.
  if (replay.path !== undefined) return { ...replay, numRuns: planned }

  const missing = (): ReadonlyArray<string> => {
    const current = counts()
    return bounds.flatMap(([name, minimum]) => {
      const [count, needed] = [
        Number(current[name] ?? 0),
        Math.max(1, Math.floor(minimum * Math.min(1, planned / runs))),
      ]
      return count >= needed ? [] : [`${name} (${count} of ${needed})`]
    })
  }

  const untilReached: fc.Plugin<Inputs> = () => {
    let [passed, hasFailed] = [0, false]
    const record = (outcome: fc.PreconditionFailure | fc.PropertyFailure | null): typeof outcome => {
      if (outcome === null) passed++
      else if (!fc.PreconditionFailure.isFailure(outcome)) hasFailed = true
      return outcome
    }
    return {
      decorateRun: (run) => (inputs, context) => {
        // This is how a plugin ends a run without failing it. After a failure, it would cut the shrinking short.
        if (!hasFailed && passed >= planned && missing().length === 0) return new fc.PreconditionFailure(true)
        const outcome = run(inputs, context)
        return outcome instanceof Promise ? outcome.then(record) : record(outcome)
      },
      onAllRunsComplete: ({ failed }) => {
        if (failed || missing().length === 0) return
        throw new Error(
          `${passed} runs with TOUCHSTONE_SEED=${replay.seed} did not reach ${missing().join(", ")}. ` +
            "Either the code no longer has these cases, or the generator must produce them more often.",
        )
      },
    }
  }
  return { ...replay, numRuns: Math.max(planned, CAP_FACTOR * runs, MIN_CAP), plugins: [untilReached] }
}
