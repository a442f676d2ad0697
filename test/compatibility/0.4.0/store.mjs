import { Schema } from "effect"
import { sampled, unordered } from "touchstone"
import { keyValueStore } from "touchstone/oracle"
import { raftCluster } from "touchstone/replication"

const Operation = Schema.TaggedUnion({ Put: { key: Schema.String, value: Schema.String }, Get: { key: Schema.String } })
const operations = sampled(Operation, [{ _tag: "Put", key: "x", value: "1" }, { _tag: "Get", key: "x" }])

export const store = raftCluster({
  object: keyValueStore(),
  servers: ["s1", "s2", "s3"],
  clients: [{ operations, requests: "unbounded" }],
  seeking: {},
  network: unordered({ loss: "unbounded", duplication: "unbounded" }),
  faults: { crashRecovery: "unbounded" },
})
