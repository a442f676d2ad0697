import { describe, expect, it } from "vitest"
import { strongest } from "../../docs/generator/evidence.ts"
import { scopeOf } from "../../docs/generator/scope.ts"
import { suites } from "../../model-check/suites/index.ts"

const suiteOf = (name: string) => suites.find((suite) => suite.name.endsWith(name))!

describe("the evidence for a protocol", () => {
  it.each([
    ["single-decree-paxos", "undisturbed", /^2 proposers, 1 acceptor; .*no process fails$/],
    [
      "single-decree-paxos",
      "majority",
      /any number of duplicated messages; 1 crash with recovery; `sendsNacks` off$/,
    ],
    ["commit/two-phase-commit", "participant-stops-10", /10 participants; .*1 permanent crash \(only p1\)/],
    [
      "raft-cluster",
      "three-terms-crash-two-candidates",
      /^3 servers, 1 client; .*`preVote`, [^;]* off/,
    ],
  ])("says the nodes, faults and non-default options of %s/%s", (name, configuration, words) => {
    const suite = suiteOf(name)
    expect(scopeOf(suite, suite.configurations.find(({ name }) => name === configuration)!).words).toMatch(words)
  })

  it("shows the configuration with the most faults beside that with the most nodes", () => {
    const suite = suiteOf("commit/two-phase-commit")
    const [largest, faultiest] = strongest(suite, suite.configurations)
    expect(largest.nodes[1]).toBeGreaterThan(faultiest.nodes[1])
    expect(faultiest.faults).toBeGreaterThan(largest.faults)
    expect(faultiest.isFuzzed).toBe(false)
  })

  it("includes an exhaustive configuration with every default on", () => {
    const suite = suiteOf("raft-cluster")
    expect(strongest(suite, suite.configurations))
      .toContainEqual(expect.objectContaining({ isFuzzed: false, isReduced: false }))
  })
})
