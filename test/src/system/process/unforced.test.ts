import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import {
  type AnyModel,
  DurableNotEncodable,
  type Faults,
  type Fields,
  ignore,
  InvalidDefinition,
  machine,
  named,
  recovered,
  system,
  unordered,
} from "../../../../src/index.ts"
import { explore } from "../../../support/explore.ts"
import { seen, steps } from "../../explored.ts"

const Note = Schema.TaggedStruct("Note", {})

/** Logs the number of `write` inputs, up to three, and whether `commit` has occurred. */
const logging = (kinds: { readonly durable?: Fields; readonly unforced?: Fields }, faults: Faults): AnyModel => {
  const { input, next, process } = machine({ ...kinds, messages: Note }) as any
  const log = process({
    initial: { written: 0, committed: false },
    inputs: {
      write: input((state: any) => state.written < 3 ? next({ ...state, written: state.written + 1 }) : ignore),
      commit: input((state: any) => state.committed ? ignore : next({ ...state, committed: true })),
    },
  })
  return system({ name: "a log", processes: [named("p", log)], network: unordered(), faults }).model() as AnyModel
}

const written = { written: Schema.Int }
const committed = { committed: Schema.Boolean }
const crash = { crashRecovery: 1 }

/** The status of the process, and the contents of its log. */
const summary = (s: any): string => `${s.status.p} ${s.state.p.written}${s.state.p.committed ? " committed" : ""}`

/** The transitions of `loseUnforced`, as `before → after`. */
const losses = (model: AnyModel): ReadonlyArray<string> => {
  const { edges, states } = explore(model, 10_000)
  return [
    ...new Set(
      edges.filter(({ action }) => action === "loseUnforced").map(({ from, to }) =>
        `${summary(states[from])} → ${summary(states[to])}`
      ),
    ),
  ].toSorted()
}

describe("an unforced write", () => {
  it("leaves an optional field absent if the write that added it is lost", () => {
    const { input, next, process } = machine({ unforced: { written: Schema.optionalKey(Schema.Int) }, messages: Note })
    const p = process({ initial: {}, inputs: { write: input(() => next({ written: 1 })) } })
    const model = system({ name: "a log", processes: [named("p", p)], network: unordered(), faults: crash }).model()
    const { edges, states } = explore(model as AnyModel, 100)
    const after = edges.filter(({ action }) => action === "loseUnforced").map(({ to }): any => states[to])
    expect(after.map((s) => Object.keys(s.state.p))).toEqual([[]])
  })

  it("may be lost in a crash, together with all later writes", () => {
    const model = logging({ durable: committed, unforced: written }, crash)
    expect(losses(model).filter((loss) => !loss.includes("committed"))).toEqual([
      "down 1 → down 0",
      "down 2 → down 0",
      "down 2 → down 1",
      "down 3 → down 0",
      "down 3 → down 1",
      "down 3 → down 2",
    ])
  })

  it("is persisted by a later forced write", () => {
    const model = logging({ durable: committed, unforced: written }, crash)
    const { edges, initial: [start = 0], states } = explore(model, 10_000)
    const after = (...path: ReadonlyArray<string>): any =>
      states[
        path.reduce((at, step) => edges.find(({ action, from }) => from === at && action === step)?.to ?? NaN, start)
      ]
    expect(after("p.write", "p.write").unforced.map(({ before }: any) => before)).toEqual([
      { written: 0 },
      { written: 1 },
    ])
    expect(after("p.write", "p.write", "p.commit").unforced).toEqual([])
    expect(after("p.write", "p.commit", "p.write").unforced).toEqual([
      { _tag: "Unforced", process: "p", before: { written: 1 } },
    ])
  })

  it("is persisted once it has survived a restart", () => {
    const model = logging({ durable: committed, unforced: written }, crash)
    const { edges, states } = explore(model, 10_000)
    const restarts = edges.filter(({ action }) => action === "restart")
    expect(restarts.length).toBeGreaterThan(0)
    for (const { to } of restarts) expect((states[to] as any).unforced).toEqual([])
  })

  it("does not occur if all fields are durable", () => {
    const forced = logging({ durable: { ...written, ...committed } }, crash)
    expect("unforced" in forced.variables || "loseUnforced" in forced.actions).toBe(false)
    expect(seen(forced, summary)).toEqual(
      ["down", "up"].flatMap((status) => [0, 1, 2, 3].flatMap((n) => [`${status} ${n}`, `${status} ${n} committed`])),
    )
  })

  it("is tracked only under crash-recovery", () => {
    const kinds = { durable: committed, unforced: written }
    for (const faults of [{ crashStop: 1 }, { replacement: 1 }, { pause: 1 }, {}]) {
      const model = logging(kinds, faults)
      expect(steps(model).filter((step) => step.startsWith("loseUnforced"))).toEqual([])
      expect(seen(model, (s) => s.unforced.length)).toEqual(["0"])
    }
    // A wiped process has lost everything, and the lost writes of a stopped one are unobservable.
    const gone = logging(kinds, { ...crash, crashStop: 1, replacement: 1 })
    const { states } = explore(gone, 10_000)
    const failed = states.filter((s: any) => ["stopped", "wiped"].includes(s.status.p)) as ReadonlyArray<any>
    expect(new Set(failed.map((s) => s.unforced.length))).toEqual(new Set([0]))
  })

  it("is not recorded if the value is structurally unchanged", () => {
    const { input, next, process } = machine({
      unforced: { list: Schema.Array(Schema.Int), on: Schema.Boolean },
      messages: Note,
    })
    const same = process({
      initial: { list: [1], on: false },
      inputs: {
        again: input((state) => next({ ...state, list: [...state.list] })),
        toggle: input((state) => next({ ...state, on: !state.on })),
      },
    })
    const model = system({
      name: "same",
      processes: [named("p", same)],
      network: unordered(),
      faults: { crashRecovery: { total: 1, of: ["p"] } },
    }).model()
    // Returning to an earlier value drops its entry, so the state space is finite.
    expect(seen(model, (s) => `${s.state.p.on} ${JSON.stringify(s.unforced.map(({ before }: any) => before))}`))
      .toEqual([
        "false []",
        "false [{\"list\":[1],\"on\":true}]",
        "true []",
        "true [{\"list\":[1],\"on\":false}]",
      ])
  })

  it("may be written by a restart, and lost in the next crash", () => {
    const { next, process } = machine({ durable: {}, unforced: { restarts: Schema.Int }, messages: Note })
    const counting = process({ initial: { restarts: 0 }, restart: ({ restarts }) => next({ restarts: restarts + 1 }) })
    const model = system({
      name: "restarts",
      processes: [named("p", counting)],
      network: unordered(),
      faults: { crashRecovery: 2 },
    }).model()
    expect(
      seen(
        model,
        (s) => `${s.status.p} ${s.state.p.restarts}, or ${s.unforced.map(({ before }: any) => before.restarts)}`,
      ),
    )
      .toEqual(["down 0, or ", "down 1, or 0", "up 0, or ", "up 1, or 0", "up 2, or 1"])
  })

  it("is rolled back in observed fields too", () => {
    const { input, next, process } = machine({ unforced: { n: Schema.Int }, messages: Note })
    const p = process({
      initial: { n: 0 },
      inputs: { write: input((state) => state.n === 0 ? next({ n: 1 }) : ignore) },
      observed: ["n"],
    })
    const { always, model } = system({
      name: "observed",
      processes: [named("p", p)],
      network: unordered(),
      faults: { crashRecovery: 1 },
    })
    const agrees = model({ agrees: always((s) => s.n.p === s.state.p.n), known: always((s) => s.unforced.size < 2) })
    expect(Effect.runSync(check(agrees)).verdict).toBe("holds")
  })
})

