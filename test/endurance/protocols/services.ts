/**
 * The microservice patterns, and the shops that are composed of them.
 *
 * @module
 */
import { Schema } from "effect"
import { paxosStore } from "../../../model-check/suites/service/shop/stores.ts"
import { fifo, machine, named, sampled, system, unordered } from "../../../src/index.ts"
import * as service from "../../../src/service/index.ts"
import type { Processes } from "../../../src/system/blueprint.ts"
import { withSubjects } from "../../../src/system/process/subjects.ts"
import { instances } from "../instances.ts"
import { delay, lossy, onBothNetworks, TICK } from "../networks.ts"
import { PERIOD, type Protocol, type Trial } from "../trial.ts"

const MANY = 1_000_000
const counter = { initial: 0, apply: (count: number) => [count + 1, count + 1] as const }

/** A caller `c1`, through which the workload sends any request without waiting, and receives every response. */
const caller = (to: string, messages: any) => {
  const { input, next, process, reply, send }: any = machine({ messages, replies: Schema.Json })
  const sends = (state: {}, { message }: any) => next(state, message === null ? [] : send(to, message))
  const receives = (state: {}, response: unknown) => next(state, reply(response))
  return named(
    "c1",
    withSubjects(
      process({
        initial: {},
        inputs: { send: input({ message: sampled(Schema.Json, [null]) }, sends) },
        receive: Object.fromEntries(Object.keys(messages.cases).map((tag) => [tag, receives])),
      }),
      ({ key }: any) => key,
    ),
  )
}

const called = (processes: Processes, messages: unknown) =>
  system({ name: "called", processes: [caller(processes[0].name, messages), ...processes], network: lossy })

const calls = (served: ReadonlyArray<string>): Protocol["workload"] => (trial) => {
  let [latest, answered] = [0, 0]
  trial.application = () => ({
    reply: (_, { _tag, id }) => {
      trial.served += Number(served.includes(_tag))
      if (_tag === "Answer") answered = id
    },
  })
  return {
    request: (id) => {
      latest = id
      trial.input("c1", "send", { message: { _tag: "Call", caller: "c1", id, request: null } })
    },
    // A call replaces the earlier ones of its caller.
    isIdle: () => answered === latest,
  }
}

/** Repeats each request in every period until it has a result. */
const keyedRequests = (trial: Trial, request: unknown, isConsistent: (key: string, result: any) => boolean) => {
  const results = new Map<string, unknown>()
  trial.application = (name) => ({
    reply: (_, { _tag, key, result }) => {
      if (name !== "c1" || _tag !== "Completed") return
      trial.expect("safety", (results.get(key) ?? result) === result, `${key} has two results`)
      results.set(key, result)
    },
  })
  return instances(trial, {
    begin: (key) => trial.input("c1", "send", { message: { _tag: "KeyedRequest", key, request } }),
    succeeded: (key) => results.has(key) || undefined,
    isConsistent: (key) => isConsistent(key, results.get(key)),
  })
}

const [take, charge] = [["take", "stock"], ["charge", "payment"]].map((
  [name, at],
): service.SagaStep<number> => ({ name, service: at, does: (left) => left - 1, undoes: (left) => left + 1 }))
const order = { sagas: { order: [take, charge] }, services: { stock: 1, payment: 1 } }
const { clear, mark } = service.semanticLock(take)

/** Each instance starts with these inputs, and ends when `count` sagas have used up the stock and the money. */
const sagas = (
  inputs: ReadonlyArray<readonly [process: string, input: string, args?: object]>,
  { count = 1, prefix = "" } = {},
): Pick<Protocol, "hasInstances" | "milliseconds" | "workload"> => ({
  hasInstances: true,
  milliseconds: () => 300,
  workload: (trial) => {
    const done = new Map<string, Set<string>>()
    trial.application = () => ({
      reply: (id, { outcome, saga }) => outcome === "done" && done.set(id, new Set(done.get(id)).add(saga)),
    })
    return instances(trial, {
      begin: (id) => {
        for (const [name, input, args] of inputs) {
          trial.begin(name, id)
          trial.input(name, input, args, id)
        }
      },
      succeeded: (id) => done.get(id)?.size === count || undefined,
      isConsistent: (id) =>
        ["stock", "payment"].map((name) => trial.state(prefix + name, id).kept).every((kept) =>
          (kept.value ?? kept) === 0
        ),
    })
  },
})

const book = { item: "book", card: "card" }

/** It is the costliest row, so it has only the network on which messages can pile up. */
const shop = (): Protocol => {
  const { definition } = service.shop({
    orders: [book],
    stock: { book: MANY },
    money: { card: MANY },
    services: 2,
    inventory: paxosStore(1),
    payment: paxosStore(1),
    recoveries: "unbounded",
    network: unordered(),
  })
  const processes = definition.processes.map((one) =>
    one.name === "c1" ? caller("balancer", service.KeyedMessage) : one
  )
  return {
    suite: "service/shop",
    system: { definition: { ...definition, processes } },
    milliseconds: (name) => name.includes(".") ? { heartbeat: 100, election: 500 } : 300,
    roles: ["balancer", "o1", "payment.s1"],
    spare: ["o1"],
    workload: (trial) => {
      // Reading a state copies it, so all keys share one reading.
      let stores: ReadonlyArray<any> | undefined
      return keyedRequests(trial, book, (key, result) => {
        stores ??= ["inventory.s1", "payment.s1"].map((name) => trial.state(name).applied.object)
        return stores.every(({ transactions }) =>
          (transactions[JSON.stringify(["c1", key])]?.state === "committed") === (result === "ordered")
        )
      })
    },
  }
}

