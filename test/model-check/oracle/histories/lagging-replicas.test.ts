import { expect, it } from "vitest"
import { judge, keyValueStore } from "../../../../model-check/oracle/index.ts"
import { type Lagging, laggingHistory } from "./lagging-history.ts"

const access = (key: string, isRead: boolean, value: number) =>
  isRead ? { _tag: "Get", key } : { _tag: "Put", key, value }

const workloads: Record<string, Lagging["operationOf"]> = {
  "one key with distinct values": (below, index) => access("k", below(2) === 0, index),
  "keys with clients of their own": (below, _, client) => access(`k${client % 4}`, below(2) === 0, below(5)),
  "appends to one key": (below, index) =>
    below(60) === 0 ? { _tag: "Get", key: "k" } : { _tag: "Append", key: "k", value: `${index};` },
}

it.each(Object.keys(workloads))("judges lagging reads of %s within a megabyte", (name) => {
  const object = keyValueStore()
  const history = laggingHistory({ object, operationOf: workloads[name], clients: 20, count: 600, lag: 8 })
  expect(judge(object, history).verdict).toBe("inconsistent")
  for (const consistency of ["sequential", "causal"] as const) {
    expect(judge(object, history, { consistency, bytes: 2 ** 20 }).verdict).toBe("consistent")
  }
})
