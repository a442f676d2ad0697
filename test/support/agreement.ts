/**
 * Differential testing: in every search mode, the engine must agree with the naive twin.
 *
 * @module
 */
import * as fc from "fast-check"
import { expect } from "vitest"
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../model-check/engine/explore/search-options.ts"
import type { PropertyResult, Report } from "../../model-check/engine/report.ts"
import { walks } from "../../model-check/engine/walk/walks.ts"
import type { AnyModel, ModelError } from "../../src/index.ts"
import { naivelyDecided, naivelyEnded, naiveReplay, naiveTwin, type TwinReport } from "./naive-twin.ts"

/** The random search options for one model. */
export interface Choices {
  readonly seed: number
  readonly maxDepth: number
  readonly maxStates: number
  readonly memory: number
  readonly slice: number
  /** Rotates which search mode is paired with each kind of limit. */
  readonly order: number
  readonly walks: ReadonlyArray<ReadonlyArray<number>>
}

/** An arbitrary for {@link Choices}. */
export const choices: fc.Arbitrary<Choices> = fc.record({
  seed: fc.nat(),
  maxDepth: fc.integer({ min: 1, max: 8 }),
  maxStates: fc.integer({ min: 1, max: 200 }),
  memory: fc.oneof(fc.nat(200_000), fc.nat(2_000_000)),
  slice: fc.constantFrom(0, 60_000),
  order: fc.nat(3),
  // Include short walks: stale cached data shows most easily when the next walk starts in a state with the same number.
  walks: fc.array(
    fc.oneof(...[3, 30].map((maxLength) => fc.array(fc.nat(), { minLength: 1, maxLength, size: "max" }))),
    { minLength: 3, maxLength: 10 },
  ),
})

/** Explores in time slices of `slice` milliseconds. With 0, the search yields before each call of a model function. */
const explored = (slice: number) => (model: AnyModel, options: SearchOptions): Report => {
  const search = new ExplicitSearch(model, options)
  while (!search.run(slice));
  return search.report()
}

/** The comparable fields of a report. Depth and trace lengths match the twin's only for breadth-first search. */
export const summary = (report: Report, lengths: boolean) => ({
  verdict: report.verdict,
  distinct: report.distinct,
  generated: report.generated,
  stuttering: report.stuttering,
  ...(report.outside !== undefined && { outside: report.outside }),
  ...(lengths && { depth: report.depth }),
  properties: Object.fromEntries(
    report.properties.map(({ name, trace, verdict }) => [
      name,
      { verdict, ...(lengths && trace !== undefined && { steps: trace.steps.length - 1 }) },
    ]),
  ),
})

export const twinSummary = ({ depth, properties, ...counts }: TwinReport, lengths: boolean) => ({
  ...counts,
  ...(lengths && { depth }),
  properties: Object.fromEntries(
    Object.entries(properties).map(([name, { steps, verdict }]) => [
      name,
      { verdict, ...(lengths && steps !== undefined && { steps }) },
    ]),
  ),
})

/** Asserts that every reported trace replays, and decides its property. */
export const expectReplays = (model: AnyModel, results: ReadonlyArray<PropertyResult>): void => {
  for (const { name, parameters, trace } of results) {
    if (trace !== undefined) expect(naiveReplay(model, trace, name, parameters)).toBeUndefined()
  }
}

/**
 * Asserts that a possibly partial report is sound: its verdicts match the twin's, and `holds` implies a complete
 * search.
 */
export const expectSound = (report: Report, twin: TwinReport): void => {
  const reported = Object.fromEntries(report.properties.map(({ name, verdict }) => [name, { verdict }]))
  const known = Object.fromEntries(
    Object.entries(twin.properties).map(([name, { verdict }]) => [
      name,
      { verdict: reported[name]?.verdict === "incomplete" ? "incomplete" : verdict },
    ]),
  )
  expect(reported).toEqual(known)
  expect(report.distinct).toBeLessThanOrEqual(twin.distinct)
  if (report.verdict === "holds") expect(report.distinct).toBe(twin.distinct)
  if (report.stopped === undefined) expect(report.verdict).toBe(twin.verdict)
}

