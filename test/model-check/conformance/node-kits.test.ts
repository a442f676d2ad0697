import { describe, expect, expectTypeOf, it } from "vitest"
import {
  assertConsensus,
  checkAtomicCommit,
  checkConsensus,
  checkReplicatedStore,
  type ConsensusSubject,
  type Tolerance,
} from "../../../model-check/conformance/index.ts"
import { slow } from "../../support/slow.ts"
import { presumedAbort } from "./subjects/commits.ts"

interface Follower {
  choose(value: string): string
  propose(value: string): Promise<string>
}

const dictatorship: ConsensusSubject<Follower> = {
  node: ({ peers }) => {
    let chosen: string | undefined
    expectTypeOf(peers[0].choose).toEqualTypeOf<(value: string) => Promise<string>>()
    return { choose: (value) => chosen ??= value, propose: peers[0].choose }
  },
}

const spin = (): Promise<never> => new Promise(() => setImmediate(spin))

describe("the kits for nodes", () => {
  it.each(["lost", "late", "partition"] as const)(
    "inject neither crash nor %s faults if both are excluded",
    async (fault) => {
      const { report } = await assertConsensus(dictatorship, { without: ["crash", fault], effort: 0.002 })
      expect(report).not.toMatch(new RegExp(`\\d (crash|${fault})`))
    },
  )

  it("reject a single point of failure otherwise", async () => {
    await expect(assertConsensus(dictatorship, { timeout: 100 })).rejects.toThrow("is violated")
  })

  it("speak of a leader only in the result's data, since a store may have none", async () => {
    const { limits, report } = await checkReplicatedStore<any>(
      {
        node: ({ disk, peers }) => ({ get: disk.get, set: disk.set, read: peers[0].get, write: peers[0].set }),
      },
      { without: ["crash", "partition"], effort: 0.002 },
    )
    expect(report).toMatch(/limits:/)
    expect(report).not.toMatch(/pre-vote|leader/)
    expect(limits).toContainEqual(expect.stringContaining("pre-vote"))
  })

  it("duplicate requests on demand, and otherwise name that limit", async () => {
    const check = (duplicates: boolean) =>
      assertConsensus(dictatorship, { without: ["crash"], effort: 0.003, duplicates })
    const [plain, duplicated] = [await check(false), await check(true)]
    expect(plain.limits).toContainEqual(expect.stringContaining("arrives twice"))
    expect(plain.report).not.toMatch(/\d duplicate/)
    expect(duplicated.report).toMatch(/\d duplicate/)
    expect(duplicated.report).not.toContain("arrives twice")
  })

  slow("demand progress only after the failures that a store tolerates", async () => {
    const check = (failures: number) =>
      checkReplicatedStore<any>(
        {
          nodes: 2,
          tolerates: { failures },
          node: ({ disk, peers }) => ({ get: disk.get, set: disk.set, read: peers[0].get, write: peers[0].set }),
        },
        { effort: 0.01, timeout: 100 },
      )
    expect((await check(0)).report).toMatch(/ passed[^]*\d crash[^]*once all nodes are back/)
    expect((await check(1)).property).toBe("progress")
  })

  slow("inject only the tolerated failures into a store that is unsafe beyond them", async () => {
    // Node 0 serves from memory, so any restart of it loses the data.
    const check = (tolerates: Tolerance) =>
      checkReplicatedStore<any>(
        {
          tolerates,
          node: ({ peers }) => {
            const data = new Map()
            const set = (key: string, value: string) => void data.set(key, value)
            return { get: (key: string) => data.get(key), set, read: peers[0].get, write: peers[0].set }
          },
        },
        { effort: 0.01, timeout: 100 },
      )
    const { limits, report } = await check({ failures: 1, of: [1, 2], beyond: "unsafe" })
    expect(report).toMatch(/ passed[^]*faults: \d+ (crash|partition), \d+ (crash|partition)\n/)
    expect(limits).toContainEqual(
      expect.stringContaining("Safety and progress are checked only if at most 1 of n1, n2"),
    )
    expect((await check({ failures: 0, beyond: "unsafe" })).report).toMatch(/ passed[^]*faults: none/)
    expect((await check({ failures: 1, of: [0], beyond: "unsafe" })).verdict).toBe("violated")
    expect((await check({ failures: 1, of: [1, 2], beyond: "blocks" })).property).toBe("linearizability")
  })

  slow("demand that a node takes over again after its failure only if it rejoins", async () => {
    // Node 0 has the data. Only the others serve clients, and none of them after a restart.
    const check = (rejoins: boolean) =>
      checkReplicatedStore<any>(
        {
          tolerates: { failures: 1, reliable: [0], rejoins, beyond: "unsafe" },
          node: ({ disk, id, peers }) => {
            const serves = id > 0 && !disk.get("has run")
            const refuse = () => Promise.reject(new Error("out of service"))
            disk.set("has run", true)
            return {
              get: disk.get,
              set: disk.set,
              read: serves ? peers[0].get : refuse,
              write: serves ? peers[0].set : refuse,
            }
          },
        },
        { effort: 0.01, timeout: 100 },
      )
    expect((await check(false)).report).toMatch(/ passed[^]*\{ rejoins: true \}/)
    expect((await check(true)).property).toBe("progress")
  })

  slow("crash a node again while it rejoins", async () => {
    // Node 0 has the data. The others serve clients once they have loaded it, which takes a moment after each start.
    const check = (resumesLoading: boolean) =>
      checkReplicatedStore<any>(
        {
          tolerates: { failures: 1, reliable: [0], rejoins: true, beyond: "unsafe" },
          node: ({ disk, id, peers }) => {
            if (resumesLoading || !disk.get("loading")) setTimeout(() => disk.delete("loading"), 200)
            disk.set("loading", true)
            const call = (method: string) => (...args: Array<string>) =>
              id > 0 && !disk.get("loading") ? peers[0][method](...args) : Promise.reject(new Error("out of service"))
            return { get: disk.get, set: disk.set, read: call("get"), write: call("set") }
          },
        },
        { effort: 0.02, timeout: 400 },
      )
    expect((await check(true)).report).toMatch(/ passed[^]*a readiness probe/)
    expect((await check(false)).property).toBe("progress")
  })

  slow("fail the next node as soon as a restarted one is ready", async () => {
    // Each node has a copy in memory. A restarted one fetches its copy from the other, but only after a second.
    const check = (rejoins: NonNullable<Tolerance["rejoins"]>) =>
      checkReplicatedStore<any>(
        {
          tolerates: { failures: 1, reliable: [0], rejoins, beyond: "unsafe" },
          node: ({ disk, id, peers }) => {
            let hasCopy = id > 0 && !disk.get("has run")
            disk.set("has run", true)
            const fetchCopy = () => hasCopy || peers[3 - id].hasCopy().then((has: boolean) => hasCopy ||= has, () => {})
            if (id > 0) setInterval(fetchCopy, 1_000)
            const call = (method: string) => (...args: Array<string>) =>
              hasCopy ? peers[0][method](...args) : Promise.reject(new Error("no copy"))
            return { get: disk.get, set: disk.set, hasCopy: () => hasCopy, read: call("get"), write: call("set") }
          },
        },
        { effort: 0.01, timeout: 100 },
      )
    expect((await check(true)).verdict).toBe("passed")
    const { report, verdict } = await check((node) => node.hasCopy())
    expect([verdict, report]).toEqual(["passed", expect.not.stringContaining("readiness probe")])
    expect((await check(() => true)).property).toBe("progress")
    await expect(check((async () => false) as never)).rejects.toThrow("return true or false, synchronously")
  })

  slow("let a long execution run to its end", async () => {
    const { report } = await checkConsensus(
      {
        node: () => ({
          async propose() {
            for (let tick = 0; tick < 8_000; tick++) await new Promise((resolve) => setTimeout(resolve, 1))
            return "v1"
          },
        }),
      },
      { effort: 1e-6 },
    )
    expect(report).toMatch(/in 1 execution \([23]\d,\d*[1-9]\d* steps/)
    expect(report).not.toContain("rerun it")
  })

  it("are incomplete if the nodes never call each other", async () => {
    const { report, verdict } = await checkConsensus({ node: () => ({ propose: () => "v1" }) }, { effort: 0.001 })
    expect([verdict, report]).toEqual(["incomplete", expect.stringContaining(`no execution had the fault "lost"`)])
  })

  it("are incomplete if the budget ends before a case is reached", async () => {
    expect((await checkAtomicCommit(presumedAbort(), { effort: 1e-6 })).report).toMatch(
      /incomplete[^]*in no execution did/,
    )
  })

  it.each<[string, () => Promise<unknown>]>([
    ["without the method propose", () => checkConsensus<any>({ node: () => ({}) })],
    ["n0 has no such method", () => checkConsensus({ node: ({ peers }) => ({ propose: peers[0].prepare }) })],
    ["unknown key size", () => checkConsensus({ ...dictatorship, size: 5 } as never)],
    ["expected an integer of at least 3", () => checkConsensus({ ...dictatorship, nodes: 2 })],
    [
      "expected an integer from 0 to 2",
      () => checkReplicatedStore<any>({ node: () => ({}), tolerates: { failures: 3 } }),
    ],
    ["a failing node", () => checkReplicatedStore<any>({ node: () => ({}), tolerates: { failures: 1, of: [3] } })],
    ["sleep", () => checkConsensus({ node: () => ({ propose: spin }) })],
    ["it must be synchronous", () => checkReplicatedStore<any>({ node: async () => ({}) })],
    [
      "return the string that was written",
      () => checkReplicatedStore<any>({ node: () => ({ read: () => 1, write() {} }) }),
    ],
    ["for p0 is 'INIT'", () => checkAtomicCommit({ ...presumedAbort(), state: () => "INIT" as never })],
    [
      "return true for a commit",
      () => checkAtomicCommit<any>({ ...presumedAbort(), coordinator: () => ({ run: () => "ok" }) }),
    ],
  ])("name a mistake: %s", (message, check) => expect(check()).rejects.toThrow(message))
})
