import { expect, it } from "vitest"
import { projectedStates, repaysLearning } from "../../../../model-check/engine/threads/thread-payoff.ts"

/** The samples at the start of each level. All learning precedes the first. */
const samplesOf = (widths: ReadonlyArray<number>, learning = 0, perState = 1e-6) => {
  let found = 0
  return widths.map((width, index) => {
    const expanded = found
    found += width
    return { level: index + 1, found, expanded, seconds: learning + perState * expanded }
  })
}

/** About `total` states in 40 levels. */
const bell = (total: number) =>
  Array.from({ length: 40 }, (_, level) => Math.ceil(total / 10 * Math.exp(-((level - 20) ** 2) / 32)))

const isEverRepaid = (samples: ReturnType<typeof samplesOf>, expected?: number) =>
  samples.some((_, at) => repaysLearning(samples.slice(0, at + 1), expected))

it.each([16, 20, 24])("extrapolates a bell curve from its first %i levels", (levels) => {
  const samples = samplesOf(bell(1e7))
  expect(projectedStates(samples.slice(0, levels)) / samples.at(-1)!.found).toBeCloseTo(1, 1)
})

it("extrapolates from samples that skip levels", () => {
  const samples = samplesOf(bell(1e7))
  const sparse = samples.slice(0, 20).filter(({ level }) => level % 2 === 0)
  expect(projectedStates(sparse) / samples.at(-1)!.found).toBeCloseTo(1, 0)
})

it("adds a thread to a long search, and not to a short one", () => {
  const from = (total: number) => samplesOf(bell(total)).slice(10)
  expect([1e6, 1e7].map((total) => isEverRepaid(from(total)))).toEqual([false, true])
  expect([1e6, 1e7].map((total) => isEverRepaid(from(total), total))).toEqual([false, true])
})

it("adds no thread if learning took as long as the rest of the search will", () => {
  expect(isEverRepaid(samplesOf(bell(1e7), 10), 1e7)).toBe(false)
})

it("adds a thread in spite of the forecast, once a mistake would cost little", () => {
  const narrowing = samplesOf(Array.from({ length: 12 }, (_, level) => 2 ** (24 - level)))
  expect(repaysLearning(narrowing, narrowing.at(-1)!.found)).toBe(true)
})
