import { describe, expect, it } from "vitest"
import { defer } from "../../../src/index.ts"
import { rereadValue, type SagaStep, semanticLock } from "../../../src/service/index.ts"

const take: SagaStep<number> = {
  name: "take",
  service: "stock",
  does: (left) => left > 0 ? left - 1 : undefined,
  undoes: (left) => left + 1,
}

describe("a semantic lock", () => {
  const { clear, mark } = semanticLock(take)

  it("blocks other sagas until the saga completes or is compensated", () => {
    const marked = { value: 0, pending: "order1" }
    expect(mark.does({ value: 1, pending: null }, "order1")).toEqual(marked)
    expect(mark.does(marked, "order2")).toBe(defer)
    expect(mark.does({ value: 1, pending: "order1" }, "order1")).toEqual(marked)
    expect(mark.undoes?.(marked, "order1")).toEqual({ value: 1, pending: null })
    expect(clear.does(marked, "order1")).toEqual({ value: 0, pending: null })
  })

  it("marks nothing if the step is rejected, and has a compensation only if the step does", () => {
    expect(mark.does({ value: 0, pending: null }, "order1")).toBe(undefined)
    const { undoes: _, ...final } = take
    expect(semanticLock(final).mark.undoes).toBe(undefined)
  })
})

describe("rereadValue", () => {
  const { change, read } = rereadValue(take)

  it("applies the step only if the value is unchanged since the read", () => {
    expect(read.does({ value: 2, read: {} }, "order1")).toEqual({ value: 2, read: { order1: 2 } })
    expect(change.does({ value: 2, read: { order1: 2 } }, "order1")).toEqual({ value: 1, read: {} })
    expect(change.does({ value: 1, read: { order1: 2 } }, "order1")).toBe(undefined)
    expect(read.undoes?.({ value: 1, read: { order1: 2, order2: 1 } }, "order1")).toEqual({
      value: 1,
      read: { order2: 1 },
    })
    expect(change.undoes?.({ value: 1, read: {} }, "order1")).toEqual({ value: 2, read: {} })
  })
})
