import { afterEach, beforeEach, describe, expect, it, vi } from "vitest"
import { Paused, Slice } from "../../../model-check/engine/slice.ts"

describe("a slice", () => {
  beforeEach(() => void vi.spyOn(performance, "now").mockReturnValue(10))
  afterEach(() => void vi.restoreAllMocks())

  it("allows exactly one call if it starts past its deadline, to guarantee progress", () => {
    const slice = new Slice()
    slice.begin(5)
    slice.beforeCall()
    expect(() => slice.beforeCall()).toThrow(Paused)
    slice.begin(5)
    slice.beforeCall()
  })

  it("pauses past its deadline after enough work, even without calls", () => {
    const slice = new Slice()
    slice.begin(5)
    slice.done(1)
    expect(slice.unit).toBe(1)
    expect(() => slice.done(2 ** 30)).toThrow(Paused)
    // The unit still counts as completed.
    expect(slice.unit).toBe(2)
  })

  it("continues before its deadline, unless it is ended early", () => {
    const slice = new Slice()
    slice.begin(20)
    for (let call = 0; call < 3; call++) slice.beforeCall()
    slice.cut()
    expect(() => slice.beforeCall()).toThrow(Paused)
  })

  it("reads the clock on every eighth call after many short calls, and on every call once they slow down", () => {
    const slice = new Slice()
    const clock = vi.mocked(performance.now)
    const clockReads = (calls: number): number => {
      clock.mockClear()
      for (let call = 0; call < calls; call++) slice.beforeCall()
      return clock.mock.calls.length
    }
    slice.begin(1_000)
    expect(clockReads(50)).toBe(49)
    clockReads(50)
    expect(clockReads(80)).toBe(10)
    let now = 10
    clock.mockImplementation(() => ++now)
    clockReads(8)
    expect(clockReads(20)).toBe(20)
  })

  it("is not ended early if it has no deadline", () => {
    const slice = new Slice()
    slice.begin(Infinity)
    slice.cut()
    slice.beforeCall()
    expect(() => slice.beforeCall()).not.toThrow()
  })

  it("tracks the current unit across slices, and has none before the first", () => {
    const slice = new Slice()
    expect(slice.isCurrent(slice.unit)).toBe(false)
    slice.begin(20)
    const { unit } = slice
    expect(slice.isCurrent(unit)).toBe(true)
    slice.end()
    slice.begin(20)
    expect(slice.isCurrent(unit)).toBe(true)
    slice.done(0)
    expect(slice.isCurrent(unit)).toBe(false)
  })
})
