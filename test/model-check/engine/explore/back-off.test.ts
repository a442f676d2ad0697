import { expect, it } from "vitest"
import { BackOff } from "../../../../model-check/engine/explore/back-off.ts"

/** The number of attempts that are made out of `count`, if each has this result. */
const made = (backOff: BackOff, count: number, hasAdvanced: boolean): number =>
  Array.from({ length: count }).filter(() => !backOff.skips() && (backOff.attempted(hasAdvanced), true)).length

it("backs off after futile attempts, and recovers soon after a success", () => {
  const backOff = new BackOff()
  expect(made(backOff, 4, false)).toBe(4)
  made(backOff, 10_000, false)
  expect(made(backOff, 640, false)).toBe(10)
  made(backOff, 64, true)
  expect(made(backOff, 100, true)).toBe(100)
})
