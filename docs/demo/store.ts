/**
 * The store demo: a key-value store of strings, replicated by Raft.
 *
 * @module
 */
import { Schema, Struct } from "effect"
import { keyValueStore } from "../../model-check/oracle/index.ts"
import { raftSabotage } from "../../model-check/suites/replication/raft-cluster/sabotage.ts"
import { changed } from "../../model-check/suites/sabotage.ts"
import { named, names, sampled, unordered } from "../../src/index.ts"
import { raftCluster } from "../../src/replication/index.ts"
import type { Deployment } from "./deployment.ts"

const Operation = Schema.TaggedUnion({
  Get: { key: Schema.String },
  Put: { key: Schema.String, value: Schema.String },
  Append: { key: Schema.String, value: Schema.String },
})

const object = keyValueStore()

/**
 * The seeded bugs of the servers. Those of membership changes and leader hints are omitted, because the demo uses
 * neither.
 */
export const storeSabotage = Struct.omit(raftSabotage(object), [
  "changesAtOnce",
  "changesEarly",
  "leaderUnannounced",
  "removedNeverCampaigns",
])

/** The name of a seeded bug of the store. */
export type StoreSabotage = keyof typeof storeSabotage

/** The replicated store, with an optional seeded bug. */
export const store = (
  { clients = 3, sabotage, servers = 3 }: {
    readonly servers?: number
    readonly clients?: number
    readonly sabotage?: StoreSabotage | undefined
  } = {},
): Deployment => {
  const cluster = raftCluster({
    object,
    servers: names("s", servers),
    clients: names("c", clients).map(() => ({
      operations: sampled(Operation, [{ _tag: "Put", key: "x", value: "1" }, { _tag: "Get", key: "x" }]),
      requests: "unbounded",
    })),
    seeking: {},
    network: unordered({ loss: "unbounded", duplication: "unbounded" }),
    faults: { crashRecovery: "unbounded" },
  })
  const isServer = (name: string) => name.startsWith("s")
  const processes = cluster.definition.processes.map(({ name, process }) =>
    named(name, sabotage !== undefined && isServer(name) ? changed(process, storeSabotage[sabotage]) : process)
  )
  return {
    system: { definition: { ...cluster.definition, processes } },
    servers: names("s", servers),
    clients: names("c", clients),
    object,
    options: (name) => ({
      milliseconds: isServer(name) ? { heartbeat: 75, election: [400, 800], lease: 300 } : 300,
    }),
    turn: async ({ call, client, node, random }) => {
      const key = ["x", "y", "z"][Math.floor(3 * random())]
      const value = `${client}:${Math.floor(1e6 * random())} `
      const choice = random()
      const operation = choice < 0.5
        ? { _tag: "Get", key }
        : choice < 0.85
        ? { _tag: "Append", key, value }
        : { _tag: "Put", key, value }
      await call(operation, () => node.request("ask", { operation }))
    },
  }
}
