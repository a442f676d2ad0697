/**
 * In `0.4.0/raft-log` a client has put `k0` to `k269`. s1 and s2 have a snapshot of 256 entries and a log of the rest;
 * s3 was closed after ten writes.
 */
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { expect, it, onTestFinished, vi } from "vitest"
import { raftObject } from "../../src/replication/index.ts"
import { run } from "../../src/runtime/index.ts"
import { freePorts } from "../src/runtime/free-ports.ts"
import { releasedProject } from "./project.ts"

const project = releasedProject("0.4.0")

it("Raft logs of 0.4.0 open whole, and their snapshot reaches a lagging server", async () => {
  const { store } = await import(pathToFileURL(join(project, "store.mjs")).href)
  const ports = await freePorts(4)
  const peers = Object.fromEntries(["s1", "s2", "s3", "c1"].map((name, index) => [name, `127.0.0.1:${ports[index]}`]))
  const nodes: Array<any> = await Promise.all(
    Object.keys(peers).map((name) => {
      const server = { election: [800, 1_600], heartbeat: 100, lease: 1_000 } as const
      const milliseconds = name === "c1" ? 500 : server
      return run(store, { name, peers, directory: join(project, "raft-log"), milliseconds })
    }),
  )
  onTestFinished(async () => void await Promise.all(nodes.map((node) => node.close())))
  const [s1, s2, s3, client] = nodes
  expect(await s1.state()).toMatchObject({ snapshot: { lastIncludedIndex: 256, lastIncludedTerm: 1 } })

  await client.request("ask", { operation: { _tag: "Put", key: "k270", value: "v270" } })
  const written = Object.fromEntries(Array.from({ length: 271 }, (_, index) => [`k${index}`, `v${index}`]))
  for (const server of [s1, s2, s3]) {
    await vi.waitFor(async () => expect(raftObject(await server.state())).toEqual(written), { timeout: 60_000 })
  }
})
