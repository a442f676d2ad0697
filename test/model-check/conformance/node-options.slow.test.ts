import crypto from "node:crypto"
import { describe, expect, it } from "vitest"
import {
  checkAtomicCommit,
  checkConsensus,
  checkReplicatedStore,
  type NodeKitOptions,
} from "../../../model-check/conformance/index.ts"
import type { Peer } from "../../../model-check/simulation/index.ts"

const sleep = <A>(milliseconds: number, value: A): Promise<A> =>
  new Promise((resolve) => setTimeout(resolve, milliseconds, value))

describe("atomicWrites", () => {
  const check = (options: NodeKitOptions) =>
    checkConsensus(
      {
        node: ({ disk }) => {
          expect(disk.get("ballot")).toBe(disk.get("value"))
          return {
            propose: (value: string) => (disk.set("ballot", value), disk.set("value", value), "v1"),
          }
        },
      },
      { effort: 0.003, ...options },
    )

  it("is an assumption if it is true, and a result names the keys for which that has mattered", async () => {
    const assumption = "No node crashes between consecutive writes of one step ('ballot', 'value'); " +
      "{ atomicWrites: false } lifts this."
    const { assumptions, report } = await check({ atomicWrites: true })
    expect(report).toContain(`  assumptions:\n    ${assumption}`)
    expect(assumptions?.filter((one) => one.includes("writes of one step"))).toEqual([assumption])
    expect((await check({ without: ["crash"] })).report).not.toContain("atomicWrites")
  })

  it("is tried with both values if it is open", async () => {
    const { report, verdict } = await check({ effort: 0.004, without: ["lost", "late"] })
    expect(verdict).toBe("incomplete")
    expect(report).toMatch(/If not, add atomicWrites: true to the options.\n[^]*had written 'ballot', but not yet/)
  })

  it("lets a node crash between two writes if it is false", async () => {
    const { replay, report } = await check({ atomicWrites: false })
    expect(report).toMatch(/had written 'ballot', but not yet written 'value' {2}.*node-options.slow.test.ts:\d+/)
    expect((await check({ atomicWrites: false, replay: replay! })).report).toBe(report)
  })
})

describe("ordered", () => {
  type Seen = Record<"requests" | "replies" | "overtakingRequests" | "overtakingReplies" | "gaps", number>

  /** Sends numbered bursts to its peers, and counts how they and their replies arrive. Every other reply is empty. */
  const streaming = (seen: Seen, peers: ReadonlyArray<Peer<any>>) => {
    const [sender, received] = [crypto.randomUUID(), new Map<string, number>()]
    const replied = peers.map(() => 0)
    let sent = 0
    const send = (): void => {
      const number = ++sent
      for (const [to, peer] of peers.entries()) {
        peer.take(sender, number).then(() => {
          seen[number < replied[to] ? "overtakingReplies" : "replies"]++
          replied[to] = number
        }, () => {})
      }
    }
    for (const delay of [1, 1, 2, 4, 9, 9]) setTimeout(send, delay)
    return {
      take(from: string, number: number) {
        const last = received.get(from) ?? 0
        seen[number < last ? "overtakingRequests" : "requests"]++
        if (number > last + 1) seen.gaps++
        received.set(from, number)
        return number % 2 === 0 ? undefined : number
      },
    }
  }

  const KITS = {
    checkConsensus: (seen: Seen, options: NodeKitOptions) =>
      checkConsensus({ node: ({ peers }) => ({ ...streaming(seen, peers), propose: () => sleep(40, "v1") }) }, options),
    checkReplicatedStore: (seen: Seen, options: NodeKitOptions) => {
      let data = new Map<string, string>()
      return checkReplicatedStore({
        node: ({ disk, id, peers }) => {
          // The nodes of an execution share their data, so that only the streams use the network.
          if (id === 0 && !disk.get("has run")) data = new Map()
          disk.set("has run", true)
          return {
            ...streaming(seen, peers),
            read: (key: string) => data.get(key),
            write: (key: string, value: string) => void data.set(key, value),
          }
        },
      }, options)
    },
    checkAtomicCommit: (seen: Seen, options: NodeKitOptions) => {
      let canCommit = true
      return checkAtomicCommit({
        nodes: 2,
        coordinator: () => (canCommit = true, { run: () => canCommit }),
        participant: ({ peers, vote }) => (canCommit &&= vote, streaming(seen, peers)),
        state: () => canCommit ? "committed" : "aborted",
      }, options)
    },
  }

  const run = async (check: typeof KITS.checkConsensus, options: NodeKitOptions) => {
    const seen = { requests: 0, replies: 0, overtakingRequests: 0, overtakingReplies: 0, gaps: 0 }
    const { report } = await check(seen, { effort: 0.03, duplicates: true, ...options })
    expect(report).toContain("no violation")
    return { ...seen, report }
  }

  it.each(Object.entries(KITS))("keeps the requests and the replies of each link in order in %s", async (_, check) => {
    const [plain, ordered] = [await run(check, {}), await run(check, { ordered: true })]
    expect(Math.min(plain.overtakingRequests, plain.overtakingReplies)).toBeGreaterThan(0)
    expect(ordered).toMatchObject({ overtakingRequests: 0, overtakingReplies: 0 })
    expect(Math.min(ordered.requests, ordered.replies, ordered.gaps)).toBeGreaterThan(0)
    expect(ordered.report).toMatch(/assumptions:\n {4}No message overtakes another on its link.*\n {2}For \d+ further/)
  })

  it("loses nothing unless a fault may", async () => {
    const { gaps, report } = await run(KITS.checkConsensus, { ordered: true, without: ["lost", "crash", "partition"] })
    expect([gaps, report]).toEqual([0, expect.stringMatching(/\d late/)])
  })
})
