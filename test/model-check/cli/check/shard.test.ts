import * as fc from "fast-check"
import { expect, it } from "vitest"
import { costOf, parseShard, shardOf } from "../../../../model-check/cli/check/shard.ts"
import type { Expected } from "../../../../model-check/suite-definition/expected.ts"
import { range } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"
import { touchstone } from "../../touchstone.ts"

it("parses only an index from 1 to the count", () => {
  expect(parseShard("2/3")).toEqual({ index: 2, count: 3 })
  expect(["0/3", "4/3", "1/0", "1", "1/2/3", "-1/2", "1.5/2", ""].flatMap((text) => parseShard(text) ?? [])).toEqual([])
})

const SUITES = ["a", "b", "c", "d"]
const selections = fc.array(
  fc.record({
    suite: fc.constantFrom(...SUITES),
    expected: fc.oneof<Array<fc.Arbitrary<Expected>>>(
      fc.nat(1e6).map((distinct) => ({ verdict: "holds", distinct })),
      fc.constant({ verdict: "violated", property: "safe" }),
    ),
    isLong: fc.nat(30).map((number) => number === 13),
  }),
  { maxLength: 40, size: "max" },
).map((rows) => rows.map((row, at) => ({ ...row, configuration: String(at) })))

it("partitions configurations into balanced shards, and checks a suite's coverage once or reports it as split", async () => {
  const seen = { together: 0, split: 0 }
  const whole = SUITES.map((name) => ({ name, unreachable: {}, isPart: false }))
  await fc.assert(
    fc.property(selections, fc.integer({ min: 1, max: 6 }), (planned, count) => {
      const shards = range(1, count).map((index) => shardOf({ planned, whole }, { index, count }))
      const positions = shards.flatMap((shard) => shard.planned.map((one) => planned.indexOf(one)))
      expect(positions.toSorted((one, other) => one - other)).toEqual([...planned.keys()])
      expect(shardOf({ planned: planned.toReversed(), whole }, { index: 1, count }).planned.toReversed())
        .toEqual(shards[0].planned)

      const total = (some: typeof shards[0]["planned"]) => some.reduce((sum, one) => sum + costOf(one), 0)
      const loads = shards.map((shard) => total(shard.planned))
      expect(Math.max(...loads) - Math.min(...loads))
        .toBeLessThanOrEqual(Math.max(total(planned) / count, ...planned.map(costOf)))

      for (const [at, name] of SUITES.entries()) {
        const holding = planned.filter(({ expected, suite }) => suite === name && expected.verdict === "holds")
        const judges = shards.filter((shard) => !shard.whole[at].isPart)
        expect(judges).toEqual(shards.filter((shard) => holding.every((one) => shard.planned.includes(one))))
        expect(shards.some(({ split }) => split.includes(name))).toBe(judges.length === 0)
        if (count > 1 && holding.length > 1) seen[judges.length === 0 ? "split" : "together"]++
      }
    }),
    reaching(300, { together: 50, split: 50 }, () => seen),
  )
})

const shard = (which: string, ...flags: ReadonlyArray<string>) =>
  touchstone("check", "test/model-check/fixtures/sharded.ts", "--shard", which, ...flags)

slow("reports a coverage gap in the shard that has the suite, and none for a suite that is split", async () => {
  const runs = [await shard("1/2", "--json"), await shard("2/2", "--json")]
  const checked = runs.map(({ stdout }) => stdout.trim().split("\n").map((line) => JSON.parse(line).configuration))
  expect(checked).toEqual([["down-100", "up-2", "up-3"], ["up-100"]])
  expect(runs.map(({ status }) => status)).toEqual([1, 0])
  expect(runs[0].stderr).toContain("small: down is not exercised by any configuration that holds")
  expect(runs[1].stderr).toBe(
    "touchstone: large is split over several shards, so it is not checked for parts that no configuration exercises\n",
  )
})

slow(
  "passes with an empty report if the shard has no configuration, and rejects a shard that does not exist",
  async () => {
    expect(await shard("9/9", "--reporter", "junit")).toMatchObject({
      status: 0,
      stdout: expect.stringContaining(`tests="0"`),
      stderr: "touchstone: shard 9/9 has none of the 4 selected configurations\n",
    })
    expect(await shard("3/2")).toMatchObject({ status: 2, stderr: expect.stringContaining("such as 1/4") })
  },
)
