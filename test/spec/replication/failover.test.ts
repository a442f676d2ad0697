import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { clientHistoryRecording } from "../../../spec/consensus/index.ts"
import { failoverProperties } from "../../../spec/replication/index.ts"
import { fifo, register } from "../../../src/index.ts"
import { failover } from "../../../src/replication/index.ts"

it.each([null, "v0"])("leadsWithState accepts null as a state of a register that starts as %s", (initial) => {
  const servers = ["s1", "s2"]
  const clients = [{ operations: [{ _tag: "Write", value: null }], requests: 1 }]
  const object = register(initial)
  const system = failover({
    object,
    servers,
    clients,
    network: fifo(),
    detector: "perfect",
    recording: clientHistoryRecording,
  })
  expect(Effect.runSync(check(system.model(failoverProperties(system, servers)))).verdict).toBe("holds")
})
