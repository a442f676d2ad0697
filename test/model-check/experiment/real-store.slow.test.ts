import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest"
import { RunningCluster } from "../../../model-check/experiment/cluster.ts"
import {
  assertRealStore,
  checkRealStore,
  type ClusterNode,
  type RealStore,
  type RealStoreOptions,
  type StoreFaultKind,
} from "../../../model-check/experiment/index.ts"
import { listeningPorts } from "../../../model-check/experiment/sockets.ts"
import { withDaemon } from "./daemon.ts"
import { quorumClient, quorumCluster } from "./quorum-store.ts"

const KINDS = ["partition", "pause", "crash", "outage"] as const
const only = (kind: StoreFaultKind): RealStoreOptions => ({ without: KINDS.filter((other) => other !== kind) })

const check = async (store: Partial<RealStore>, options?: RealStoreOptions) => {
  const result = await checkRealStore({ ...quorumCluster(), ...quorumClient, ...store }, options)
  const { logs } = result
  if (logs !== undefined) onTestFinished(() => rmSync(logs, { recursive: true }))
  return result
}

it("passes a correct store, after each node has had each fault", async () => {
  const { faults, logs, report, warnings } = await assertRealStore({ ...quorumCluster(), ...quorumClient })
  expect(faults.filter(({ kind }) => kind === "pause").flatMap(({ nodes }) => nodes)).toEqual(["n0", "n1", "n2"])
  expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(KINDS))
  expect(report).toContain("Without `isLeader`, the faults hit each node in turn.")
  expect({ logs, warnings }).toEqual({ warnings: [] })
})

it("shows a stale read in one timeline with its partition, and keeps the logs but no data", async () => {
  let directory = ""
  const setup: RealStore["setup"] = async ([node]) => directory = node.directory
  const { logs = "", report, verdict } = await check({ ...quorumCluster("stale reads"), setup }, only("partition"))
  expect(verdict).toBe("violated")
  expect(report).toMatch(/ms {2}n\d is isolated\n[^]*: Put "(\w+)" [^]*: Get "\1" → /)
  expect(readFileSync(/diagram: (.*)/.exec(report)![1], "utf8")).toMatch(/n\d is isolated/)
  expect(readdirSync(logs)).toEqual(["n0.log", "n1.log", "n2.log"])
  expect(readFileSync(join(logs, "n0.log"), "utf8")).toContain("started")
  expect(existsSync(directory)).toBe(false)
})

it("finds that an outage loses what is not on disk", async () => {
  const { report, verdict } = await check(quorumCluster("no disk"), only("outage"))
  expect(verdict).toBe("violated")
  expect(report).toMatch(/n0, n1, n2 are killed\n[^]*→ null/)
  expect(report).not.toContain("No `read` returned")
})

it("points at a `read` that never returns a value, without waiting for a failover", async () => {
  const read: RealStore["read"] = async (node, key) => void await quorumClient.read(node, key)
  // No other node ever leads, and the timeout is longer than that of the test.
  const { report, verdict } = await check({ read, isLeader: async ({ id }) => id === 0, timeout: 1e9 }, only("pause"))
  expect(verdict).toBe("violated")
  expect(report).toContain("No `read` returned a value")
})

describe("a store without failover", () => {
  // The data is in this process and no node listens, so that the short timeout need not cover the start of a server.
  const primary = (isDurable: boolean): Partial<RealStore> => {
    const data = new Map<string, string>()
    const at = ({ id, pid }: ClusterNode, key: string): string => {
      if (id > 0 || Number.isNaN(pid)) throw new Error("no primary")
      return isDurable ? key : `${pid} ${key}`
    }
    return {
      read: async (node, key) => data.get(at(node, key)),
      write: async (node, key, value) => data.set(at(node, key), value),
      isLeader: async ({ id }) => id === 0,
      timeout: 2_000,
    }
  }
  beforeEach(() => {
    const listening = vi.spyOn(RunningCluster.prototype, "listening").mockResolvedValue()
    return () => listening.mockRestore()
  })
  const command = () => ["sleep", "600"]

  it("is incomplete under a crash, with advice", async () => {
    const { report } = await check({ ...primary(true), command }, only("crash"))
    expect(report).toMatch(
      /^incomplete: the store was unavailable without n0 \(crash\).*\nIf the store has no failover/,
    )
  })

  it("passes an outage only if it keeps its data, and does not wait for the timeout", async () => {
    const { report } = await check({ ...primary(true), command, timeout: 1e9 }, only("outage"))
    expect(report).toMatch(/^passed.*\n {2}outage of n0, n1, n2: no prompt failover; .* once n0 had restarted/)
    expect((await check({ ...primary(false), command }, only("outage"))).verdict).toBe("violated")
  })
})

