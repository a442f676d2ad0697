import { Schema } from "effect"
import { sampled, unordered } from "touchstone"
import { keyValueStore } from "touchstone/oracle"
import { raftCluster } from "touchstone/replication"

const Operation = Schema.TaggedUnion({ Put: { key: Schema.String, value: Schema.String }, Delete: { key: Schema.String } })

export const store = raftCluster({
  object: keyValueStore(),
  servers: ["s1"],
  clients: [{ operations: sampled(Operation, [{ _tag: "Put", key: "x", value: "1" }]), requests: "unbounded" }],
  seeking: {},
  limits: { snapshotEntries: 3 },
  network: unordered({ loss: "unbounded", duplication: "unbounded" }),
  faults: { crashRecovery: "unbounded" },
})