/** The rows of the services. */
export const services: ReadonlyArray<Protocol> = [
  {
    suite: "service/idempotency-key",
    system: called([named("service", service.keyedService({ object: counter }))], service.KeyedMessage),
    // The service is slightly overloaded.
    milliseconds: () => 1.1 * PERIOD,
    roles: ["c1", "service"],
    workload: (trial) => {
      const seen = new Set<number>()
      return keyedRequests(trial, null, (_, count) => count <= trial.served && seen.size < seen.add(count).size)
    },
  },
  {
    suite: "service/idempotency-key",
    variant: "the shipped client",
    system: service.idempotencyKey({
      object: counter,
      requests: [{ key: "k", request: null }],
      attempts: "unbounded",
      network: fifo(),
    }),
    milliseconds: (name) => name === "c1" ? 300 : TICK,
    hasInstances: true,
    roles: ["c1", "service"],
    workload: (trial) =>
      instances(trial, {
        begin: (id) => trial.begin("c1", id),
        succeeded: (id) => trial.state("c1", id)?.answer?._tag === "Completed" || undefined,
        isConsistent: (id) => trial.state("service", id).object === 1,
      }),
  },
  {
    suite: "service/transactional-outbox",
    system: service.transactionalOutbox({
      orders: sampled(Schema.Int, [0]),
      eventOf: (order) => order,
      object: counter,
      network: fifo(),
    }),
    milliseconds: () => 200,
    roles: ["service", "consumer"],
    spare: ["consumer"],
    backlogPerRequest: 1,
    assumptions: [{
      text: "Each poll sends every unacknowledged event again.",
      brokenBy: /cut link towards service/,
      forfeits: ["bytes"],
    }],
    workload: (trial) => ({
      request: (order) =>
        trial.served += Number(["begin", "commit"].every((input) => trial.input("service", input, { order }))),
      isIdle: () => trial.state("consumer").object === trial.served,
      verify: () =>
        trial.expect("safety", trial.state("consumer").object === trial.served, "an event is lost or repeated"),
    }),
  },
  {
    suite: "service/circuit-breaker",
    system: called([
      named("breaker", service.circuitBreaker({ callers: ["c1"], service: "service", failures: 3 })),
      named("service", service.fallibleService({ outages: 0 })),
    ], service.CallMessage),
    milliseconds: () => 250,
    roles: ["c1", "breaker", "service"],
    spare: ["service"],
    workload: calls(["Answer", "Refused"]),
  },
  {
    suite: "service/retry-budget",
    system: called([
      named(
        "retrier",
        service.retrier({
          callers: ["c1"],
          service: "service",
          attempts: 3,
          budget: { reserve: 2, callsPerRetry: 10 },
        }),
      ),
      named("service", service.fallibleService({ outages: 0 })),
    ], service.CallMessage),
    milliseconds: () => TICK,
    roles: ["c1", "retrier", "service"],
    workload: calls(["Answer"]),
  },
  {
    suite: "service/deadline",
    system: service.callsWithDeadline({
      timeouts: [40, 10],
      horizon: 50,
      network: unordered({ loss: "unbounded", delay }),
    }),
    milliseconds: () => TICK,
    hasInstances: true,
    roles: ["c1", "s1", "s2"],
    workload: (trial) => {
      trial.application = (name) => name === "c1" ? {} : { inputs: { work: () => ({ caller: "c1" }) } }
      const outcomes: Record<string, boolean> = { answered: true, failed: false, gone: false }
      return instances(trial, {
        begin: (id) => {
          trial.begin("c1", id)
          trial.input("c1", "call", {}, id)
        },
        succeeded: (id) => outcomes[trial.state("c1", id)?.outcome],
        isConsistent: (id) => ["s1", "s2"].every((name) => trial.state(name, id)?.underWay.c1 === undefined),
      })
    },
  },
  ...onBothNetworks((network) => ({
    suite: "service/saga",
    system: service.saga({ ...order, network }),
    roles: ["order", "payment"],
    ...sagas([["order", "begin"]]),
  })),
  {
    suite: "service/saga-isolation",
    system: service.saga({
      sagas: { first: [mark, charge, clear], second: [mark, charge, clear] },
      services: { stock: { value: 2, pending: null }, payment: 2 },
      network: lossy,
    }),
    roles: ["payment", "first", "stock"],
    ...sagas([["first", "begin"], ["second", "begin"]], { count: 2 }),
  },
  {
    suite: "service/choreographed-saga",
    system: service.choreographedSaga({ ...order, network: fifo() }),
    roles: ["stock", "payment"],
    ...sagas([["stock", "begin", { saga: "order" }]]),
  },
  {
    suite: "service/saga-shop",
    system: service.sagaShop({ steps: [take, charge], services: order.services, network: fifo() }),
    roles: ["outbox.service", "orders", "saga.payment"],
    ...sagas(["begin", "commit"].map((input) => ["outbox.service", input, { order: "order" }]), { prefix: "saga." }),
    milliseconds: () => 150,
  },
  shop(),
]
