import { Effect, Option, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { smallerBudgets } from "../../../../model-check/engine/explore/minimal-faults.ts"
import {
  type AnyModel,
  fault,
  ignore,
  list,
  machine,
  named,
  type Properties,
  range,
  record,
  set,
  system,
  unordered,
  variables,
} from "../../../../src/index.ts"
import { naiveReplay } from "../../../support/naive-twin.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"

/** The actions of the trace of a model's only property. */
const actionsOf = async (model: AnyModel, options: CheckOptions = {}): Promise<ReadonlyArray<string | null>> => {
  const { properties } = await Effect.runPromise(check(model, options))
  return (properties[0]?.trace?.steps ?? []).map(({ action }) => action).slice(1)
}

const { action, always, deadlockFree, model, reachable, sequence, step } = variables({
  faults: Schema.Literals(range(0, 3)),
  end: Schema.Boolean,
})

/** Three steps lead to the end. The faults come first among the actions, and so are found first. */
const road = (properties: Properties): AnyModel =>
  model({
    name: "road",
    initial: { faults: 0, end: false },
    actions: {
      stumble: fault(action((s) => s.faults < 3 && sequence({ faults: s.faults + 1 })), "in a step"),
      fall: fault(action((s) => s.faults < 3 && { faults: s.faults + 1 })),
      walk: action((s) => s.faults === 1 && { faults: 2 }),
      arrive: action((s) => s.faults === 3 && !s.end && { end: true }),
    },
    properties,
  })

describe("among shortest traces, the reported one", () => {
  const fewest = ["fall", "walk", "fall", "arrive"]

  it("has the fewest faults, and on a tie avoids faults in the middle of a step", async () => {
    expect(await actionsOf(road({ never: always((s) => !s.end) }))).toEqual(fewest)
    expect(await actionsOf(road({ stays: step((before, after) => before.end === after.end) }))).toEqual(fewest)
    expect(await actionsOf(road({ ends: reachable((s) => s.end) }))).toEqual(fewest)
  })

  it("does not end in a deadlock that the fault budget creates", async () => {
    expect(await actionsOf(road({ goesOn: deadlockFree(() => false, { faults: "allowed" }) }))).toEqual(fewest)
    expect(await actionsOf(road({ goesOn: deadlockFree((s) => s.end) }))).toEqual([])
  })

  it("does not contain the fault counter", async () => {
    const { properties } = await Effect.runPromise(check(road({ never: always((s) => !s.end) })))
    expect(properties[0]?.trace?.steps.map(({ state }) => state)).toEqual([
      { faults: 0, end: false },
      { faults: 1, end: false },
      { faults: 2, end: false },
      { faults: 3, end: false },
      { faults: 3, end: true },
    ])
  })

  it("does not end in a fault that changes nothing", async () => {
    const { action, model, step } = variables({
      n: range(0, 3),
      seen: set([0, 1, 2, 3]),
      list: list(Schema.Int, 3),
      by: record(["a"], Schema.Option(Schema.Int)),
    })
    const upwards = model({
      name: "upwards",
      initial: { n: 0, seen: [], list: [], by: { a: Option.none() } },
      actions: {
        up: action((s) => s.n === 0 && { n: 1, seen: { add: [0] }, list: [0], by: { a: Option.some(1) } }),
        slip: fault(action((s) => s.n > 0 && s.n < 3 && { n: s.n + 1 })),
        look: fault(action((s) => ({ seen: { add: [...s.seen] }, list: [...s.list] }))),
      },
      properties: { rises: step((before, after) => after.n > before.n && after.n < 3) },
    })
    expect(await actionsOf(upwards)).toEqual(["up", "slip", "slip"])
  })

  it("is not minimised after a depth-first search or an abort", async () => {
    const never = road({ never: always((s) => !s.end) })
    expect(await actionsOf(never, { search: "dfs" })).not.toEqual(fewest)
    const aborted = new AbortController()
    expect(await actionsOf(never, { signal: aborted.signal, onCall: () => aborted.abort() })).not.toEqual(fewest)
  })

  it("is searched for under increasing fault budgets", () => {
    expect(smallerBudgets({ count: 0, inSteps: false })).toEqual([])
    expect(smallerBudgets({ count: 1, inSteps: false })).toEqual([{ count: 0, inSteps: false }])
    expect(smallerBudgets({ count: 2, inSteps: true })).toEqual([
      { count: 0, inSteps: false },
      { count: 1, inSteps: false },
      { count: 1, inSteps: true },
      { count: 2, inSteps: false },
    ])
  })
})

describe("in random models", () => {
  it("each reported trace is a real behaviour that decides its property", async () => {
    let traces = 0
    const random = fc.oneof(soundDescription.map(randomModel), systemDescription.map(randomSystem))
    await fc.assert(
      fc.property(random as fc.Arbitrary<AnyModel>, async (model) => {
        const { properties } = await Effect.runPromise(check(model, { keepGoing: true, maxStates: 300 }))
        for (const { name, parameters, trace } of properties) {
          if (trace === undefined) continue
          traces++
          expect(naiveReplay(model, trace, name, parameters)).toBeUndefined()
        }
      }),
      reaching(25, { traces: 25 }, () => ({ traces })),
    )
  }, 3_600_000)

  const places = range(0, 6)
  const roads = fc.record({
    fault: fc.constantFrom(undefined, undefined, "alone" as const, "in a step" as const),
    to: fc.array(fc.constantFrom(...places, null), { minLength: places.length, maxLength: places.length }),
  })

  slow("no trace of the same length has fewer faults", async () => {
    const { action, always, model } = variables({ at: places })
    const [start, end] = [places[0], places.at(-1) as number]
    const least = (
      roads: ReadonlyArray<{ readonly fault: string | undefined; readonly to: ReadonlyArray<number | null> }>,
    ) => {
      type Path = { readonly at: number; readonly faults: ReadonlyArray<string> }
      let paths: ReadonlyArray<Path> = [{ at: start, faults: [] }]
      for (let length = 0; length < places.length; length++) {
        const arrived = paths.filter(({ at }) => at === end).map(({ faults }) => faults)
        if (arrived.length > 0) {
          const count = Math.min(...arrived.map((faults) => faults.length))
          const best = arrived.filter((faults) => faults.length === count)
          return { count, inSteps: best.every((faults) => faults.includes("in a step")) }
        }
        paths = paths.flatMap(({ at, faults }) =>
          roads.flatMap(({ fault, to }): ReadonlyArray<Path> => {
            const next = to[at] ?? at
            return next === at ? [] : [{ at: next, faults: fault === undefined ? faults : [...faults, fault] }]
          })
        )
      }
      return undefined
    }
    await fc.assert(fc.property(fc.array(roads, { minLength: 1, maxLength: 4 }), async (roads) => {
      const actions = Object.fromEntries(roads.map(({ fault: how, to }, index) => {
        const go = action((s) => to[s.at] !== null && { at: to[s.at] as number })
        return [`road ${index}`, how === undefined ? go : fault(go, how)]
      }))
      const random = model({
        name: "roads",
        initial: { at: start },
        actions,
        properties: { away: always((s) => s.at !== end) },
      })
      const { properties: [away] } = await Effect.runPromise(check(random))
      const faults = away?.trace?.steps.flatMap(({ action }) => random.actions[String(action)]?.fault ?? [])
      expect(faults && { count: faults.length, inSteps: faults.includes("in a step") }).toEqual(least(roads))
    }))
  })
})

describe("in a system", () => {
  const Ping = Schema.TaggedStruct("Ping", {})
  const { input, next, process, send } = machine({ durable: { sent: Schema.Boolean }, messages: Ping })
  const sending = process({
    initial: { sent: false },
    inputs: { ping: input((state) => state.sent ? ignore : next({ sent: true }, send("b", Ping.make({})))) },
  })
  const receiving = process({ initial: { sent: false }, receive: { Ping: (state) => next(state) } })
  const { always, model } = system({
    name: "ping",
    processes: [named("a", sending), named("b", receiving)],
    network: unordered({ loss: 1 }),
    faults: { crashRecovery: 1 },
  })

  it("a crash in the middle of a step is reported only if it shortens the trace", async () => {
    expect(await actionsOf(model({ isUp: always((s) => s.status.a === "up") }))).toEqual(["crash"])
    expect(await actionsOf(model({ arrives: always((s) => !s.state.a.sent || s.status.a === "up") }))).toEqual([
      "a.pingAndCrash",
    ])
  })
})
