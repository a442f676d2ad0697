/** Raft on links that need several heartbeat intervals for one message. Time is in milliseconds. */
import { Struct } from "effect"
import { describe, expect, it } from "vitest"
import { type SeededChange, withBug } from "../../../model-check/suites/sabotage.ts"
import { names, range, unordered } from "../../../src/index.ts"
import { raftCluster, type RaftOptions } from "../../../src/replication/index.ts"
import { VirtualCluster } from "../../support/virtual-cluster.ts"

/** A write that takes 200 ms, or four heartbeat intervals, on a slow link. */
const LARGE = " ".repeat(20_000)

/** Three servers that store the latest write, led by s1. The `slow` ones receive 100 bytes per millisecond. */
const cluster = (slow: ReadonlyArray<string>, options: Partial<RaftOptions> = {}, change?: SeededChange) => {
  /** The tags of the large messages to s3, and the position of one that is lost. */
  const link = { sent: [] as Array<string>, lost: 0 }
  const { definition } = raftCluster({
    object: { initial: "", apply: (_: string, value: string) => [value, null] as const },
    servers: names("s", 3),
    terms: { s2: 0, s3: 0 },
    clients: [{ operations: [""], requests: "unbounded" }],
    timing: { heartbeat: 50, election: 2_000 },
    takesSnapshots: true,
    network: unordered(),
    ...options,
  })
  const run = new VirtualCluster(
    { definition: { processes: withBug(definition.processes, change) } },
    {
      bandwidth: (_, to) => slow.includes(to) ? 100 : Infinity,
      latency: ({ bytes, message, to }) =>
        to === "s3" && bytes > 1_000 && link.sent.push(message._tag) === link.lost ? Infinity : 5,
    },
  )
  run.run(5_000)
  return {
    run,
    link,
    /** Returns the latency. */
    write: (operation: string = LARGE): number => {
      const [start, { length }] = [run.now, run.replies]
      run.input("c1", "ask", { operation })
      run.run(60_000, () => run.replies.length > length)
      return run.now - start
    },
    catchesUp: (): boolean => run.run(5_000, () => run.state("s3").commitIndex === run.state("s1").commitIndex),
  }
}

/** s3 responds to chunks as in version 0.6.0. */
const earlierFollower: SeededChange = {
  target: "s3",
  change: {
    receive: {
      SnapshotChunk: (original) => {
        const step: any = original()
        const commands = step.commands.map((command: any) =>
          command._tag === "Send" ? { ...command, message: Struct.omit(command.message, ["isMissing"]) } : command
        )
        return { ...step, commands }
      },
    },
  },
}

describe("Raft on a slow link", () => {
  it.each([{}, { pipelining: false }])("takes the transfer time for each write, with options %j", (options) => {
    const { link, write } = cluster(["s2", "s3"], options)
    expect(Math.max(...range(1, 5).map(() => write()))).toBeLessThan(240)
    expect(link.sent).toHaveLength(5)
  })

  it("resends a lost entry once, however many heartbeats report the loss", () => {
    const { catchesUp, link, write } = cluster(["s3"])
    link.lost = 1
    write()
    expect([catchesUp(), link.sent.length]).toEqual([true, 2])
  })

  it("resends a pipeline once, from the lost batch on", () => {
    const { catchesUp, link, write } = cluster(["s3"], { limits: { batchEntries: 1 } })
    link.lost = 2
    for (const _ of range(1, 5)) write()
    expect([catchesUp(), link.sent.length]).toEqual([true, 5 + 4])
  })

  describe.each([
    { batchBytes: 2 ** 18, lost: 0, messages: 1 },
    { batchBytes: 2 ** 18, lost: 1, messages: 2 },
    { batchBytes: 60_000, lost: 0, messages: 3 },
    { batchBytes: 60_000, lost: 2, messages: 4 },
    { batchBytes: 60_000, lost: 3, messages: 4 },
  ])("sends each part of a snapshot once, and a lost one twice: %j", ({ batchBytes, lost, messages }) => {
    it.each([["this version", undefined], ["0.6.0", earlierFollower]])("to a follower of %s", (_, change) => {
      const { catchesUp, link, run, write } = cluster(["s3"], { limits: { batchBytes } }, change)
      run.crash("s3")
      write(" ".repeat(55_000))
      run.input("s1", "compact")
      Object.assign(link, { sent: [], lost })
      run.run(1_000)
      run.restart("s3")
      expect([catchesUp(), link.sent.length]).toEqual([true, messages])
    })
  })

  it("sends one snapshot if the log is compacted behind a full window", () => {
    const { catchesUp, link, run, write } = cluster(["s3"], { limits: { batchesInFlight: 4 } })
    for (const _ of range(1, 6)) write()
    run.input("s1", "compact")
    expect([catchesUp(), link.sent.slice(4)]).toEqual([true, ["InstallSnapshot"]])
  })

  it("catches up a server that was removed with a full window, and is added again directly", () => {
    const options = { changes: 2, learners: false, limits: { batchesInFlight: 2 } }
    const { catchesUp, run, write } = cluster(["s3"], options)
    for (const _ of range(1, 3)) write()
    for (const input of ["removeServer", "addServer"]) {
      expect(run.input("s1", input, { server: "s3" })).toBe(true)
      run.run(1_000)
    }
    expect(catchesUp()).toBe(true)
  })
})
