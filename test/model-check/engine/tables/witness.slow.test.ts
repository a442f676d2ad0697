/** Splitting tables changes no outcome of a check, and in particular loses no finding of the audits. */
import { Effect, Result, Schema } from "effect"
import { inspect } from "node:util"
import { serialize } from "node:v8"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { type AnyModel, names, range, variables } from "../../../../src/index.ts"
import { withoutSplit, withSplit } from "../../../support/forced-split.ts"

const Note = Schema.Struct({ text: Schema.String })
const { action, always, deadlockFree, model, sequence }: any = variables({
  tickets: Schema.Array(Schema.Struct({ id: Schema.String, stage: Schema.Int })),
  notes: Schema.ReadonlyMap(Schema.String, Note),
  pair: Schema.Struct({ one: Note, other: Note }),
  picked: Schema.String,
})

const SOLVED = { text: "solved" }

/** Tickets advance through three stages. A closed one gets a note, which is always the same object. */
const tickets = (count: number, { actions = {}, properties = {} }): AnyModel =>
  model({
    name: "tickets",
    initial: {
      tickets: names("t", count).map((id) => ({ id, stage: 0 })),
      notes: new Map([["t1", { text: "open" }]]),
      pair: { one: SOLVED, other: SOLVED },
      picked: "",
    },
    actions: {
      advance: action({ id: names("t", count) }, (s: any, { id }: any) => {
        const { stage } = s.tickets.find((one: any) => one.id === id)
        return stage < 2 && {
          tickets: s.tickets.map((one: any) => one.id === id ? { ...one, stage: stage + 1 } : one),
          ...stage === 1 && { notes: new Map(s.notes).set(id, SOLVED) },
        }
      }),
      ...actions,
    },
    properties: { complete: always((s: any) => s.tickets.length === count && s.picked !== "wrong"), ...properties },
  })

const resultOf = (checked: AnyModel) => Effect.runSync(Effect.result(check(checked)))

const outcomeOf = (checked: AnyModel) =>
  Result.match(resultOf(checked), {
    onSuccess: ({ distinct, properties, verdict }) =>
      verdict === "holds"
        ? `holds in ${distinct}`
        : `${verdict} after ${properties.map(({ trace }) => trace?.steps.length)}`,
    onFailure: ({ reason }) => `${reason._tag} after ${"trace" in reason && reason.trace?.steps.length}`,
  })

const closed = (s: any, count: number): boolean => s.tickets.slice(0, count).every(({ stage }: any) => stage === 2)

const lateReview = (review: (s: any) => unknown): AnyModel =>
  tickets(3, { actions: { review: action((s: any) => s.picked === "" && closed(s, 3) && review(s)) } })

const caught = (work: () => unknown) => Result.isSuccess(Result.try(work)) && { picked: "wrong" }

let tosses = 0
let stale: any

describe("a function that starts to run late", () => {
  it.each<[string, string, (s: any) => unknown]>([
    ["takes the first of a Map", "OrderDependent", (s) => ({ picked: [...s.notes.keys()][0] })],
    [
      "counts the objects in a Map",
      "IdentityDependent",
      (s) => new Set(s.notes.values()).size === 1 && { picked: "wrong" },
    ],
    ["compares a row with a constant", "IdentityDependent", (s) => s.pair.one === SOLVED && { picked: "wrong" }],
    ["changes a row", "InputMutated", (s) => (s.tickets[0].stage = 0, {})],
    ["changes an array", "InputMutated", (s) => (s.tickets.pop(), {})],
    ["changes a Map", "InputMutated", (s) => (s.notes.delete("t1"), {})],
    ["is impure", "ImpureFunction", () => ({ picked: `${tosses++ % 2}` })],
    ["writes a function", "UnencodableValue", (s) => ({ pair: { ...s.pair, one: { text: () => "" } } })],
    ["writes a hidden field", "UnencodableValue", (s) => ({ pair: { ...s.pair, [Symbol("by")]: "me" } })],
    ["adds a field to an array", "UnencodableValue", (s) => ({ tickets: Object.assign([...s.tickets], { by: "me" }) })],
    ["writes an invalid key", "ValueOutsideDomain", (s) => ({ notes: new Map(s.notes).set(7, SOLVED) })],
    ["loses a row", "violated", (s) => ({ tickets: s.tickets.slice(1) })],
    ["prints a row", "holds", (s) => ({ picked: inspect(s.tickets[0]) })],
    ["clones a table", "holds", (s) => ({ tickets: structuredClone(s.tickets), picked: "cloned" })],
    ["catches the failure to serialise a proxy", "violated", (s) => caught(() => serialize(s.tickets))],
    ["tests whether a row is frozen", "violated", (s) => caught(() => Object.isFrozen(s.tickets[0]))],
    ["keeps a row that never changes", "holds", (s) => ({ picked: (stale ??= s.pair.one).text })],
    ["writes a table in a sequence", "holds", (s) => sequence({ pair: s.pair }, { picked: "later" })],
  ])("%s", (_, expected, review) => {
    const outcome = withSplit(() => outcomeOf(lateReview(review)))
    stale = undefined
    expect(outcome).toContain(expected)
    expect(outcome).toBe(withoutSplit(() => outcomeOf(lateReview(review))))
  })
})

