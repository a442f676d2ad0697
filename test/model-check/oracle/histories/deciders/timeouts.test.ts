/** Long histories with timeouts, which the general search alone cannot decide in little memory. */
import { expect, it } from "vitest"
import {
  type Consistency,
  judge,
  keyValueStore,
  operationsOf,
  sharedCounter,
} from "../../../../../model-check/oracle/index.ts"
import { workloadEvents, WORKLOADS } from "../../../../bench/growth-workloads.ts"
import { slowRows } from "../../../../support/slow.ts"

type Row = readonly [title: string, consistency: Consistency, clients: number]

it.each<Row>([
  ["store, appends and puts", "linearizable", 30],
  ["bank, 5 accounts", "linearizable", 10],
  ...slowRows<Row>([
    ["counter", "linearizable", 30],
    ["log", "linearizable", 30],
    ["register", "sequential", 30],
    ["store, appends and puts", "sequential", 30],
    ["store, appends and puts", "causal", 30],
    ["grow-only set", "sequential", 30],
    ["grow-only set", "causal", 30],
    ["log", "sequential", 30],
  ]),
])("decides %s as %s with %i clients, and explains the violation briefly", (title, consistency, clients) => {
  const [correct, violated] = [false, true].map((isViolated) => {
    const shape = { count: 3_000, clients, isViolated, timeouts: 0.04, lag: consistency === "linearizable" ? 0 : 3 }
    const history = operationsOf(workloadEvents(WORKLOADS[title], shape))
    return judge(WORKLOADS[title].object, history, { consistency, bytes: 2 ** 23 })
  })
  expect([correct.verdict, violated.verdict]).toEqual(["consistent", "inconsistent"])
  expect(violated.verdict === "inconsistent" && violated.core.length).toBeLessThanOrEqual(6)
})

/** Operations that run sequentially, each with its process. One without a result times out. */
const inSequence = (calls: ReadonlyArray<readonly [process: string, operation: object, result?: object]>) =>
  operationsOf<any, any>(calls.flatMap(([process, operation, result]) => [
    { process, _tag: "Invoked", operation } as const,
    result === undefined ? { process, _tag: "Unknown" } as const : { process, _tag: "Ok", result } as const,
  ]))

it("lets updates take effect long after they have timed out", () => {
  const read = (value: number) => ["reader", { _tag: "Read" }, { _tag: "ReadOk", value }] as const
  const lost = Array.from({ length: 10 }, (_, at) => [`p${at}`, { _tag: "Add", amount: 1 }] as const)
  const history = inSequence([...lost, ...Array.from({ length: 1_000 }, () => read(0)), read(10)])
  expect(judge(sharedCounter(), history).verdict).toBe("consistent")
})

it("refutes convergence if a counter has lost more than its timeouts explain", () => {
  const adds = Array.from(
    { length: 200 },
    (_, at) =>
      [`p${at}`, { _tag: "Add", amount: 1 + at % 5 }, ...at < 20 ? [] as const : [{ _tag: "AddOk" }] as const] as const,
  )
  const history = inSequence([...adds, ["reader", { _tag: "Read" }, { _tag: "ReadOk", value: 500 }]])
  expect(judge(sharedCounter(), history, { consistency: "convergent", bytes: 2 ** 20 }).verdict).toBe("inconsistent")
})

it("lets causal replicas apply two appends in different orders, however long the history is", () => {
  const append = (process: string, value: string) =>
    [process, { _tag: "Append", key: "k", value }, { _tag: "AppendOk" }] as const
  const get = (process: string, value: string) =>
    [process, { _tag: "Get", key: "k" }, { _tag: "GetOk", value }] as const
  const history = inSequence([
    append("a", "x"),
    append("b", "y"),
    ...Array.from({ length: 10 }, () => [get("a", "xy"), get("b", "yx")]).flat(),
  ])
  expect(judge(keyValueStore(), history, { consistency: "causal" }).verdict).toBe("consistent")
  expect(judge(keyValueStore(), history, { consistency: "sequential" }).verdict).toBe("inconsistent")
})
