/** Mistakes that show only after the sampled audits of a check have spent their budgets. */
import { Schema } from "effect"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, describe, expect, it, onTestFinished } from "vitest"
import { judge } from "../../../model-check/oracle/histories/judge.ts"
import { Oracle } from "../../../model-check/oracle/traces/oracle.ts"
import { objectOf } from "../../../model-check/testing/model-object.ts"
import { ignore, machine, named, range, system, unordered, variables } from "../../../src/index.ts"
import { releaseReservedMemory } from "../engine/checkpoint/reserved-memory.ts"
import { checked } from "./entry-points.ts"
import { inModel } from "./hosted.ts"
import { lateTie } from "./mistakes.ts"

afterAll(releaseReservedMemory)

const newCheckpoint = () => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-mistakes-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return { folder }
}

describe("an insertion order that varies late", () => {
  const { action, always, model } = variables({ n: Schema.Int, load: Schema.Record(Schema.String, Schema.Int) })
  /** A cycle of `length` states. The last step reorders `load`, and only the middle state may read its order. */
  const cycle = (length: number, isDependent: boolean) =>
    model({
      name: "cycle",
      initial: { n: 0, load: { a: 0, b: 0 } },
      actions: { count: action(({ n }) => n < length ? { n: n + 1 } : { n: 0, load: { b: 0, a: 0 } }) },
      properties: { first: always(({ load, n }) => !isDependent || n !== length / 2 || Object.keys(load)[0] === "a") },
    })

  it("is tried on the calls of a function that has lost its decision tree", () => {
    expect(() => checked(cycle(6_000, true))).toThrow("property first depends on the insertion order of load")
  })

  it("is tried on the calls of an earlier process", () => {
    const checkpoint = newCheckpoint()
    expect(checked(cycle(200, true), { checkpoint, maxDepth: 150 }).verdict).toBe("incomplete")
    expect(() => checked(cycle(200, true), { checkpoint })).toThrow("insertion order of load")
  })

  it("is tried although a limit on states is never reached", () => {
    expect(() => checked(inModel(lateTie(40)), { maxStates: 100 })).toThrow("insertion order of object")
  })

  it("is named in the report if its review is cut short", () => {
    const whole = checked(cycle(200, false))
    expect(whole.unaudited).toBeUndefined()
    const controller = new AbortController()
    let calls = 0
    const onCall = () => void (++calls > whole.userCalls && controller.abort())
    expect(checked(cycle(200, false), { onCall, signal: controller.signal, slice: 0 })).toMatchObject({
      verdict: "holds",
      unaudited: [{ kind: "order", variables: ["load"] }],
      remarks: [expect.stringContaining("the insertion order of load varies, and only a sample")],
    })
  })
})

describe("two explanations of a trace that meet in different insertion orders", () => {
  const STEPS = 40
  const { action, model } = variables({
    rejoins: Schema.Boolean,
    chosen: Schema.String,
    load: Schema.Record(Schema.String, Schema.Int),
  })
  const ties = model({
    name: "ties",
    initial: [false, true].map((rejoins) => ({ rejoins, chosen: "b", load: { a: STEPS, b: 0 } })),
    actions: {
      connect: action(({ load: { a, b }, rejoins }) =>
        rejoins && b + 1 === a ? { rejoins: false, load: { b: a, a } } : { load: { a, b: b + 1 } }
      ),
      choose: action(({ chosen, load }) =>
        chosen === "b" && ({ chosen: Object.keys(load).find((key) => load[key] === load["b"])! })
      ),
      serveB: action(({ chosen }) => chosen === "b" && {}),
    },
  })
  const log = range(1, STEPS).flatMap(() => [{ action: "connect" }, { action: "choose" }, { action: "serveB" }])

  it.each([["one log", [log]], ["several logs", [log, []]]])("do not make %s inconsistent", (_, logs) => {
    expect(() => new Oracle(ties).judge(...logs)).toThrow("insertion order of load")
  })

  it("do not make a history inconsistent", () => {
    const history = log.map(({ action: _tag }, at) =>
      ({
        process: "p",
        operation: { _tag },
        invoked: 2 * at,
        outcome: { _tag: "Ok", result: {}, at: 2 * at + 1 },
      }) as const
    )
    expect(() => judge<any, any>(objectOf(ties), history)).toThrow("insertion order of load")
  })
})

