import { describe, expect, it } from "vitest"
import type { Kill, KillKind } from "./kill.ts"
import { merged, type MutantResult, type Results, unreasoned } from "./results.ts"
import { rendered } from "./table.ts"

const file = "src/commit/message.ts"
const by = (how: KillKind): Kill => ({ how, by: "suite/configuration", detail: "" })
const result = (name: string, how?: KillKind): MutantResult => ({
  name,
  kind: "condition",
  ...(how !== undefined && { kill: by(how) }),
})
const results: Results = {
  [file]: {
    inputs: "hash",
    mutants: 9,
    leftOut: ["suite/large"],
    results: [
      result("a", "property"),
      result("b", "reachable"),
      result("c", "sabotage"),
      result("d", "test"),
      result("e", "error"),
      result("f", "count"),
      result("g | h"),
      result("i"),
    ],
  },
}
const reasons = { [file]: { i: { reason: "the order makes no difference", equivalent: true } } } as const

describe("results", () => {
  it("compute the mutation score over the killable mutants", () => {
    // Excluding throwing and equivalent mutants: 3 and 4 of 6.
    expect(rendered(results, reasons)).toContain(
      `| \`${file}\` | 9 | 8 | 1 | 1 | 1 | 0 | 1 | 1 | 1 | 0 | 2 | 1 | 50 % | 67 % |`,
    )
  })

  it("list the mutants that no verdict kills, with their reasons", () => {
    const text = rendered(results, reasons)
    expect(text).toContain("| `` f `` | count | suite/configuration |  |")
    expect(text).toContain("| `` g \\| h `` | **survived** |  |  |")
    expect(text).toContain("| `` i `` | **survived** |  | equivalent: the order makes no difference |")
    expect(text).not.toContain("`` a ``")
    expect(text).not.toContain("`` e ``")
    expect(text).toContain("Too large to explore, so only fuzzed: suite/large.")
  })

  it("say for which mutants a reason is missing, and which reasons are not needed", () => {
    expect(unreasoned(results, reasons)).toEqual({ missing: [`${file} f`, `${file} g | h`], superfluous: [] })
    const more = {
      [file]: { ...reasons[file], a: { reason: "" }, gone: { reason: "" } },
      "unmeasured.ts": { x: { reason: "" } },
    }
    expect(unreasoned(results, more).superfluous).toEqual([`${file} a`, `${file} gone`])
  })

  it("keep the results of files that were not rerun, and drop deleted files", () => {
    const other = "src/commit/presumed-abort.ts"
    const empty = { inputs: "", mutants: 1, leftOut: [], results: [] }
    const all = merged({ [other]: empty, [file]: empty, "gone.ts": empty }, results)
    expect(Object.entries(all)).toEqual([[file, results[file]], [other, empty]])
  })
})
