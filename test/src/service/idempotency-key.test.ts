import { describe, expect, it } from "vitest"
import { appendLog } from "../../../src/history/objects/log.ts"
import { InvalidBudget, InvalidDefinition, unordered } from "../../../src/index.ts"
import {
  idempotencyKey,
  keyedClient,
  keyedService,
  KeyLifeTooShort,
  minKeyLifetime,
} from "../../../src/service/index.ts"
import { HandDriven } from "../hand-driven.ts"

const order = (key: string, value: string) => ({ key, request: { _tag: "Append", value } })

const asking = (...requests: ReadonlyArray<ReturnType<typeof order>>) =>
  new HandDriven(idempotencyKey({ object: appendLog(), requests, network: unordered() }).definition)

const answers = (run: HandDriven, ...clients: ReadonlyArray<string>) =>
  clients.map((client) => run.states.get(client).answer?._tag)

describe("requests with an idempotency key", () => {
  it("cost 2 messages and one forced write of the service", () => {
    const run = asking(order("k", "a"))
    run.deliver()
    run.timeout("service", "work")
    run.deliver()
    expect([run.sent, run.rounds, run.forced()]).toEqual([2, 2, 1])
    expect(answers(run, "c1")).toEqual(["Completed"])
    expect(run.timers).toEqual(new Set())
  })

  it("get the responses of the IETF draft: completed, in progress, replayed, key reused", () => {
    const requests = [order("k", "a"), order("k", "a"), order("k", "b")]
    const run = new HandDriven(
      idempotencyKey({ object: appendLog(), requests, keyScope: "global", network: unordered() }).definition,
    )
    run.deliverAll()
    expect(answers(run, "c1", "c2", "c3")).toEqual([undefined, "InProgress", "KeyReused"])
    run.timeout("service", "work")
    run.timeout("c2", "retry")
    run.deliverAll()
    expect(answers(run, "c1", "c2", "c3")).toEqual(["Completed", "Completed", "KeyReused"])
    expect(run.states.get("service").object).toEqual(["a"])
    expect(run.timers).toEqual(new Set())
  })

  it.each(["Completed", "InProgress", "KeyReused"])("ignore %s for another key", (_tag) => {
    const message = { _tag, key: "earlier", result: null }
    expect(asking(order("k", "a")).dispatch("c1", { _tag: "Message", message }, "service")).toBe(false)
  })

  it("do not postpone the work on an earlier request", () => {
    const run = asking(order("k", "a"), order("l", "b"))
    run.deliver(({ from }) => from === "c2")
    run.timeout("c2", "retry")
    run.after.clear()
    run.deliver()
    expect(run.after.has("service: work")).toBe(false)
    while (run.timeout("service", "work")) run.deliverAll()
    expect(answers(run, "c1", "c2")).toEqual(["Completed", "Completed"])
  })

  it("are scoped to the client by default", () => {
    const run = asking(order("k", "a"), order("k", "a"), order("k", "b"))
    run.deliverAll()
    while (run.timeout("service", "work")) run.deliverAll()
    expect(["c1", "c2", "c3"].map((client) => run.states.get(client).answer.result.offset)).toEqual([0, 1, 2])
  })

  it("reject an unknown scope", () => {
    expect(() => idempotencyKey({ object: appendLog(), requests: [], keyScope: "user" as never, network: unordered() }))
      .toThrow(`keyScope is "user"; give "client" or "global"`)
  })

  it("are retried every tick by default, and never sent with 0 attempts", () => {
    const run = asking(order("k", "a"))
    for (const _ of [1, 2, 3]) run.timeout("c1", "retry")
    expect([run.after.get("c1: retry"), run.sent]).toEqual([1, 4])
    const given = { service: "service", ...order("k", "a") }
    expect(keyedClient({ ...given, attempts: 0 }).start.commands).toEqual([])
    expect(keyedClient({ ...given, attempts: 1 }).start.commands).toHaveLength(1)
  })

  it("are executed sequentially, even with keys such as __proto__", () => {
    const run = asking(order("constructor", "a"), order("__proto__", "b"), order("", "c"))
    run.deliverAll()
    while (run.timeout("service", "work"));
    run.deliverAll()
    expect(run.states.get("service").object).toEqual(["a", "b", "c"])
    expect(answers(run, "c1", "c2", "c3")).toEqual(["Completed", "Completed", "Completed"])
  })

  it("are executed on a retry after a service crash, and deduplicated after a client crash", () => {
    const run = asking(order("k", "a"))
    run.deliver()
    run.crash("service")
    run.restart("service")
    run.timeout("c1", "retry")
    run.deliver()
    run.timeout("service", "work")
    run.deliver()
    run.crash("c1")
    run.restart("c1")
    run.deliverAll()
    expect(answers(run, "c1")).toEqual(["Completed"])
    expect(run.states.get("service").object).toEqual(["a"])
  })
})

describe("the lifetime of a key", () => {
  const network = unordered({ delay: { min: 1, max: 3 } })
  const requests = [order("k", "a")]

  it("covers the time from the first attempt to the last, allowing for clock drift", () => {
    const attempts = { attempts: 3, backOff: { min: 2, max: 60 } }
    expect(minKeyLifetime(attempts, {}, { min: 1, max: 3 })).toBe(2 + 4 + (3 - 1) + 1)
    expect(minKeyLifetime(attempts, { rate: { min: 1, max: 2 }, late: 1 }, { min: 1, max: 3 })).toBe(
      2 * (3 + 5 + 2) + 1,
    )
    expect(minKeyLifetime({ attempts: 1 }, {}, { min: 0, max: 0 })).toBe(1)
  })

  it("is rejected with a remedy if it is too short", () => {
    const given = { object: appendLog(), requests, clock: { horizon: 9 }, network }
    expect(() => idempotencyKey({ ...given, attempts: 2, life: 3 })).toThrow("give a life of 4 or more")
    expect(() => idempotencyKey({ ...given, life: 1000 })).toThrow("bound the attempts of the client")
    expect(() => idempotencyKey({ ...given, attempts: 2, network: unordered(), life: 1000 })).toThrow(KeyLifeTooShort)
    expect(idempotencyKey({ ...given, attempts: 2, life: 3, allowEarlyExpiry: true }).definition.name).toBeDefined()
  })

  it("is validated, as are the attempts and the backoff", () => {
    expect(() => keyedService({ object: appendLog(), life: 0 })).toThrow(InvalidDefinition)
    expect(() => idempotencyKey({ object: appendLog(), requests, network, attempts: -1 })).toThrow(InvalidBudget)
    expect(() => idempotencyKey({ object: appendLog(), requests, network, backOff: { min: 3, max: 2 } }))
      .toThrow("the back-off of a client")
  })
})