/** The search modes to compare. */
const MODES: ReadonlyArray<SearchOptions> = [{}, { exact: true }, { search: "dfs" }, { search: "dfs", exact: true }]

/** The tag and variable of the model error that `run` throws, if any. */
export const errorOf = (run: () => unknown): string | undefined => {
  try {
    run()
    return undefined
  } catch (error) {
    const { _tag, variable } = error as ModelError & { readonly variable?: string }
    return variable === undefined ? _tag : `${_tag}: ${variable}`
  }
}

/**
 * Asserts that the engine and the twin agree on a model.
 *
 * @param stateLimit - models with at least this many states are skipped, since the twin is slow.
 * @returns the number of states, 0 if both reject the model, or undefined if it was skipped.
 */
export const agree = (model: AnyModel, choices: Choices, stateLimit: number): number | undefined => {
  const explore = explored(choices.slice)
  const rejections = new Set<string>()
  const twin = naiveTwin(model, { maxStates: stateLimit, onRefused: ({ message }) => rejections.add(message) })
  if (twin.distinct >= stateLimit) return undefined
  if (rejections.size > 0) {
    // The engine may encounter any of the errors first.
    for (const mode of MODES) {
      expect(rejections).toContain(errorOf(() => explore(model, { ...mode, keepGoing: true })))
    }
    return 0
  }
  const { maxDepth, maxStates, memory, order, seed } = choices

  for (const mode of MODES) {
    const isShortest = mode.search === undefined
    const whole = explore(model, { ...mode, seed, keepGoing: true })
    expect(summary(whole, isShortest)).toEqual(twinSummary(twin, isShortest))
    expect(whole.coverage.reduce((sum, { enabled }) => sum + enabled, model.initial.length)).toBe(twin.generated)
    expectReplays(model, whole.properties)
  }

  const [stopping, within, few, bounded] = [0, 1, 2, 3].map((turn) => MODES[(order + turn) % 4])
  const first = explore(model, { ...stopping, seed })
  expectSound(first, twin)
  expect(first.verdict).toBe(twin.verdict)
  expectReplays(model, first.properties)
  if (stopping?.search === undefined) {
    for (const { name, trace } of first.properties) {
      if (trace !== undefined) expect(trace.steps.length - 1).toBe(twin.properties[name]?.steps)
    }
  }

  expectSound(explore(model, { ...within, seed, keepGoing: true, memory }), twin)
  const part = explore(model, { ...few, seed, keepGoing: true, maxStates })
  expectSound(part, twin)
  // All initial states are visited, regardless of the limit.
  expect(part.distinct).toBeGreaterThanOrEqual(Math.min(maxStates, twin.distinct))
  expect(part.distinct).toBeLessThanOrEqual(Math.max(maxStates, model.initial.length))

  const shallow = explore(model, { ...bounded, seed, keepGoing: true, maxDepth })
  const isShortest = bounded?.search === undefined
  expect(summary(shallow, isShortest)).toEqual(twinSummary(naiveTwin(model, { maxDepth }), isShortest))
  expectReplays(model, shallow.properties)

  // Without properties, no violation ends a walk early.
  for (const walked of [model, { ...model, properties: {} }]) {
    const walk = walks(walked)
    for (const numbers of choices.walks) {
      const { length, reached, trace, violation } = walk(numbers)
      expect(naiveReplay(walked, trace, "")).toBe("there is no ")
      if (violation !== undefined) {
        expect(twin.properties[violation.property]).toMatchObject({ verdict: "violated" })
        expectReplays(walked, [{ ...violation, name: violation.property, verdict: "violated", trace }])
      }
      const met = naivelyDecided(walked, trace)
      // A walk need not evaluate the remaining properties in a violating state.
      expect([...met]).toEqual(expect.arrayContaining([...reached]))
      if (violation !== undefined) continue
      expect(reached).toEqual(met)
      if (length < numbers.length - 1) expect(naivelyEnded(walked, trace)).toBe(true)
    }
  }
  return twin.distinct
}
