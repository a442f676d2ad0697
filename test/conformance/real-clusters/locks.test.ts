import { existsSync, rmSync } from "node:fs"
import { expect, it } from "vitest"
import {
  experiment,
  isolate,
  kill,
  pause,
  type RealStore,
  startCluster,
} from "../../../model-check/experiment/index.ts"
import { assertConsistent, mutex } from "../../../model-check/oracle/index.ts"
import { etcd } from "./etcd.ts"
import { sentinel } from "./sentinel.ts"

const start = ({ read: _read, write: _write, ...options }: RealStore<any>) =>
  startCluster({ ...options, timeout: 180_000 })

it("etcd's lock stays exclusive when the leader is isolated, and a follower is paused and killed", async ({ signal }) => {
  await using cluster = await start(await etcd())
  const leader = await cluster.leader()
  const follower = cluster.nodes.find((node) => node !== leader)!
  const run = await experiment({
    object: mutex(),
    clients: { file: "./etcd-lock.ts", count: 2, turns: 5 },
    servers: cluster.servers,
    faults: [
      isolate(leader, { turn: 1, after: "Lock" }),
      pause(follower, { turn: 2, during: "Lock", milliseconds: 500 }),
      kill(follower, { turn: 3, after: "Lock", milliseconds: 100 }),
    ],
    operationTimeout: 180_000,
    signal,
  })
  // No operation completes after the isolation unless the other two nodes have a leader.
  expect(assertConsistent(run.object, run).verdict).toBe("consistent")
  expect(run.operations.filter(({ outcome }) => outcome._tag === "Ok")).toHaveLength(20)
  expect(run.warnings).toEqual([])
})

it("a Sentinel failover gives one lock to two clients", async ({ signal }) => {
  await using cluster = await start(await sentinel(600_000))
  const run = await experiment({
    object: mutex(),
    clients: { file: "./sentinel-lock.ts", count: 2, turns: 1 },
    servers: cluster.servers,
    faults: [isolate(cluster.nodes[0], { client: 0, turn: 0, before: "Lock" })],
    operationTimeout: 180_000,
    signal,
  })
  const message = await Promise.try(() => assertConsistent(run.object, run)).then(String, String)
  expect(message).toMatch(/n0 is leader\n.* n0 is isolated\n[^]*client 0: Lock[^]*client 1: Lock/)
  const logs = /logs: (.*)/.exec(message)![1]
  expect(existsSync(`${logs}/n1.log`)).toBe(true)
  rmSync(logs, { recursive: true })
})
