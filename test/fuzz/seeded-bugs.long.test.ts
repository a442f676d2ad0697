import { describe, expect, it } from "vitest"
import { walks } from "../../model-check/engine/walk/walk.ts"
import { all, replay } from "../support/replay.ts"
import { searchGuided, shrink } from "./guided-walks.ts"
import { amongFive, find, type SeededBug, seededBugs, STEPS_AMONG_FIVE } from "./runs-to-find.ts"

describe("the fuzzer finds the seeded bug", () => {
  it("in two of three configurations within 300 walks", () => {
    const variants = seededBugs().filter((_, index) => all || index % 8 === 0)
    const found = variants.filter(({ model }) => find(model, replay.seed, 300, false) !== undefined)
    expect(found.length).toBeGreaterThan(variants.length * 2 / 3)
  })

  // Not in all: some counterexamples of the balancers need dozens of particular steps in a row.
  it("in 19 of 20 configurations within 10,000 walks", { timeout: 1_800_000 }, () => {
    const variants = seededBugs()
    const missed = variants.filter(({ model }) => find(model, replay.seed, 10_000, false) === undefined)
    expect(missed.length, `${missed.map(({ name }) => name)}`).toBeLessThan(variants.length / 20)
  })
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

  // Not all: the faults that expose a bug among three replicas may be too few among five.
  it("seven in ten seeded bugs within 3,000 walks, each of which can be replayed", { timeout: 1_800_000 }, () => {
    const missed = variants.filter((bug) => {
      const bursts = takesBursts(bug)
      const found = searchGuided(bug.model, 3_000, STEPS_AMONG_FIVE[Number(bursts)], replay.seed, bursts)
      expect(found === undefined || walks(bug.model)(...found.segments).violation !== undefined, `${bug.name}`).toBe(
        true,
      )
      return found === undefined
    })
    expect(missed.length, `${missed.map(({ name }) => name)}`).toBeLessThan(0.3 * variants.length)
  })
})

describe("a walk that fails", () => {
  const model = seededBugs().find(({ name }) => name === "tla/two-phase/sabotage-one-missing-2-rms")?.model
  if (model === undefined) throw new Error("there is no such sabotage")
  const { segments } = searchGuided(model, 1_000, 59, 1) ?? { segments: [] }
  const { counterexample, errorInstance } = shrink(model, segments)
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
