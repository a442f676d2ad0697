import { expect, it } from "vitest"
import { range, react } from "../../../src/index.ts"
import { raftServer } from "../../../src/replication/index.ts"

/** The index of the first snapshot of a follower whose state has 100 kB, and which commits entries in batches. */
const firstSnapshot = (entryBytes: number, batch: number, options: object = {}): number => {
  const object = { initial: " ".repeat(100_000), apply: (state: string) => [state, null] as const }
  const limits = { snapshotEntries: 4 }
  const server = raftServer({ self: "s2", servers: ["s1", "s2"], clients: [], object, limits, ...options })
  let { state } = server.start
  for (let index = 0; index < 200 && state.snapshot.lastIncludedIndex === 0; index += batch) {
    const entries = range(index + 1, index + batch).map((sequence) => (
      { term: 1, members: null, request: { client: "c1", sequence, operation: "x".repeat(entryBytes) } }
    ))
    const previous = { prevLogIndex: index, prevLogTerm: index === 0 ? 0 : 1 }
    const message = { _tag: "AppendEntries", term: 1, ...previous, entries, leaderCommit: index + batch } as const
    const reaction = react("s2", server, state, { _tag: "Message", message }, { now: 0, from: "s1" })
    if (reaction._tag === "Next") state = reaction.state
  }
  return state.snapshot.lastIncludedIndex
}

it.each([[1, 16], [3, 18], [7, 14]])(
  "Raft compacts large entries at about four times the snapshot's size, in batches of %i",
  (batch, index) => expect(firstSnapshot(30_000, batch)).toBe(index),
)

it("Raft compacts small entries at one per KiB of the snapshot", () => {
  expect(firstSnapshot(3_000, 1)).toBe(98)
})

it("Raft only counts entries under the rules of earlier releases", () => {
  expect(firstSnapshot(30_000, 1, { profile: "legacy" })).toBe(98)
})
