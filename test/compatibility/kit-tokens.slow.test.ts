import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { locks } from "../bench/hit-rate/lock.ts"
import { leaseRow } from "../model-check/conformance/subjects/locks.ts"
import { syncedCommit, syncedPaxos, syncedRaft } from "../model-check/conformance/subjects/unsynced-writes.ts"

/** A violation that 0.15.0 found, before power cuts and revived leases, with the time of each line of its schedule. */
interface Stored {
  readonly family: string
  readonly bug: string
  readonly replay: string
  readonly property: string
  readonly times: ReadonlyArray<number>
}

const families = [syncedCommit, syncedPaxos, syncedRaft, leaseRow, ...locks]
const stored = readFileSync(new URL("0.15.0/kit-tokens.jsonl", import.meta.url), "utf8").trim().split("\n")
  .map((line): Stored => JSON.parse(line))

it.each(stored)("a kit's token of 0.15.0 replays its schedule: $family %#", async ({ bug, family, ...expected }) => {
  const { check } = families.find(({ name }) => name === family)!
  const { property, replay, report } = await check(bug, { replay: expected.replay })
  const times = report.match(/^ +\d+ ms/gm)!.map((time) => parseInt(time))
  expect({ property, replay, times }).toEqual(expected)
})
