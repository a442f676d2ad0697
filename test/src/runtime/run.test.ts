import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it, vi } from "vitest"
import { connections } from "../../../src/index.ts"
import { queueLock } from "../../../src/lock/index.ts"
import { run, type RunOptions } from "../../../src/runtime/index.ts"
import { slow } from "../../support/slow.ts"
import { freePorts } from "./free-ports.ts"
import { capturedLog } from "./logged.ts"
import { transfer } from "./transfer.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-run-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const [one, other] = await freePorts(2)
const peers = { coordinator: `127.0.0.1:${other}`, p1: `127.0.0.1:${one}`, p2: `127.0.0.1:${other}` }
const options = { name: "p1", directory: join(folder, "data"), peers, milliseconds: 1_000 } as const

it("a process that cannot start reports why, and releases its port and log", async () => {
  const startError = (changed: Partial<RunOptions<"p1" | "p2">>) =>
    run(transfer, { ...options, ...changed }).then(() => "it runs", ({ message }: Error) => message)
  const p1 = await run(transfer, options)
  expect(await startError({})).toContain("is used by another process")
  expect(await startError({ directory: join(folder, "other") })).toContain(`cannot listen on 127.0.0.1:${one}: `)
  expect(await startError({ directory: "data" })).toContain("a log needs an absolute path")
  writeFileSync(join(folder, "file"), "")
  expect(await startError({ directory: join(folder, "file") })).toContain("the store failed to open: ")
  expect(await startError({ name: "p2", peers: { ...peers, p2: "nowhere" } })).toBe(
    "the address of p2 is \"nowhere\"; give host:port",
  )
  expect(await startError({ name: "p2", milliseconds: { coordinater: 1 } })).toBe(
    "unknown key coordinater in milliseconds of p2; did you mean coordinator?",
  )
  expect(await startError({ name: "p2", millisecond: 1 } as object)).toContain(
    "unknown key millisecond in the options of p2; did you mean milliseconds?",
  )
  await p1.close()
  expect((await p1.stopped).message).toBe("p1 has stopped: it was closed")
  await expect(p1.begin("t1")).rejects.toBe(await p1.stopped)

  const again = await run(transfer, options)
  await again.close()
})

it("rejects a system whose assumptions the runtime cannot satisfy", async () => {
  const lock = queueLock({ clients: 2, entries: 1, network: connections() })
  await expect(run(lock, { ...options, name: "c1", peers: {} })).rejects.toThrow(
    "assumes notifications of closed connections",
  )
})

it("a misspelt name in peers is rejected; a table with more or with fewer names is not", async () => {
  const log = capturedLog()
  const { p2, ...fewer } = peers
  await expect(run(transfer, { ...options, peers: { ...fewer, P2: p2 } })).rejects.toThrow(
    "peers names P2, and the system two-phase commit has no such process; these have no address: p2",
  )
  for (const others of [fewer, { ...peers, monitor: p2 }]) {
    await (await run(transfer, { ...options, peers: others })).close()
  }
  expect(log).toEqual([expect.stringMatching(/WARN .* peers names monitor, and the system .* has no such process/)])
})

slow("a process does not start on an empty folder or an old backup while a peer remembers more", async () => {
  const log = capturedLog()
  const ports = await freePorts(3)
  const peers = Object.fromEntries(
    ["coordinator", "p1", "p2"].map((name, index) => [name, `127.0.0.1:${ports[index]}`]),
  )
  const where = (name: string) => ({ peers, directory: join(folder, name), milliseconds: 600_000 })
  const p1In = (name: string, more = {}) =>
    run(transfer, { name: "p1", ...where(name), inputs: { vote: () => ({ yes: true }) }, ...more })
  const [p1, p2] = [await p1In("live"), await run(transfer, { name: "p2", ...where("live") })]
  const coordinator = await run(transfer, { name: "coordinator", ...where("live") })
  const vote = async (transaction: string) => {
    await coordinator.begin(transaction)
    await vi.waitUntil(async () => (await coordinator.state(transaction))?.awaited.length === 1, { timeout: 300_000 })
  }
  await vote("t1")
  await p1.backup(join(folder, "backup", "p1.sqlite"))
  await vote("t2")
  await p1.close()

  await expect(p1In("empty")).rejects.toThrow("the store of p1 is not the one that coordinator remembers")
  await expect(p1In("backup")).rejects.toThrow("the store of p1 is older than coordinator remembers")
  await (await p1In("live")).close()
  const restored = await p1In("backup", { acceptDataLoss: true })
  expect([await restored.state("t1"), await restored.state("t2")]).toMatchObject([{ vote: "yes" }, undefined])
  await Promise.all([restored, p2, coordinator].map((node) => node.close()))
  expect(log).toContainEqual(expect.stringMatching(/WARN .* p1 starts with acceptDataLoss; remove it/))
})

slow("processes that restart together lose no message, and check each other's logs", async () => {
  const names = ["coordinator", "p1", "p2"] as const
  const ports = await freePorts(3)
  const peers = Object.fromEntries(names.map((name, index) => [name, `127.0.0.1:${ports[index]}`]))
  let outcome = Promise.withResolvers<unknown>()
  const startOne = (name: typeof names[number], transaction: string, directory = "together") =>
    run(transfer, {
      name,
      peers,
      directory: join(folder, directory),
      milliseconds: 600_000,
      inputs: name === "coordinator" ? {} : { vote: () => ({ yes: true }) },
      reply: (id, result) => id === transaction && outcome.resolve(result),
    })
  // From the second time on, the coordinator sends its earlier decisions as soon as it starts.
  for (const transaction of ["t1", "t2", "t3"]) {
    outcome = Promise.withResolvers()
    const nodes = await Promise.all(names.map((name) => startOne(name, transaction)))
    await nodes[0]?.begin(transaction)
    expect(await outcome.promise).toBe("committed")
    await Promise.all(nodes.map((node) => node.close()))
  }
  const [coordinator, p1] = await Promise.allSettled([startOne("coordinator", ""), startOne("p1", "", "elsewhere")])
  expect(p1).toMatchObject({ reason: { _tag: "StoreMismatch" } })
  if (coordinator.status === "fulfilled") await coordinator.value.close()
})