describe("the first events that a system's definition runs", () => {
  const { input, next, process } = machine({
    volatile: { mode: Schema.Unknown },
    messages: Schema.TaggedStruct("No", {}),
  })
  const IDLE = { name: "idle" }
  const systemOf = (change: (mode: unknown) => unknown) => {
    const inputs = { stay: input((s) => next(s)), change: input(({ mode }) => next({ mode: change(mode) })) }
    const processes = [named("node", process({ initial: { mode: IDLE }, inputs }))]
    return system({ name: "modes", processes, network: unordered() })
  }

  it("may look up the start state by identity", () => {
    const modes = new Map<unknown, { next: string }>([[IDLE, { next: "busy" }]])
    expect(() => systemOf((mode) => modes.get(mode)!.next)).not.toThrow()
  })

  it("fail only a trace that runs the impure handler", () => {
    let calls = 0
    const oracle = new Oracle(systemOf(() => calls++ === 0).model({}))
    expect(oracle.judge([{ action: "node.stay" }]).verdict).toBe("consistent")
    expect(() => oracle.judge([{ action: "node.change" }])).toThrow("not a pure function")
  })
})

describe("a process with one rare handler", () => {
  const { input, next, process, send } = machine({
    volatile: { keys: Schema.ReadonlySet(Schema.String), isDone: Schema.Boolean },
    messages: Schema.TaggedUnion({ Common: { id: Schema.Int }, Rare: {} }),
  })
  const modelOf = (rare: () => string) => {
    const node = process({
      initial: { keys: new Set("ab"), isDone: false },
      inputs: {
        pick: input(
          { id: range(1, 30) },
          (s, { id }) =>
            s.isDone
              ? ignore
              : next({ ...s, isDone: true }, send("node", id === 30 ? { _tag: "Rare" } : { _tag: "Common", id })),
        ),
      },
      receive: { Common: (s) => next(s), Rare: (s) => next({ ...s, keys: new Set(rare()) }) },
    })
    const { always, model } = system({ name: "rare", processes: [named("node", node)], network: unordered() })
    return model({ first: always((s) => [...s.state.node.keys][0] === "a") })
  }

  it("has it checked for purity", () => {
    let calls = 0
    expect(() => checked(modelOf(() => calls++ === 0 ? "ab" : "b"))).toThrow("is not a pure function")
  })

  it("keeps the order that it writes in a direct walk", () => {
    const fuzz = (walks: number) => checked(modelOf(() => "ba"), { search: "walk", scheduler: "profiles", walks })
    // Only the first walk is always replayed.
    expect(fuzz(1).verdict).toBe("incomplete")
    expect(() => fuzz(300)).toThrow("insertion order of state.node.keys")
  })
})

describe("a resumed check", () => {
  const { action, model } = variables({ x: Schema.Int, y: Schema.Int })
  const grid = model({
    name: "grid",
    initial: { x: 0, y: 0 },
    actions: { right: action(({ x }) => x < 249 && { x: x + 1 }), up: action(({ y }) => y < 249 && { y: y + 1 }) },
  })

  it("says so if only a sample of its checkpoint was compared with the model", () => {
    const checkpoint = newCheckpoint()
    checked(grid, { checkpoint, maxStates: 1_000 })
    const { distinct: states, unaudited } = checked(grid, { checkpoint, maxStates: 60_000 })
    expect(unaudited).toBeUndefined()
    expect(checked(grid, { checkpoint })).toMatchObject({
      verdict: "holds",
      unaudited: [{ kind: "checkpoint", states, audited: expect.toSatisfy((audited) => audited < states) }],
      remarks: [expect.stringMatching(/^only a sample of the checkpoint .* use a new folder$/)],
    })
  })
})
