import { expect, it } from "vitest"
import { nextStepsText, skippedText, summaryText } from "../../../../model-check/report/reporters/summary.ts"

const outcome = (suite: string, configuration: string, expected: any, report: object): any => ({
  ...{ suite, configuration, constants: {}, expected },
  report: { distinct: 10, generated: 20, depth: 2, seconds: 1, ...report },
})
const reportOf = (verdict: string) => ({
  verdict,
  properties: [{ name: "safe", kind: "always", verdict }, { name: "used", kind: "reachable", verdict: "holds" }],
})
const violated = { verdict: "violated", property: "safe" }
const outcomes = Array.from({ length: 18 }, (_, at) => `${at < 12 ? "lock" : "commit"}/s${at}`).flatMap((suite) => [
  outcome(suite, "small", { verdict: "holds" }, reportOf("holds")),
  outcome(suite, "large", { verdict: "holds" }, reportOf("holds")),
  outcome(suite, "sabotage-one", violated, reportOf("violated")),
  outcome(suite, "sabotage-two", violated, reportOf("violated")),
  outcome(suite, "blocked", violated, reportOf("violated")),
  outcome(suite, "five", { verdict: "holds" }, { ...reportOf("incomplete"), stopped: "max-walks", walks: 5 }),
])

it("counts an interrupted configuration apart from the unexpected ones, unless it has found a violation", () => {
  const stopped = (verdict: string) =>
    outcome("lock", verdict, { verdict: "holds" }, { ...reportOf(verdict), stopped: "interrupted" })
  expect(summaryText([outcomes[0], stopped("incomplete"), stopped("violated")]))
    .toMatch(/incomplete \(interrupted\) .*\n.* violated ✗ [^]*: 1 as expected, 1 not, 1 interrupted$/)
})

it("counts each configuration in one column, by family", () => {
  expect(summaryText(outcomes, 80).split("\n").slice(0, 4)).toEqual([
    "family   verified  limitations  bugs caught  fuzzed  states  seconds",
    "lock/          24           12           24      12     720     72.0",
    "commit/        12            6           12       6     360     36.0",
    "total          36           18           36      18   1,080    108.0",
  ])
})

it("counts a configuration as its page classifies it", () => {
  const kinds: { readonly [suite: string]: string } = { "commit/s12": "flawed", "commit/s13": "seeded" }
  const classified = outcomes.map((one) => one.configuration === "blocked" ? { ...one, kind: kinds[one.suite] } : one)
  expect(summaryText(classified)).toMatch(/limitations +flawed +bugs caught .*\n.*\ncommit\/ +12 +4 +1 +13 /)
  expect(nextStepsText(classified)).toContain("commit/s14/blocked")
  expect(summaryText(classified.filter(({ suite }) => suite === "commit/s12"))).toMatch(
    /blocked +violated \(flawed variant\)/,
  )
})

it.each([50, 80])("has a legend for each column that fits into %i columns", (width) => {
  const [table, legend] = summaryText(outcomes, width).split("\n\n").map((part) => part.split("\n"))
  expect(legend.map((line) => line.split(":")[0])).toEqual(table[0].split(/ {2,}/).slice(1))
  expect(legend.join()).not.toContain("undefined")
})

it("counts a seeded bug that is missed as unexpected only", () => {
  const missed = [...outcomes, outcome("lock/new", "sabotage-three", violated, reportOf("holds"))]
  expect(summaryText(missed)).toMatch(/\nlock\/ +1 +24 +12 +24 /)
  expect(nextStepsText(missed)).toBeUndefined()
})

it("suggests a limitation to look at after a large run", () => {
  expect(nextStepsText(outcomes)).toMatch(/check commit\/s12\/blocked\n.*explore commit\/s12\/blocked$/)
  expect(nextStepsText(outcomes.slice(0, 12))).toBeUndefined()
})

it("names a few skipped configurations, and counts many", () => {
  expect(skippedText([])).toBeUndefined()
  expect(skippedText(["a", "b"])).toContain(": a, b")
  expect(skippedText(["a", "b", "c", "d"])).toContain("skipped 4 long-running")
  expect(skippedText(["a"], { flag: "--quick", by: 2 })).toContain("--quick skipped 3")
  expect(skippedText(["a"], { flag: "--quick", by: 0 })).not.toContain("--all")
})
