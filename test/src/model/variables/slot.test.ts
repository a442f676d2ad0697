import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { range } from "../../../../src/index.ts"
import { slots } from "../../../../src/model/variables/slot.ts"

describe("a finite domain that is too large to list", () => {
  const [{ expected }] = slots({ vote: Schema.NullOr(Schema.Struct({ ballot: Schema.Literals(range(1, 20)) })) })

  it("names the invalid part of a value", () => {
    expect(expected({ ballot: 21 })).toContain("at [\"ballot\"]")
  })

  it("gives its size if the whole value is invalid", () => {
    expect(expected("none")).toBe("one of its 21 values")
  })
})
