import { describe, expect, it } from "vitest"
import {
  checkAtomicCommit,
  checkReplicatedStore,
  type ReplicatedStoreSubject,
} from "../../../model-check/conformance/index.ts"
import { all } from "../../support/replay.ts"
import { forgetfulCommit, hedgedPaxos, hedgedStore, quorumNode } from "./subjects/repeated-requests.ts"
import { groupCommit, syncedRaft } from "./subjects/unsynced-writes.ts"

const effort = all ? 1 : 0.03

describe.each([forgetfulCommit, hedgedPaxos, hedgedStore])("$name", ({ bugs, check }) => {
  it("passes after slow disks", async () => {
    const { assumptions, report } = await check(undefined, { effort })
    expect(report).toMatch(/^\w+ passed/)
    expect(assumptions).toContainEqual(expect.stringContaining("a slow disk"))
  })

  it.each(Object.entries(bugs))("if it %s, violates %s, shows the cut, and replays", async (bug, expected) => {
    const { property, replay, report } = await check(bug, { seed: 5 })
    expect(property).toBe(expected)
    expect(report).toMatch(/FAULT power cut at[^]*crashes \(loses \d+ unsynced write/)
    expect((await check(bug, { replay: replay! })).report).toBe(report)
  })
})

describe("a power cut", () => {
  const faultsIn = ({ report }: { readonly report: string }): string => /faults: ([^;\n]*)/.exec(report)![1]

  it("does not happen without crashes", async () => {
    const store = await checkReplicatedStore({ node: quorumNode(true) }, { effort, without: ["crash"] })
    const commit = await checkAtomicCommit({ ...groupCommit(undefined), recovers: false }, { effort })
    expect(faultsIn(store) + faultsIn(commit)).not.toMatch(/crash|power/)
  })

  it("follows no slow disk without late messages", async () => {
    const faults = faultsIn(await checkAtomicCommit(groupCommit(undefined), { effort, without: ["late"] }))
    expect(faults).toContain("power cut")
    expect(faults).not.toContain("late")
  })

  it("does not make a check incomplete whose small budget sufficed in 0.15.0", async () => {
    expect((await syncedRaft.check(undefined, { effort: 0.01, seed: 3 })).report).toMatch(/^\w+ passed/)
  })

  /** Node 0 has the only copy, and never syncs it. The others write what they do not need. */
  const central = (tolerates: NonNullable<ReplicatedStoreSubject["tolerates"]>) =>
    checkReplicatedStore(
      {
        tolerates,
        node({ disk, peers }) {
          disk.write("started", true)
          return { get: disk.get, set: disk.write, read: peers[0].get, write: peers[0].set }
        },
      },
      { effort },
    )

  it("spares a reliable node", async () => {
    expect((await central({ failures: 1, reliable: [0] })).report).toMatch(/^\w+ passed[^]*\d power cut/)
  })

  it("does not hit a design that is unsafe beyond its tolerance", async () => {
    expect(faultsIn(await central({ failures: 1, of: [1, 2], beyond: "unsafe" }))).not.toMatch(/late|power/)
  })
})
