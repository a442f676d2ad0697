/** The mistakes of a first session: each gets a message that names its remedy. */
import { Effect, Schema } from "effect"
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { check, graph } from "../../model-check/check/check.ts"
import { CompiledModel } from "../../model-check/engine/step/compiled-model.ts"
import { outcomeText } from "../../model-check/report/reporters/outcome-text.ts"
import { plain } from "../../model-check/report/text/paint.ts"
import { type AnyModel, fair, machine, named, system, unordered, variables } from "../../src/index.ts"
import { entryPointSources } from "../package/entry-points.ts"

const { action, always, eventually, model } = variables({ on: Schema.Boolean })
const switchOn = action((s) => !s.on && { on: true })
const failure = (of: AnyModel) => Effect.runSync(Effect.flip(check(of))).reason

const Ping = Schema.TaggedStruct("Ping", {})
const { next, process: processOf, send } = machine({ messages: Ping })

describe("an async function", () => {
  // Vitest fails the run if the rejected promise is left unhandled.
  const bodies = [["returns", async () => ({ on: true })], ["throws", () => Promise.reject(new Error("no"))]] as const

  it.each(bodies)("is diagnosed when used as an action that %s", (_, body) => {
    const lamp = model({ name: "lamp", initial: { on: false }, actions: { go: action(body as never) } })
    expect(failure(lamp)).toMatchObject({
      _tag: "ValueOutsideDomain",
      message: "action go is async; an action is one atomic, synchronous step, so split it into several at each await",
    })
  })

  it.each(bodies)("is diagnosed when used as a property that %s", (_, body) => {
    const lamp = model({ name: "lamp", initial: { on: false }, actions: {}, properties: { p: always(body as never) } })
    expect(failure(lamp).message).toBe("property p is async; it must return true or false, synchronously")
  })

  it.each(bodies)("is diagnosed when used as a handler that %s", (_, body) => {
    const receiver = processOf({ initial: {}, receive: { Ping: body as never } })
    const sender = processOf({ initial: {}, start: (state) => next(state, send("b", Ping.make({}))) })
    const define = () =>
      system({ name: "ping", processes: [named("a", sender), named("b", receiver)], network: unordered() }).model({})
    expect(() => Effect.runSync(check(define()))).toThrow("its handler is async, but a step must be synchronous")
  })
})

describe("a liveness violation", () => {
  const text = (actions: { readonly switchOn: typeof switchOn }, goal: boolean): string => {
    const properties = { shines: eventually((s) => s.on && goal) }
    const lamp = model({ name: "lamp", initial: { on: false }, actions, properties })
    const about = { suite: "", configuration: "lamp", constants: {}, expected: { verdict: "holds" } } as const
    return outcomeText({ ...about, model: lamp, report: Effect.runSync(check(lamp)) }, plain)
  }

  it("names fair if no action is fair, and following the advice removes the violation", () => {
    expect(text({ switchOn }, true)).toMatch(
      /then the behaviour stutters forever: no action is fair\n.*\n +switchOn is enabled but optional; if it must/,
    )
    expect(text({ switchOn: fair(switchOn, "weak") }, true)).toContain("holds      shines")
  })

  it("does not name fair if an action is fair", () => {
    const shown = text({ switchOn: fair(switchOn, "weak") }, false)
    expect(shown).toContain("violated   shines")
    expect(shown).not.toContain("fair(")
  })
})

describe("a runtime without getOrInsertComputed, such as Node 24", () => {
  const { engines } = JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8"))
  const rejection = {
    _tag: "UnsupportedRuntime",
    message: `Touchstone needs Node ${/\d+\.\d+/.exec(engines.node)} or later, or a runtime with the same built-ins, ` +
      "but this one has no Map.prototype.getOrInsertComputed",
  }
  const lamp = model({ name: "lamp", initial: { on: false }, actions: { switchOn } })

  /** The result or exception of synchronous code, which runs without the built-in. */
  const without = (run: () => unknown): unknown => {
    const descriptor = Object.getOwnPropertyDescriptor(Map.prototype, "getOrInsertComputed")!
    Reflect.deleteProperty(Map.prototype, "getOrInsertComputed")
    try {
      return run()
    } catch (error) {
      return error
    } finally {
      Reflect.defineProperty(Map.prototype, "getOrInsertComputed", descriptor)
    }
  }

  it("fails a check and a graph with a typed error", () => {
    expect(without(() => failure(lamp))).toMatchObject(rejection)
    expect(without(() => Effect.runSync(Effect.flip(graph(lamp, 9))))).toMatchObject({ reason: rejection })
  })

  it("is rejected by the compiled model", () => {
    expect(without(() => new CompiledModel(lamp))).toMatchObject(rejection)
  })

  it.each([...entryPointSources])("is rejected by %s before any other module runs", (_, file) => {
    const [first] = /^(?:import|export) .*/m.exec(readFileSync(new URL(`../../${file}`, import.meta.url), "utf8"))!
    expect(first).toMatch(/^import ".*\/supported-runtime\.ts"$/)
  })
})
