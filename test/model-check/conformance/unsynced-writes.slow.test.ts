import { describe, expect, expectTypeOf, it } from "vitest"
import {
  type AtomicCommitSubject,
  type BufferedDisk,
  checkAtomicCommit,
  checkConsensus,
  type ConsensusSubject,
  type NodeKitOptions,
  type ReplicatedStoreSubject,
} from "../../../model-check/conformance/index.ts"
import type { Disk, NodeContext } from "../../../model-check/simulation/index.ts"
import { all } from "../../support/replay.ts"
import { synod } from "./subjects/consensus.ts"
import { groupCommit, syncedCommit, syncedPaxos, syncedRaft, syncing } from "./subjects/unsynced-writes.ts"

const sleep = (milliseconds: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, milliseconds))

describe.each([
  { ...syncedCommit, bug: "decides before the sync", lost: /log = \{ t\d: 'committed'/ },
  { ...syncedPaxos, bug: "votes before the sync", lost: /vote = \[ \d+, 'v\d+' \]/ },
  { ...syncedRaft, bug: "acknowledges entries before the sync", lost: /state = \{ term/ },
])("$name", ({ bug: plain, bugs, check, lost, name }) => {
  it("passes, although crashes lose writes", async () => {
    const { assumptions, report } = await check(undefined, { effort: all ? 3 : 0.03 })
    expect(report).toMatch(/^\w+ passed[^]*faults:.* [\d,]+ loss of unsynced writes/)
    expect(assumptions).toContainEqual(expect.stringContaining("loses only the latest unsynced writes"))
  })

  // Shrinking a run of Raft takes many seconds, so only the nightly run does it.
  const tried = all || !name.startsWith("Raft") ? [plain] : []
  it.each(tried)("is violated if it %s, shows the lost write, and replays", async (bug) => {
    const { property, replay, report } = await check(bug)
    expect(property).toBe(bugs[bug])
    const crashes = report.match(/FAULT \w+ crashes \(loses \d+ unsynced writes?: .*unsynced-writes.ts:\d+/g)
    expect(crashes).toContainEqual(expect.stringMatching(lost))
    expect((await check(bug, { replay: replay! })).report).toBe(report)
  })
})

it("Paxos passes if it prepares before its ballot is synced, since only its second phase must wait", async () => {
  const node: ConsensusSubject<any, BufferedDisk>["node"] = (context) => synod()(syncing(context, "1a"))
  expect((await checkConsensus({ node }, { effort: all ? 3 : 0.03 })).report).toMatch(/^\w+ passed/)
})

describe("a crash", () => {
  /** The keys that a node finds after a crash, if it has run `work` before. */
  const survivors = async (work: (disk: BufferedDisk) => unknown, options?: NodeKitOptions) => {
    const found = new Set<string>()
    const { verdict } = await checkConsensus(
      {
        node({ disk, peers }) {
          if (disk.get("has started")) found.add(["a", "b", "c"].filter((key) => disk.get(key)).join(""))
          else {
            disk.set("has started", true)
            void work(disk)
          }
          return { ping: () => "v1", propose: () => peers[0].ping().catch(() => "v1") }
        },
      },
      { effort: 0.004, atomicWrites: true, ...options },
    )
    expect(verdict).not.toBe("violated")
    return [...found].toSorted()
  }
  const write = (disk: BufferedDisk, keys: string): void => [...keys].forEach((key) => disk.write(key, true))

  it("loses any number of the latest unsynced writes, and no earlier one alone", async () => {
    expect(await survivors((disk) => write(disk, "abc"), { atomicWrites: false })).toEqual(["", "a", "ab", "abc"])
  })

  it("loses all or none of the consecutive writes of a step, if they are atomic", async () => {
    expect(await survivors((disk) => write(disk, "abc"))).toEqual(["", "abc"])
  })

  it("separates even those writes at a sync", async () => {
    expect(await survivors((disk) => (write(disk, "a"), disk.sync(), write(disk, "bc")))).toContain("a")
  })

  it("loses no write that precedes a durable one", async () => {
    expect(await survivors((disk) => (write(disk, "a"), disk.set("b", true), write(disk, "c")))).toEqual(["ab", "abc"])
  })

  it("restores the value that a lost write has replaced", async () => {
    expect(await survivors((disk) => (disk.set("a", true), disk.write("a", undefined)))).toEqual(["", "a"])
  })
})

it("a crash can lose a write that an earlier crash has left readable, and the report shows both", async () => {
  const { report } = await syncedCommit.check("trusts its log after a restart", { seed: 2 })
  expect(report).toMatch(/FAULT (\w+) crashes \(keeps \d+ writes?, still unsynced[^]*FAULT \1 crashes \(loses/)
})

it("syncs end in order, and a loop of them lets time pass", async () => {
  let syncs = 0
  const { verdict } = await checkConsensus(
    {
      node({ disk }) {
        let ended = 0
        return {
          async propose() {
            const first = ended
            await Promise.all([0, 1, 2].map((at) => disk.sync().then(() => expect(ended++).toBe(first + at))))
            for (const start = Date.now(); Date.now() === start; syncs++) await disk.sync()
            return "v1"
          },
        }
      },
    },
    { effort: 0.002 },
  )
  expect([verdict, syncs > 0]).toEqual(["incomplete", true])
})

it("a participant may commit after a crash has lost an abort, of which it has told no other node", async () => {
  const subject = groupCommit(undefined)
  let commits = 0
  const { report } = await checkAtomicCommit(
    {
      ...subject,
      nodes: 2,
      state(participant, name) {
        const state = subject.state(participant, name)
        if (name === "t1" && state === "committed") commits++
        return state
      },
      participant(context) {
        const { disk, id } = context
        if (id > 0 || disk.get("has started")) return subject.participant(context)
        disk.set("has started", true)
        disk.write("log", { t1: "aborted" })
        const participant = subject.participant(context)
        // The delay leaves time for a crash before the first sync.
        return { ...participant, prepare: (name: string) => sleep(50).then(() => participant.prepare(name)) }
      },
    },
    { effort: 0.2, without: ["lost"] },
  )
  expect(report).toMatch(/^\w+ passed/)
  expect(commits).toBeGreaterThan(0)
})

it("the types of subjects accept a disk without write and sync, unless they name BufferedDisk", () => {
  type Context<Start extends (context: never) => unknown> = Parameters<Start>[0]
  expectTypeOf<NodeContext<object>["disk"]>().toEqualTypeOf<Disk>()
  expectTypeOf<Context<ConsensusSubject["node"]>["disk"]>().toEqualTypeOf<Disk>()
  expectTypeOf<Context<ReplicatedStoreSubject["node"]>["disk"]>().toEqualTypeOf<Disk>()
  expectTypeOf<Context<AtomicCommitSubject["participant"]>["disk"]>().toEqualTypeOf<Disk>()
  expectTypeOf<Context<AtomicCommitSubject["coordinator"]>["disk"]>().toEqualTypeOf<Disk>()
  expectTypeOf<ConsensusSubject>().toExtend<ConsensusSubject<any, BufferedDisk>>()
})
