/**
 * Each release ran the systems of `deployments.mjs`, and wrote `logs`. The client of Raft and of Multi-Paxos appended
 * `v0` to `v4` to a list; two-phase commit committed `t1` and aborted `t2`, against which p2 voted.
 */
import { Equal } from "effect"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { run } from "../../src/runtime/index.ts"
import { freePorts } from "../src/runtime/free-ports.ts"
import { releasedProject } from "./project.ts"

const WRITTEN = ["v0", "v1", "v2", "v3", "v4"]

describe.each(["0.3.0", "0.4.0"])("the logs of %s", (version) => {
  const project = releasedProject(version)

  /** Starts all nodes of a system, and reads the state of each before it can hear from later ones. */
  const started = async (kind: string, timers: object = {}) => {
    const { [kind]: system } = await import(pathToFileURL(join(project, "deployments.mjs")).href)
    const names: ReadonlyArray<string> = system.definition.processes.map(({ name }: { name: string }) => name)
    const ports = await freePorts(names.length)
    const peers = Object.fromEntries(names.map((name, index) => [name, `127.0.0.1:${ports[index]}`]))
    const [nodes, states]: [Record<string, any>, Record<string, any>] = [{}, {}]
    onTestFinished(async () => void await Promise.all(Object.values(nodes).map((node) => node.close())))
    for (const name of names) {
      const milliseconds = name.startsWith("s") ? { election: [800, 1_600] as const, heartbeat: 100, ...timers } : 500
      nodes[name] = await run(system, { name, peers, directory: join(project, "logs", kind), milliseconds })
      states[name] = await nodes[name].state()
    }
    return { nodes, states }
  }

  it.each([
    ["raft", { lease: 300 }, ({ log }: any) => log.flatMap(({ request }: any) => request?.operation ?? [])],
    ["paxos", {}, ({ votes }: any) => votes.map(({ entry }: any) => entry.operation)],
  ])("open whole in %s, which then continues", async (kind, timers, operationsIn) => {
    const { nodes, states } = await started(kind, timers)
    for (const server of ["s1", "s2", "s3"]) expect(operationsIn(states[server])).toEqual(WRITTEN)
    // A restarted client of Multi-Paxos repeats its last request first.
    await vi.waitUntil(async () => !(await nodes["c1"].state()).waiting, { timeout: 300_000 })
    expect(await nodes["c1"].request("ask", { operation: "v5" })).toEqual([...WRITTEN, "v5"])
  })

  it("open whole in two-phase commit", async () => {
    const { nodes } = await started("commit")
    const statesOf = (transaction: string) => Promise.all(Object.values(nodes).map((node) => node.state(transaction)))
    const committed = { vote: "yes", decision: "committed" }
    expect(await statesOf("t1")).toMatchObject([{ committed: true }, committed, committed])
    expect(await statesOf("t2")).toMatchObject([{ committed: false }, { vote: "yes" }, { vote: "no" }])
  })
})

describe("a log of 0.19.0", () => {
  const project = releasedProject("0.19.0")

  it("restores the values that JSON lacks, and its node continues", async () => {
    const { stateAfter, values } = await import(pathToFileURL(join(project, "values.mjs")).href)
    const [port] = await freePorts(1)
    const directory = join(project, "logs/values")
    const node = await run(values, { name: "a", peers: { a: `127.0.0.1:${port}` }, directory })
    onTestFinished(node.close)
    const state: any = await node.state()
    expect(Object.entries(stateAfter(3)).filter(([name, value]) => !Equal.equals(state[name], value))).toEqual([])
    expect(state.map.get("zero")).toBe(-0)
    await node.choose("count", {})
    expect(await node.state()).toMatchObject({ count: 4 })
  })
})
