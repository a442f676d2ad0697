import { describe, expect, it } from "vitest"
import { walks } from "../../model-check/engine/walk/walks.ts"
import { searchGuided, shrink } from "./guided-walks.ts"
import { MISSED, MISSED_BY_GUIDED_WALKS, SEED } from "./known-misses.ts"
import { amongFive, find, type SeededBug, seededBugs, STEPS_AMONG_FIVE } from "./runs-to-find.ts"

it("the fuzzer finds all seeded bugs but the known misses within 10,000 walks", { timeout: 1_800_000 }, async () => {
  const results = await Array.fromAsync(seededBugs(), async ({ model, name }) => ({
    name,
    found: await find(model, SEED, 10_000, false),
  }))
  const missed = results.filter(({ found }) => found === undefined).map(({ name }) => name)
  expect(missed.toSorted(), "unless the fuzzer has regressed, update MISSED in known-misses.ts").toEqual(MISSED)
  const early = results.filter(({ found }) => found !== undefined && found.runs <= 300)
  expect(early.length, "the bugs that are found within 300 walks").toBeGreaterThan(results.length * 2 / 3)
})

describe("with five replicas, guidedWalks finds", () => {
  /** These bugs need whole rounds of messages to be delivered while other messages are delayed. */
  const takesBursts = ({ name }: SeededBug): boolean =>
    name.startsWith("replication/viewstamped-replication/") || [
      "replication/primary-backup/sabotage-not-fenced",
      "replication/chain-replication/sabotage-history-without-sent",
      "replication/raft-cluster/sabotage-snapshot-without-answers",
      "replication/raft-reads/clocks-apart-read",
    ].includes(name)
  const variants = amongFive()

  it("all seeded bugs but the known misses within 3,000 walks, and replays them", { timeout: 1_800_000 }, async () => {
    const missed: Array<string> = []
    for (const bug of variants) {
      const bursts = takesBursts(bug)
      const found = await searchGuided(bug.model, 3_000, STEPS_AMONG_FIVE[Number(bursts)], SEED, bursts)
      expect(found === undefined || walks(bug.model)(...found.segments).violation !== undefined, `${bug.name}`).toBe(
        true,
      )
      if (found === undefined) missed.push(bug.name)
    }
    expect(
      missed.toSorted(),
      "unless the walks have regressed, update MISSED_BY_GUIDED_WALKS in known-misses.ts",
    ).toEqual(MISSED_BY_GUIDED_WALKS)
  })
})

describe("a walk that fails", async () => {
  const model = seededBugs().find(({ name }) => name === "tla/two-phase/sabotage-one-missing-2-rms")?.model
  if (model === undefined) throw new Error("there is no such sabotage")
  const { segments } = await searchGuided(model, 1_000, 59, 1) ?? { segments: [] }
  const { counterexample, errorInstance } = await shrink(model, segments)
  const [first, ...lines] = errorInstance instanceof Error ? errorInstance.message.split("\n") : []

  it("prints as a trace, and shrinks to a shortest one", () => {
    expect(first).toMatch(/^consistent is violated for rm1: rm\d, rm2: rm\d /)
    expect(lines[0]).toBe("0 initial state")
    expect(lines.findLast((line) => /^\d/.test(line))).toMatch(/^5 /)
  })

  it("is replayed by the numbers that it prints", () => {
    const printed = JSON.parse(/segments: (.*)\):$/.exec(String(first))?.[1] ?? "[]") as typeof segments
    expect(printed).toEqual(counterexample?.[0])
    expect(walks(model)(...printed)).toMatchObject({ length: 5, violation: { property: "consistent" } })
  })
})
