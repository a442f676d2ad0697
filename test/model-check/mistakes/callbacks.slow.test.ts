/** Users' callbacks inside shipped services, checked against the shipped properties. */
import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { strictGaps } from "../../../model-check/report/outcome/strict-gaps.ts"
import { clientHistoryRecording as recording, replicatedLog } from "../../../spec/consensus/index.ts"
import { raftClusterProperties, replicatedService } from "../../../spec/replication/index.ts"
import { sagaProperties, withJournal } from "../../../spec/service/index.ts"
import { majority, multiPaxos } from "../../../src/consensus/index.ts"
import { tryApply } from "../../../src/history/failed-operation.ts"
import {
  type AnyModel,
  expectingFailures,
  machine,
  named,
  type SequentialObject,
  system,
  unordered,
  variables,
} from "../../../src/index.ts"
import { raftCluster } from "../../../src/replication/index.ts"
import { choreographedSaga, saga, type SagaStep } from "../../../src/service/index.ts"
import { checked } from "./entry-points.ts"

type Stock = SequentialObject<any, any, any>

const network = unordered({ duplication: "unbounded" })
const [servers, operations, requests, terms] = [["s1"], ["take"], 3, { s1: 1 }]

/** A stock of two items, which calls `onEmpty` for the third request. */
const stock = (onEmpty: () => any): Stock => ({ initial: 2, apply: (left) => left > 0 ? [left - 1, "ok"] : onEmpty() })
const throwing = (error: Error): Stock =>
  stock(() => {
    throw error
  })

const onRaft = (object: Stock, specified = object): AnyModel => {
  const cluster = raftCluster({
    object,
    servers,
    terms,
    clients: [{ operations, requests }],
    network,
    recording,
    emptyHeartbeats: false,
    leaderNoOp: false,
  })
  const { runsOnce } = raftClusterProperties(cluster, { object, terms })
  return cluster.model({ ...replicatedService(cluster, { object: specified, requests }), runsOnce })
}
const onPaxos = (object: Stock, specified = object): AnyModel => {
  const quorums = majority(servers)
  const cluster = multiPaxos({
    object,
    operations,
    quorums,
    rounds: [1],
    requests: [requests],
    network,
    recording,
    pacedRetransmission: false,
  })
  return cluster.model(replicatedLog(cluster, { servers, object: specified, requests }))
}

describe.each([["Raft", onRaft], ["Multi-Paxos", onPaxos]])("an object on %s", (_, modelOf) => {
  const soldOut = throwing(new Error("sold out"))

  it("may reject an operation by throwing", () => {
    expect(checked(modelOf(soldOut))).toMatchObject({
      verdict: "holds",
      caught: [{ kind: "exception", error: expect.stringContaining("sold out") }],
    })
  })

  it("must fail exactly where and how its specification does", () => {
    const lenient = stock(() => [0, "ok"])
    expect(checked(modelOf(soldOut, lenient)).verdict).toBe("violated")
    expect(checked(modelOf(lenient, soldOut)).verdict).toBe("violated")
    expect(checked(modelOf(soldOut, throwing(new Error("closed")))).verdict).toBe("violated")
  })

  it("may have a programming error only if the model expects it", () => {
    for (const object of [throwing(new TypeError("typo")), stock(() => [0, undefined])]) {
      expect(() => checked(modelOf(object))).toThrow(/typo|not JSON/)
      expect(checked(expectingFailures(modelOf(object))).verdict).toBe("holds")
    }
  })

  it("is not blamed for a typo in its specification", () => {
    expect(() => checked(modelOf(stock(() => [0, "ok"]), throwing(new TypeError("typo"))))).toThrow("typo")
  })

  it("may not store a random ID in its last operation", () => {
    expect(() => checked(modelOf(stock(() => [crypto.randomUUID(), "ok"])))).toThrow("not a pure function")
  })
})

it("reports an action that is impure in one late state", () => {
  const { action, model } = variables({ n: Schema.Int, id: Schema.String })
  const count = action(({ n }) => n < 400 && { n: n + 1, id: n === 333 ? crypto.randomUUID() : "" })
  expect(() => checked(model({ name: "ids", initial: { n: 0, id: "" }, actions: { count } })))
    .toThrow("not a pure function")
})

it("audits a callback however many steps precede it", () => {
  const { input, next, process } = machine({ volatile: { left: Schema.Any }, messages: Schema.TaggedStruct("No", {}) })
  const object = stock(() => [crypto.randomUUID(), "ok"])
  const take = input(({ left }) => next({ left: typeof left === "string" ? left : tryApply(object, left, null)[0] }))
  const processes = [named("store", process({ initial: { left: 2_500 }, inputs: { take } }))]
  expect(() => checked(system({ name: "store", processes, network }).model({}))).toThrow("not a pure function")
})

describe.each([["an orchestrated", saga], ["a choreographed", choreographedSaga]])("a step of %s saga", (_, build) => {
  const gapsOf = (does: SagaStep["does"], unreachable = {}) => {
    const steps = [{ name: "take", service: "stock", does }]
    const definition = withJournal({ sagas: { first: steps, second: steps }, services: { stock: 1 } })
    const shop: any = build({ ...definition, network })
    const report = checked(shop.model(sagaProperties(shop, definition.sagas)))
    const outcome: any = { suite: "shop", expected: { verdict: "holds" }, mismatches: [], isSystem: true, report }
    return strictGaps([outcome], [{ name: "shop", unreachable }])
  }

  it("fails a strict check if it never succeeds, unless the suite explains that", () => {
    expect(gapsOf(() => {})).toEqual([expect.stringMatching(/take.does succeeds.*`return`/)])
    expect(gapsOf(() => {}, { "take.does succeeds": "the shop is closed" })).toEqual([])
  })

  it("may be rejected sometimes", () => {
    expect(gapsOf((left) => left > 0 ? left - 1 : undefined)).toEqual([])
  })
})