it("knows a constant that reaches a table through another variable", () => {
  const IDLE = { text: "idle" }
  const { action, always, model }: any = variables({
    spare: Schema.NullOr(Note),
    pair: Schema.Struct({ one: Note }),
    n: [0, 1, 2, 3],
  })
  const copied = model({
    name: "copied",
    initial: { spare: null, pair: { one: { text: "busy" } }, n: 0 },
    actions: {
      tick: action(({ n }: any) => n < 3 && { n: n + 1, ...n === 2 && { spare: IDLE } }),
      copy: action(({ spare }: any) => spare !== null && { pair: { one: spare } }),
    },
    properties: { busy: always(({ pair }: any) => pair.one !== IDLE) },
  })
  expect(withSplit(() => outcomeOf(copied))).toContain("IdentityDependent")
})

it.each(["always", "reachable"])("audits the state that decides a property of the kind %s", (kind) => {
  const language: any = variables({ pair: Schema.Struct({ one: Note, other: Note }), n: Schema.Int })
  const isWithin = ({ n, pair }: any) => n < 20 + Number(pair.one === pair.other)
  const counting = language.model({
    name: "counting",
    initial: { pair: { one: SOLVED, other: SOLVED }, n: 0 },
    actions: { tick: language.action(({ n }: any) => n < 20 && { n: n + 1 }) },
    properties: { within: language[kind]((s: any) => isWithin(s) === (kind === "always")) },
  })
  expect(withSplit(() => outcomeOf(counting))).toBe("IdentityDependent after 21")
})

it("audits a terminal state, and evaluates its property nowhere else", () => {
  const ends = (mayEnd: (s: any) => boolean) => tickets(3, { properties: { ends: deadlockFree(mayEnd) } })
  const closed = ends((s) => s.tickets.every(({ id }: any) => s.notes.get(id).text === "solved"))
  expect(withSplit(() => Result.getOrThrow(resultOf(closed)))).toMatchObject({
    verdict: "holds",
    tables: expect.anything(),
  })
  expect(withSplit(() => outcomeOf(ends((s) => s.pair.one !== s.pair.other)))).toContain("IdentityDependent")
})

/** `poll` makes so many calls that the identity audit takes only a sample of them long before the last levels. */
const polled = (isWrong: (s: any) => boolean): AnyModel =>
  tickets(5, {
    actions: {
      poll: action({ n: range(1, 64) }, (s: any) => s.tickets[0].stage >= 0 && isWrong(s) && { picked: "wrong" }),
    },
  })

describe("a function whose calls are only sampled", () => {
  it("is audited in the few states in which it reads another variable", () => {
    const outcome = withSplit(() => outcomeOf(polled((s) => closed(s, 5) && s.pair.one === s.pair.other)))
    expect(outcome).toContain("IdentityDependent")
  })

  it("is not disabled by a failure to clone a proxy, which it catches", () => {
    const isWrong = ({ tickets }: any) =>
      Result.getOrElse(Result.try(() => closed(structuredClone({ tickets }), 5)), () => false)
    const original = structuredClone
    expect(withSplit(() => outcomeOf(polled(isWrong)))).toBe("violated after 12")
    expect(structuredClone).toBe(original)
  })

  it("is audited in some of the many states that share one call of the split search", () => {
    // The function reads the same fields everywhere, and the two rows are equal only in the last levels.
    const { action, always, model }: any = variables({ pair: Schema.Struct({ one: Note, other: Note }), n: Schema.Int })
    const compared = model({
      name: "compared",
      initial: { pair: { one: { text: "a" }, other: { text: "b" } }, n: 0 },
      actions: {
        tick: action(({ n, pair }: any) =>
          n < 900 && { n: n + 1, pair: { ...pair, other: n < 700 ? { text: `${n}` } : pair.one } }
        ),
        poll: action({ k: range(1, 16) }, ({ n, pair }: any) => n >= 0 && pair.one === pair.other && { n: -1 }),
      },
      properties: { safe: always(({ n }: any) => n >= 0) },
    })
    expect(withSplit(() => outcomeOf(compared))).not.toContain("holds")
  })

  it("is reported as such", () => {
    const { sampledAudits, tables } = withSplit(() => Result.getOrThrow(resultOf(polled(() => false))))
    expect(tables).toEqual(["tickets", "notes", "pair"])
    expect(sampledAudits?.find(({ audit }) => audit === "identity")?.functions).toContain("action poll")
  })
})