/**
 * Write-ahead logging: a store must retain every write that it has acknowledged. The tests try three ways of writing.
 */
describe("a store that acknowledges writes", () => {
  const Put = Schema.TaggedStruct("Put", {})
  const Stored = Schema.TaggedStruct("Stored", {})
  const messages = Schema.Union([Put, Stored])

  const client = (() => {
    const { next, process, send } = machine({ durable: { told: Schema.Boolean }, messages })
    return process({
      initial: { told: false },
      start: (state) => next(state, send("store", Put.make({}))),
      receive: { Stored: () => next({ told: true }) },
    })
  })()

  const storing = (kinds: { readonly durable?: Fields; readonly unforced?: Fields }): AnyModel => {
    const { next, process, send } = machine({ ...kinds, messages }) as any
    const store = process({
      initial: { data: false, record: false },
      receive: {
        Put: (_: unknown, __: unknown, { from }: any) =>
          next({ data: true, record: true }, send(from, Stored.make({}))),
      },
    })
    const { always, model } = system({
      name: "storing",
      processes: [named("client", client), named("store", store)],
      network: unordered(),
      faults: { crashRecovery: { total: 1, of: ["store"] } },
    }) as any
    return model({ kept: always((s: any) => !s.state.client.told || (s.state.store.data && s.state.store.record)) })
  }
  const [data, record] = [{ data: Schema.Boolean }, { record: Schema.Boolean }]

  it("can lose unforced writes, but not forced ones", () => {
    const { properties, verdict } = Effect.runSync(check(storing({ unforced: { ...data, ...record } })))
    expect(verdict).toBe("violated")
    expect(properties[0]?.trace?.steps.slice(1).map(({ action }) => action).toSorted()).toEqual([
      "crash",
      "deliver",
      "deliver",
      "loseUnforced",
    ])
    expect(Effect.runSync(check(storing({ durable: { ...data, ...record } }))).verdict).toBe("holds")
  })

  it("retains unforced data that it writes together with a forced record", () => {
    expect(Effect.runSync(check(storing({ unforced: data, durable: record }))).verdict).toBe("holds")
  })
})

describe("an unforced field", () => {
  it("cannot also be durable or volatile", () => {
    const twice = (kinds: object) => () => machine({ ...kinds, messages: Note })
    expect(twice({ durable: written, unforced: written })).toThrow(
      new InvalidDefinition({ reason: "the field written of a process is both durable and unforced" }),
    )
    expect(twice({ unforced: written, volatile: written })).toThrow(
      new InvalidDefinition({ reason: "the field written of a process is both unforced and volatile" }),
    )
  })

  it("must be encodable", () => {
    const { process } = machine({ unforced: { log: Schema.Unknown }, messages: Note })
    expect(() => process({ initial: { log: () => 1 } })).toThrow(DurableNotEncodable)
    expect(() => process({ initial: { log: () => 1 } })).toThrow(/^the unforced field log cannot be encoded: /)
  })

  it("survives a crash that loses no write", () => {
    const { process } = machine({ unforced: written, volatile: { heard: Schema.Int }, messages: Note })
    expect(recovered(process({ initial: { written: 0, heard: 0 } }), { written: 2, heard: 3 })).toEqual({
      written: 2,
      heard: 0,
    })
  })
})
