import { Effect, Result } from "effect"
import { describe, expect, it } from "vitest"
import {
  checking,
  evidenceFor,
  evidenceWords,
  headlineOf,
  sizeWords,
  strongest,
} from "../../docs/generator/evidence.ts"
import { violationsOf, violationsWithin } from "../../docs/generator/large-enough.ts"
import { summariesOf } from "../../docs/generator/proof-section.ts"
import { scopeOf } from "../../docs/generator/scope.ts"
import { constantsOf, modelOf } from "../../docs/generator/subject.ts"
import { check } from "../../model-check/check/check.ts"
import { suites } from "../../model-check/suites/index.ts"
import { long } from "../support/slow.ts"

const suiteOf = (name: string) => suites.find((suite) => suite.name.endsWith(name))!

describe("the evidence for a protocol", () => {
  it.each([
    ["single-decree-paxos", "undisturbed", /^2 proposers, 1 acceptor; .*no process fails$/],
    [
      "single-decree-paxos",
      "majority",
      /any number of duplicated messages; 1 crash with recovery; `sendsNacks` off; ballots per proposer: 1$/,
    ],
    ["commit/two-phase-commit", "participant-stops-10", /10 participants; .*1 permanent crash \(only p1\)/],
    [
      "raft-cluster",
      "three-terms-crash-two-candidates",
      /^3 servers, 1 client; .*`preVote`, [^;]* off; 2 candidates up to terms 3 and 1;/,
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

  it.each(["single-decree-paxos", "multi-paxos", "raft-cluster"])("of %s has a headline with crashes", (name) => {
    expect(headlineOf(suiteOf(name))?.words).toContain("crash")
  })

  it.each([
    ["single-decree-paxos", /7 acceptors.*ballots per proposer: 1$/],
    ["pessimistic-lock", /9 clients.*requests per client: 1/],
    ["commit/two-phase-commit", /decision requests per process: 1$/],
  ])("of %s has a headline with its retries and requests", (name, words) => {
    expect(headlineOf(suiteOf(name))?.words).toMatch(words)
  })

  it("has a headline that changes with every number among its constants", () => {
    const changes = suites.flatMap((suite) => {
      const { configuration, words } = headlineOf(suite) ?? {}
      if (configuration === undefined) return []
      const numbers = Object.entries(constantsOf(configuration))
        .filter((entry): entry is [string, number] => typeof entry[1] === "number")
      return numbers.flatMap(([name, value]) => {
        const other = { ...configuration, constants: { ...configuration.constants, [name]: value + 1 } }
        // A model may reject the value, as Viewstamped Replication does an even number of replicas.
        const changed = Result.getOrUndefined(Result.try(() => scopeOf(suite, other).words))
        return changed === undefined ? [] : [{ name: `${suite.name}: ${name}`, isHidden: changed === words }]
      })
    })
    expect(changes.length).toBeGreaterThan(150)
    expect(changes.filter(({ isHidden }) => isHidden).map(({ name }) => name)).toEqual([])
  })

  it("names a balancer's constants in words", () => {
    const headline = headlineOf(suiteOf("balance/round-robin"))!
    expect(sizeWords(headline)).toBe("3 backends")
    expect(headline.words).toMatch(/; backends: 3; maximum active requests: 2$/)
  })

  it("has words for each unknown of a proof, in docs/generator/proof-unknowns.ts", () => {
    const phrases = suites.flatMap(({ name }) => summariesOf(name))
      .flatMap(({ conditions }) => [...conditions.unknowns, ...conditions.fixed, ...conditions.assumptions])
    expect(phrases).toContain("any order of the candidates")
    expect(phrases.filter((phrase) => /≥|for each$|watched|excess|Claims|tracks/.test(phrase))).toEqual([])
  })

  it("includes an exhaustive configuration with every default on", () => {
    const suite = suiteOf("raft-cluster")
    expect(strongest(suite, suite.configurations))
      .toContainEqual(expect.objectContaining({ isFuzzed: false, isReduced: false }))
  })
})

describe("the evidence for a property", () => {
  const properties = suites.flatMap((suite) =>
    Array.from(
      new Set(suite.configurations.flatMap((configuration) => Object.keys(modelOf(configuration).properties))),
      (property) => ({ suite, property, name: `${suite.name}: ${property}` }),
    )
  ).filter(({ property, suite }) => checking(suite, property).length > 0)
  const violable = properties.filter(({ property, suite }) => violationsOf(suite, property).length > 0)
  const cited = (suite: string, property: string) => evidenceFor(suiteOf(suite), property).map(({ name }) => name)

  it("has a size for its badge", () => {
    expect(evidenceFor(suiteOf("single-decree-paxos"), "decides").map(sizeWords)).toEqual(["2 proposers, 1 acceptor"])
    const sizeless = properties.filter(({ property, suite }) =>
      evidenceFor(suite, property).some((one) => sizeWords(one) === "")
    )
    expect(sizeless.map(({ name }) => name)).toEqual([])
  })

  it("leaves out a configuration that is smaller than every seeded bug", () => {
    expect(checking(suiteOf("commit/two-phase-commit"), "agreement").map(({ name }) => name)).toContain("all-faults-1")
    expect(cited("commit/two-phase-commit", "agreement"))
      .toEqual(["participant-stops-10", "all-faults-2", "all-faults-4"])
    expect(cited("presumed-abort", "agreement")).not.toContain("all-faults-1")
  })

  it("compares lists item by item: one candidate cannot violate election safety", () => {
    const suite = suiteOf("raft-cluster")
    const candidates = checking(suite, "electionSafety").map((configuration) => ({
      count: (configuration.constants["terms"] as ReadonlyArray<number>).filter((term) => term > 0).length,
      isLargeEnough: violationsWithin(suite, configuration, "electionSafety").length > 0,
    }))
    expect(candidates).toContainEqual({ count: 1, isLargeEnough: false })
    expect(candidates).not.toContainEqual({ count: 1, isLargeEnough: true })
  })

  it("does not take a greater threshold for a greater size: with two permits for three clients, only one waits", () => {
    expect(cited("lock/semaphore", "notOvertaken")).toEqual(["one-of-three"])
  })

  it("has violations to compare with, for hundreds of properties", () => {
    expect(violable.length).toBeGreaterThan(350)
  })

  it("says how a configuration's schedules are restricted", () => {
    const [evidence] = evidenceFor(suiteOf("commit/two-phase-commit"), "agreement")
    expect(evidenceWords(evidence))
      .toContain("[Restricted schedules](#restricted-schedules) (fail-stop: a timer fires only if")
    const restrictions = suites.flatMap((suite) =>
      suite.configurations.filter(({ expected }) => expected.verdict === "holds")
        .flatMap((configuration) => scopeOf(suite, configuration).restrictions)
    )
    expect(restrictions).toContain("no client is paused while it holds the lock")
    expect(restrictions.filter((words) => words.includes("the model's constraint"))).toEqual([])
  })

  // This finds a constant that belongs in THRESHOLDS.
  long("is not contradicted by running the violating variant at the cited configuration's size", () => {
    const verdicts = violable.flatMap(({ name, property, suite }) =>
      evidenceFor(suite, property).filter(({ isFuzzed, states }) => !isFuzzed && states <= 300_000)
        .map(({ configuration }) => {
          const results = violationsWithin(suite, configuration, property).values().map(({ constants, model }) => {
            const sizes = Object.entries(configuration.constants)
              .filter(([, value]) => typeof value === "number" || Array.isArray(value))
            return Effect.runSync(check(model({ ...constants, ...Object.fromEntries(sizes) }), { maxStates: 1_500 }))
          })
          const verdict = results.find(({ verdict }) => verdict !== "holds")?.verdict ?? "holds"
          return { name: `${name} in ${configuration.name}`, verdict }
        })
    )
    expect(verdicts.filter(({ verdict }) => verdict === "violated").length).toBeGreaterThan(200)
    expect(verdicts.filter(({ verdict }) => verdict === "holds")).toEqual([])
  }, 900_000)
})
