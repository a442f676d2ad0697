/** The faults `links` and `disconnects`, restricted to some pairs of processes. */
import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { WalkSearch } from "../../../../model-check/engine/walk/walk-search.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import {
  type AnyModel,
  type AnyNetwork,
  composedSystem,
  connections,
  fifo,
  InvalidBudget,
  InvalidDefinition,
  type LinkBudget,
  machine,
  named,
  subsystem,
  system,
  UnknownProcess,
  unordered,
} from "../../../../src/index.ts"
import { distinct, steps } from "../../explored.ts"

const Ping = Schema.TaggedStruct("Ping", {})
const { next, process, send } = machine({ volatile: { lostDb: Schema.Boolean }, messages: Ping })
const client = process({
  initial: { lostDb: false },
  start: (state) => next(state, send("db", Ping.make({}))),
  closed: (state, { from }) => next(from === "db" ? { lostDb: true } : state),
})
const db = process({ initial: { lostDb: false }, receive: { Ping: (state) => next(state) } })
const clients = ["c1", "c2", "c3"] as const

const star = (network: AnyNetwork) =>
  system({
    name: "star",
    processes: [...clients.map((name) => named(name, client)), named("db", db)],
    network,
    symmetric: [clients],
  })
const once = (...of: NonNullable<LinkBudget["of"]>): LinkBudget => ({ total: 1, of })
const breaking = (...of: NonNullable<LinkBudget["of"]>) => star(connections({ disconnects: once(...of) }))
const stepsOf = (model: AnyModel, action: string) => steps(model).filter((step) => step.startsWith(`${action}(`))

