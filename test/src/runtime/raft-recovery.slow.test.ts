/** The procedures of "Recovering Raft" in `docs/recovery.md`, with real logs and connections. */
import { Schema } from "effect"
import { cpSync, rmSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished, vi } from "vitest"
import { keyValueStore } from "../../../src/history/objects/key-value-store.ts"
import { sampled, unordered } from "../../../src/index.ts"
import { raftCluster } from "../../../src/replication/index.ts"
import { run, type RunningNode } from "../../../src/runtime/index.ts"
import { scratchFolder } from "../../support/scratch-folder.ts"
import { freePorts } from "./free-ports.ts"
import { capturedLog } from "./logged.ts"

const Operation = Schema.TaggedUnion({ Put: { key: Schema.String, value: Schema.String }, Get: { key: Schema.String } })
const SERVERS = ["s1", "s2", "s3"]
const NAMES = [...SERVERS, "c1"]

const store = raftCluster({
  object: keyValueStore(),
  servers: SERVERS,
  clients: [{ operations: sampled(Operation, [{ _tag: "Get", key: "x" }]), requests: "unbounded" }],
  changes: "unbounded",
  seeking: {},
  network: unordered({ loss: "unbounded", duplication: "unbounded" }),
  faults: { crashRecovery: "unbounded" },
})

const eventually = (condition: () => Promise<unknown>) => vi.waitUntil(condition, { timeout: 120_000, interval: 50 })

/** Starts all processes, each with a folder of its own. */
const cluster = async () => {
  capturedLog()
  const root = scratchFolder({})
  const ports = await freePorts(NAMES.length)
  const peers = Object.fromEntries(NAMES.map((name, at) => [name, `127.0.0.1:${ports[at]}`]))
  const nodes = new Map<string, RunningNode>()
  const stop = async (name: string) => {
    await nodes.get(name)?.close()
    nodes.delete(name)
  }
  onTestFinished(async () => void await Promise.all(NAMES.map(stop)))
  const start = async (name: string, acceptDataLoss = false) => {
    const milliseconds = name === "c1" ? { retry: 200 } : { election: [300, 600] as const, heartbeat: 50, lease: 200 }
    const node = await run(store, {
      name,
      peers,
      directory: join(root, name),
      milliseconds,
      acceptDataLoss,
      trace: false,
    })
    nodes.set(name, node)
    await node.begin()
  }
  const committedMembers = async (name: string, since = 0): Promise<ReadonlyArray<string> | undefined> => {
    const { commitIndex, log, snapshot } = await nodes.get(name)!.state()
    if (commitIndex < since) return undefined
    const committed = log.slice(0, commitIndex - snapshot.lastIncludedIndex)
    return committed.findLast((entry: { members: unknown }) => entry.members)?.members ?? snapshot.members
  }
  /** Repeats the request at the leader until every running server has committed it. */
  const change = (input: "addServer" | "removeServer", server: string, since: number) =>
    eventually(async () => {
      const running = SERVERS.filter((name) => nodes.has(name))
      for (const node of running.map((name) => nodes.get(name)!)) {
        if ((await node.state()).role._tag === "Leader") await node.choose(input, { server }).catch(() => {})
      }
      const lists = await Promise.all(running.map((name) => committedMembers(name, since)))
      return lists.every((members) => members?.includes(server) === (input === "addServer"))
    })
  const request = (operation: typeof Operation.Type) => nodes.get("c1")!.request("ask", { operation })
  await Promise.all(NAMES.map((name) => start(name)))
  return {
    root,
    nodes,
    start,
    stop,
    change,
    committedMembers,
    empty: (name: string) => rmSync(join(root, name), { recursive: true }),
    put: (key: string, value: string) => request({ _tag: "Put", key, value }),
    get: async (key: string) => (await request({ _tag: "Get", key })).value,
    /** Waits until a server's own copy has the value. */
    has: (name: string, value: string) =>
      eventually(async () => JSON.stringify((await nodes.get(name)!.state()).sessions.object).includes(value)),
  }
}

it.each(["s1", "s3"])("replaces the disk of %s", async (server) => {
  const { change, committedMembers, empty, get, has, nodes, put, start, stop } = await cluster()
  await put("x", "before")
  await has(server, "before")
  const states = await Promise.all(SERVERS.map((name) => nodes.get(name)!.state()))
  const since = Math.max(...states.map(({ commitIndex }) => commitIndex))

  await stop(server) // 1
  await change("removeServer", server, since) // 2
  await put("y", "meanwhile")
  await has("s2", "meanwhile")
  expect(await committedMembers("s2")).not.toContain(server)
  empty(server)
  await start(server, true) // 3
  await change("addServer", server, since) // 4
  await stop(server) // 5
  await start(server)

  // Without s2, every majority includes the replaced server.
  await stop("s2")
  await put("z", "after")
  expect([await get("x"), await get("y"), await get("z")]).toEqual(["before", "meanwhile", "after"])
  await has(server, "meanwhile")
})

it("restores a cluster from the backup of one server", async () => {
  const { empty, get, has, nodes, put, root, start, stop } = await cluster()
  await put("x", "saved")
  await has("s2", "saved")
  await nodes.get("s2")!.backup(join(root, "backup", "s2.sqlite"))
  await put("x", "lost")

  await Promise.all(NAMES.map(stop)) // 1
  NAMES.forEach(empty) // 2
  cpSync(join(root, "backup"), join(root, "s2"), { recursive: true })
  await Promise.all(["c1", "s2", "s1"].map((name) => start(name, true))) // 3
  await put("y", "restored") // 4
  await start("s3", true) // 5
  await has("s3", "restored")
  for (const name of NAMES) await stop(name).then(() => start(name)) // 6

  await stop("s2")
  expect([await get("x"), await get("y")]).toEqual(["saved", "restored"])
})
