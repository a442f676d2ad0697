/**
 * The consensus kit on an unmodified Raft package. The decision is the command that is committed at index 1.
 *
 * @module
 */
import Raft from "@markwylde/liferaft"
import Log from "@markwylde/liferaft/log.js"
import memdown from "memdown"
import { setTimeout as sleep } from "node:timers/promises"
import { describe, expect, it, onTestFinished } from "vitest"
import { checkConsensus, type KitOptions } from "../../../model-check/conformance/index.ts"

// The in-memory database would use the `setImmediate` that it saved when it was loaded.
for (const { prototype } of [memdown, memdown.MemIterator]) {
  Object.assign(prototype, { _nextTick: (...args: Parameters<typeof process.nextTick>) => process.nextTick(...args) })
}

type Send = (to: number, packet: string) => Promise<string | undefined>

/** One of three servers, with the package's own log in memory. Packets travel as JSON, as in its TCP example. */
const server = (id: number, send: Send, options = {}) => {
  const raft = new Raft(`n${id}`, { Log, adapter: memdown, ...options })
  for (const to of [0, 1, 2]) {
    raft.join(`n${to}`, (packet: unknown, done: (error: unknown, reply?: unknown) => void) => {
      send(to, JSON.stringify(packet)).then((reply) => done(undefined, reply && JSON.parse(reply)), done)
    })
  }
  return {
    raft,
    receive: (packet: string) =>
      new Promise((reply) => raft.emit("data", JSON.parse(packet), reply)).then((reply) => JSON.stringify(reply)),
    decision: async (): Promise<string | undefined> => {
      const entry = await raft.log.get(1).catch(() => undefined)
      return entry?.committed ? entry.command : undefined
    },
  }
}

interface Node {
  receive(packet: string): Promise<string>
  submit(value: string): Promise<void>
  propose(value: string): Promise<string | undefined>
}

const check = (options: KitOptions) =>
  checkConsensus<Node>({
    node: ({ id, peers }) => {
      const { decision, raft, receive } = server(id, (to, packet) => peers[to]!.receive(packet))
      let hasCommandOf = 0
      return {
        receive,
        async submit(value) {
          if (raft.state !== Raft.LEADER || hasCommandOf === raft.term) return
          hasCommandOf = raft.term
          await raft.command(value)
        },
        async propose(value) {
          for (; await decision() === undefined; await sleep(200)) {
            for (const peer of peers) peer.submit(value).catch(() => {})
          }
          return decision()
        },
      }
    },
  }, options)

/** Three servers outside the simulation, which start an election only when told to. */
const cluster = (isDelivered: (from: number, to: number, packet: string) => boolean) => {
  const start = (from: number): ReturnType<typeof server> =>
    server(from, async (to, packet) => isDelivered(from, to, packet) ? servers[to]!.receive(packet) : undefined, {
      "election min": "1 hour",
      "election max": "2 hours",
    })
  const servers = [start(0), start(1), start(2)] as const
  onTestFinished(() => servers.forEach(({ raft }) => raft.timers.clear()))
  return servers
}

const eventually = <A>(read: () => A) => expect.poll(read, { timeout: 60_000 })

const electAndCommit = async ({ decision, raft }: ReturnType<typeof server>, command: string): Promise<void> => {
  await raft.promote()
  await eventually(() => raft.state).toBe(Raft.LEADER)
  await raft.command(command)
  await eventually(decision).toBe(command)
}

describe("@markwylde/liferaft", { timeout: 600_000 }, () => {
  it("violates agreement and progress in the kit, without any crash", async () => {
    const violated = new Set<string | undefined>()
    for (let seed = 1; seed <= 20 && violated.size < 2; seed++) {
      violated.add((await check({ without: ["crash"], seed, timeout: 5_000 })).property)
    }
    expect(violated).toEqual(new Set(["agreement", "progress"]))
  })

  it("elects a server with an empty log, which overwrites a committed command", async () => {
    let isolated = 2
    const [first, , last] = cluster((from, to) => from !== isolated && to !== isolated)
    await electAndCommit(first, "x")
    await last.raft.promote()
    isolated = 0
    await electAndCommit(last, "y")
    expect([await first.decision(), await last.decision()]).toEqual(["x", "y"])
  })

  it("marks a committed entry as uncommitted when its first append arrives late", async () => {
    let late: string | undefined
    const [leader, follower] = cluster((_, to, packet) => {
      if (to !== 1 || !packet.includes(`"command"`)) return true
      late = packet
      return false
    })
    await electAndCommit(leader, "x")
    await eventually(follower.decision).toBe("x")
    void follower.receive(late!)
    await eventually(follower.decision).toBeUndefined()
    expect(follower.raft.log.committedIndex).toBe(1)
  })
})
