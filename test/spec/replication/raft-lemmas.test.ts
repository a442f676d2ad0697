import { expect, it } from "vitest"
import { outcomeOf } from "../../../spec/replication/raft-lemmas/monitor.ts"
import { snapshotDuties } from "../../../spec/replication/raft-lemmas/snapshots.ts"
import { react } from "../../../src/index.ts"
import { raftServer } from "../../../src/replication/index.ts"

it("continuesTransfer lets a stale report of a chunk promote a learner that has caught up", () => {
  const object = { initial: 0, apply: (state: number) => [state, null] as const }
  const server = raftServer({ self: "s1", servers: ["s1", "s2"], members: ["s1"], changes: 1, clients: [], object })
  const context = { now: 0, from: "s2" }
  let { state } = server.start
  const take = (event) => {
    const outcome = outcomeOf<any, any>("s1", state, event, context, react("s1", server, state, event, context))
    state = outcome.after
    return outcome
  }
  take({ _tag: "Timer", timer: "election" })
  take({ _tag: "Message", message: { _tag: "Appended", term: 1, success: true, index: 1 } })
  take({ _tag: "Input", input: "addServer", args: { server: "s2" } })
  const stale = take({ _tag: "Message", message: { _tag: "ChunkReceived", term: 1, lastIncludedIndex: 1, offset: 1 } })
  expect(stale.sent).toMatchObject([{ to: "s2", entries: [{ members: ["s1", "s2"] }] }])
  expect(snapshotDuties["continuesTransfer"](stale)).toBe(true)
})