it("injects a fault only when all nodes are ready", async () => {
  const pids: Array<number> = []
  const isReady: RealStore["isReady"] = async ({ id, pid }) => id > 0 || pids.push(pid) > 5
  await check({ ...quorumCluster("no disk"), isReady }, only("outage"))
  expect(pids.slice(0, 6)).toEqual(Array(6).fill(pids[0]))
})

describe("a check is incomplete", () => {
  it.each(
    [
      ["bypass", /n\d connects to listen\.peer of n\d, past the proxy; it should use advertise\.peer \(see docs/],
      ["udp", /n0 has a UDP socket/],
    ] as const,
  )("if a leak may have spoilt the partitions: %s", async (kind, warning) => {
    const { reason, report, verdict, warnings } = await check(quorumCluster(kind), only("partition"))
    expect({ reason, verdict }).toEqual({ reason: "leak", verdict: "incomplete" })
    expect(new Set(warnings.map((one) => one.kind))).toEqual(new Set([kind]))
    expect(report).toMatch(warning)
  })

  it("before any fault, if a daemon listens on a port of a node", async () => {
    // The daemon listens only after the cluster has started.
    const isReady: RealStore["isReady"] = async ({ directory, id, listen }: ClusterNode) => {
      writeFileSync(join(directory, "start"), "")
      return id !== 1 || listeningPorts().has(listen["data"])
    }
    const { annotations, reason, report } = await check({ ...withDaemon, isReady }, only("outage"))
    expect({ annotations, reason }).toEqual({ annotations: [], reason: "escaped" })
    expect(report).toMatch(/^incomplete: a process outside n1 listens on its listen\.data .* "tini", "-s", "--"/)
  })

  it("if no other node takes over", async () => {
    // The short timeout may also end the start on a slow machine, which is no violation either.
    const result = await check({ isLeader: async ({ id }) => id === 0, timeout: 5_000 }, only("pause"))
    expect(result).toMatchObject({ verdict: "incomplete", reason: "timeout" })
  })

  it("if `read` returns an error response as a value", async () => {
    const { reason, report } = await check({ read: async (node, key) => await quorumClient.read(node, key) ?? "404" })
    expect(reason).toBe("read")
    expect(report).toContain(`\`read\` returned "404" for k1`)
  })

  it("if `read` returns no string, and names the type", async () => {
    const { report } = await check({ read: async () => Buffer.from("v1") as never })
    expect(report).toContain("(of type Buffer) for k1")
  })

  it("if a node exits, and the assertion shows its output", async () => {
    const store = { ...quorumClient, command: () => ["sh", "-c", "echo unknown flag; exit 2"] }
    const { _tag, message } = await assertRealStore(store).catch((error) => error)
    rmSync(/logs: (.*)/.exec(message)![1], { recursive: true })
    expect(_tag).toBe("StoreNotPassed")
    expect(message).toMatch(/^incomplete: n\d exited with status 2\. Its output ends:\n {2}unknown flag/)
  })
})

it("stops and cleans up when it is aborted", async () => {
  const abort = new AbortController()
  let directory = ""
  const write: RealStore["write"] = (node) => {
    directory = node.directory
    abort.abort()
    return new Promise(() => {})
  }
  await expect(check({ write }, { signal: abort.signal })).rejects.toThrow("aborted")
  expect([directory === "", existsSync(directory)]).toEqual([false, false])
})

it.each<readonly [object, object, string]>([
  [{ reed: 1 }, {}, "reed"],
  [{ read: undefined }, {}, "read is undefined; expected a function"],
  [{ command: ["etcd"] }, {}, "expected a function"],
  [{ command: () => "etcd" }, {}, `command returned "etcd"; expected an array of strings`],
  [{ ports: ["peer", "peer"] }, {}, "expected distinct names"],
  [{ nodes: 1 }, {}, "the number of nodes is 1; expected an integer of at least 2"],
  [{ timeout: NaN }, {}, "the timeout is NaN"],
  [{}, { rounds: 0 }, "the number of rounds is 0"],
  [{}, { without: ["kill"] }, `unknown kind of fault "kill"; expected one of: partition, pause, crash, outage`],
  [{}, { without: KINDS }, "without excludes every fault"],
])("rejects %o with the options %o", async (store, options, message) => {
  await expect(check(store, options)).rejects.toThrow(message)
})