describe("a fault restricted to some links", () => {
  it("cuts only those links, in the given direction", () => {
    for (const network of [unordered, fifo, connections]) {
      expect(stepsOf(star(network({ links: once([["c1", "c2"], "db"], ["db", "c3"]) })).model(), "cutLink"))
        .toEqual(["cutLink(c1 → db)", "cutLink(c2 → db)", "cutLink(db → c3)"])
    }
  })

  it("breaks only those connections, whichever end is named first", () => {
    expect(stepsOf(breaking(["db", "c2"]).model(), "closed")).toEqual(["closed(c2 → db)", "closed(db → c2)"])
  })

  it("is the unrestricted fault if all pairs are listed, or none", () => {
    const all = [...clients, "db"]
    const counts = [1, { total: 1 }, once([all, all]), once([clients, "db"])]
      .map((disconnects) => distinct(star(connections({ disconnects })).model()))
    expect(counts.slice(1, 3)).toEqual([counts[0], counts[0]])
    expect(counts[3]).toBeLessThan(counts[0])
  })

  it("is listed among the assumptions", () => {
    const network = connections({ disconnects: once([clients, "db"]), links: once(["db", "c1"], ["c1", "c2"]) })
    expect(star(network).model().assumptions?.[0]?.description).toBe(
      "connections network with links ≤ 1 (only db → c1; c1 → c2), disconnects ≤ 1 (only c1, c2, c3 ↔ db); no process fails",
    )
  })

  it("splits symmetric processes whose links differ", () => {
    expect(breaking([clients, "db"]).model().alike).toEqual([clients])
    expect(breaking(["c1", "c3"]).model().alike).toEqual([["c1", "c3"]])
    expect(star(fifo({ links: once(["c1", "c3"]) })).model().alike).toBeUndefined()
    // Every client has one link in and one out, but no swap preserves the ring.
    expect(star(fifo({ links: once(["c1", "c2"], ["c2", "c3"], ["c3", "c1"]) })).model().alike).toBeUndefined()

    const { always, model } = breaking([["c1", "c2"], "db"])
    const spared = model({ spared: always((s) => !s.state.c3.lostDb) })
    expect(spared.alike).toEqual([["c1", "c2"]])
    const reduced = Effect.runSync(check(spared, { symmetry: true }))
    expect(reduced.verdict).toBe("holds")
    expect(reduced.distinct).toBeLessThan(distinct(spared))
  })

  it("is honoured by the fuzzer", () => {
    const { always, model } = breaking(["c1", "db"])
    const search = new WalkSearch(
      model({ c1: always((s) => !s.state.c1.lostDb), c2: always((s) => !s.state.c2.lostDb) }),
      { walks: 60, depth: 10, keepGoing: true },
    )
    while (!search.run(1_000));
    expect(search.report().properties.map(({ verdict }) => verdict)).toEqual(["violated", "incomplete"])
  })

  it("is honoured by trace validation", () => {
    const oracle = () => new Oracle(breaking(["c1", "db"]).model(), { unlogged: 1, unloggedActions: ["disconnect"] })
    const closed = (from: string) => [{ action: "closed", parameters: { end: { from, to: "db" } } }]
    expect(oracle().judge(closed("c1")).verdict).toBe("consistent")
    expect(oracle().judge(closed("c2")).verdict).toBe("inconsistent")
  })

  it("excuses a late message in a log only on those links", () => {
    const judge = (links: LinkBudget) => {
      const network = unordered({ delay: { min: 0, max: 2 }, links })
      const processes = [named("c1", client), named("db", db)]
      const begin = (name: string) => ({ action: "begin", parameters: { process: name }, ticks: 0 })
      return new Oracle(system({ name: "timed", processes, network, clock: { horizon: 1 } }).model()).judge(
        [{ ...begin("c1"), sends: ["ping"] }],
        [begin("db"), { action: "deliver", parameters: { envelope: { to: "db" } }, ticks: 9, receives: ["ping"] }],
      ).verdict
    }
    expect([judge(once(["c1", "db"])), judge(once(["db", "c1"]))]).toEqual(["consistent", "inconsistent"])
  })

  it("in a composed system must be one that each subsystem assumes", () => {
    const composed = (inner: AnyNetwork, disconnects: number | LinkBudget) => () =>
      composedSystem({
        name: "whole",
        subsystems: [subsystem("x", star(inner).definition)],
        processes: [named("outsider", db)],
        network: connections({ disconnects }),
      })
    const inner = connections({ disconnects: once(["c1", "db"]) })
    expect(composed(inner, once(["x.db", "x.c1"]))).not.toThrow()
    expect(composed(inner, 1)).toThrow(
      "the subsystem x assumes no disconnects between c1 and c2, but the composed system allows them",
    )
    expect(composed(inner, { total: 2, of: [["x.c1", "x.db"]] })).toThrow("assumes a network with disconnects: 1")
    expect(composed(connections(), once(["x.db", "outsider"]))).not.toThrow()
    expect(composed(connections(), once(["x.db", "x.c1"]))).toThrow("assumes a network with disconnects: 0")
  })

  it.each<readonly [unknown, Function, string]>([
    [
      once(["c1", "bd"]),
      UnknownProcess,
      "the links of the network: unknown process bd; expected one of: c1, c2, c3, db",
    ],
    [{ total: 0, of: [[["c1", "c4"], "db"]] }, UnknownProcess, "unknown process c4"],
    [{ total: 1, of: ["c1", "db"] }, InvalidDefinition, `which is not a pair; write of: [["a", "b"]]`],
    [{ total: 1, of: [["c1", "c2", "db"]] }, InvalidDefinition, "which is not a pair"],
    [once(), InvalidDefinition, "list at least one pair of processes, or leave it out to allow all"],
    [once(["db", "db"]), InvalidDefinition, "does not pair two different processes"],
    [once([[], "db"]), InvalidDefinition, "does not pair two different processes"],
    [
      { total: 1, between: [] },
      InvalidDefinition,
      "unknown key between in the budget for links; expected one of: total, of",
    ],
    [{ of: [["c1", "db"]] }, InvalidBudget, "budget for links is"],
  ])("is rejected as %j", (links, error, message) => {
    const define = () => star(unordered({ links: links as LinkBudget }))
    expect(define).toThrow(error)
    expect(define).toThrow(message)
  })
})
