import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { appendLog } from "../../../src/history/objects/log.ts"
import { composedProcess, InvalidDefinition, machine, named, react, unordered } from "../../../src/index.ts"
import { outboxService, transactionalOutbox } from "../../../src/service/index.ts"
import { HandDriven } from "../hand-driven.ts"

const shop = (...orders: ReadonlyArray<string>) => {
  const eventOf = (order: unknown) => ({ _tag: "Append", value: order as string })
  const run = new HandDriven(
    transactionalOutbox({ orders, eventOf, object: appendLog(), network: unordered() }).definition,
  )
  const chosen = (input: string) => (order: string) =>
    run.dispatch("service", { _tag: "Input", input, args: { order } })
  return { run, begin: chosen("begin"), commit: chosen("commit"), shipped: () => run.states.get("consumer").object }
}

describe("a transactional outbox", () => {
  it("costs 2 messages for an event, and one forced write more than the order", () => {
    const { begin, commit, run, shipped } = shop("tea")
    begin("tea")
    run.resetCosts()
    commit("tea")
    expect(run.costs("service").forced).toBe(1)
    run.timeout("service", "relay")
    run.deliverAll()
    expect([run.sent, run.costs("service").forced, run.costs("consumer").forced]).toEqual([2, 2, 1])
    run.timeout("service", "relay")
    expect([run.inTransit, shipped()]).toEqual([[], ["tea"]])
  })

  it("sends an event that commits after one with a higher id", () => {
    const { begin, commit, run, shipped } = shop("tea", "milk")
    begin("tea")
    begin("milk")
    commit("milk")
    run.timeout("service", "relay")
    run.deliverAll()
    commit("tea")
    run.timeout("service", "relay")
    run.deliverAll()
    expect(shipped()).toEqual(["milk", "tea"])
  })

  it("resends an event until it is acknowledged, and never sends one that was rolled back", () => {
    const { begin, commit, run, shipped } = shop("tea", "milk")
    begin("tea")
    commit("tea")
    begin("milk")
    run.timeout("service", "relay")
    run.deliver()
    run.loseAll()
    run.crash("service")
    run.restart("service")
    expect(commit("milk")).toBe(false)
    run.timeout("service", "relay")
    run.deliverAll()
    expect(shipped()).toEqual(["tea"])
    expect(begin("milk") && commit("milk")).toBe(true)
    expect(run.states.get("service").outbox).toMatchObject([{ id: 1, isSent: true }, { id: 3, isSent: false }])
  })

  it("writes the event in the same step as another role's change", () => {
    const { next, process, reply } = machine({
      durable: { taken: Schema.Int },
      messages: Schema.TaggedStruct("Take", { order: Schema.String }),
      replies: Schema.String,
    })
    const taking = process({
      initial: { taken: 0 },
      receive: { Take: ({ taken }, { order }) => next({ taken: taken + 1 }, reply(order)) },
    })
    const outbox = outboxService({ self: "shop", consumer: "shipping", orders: ["tea"] })
    const wiring = { taking: (order: string) => ({ order }) }
    const shop = composedProcess({ taking, outbox }, { "outbox.begin": wiring, "outbox.commit": wiring })
    const take = { _tag: "Message", message: { _tag: "Take", order: "tea" } } as const
    expect(react("shop", shop, shop.start.state, take, { now: 0, from: "ann" })).toMatchObject({
      state: { "taking.taken": 1, "outbox.outbox": [{ id: 1, event: "tea", isSent: false }] },
    })
  })

  it.each([[undefined, 1], [5, 5]])("with the period %s, polls every %i ticks", (period, after) => {
    const service = outboxService({ self: "s", consumer: "c", orders: [], ...period !== undefined && { period } })
    const run = new HandDriven({ processes: [named("s", service)] })
    expect(run.after.get("s: relay")).toBe(after)
    run.after.clear()
    run.timeout("s", "relay")
    expect(run.after.get("s: relay")).toBe(after)
  })

  it("accepts each order only once, and rejects an invalid period", () => {
    const { begin, commit } = shop("tea")
    expect([begin("tea"), begin("tea"), commit("tea"), commit("tea"), begin("tea")])
      .toEqual([true, false, true, false, false])
    expect(() => outboxService({ self: "s", consumer: "c", orders: [], period: 0 })).toThrow(InvalidDefinition)
  })
})
