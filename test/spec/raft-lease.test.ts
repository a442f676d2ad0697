import { expect, it } from "vitest"
import { leaseIsExclusive } from "../../spec/replication/index.ts"
import { variables } from "../../src/index.ts"

it.each([["up", false], ["paused", false], ["stopped", true]])(
  "a later leader beside a lease holder that is %s satisfies leaseIsExclusive: %s",
  (s1, expected) => {
    const state = {
      s1: { currentTerm: 1, role: { _tag: "Leader", lease: "held" } },
      s2: { currentTerm: 2, role: { _tag: "Leader" } },
    }
    const { holds } = leaseIsExclusive(variables({ unused: [0] }) as never, ["s1", "s2"])
    const timers = { where: () => [] }
    expect(holds({ state, status: { s1, s2: "up" }, timers }, { one: "s1", other: "s2" })).toBe(expected)
  },
)
