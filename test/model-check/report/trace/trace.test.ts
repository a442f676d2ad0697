import { Option, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { showValue } from "../../../../model-check/report/text/value.ts"
import { changes, stateLines, traceLines } from "../../../../model-check/report/trace/trace.ts"
import { emptyHistory, type History, invoked, list, returned, set, variables } from "../../../../src/index.ts"
import { everything, initial } from "../fixture.ts"

const changed = (part: object) => changes(everything, initial, { ...initial, ...part })

describe("a state", () => {
  it("is shown with one line per slot", () => {
    expect(stateLines(everything, initial)).toEqual([
      "phase = begin",
      "queue = [m, m]",
      "local = {role: follower, term: 1, vote: none}",
      "sent = {}",
      "votes.a.seen = {x}",
      "votes.a.ballot = 0",
      "votes.b.seen = {x}",
      "votes.b.ballot = 0",
    ])
  })
})

describe("a state diff", () => {
  it("is empty for equal states", () => {
    expect(changes(everything, initial, structuredClone({ ...initial, local: null }))).toEqual([
      "local: {role: follower, term: 1, vote: none} → null",
    ])
    expect(changed({})).toEqual([])
  })

  it("shows the old and new value of a variable", () => {
    expect(changed({ phase: "end" })).toEqual(["phase: begin → end"])
  })

  it("shows added and removed elements of a set at any depth", () => {
    expect(changed({ sent: [{ _tag: "Vote", to: "a" }, "x y"] })).toEqual(["sent: + Vote{to: a}, + \"x y\""])
    expect(changed({ votes: { a: { seen: ["y"], ballot: 0 }, b: { seen: ["x"], ballot: 2 } } })).toEqual([
      "votes.a.seen: + y, - x",
      "votes.b.ballot: 0 → 2",
    ])
  })

  it("does not treat an array as a set", () => {
    expect(changed({ queue: ["m", "n"] })).toEqual(["queue: [m, m] → [m, n]"])
    expect(changed({ queue: ["m"] })).toEqual(["queue: [m, m] → [m]"])
  })

  it("compares field by field when both values have the same fields", () => {
    expect(changed({ local: { role: "follower", term: 2, vote: Option.some("a") } })).toEqual([
      "local.term: 1 → 2",
      "local.vote: none → some(a)",
    ])
    expect(changed({ local: { role: "leader" } })).toEqual([
      "local: {role: follower, term: 1, vote: none} → {role: leader}",
    ])
  })

  it("compares the contents of a native Set", () => {
    const [one, other] = [{ ...initial, local: new Set([1]) }, { ...initial, local: new Set([2]) }]
    expect(changes(everything, one, other)).toEqual(["local: {1} → {2}"])
  })
})

describe("a history", () => {
  const [read, written] = [{ _tag: "Read" }, { _tag: "WriteOk" }]
  const started = invoked(emptyHistory, "c1", { _tag: "Write", value: 1 })
  const waiting = invoked(returned(started, "c1", written), "c2", read)
  const abandoned = invoked(invoked(returned(waiting, "c2", { _tag: "ReadOk", value: 1 }), "c1", read), "c1", read)

  it("has a line for each client, with its operations in their order", () => {
    expect(stateLines(everything, { ...initial, local: abandoned }).filter((line) => line.startsWith("local"))).toEqual(
      [
        "local.c1 = Write{value: 1} returned WriteOk, Read (after 1 of c2) abandoned, Read (after 1 of c2) pending",
        "local.c2 = Read (after 1 of c1) returned ReadOk{value: 1}",
      ],
    )
    expect(stateLines(everything, { ...initial, local: emptyHistory })).toContain("local = {}")
  })

  it("is diffed by its invoked, completed and abandoned operations", () => {
    const changedTo = (before: History, after: History) =>
      changes(everything, { ...initial, local: before }, { ...initial, local: after })
    expect(changedTo(emptyHistory, started)).toEqual(["local.c1: Write{value: 1} pending"])
    expect(changedTo(started, waiting)).toEqual([
      "local.c1: Write{value: 1} returned WriteOk",
      "local.c2: Read (after 1 of c1) pending",
    ])
    expect(changedTo(waiting, abandoned)).toEqual([
      "local.c1: Read (after 1 of c2) abandoned, Read (after 1 of c2) pending",
      "local.c2: Read (after 1 of c1) returned ReadOk{value: 1}",
    ])
    expect(changedTo(abandoned, abandoned)).toEqual([])
  })
})

describe("a trace", () => {
  it("is numbered, and shows the first state whole", () => {
    const steps = [
      { action: null, parameters: {}, state: initial },
      { action: "end", parameters: { by: "a" }, state: { ...initial, phase: "end" } },
      { action: "wait", parameters: {}, state: { ...initial, phase: "end" } },
    ]
    const lines = traceLines(everything, { steps })
    expect(lines.slice(0, 2)).toEqual(["0 initial state", "    phase = begin"])
    expect(lines.slice(-4)).toEqual(["1 end(by: a)", "    phase: begin → end", "2 wait", "    nothing changes"])
  })

  it("aligns its numbers", () => {
    const steps = Array.from({ length: 11 }, (_, index) => ({
      action: index === 0 ? null : "go",
      parameters: {},
      state: { ...initial, phase: String(index) },
    }))
    const lines = traceLines(everything, { steps })
    expect(lines[0]).toBe(" 0 initial state")
    expect(lines.slice(-2)).toEqual(["10 go", "     phase: \"9\" → \"10\""])
  })
})

it("prints a reordered list whole, and only the changes of one that is used as a queue", () => {
  const { action, model } = variables({ order: list([1, 2, 3, 4], 4) })
  const cache = model({ name: "cache", initial: { order: [] }, actions: { clear: action(() => ({ order: [] })) } })
  const to = (...order: ReadonlyArray<number>) => changes(cache, { order: [1, 2, 3] }, { order })
  expect([to(2, 1, 3), to(3, 1, 2), to(2, 3, 4), to(1, 2, 3)])
    .toEqual([["order: now [2, 1, 3]"], ["order: now [3, 1, 2]"], ["order: + 4, - 1"], []])
})

it("reads each message of a large timed network a few times to print a step", () => {
  const { action, model } = variables({ network: set(Schema.Unknown) })
  const timed = model({ name: "timed", initial: { network: [] }, actions: { wait: action(() => false) } })
  let reads = 0
  const aged = (id: number, age: number) =>
    new Proxy(
      { _tag: "Aged", age, message: { _tag: "Ping", id } },
      { get: (target, key) => (reads++, Reflect.get(target, key)) },
    )
  const network = (from: number, age: number) => ({
    network: Array.from({ length: 200 }, (_, at) => aged(from + at, age)),
  })
  expect(changes(timed, network(0, 0), network(1, 0)).join().match(/[+-] Ping\{id: \d+/g))
    .toEqual(["+ Ping{id: 200", "- Ping{id: 0"])
  expect(changes(timed, network(0, 0), { network: network(0, 1).network.toReversed() }).join().match(/0 → 1/g))
    .toHaveLength(200)
  expect(reads).toBeLessThan(200 * 200)
})

describe("a diff that is too long for a line", () => {
  const job = (id: number, attempts = 0) => ({ id, status: "queued", owner: null, attempts })
  const [a, b, c, d] = [job(0), job(1), job(2), job(3)]
  const diff = (before: unknown, after: unknown) =>
    changes(everything, { ...initial, local: before }, { ...initial, local: after })

  it("shows the rows of an array that were changed in place, added or removed", () => {
    expect(diff([a, b, c], [job(0, 1), b, job(2, 4)])).toEqual(["local[0].attempts: 0 → 1", "local[2].attempts: 0 → 4"])
    expect(diff([a, a, a], [a, job(0, 1), a])).toEqual(["local[1].attempts: 0 → 1"])
    expect(diff([a, b], [a, b, c])).toEqual([`local[2]: added ${showValue(c)}`])
    expect(diff([a, c], [a, b, c])).toEqual([`local[1]: added ${showValue(b)}`])
    expect(diff([a, b], [job(0, 1), b, c])).toEqual(["local[0].attempts: 0 → 1", `local[2]: added ${showValue(c)}`])
    expect(diff([a, b, c, d], [b, d]))
      .toEqual([`local[0]: removed ${showValue(a)}`, `local[2]: removed ${showValue(c)}`])
  })

  it("shows the changed entries of a Map or a record, whatever their order", () => {
    const [before, after] = [{ a, b, c }, { d, c: job(2, 1), a }]
    expect(diff(before, after))
      .toEqual([`local.b: removed ${showValue(b)}`, "local.c.attempts: 0 → 1", `local.d: added ${showValue(d)}`])
    expect(diff(new Map(Object.entries(before)), new Map(Object.entries(after))))
      .toEqual([`local[b]: removed ${showValue(b)}`, "local[c].attempts: 0 → 1", `local[d]: added ${showValue(d)}`])
    expect(diff(new Map([[[1], a], [["1"], b]]), new Map([[["1"], b], [[1], job(0, 1)]])))
      .toEqual(["local[[1]].attempts: 0 → 1"])
    expect(diff({ a, b }, { a, b, constructor: undefined })).toEqual(["local.constructor: added undefined"])
  })

  it("shows the changed row of a declared list", () => {
    const { action, model } = variables({ jobs: list(Schema.Unknown, 4) })
    const table = model({ name: "table", initial: { jobs: [] }, actions: { clear: action(() => ({ jobs: [] })) } })
    expect(changes(table, { jobs: [a, b, c] }, { jobs: [a, job(1, 1), c] })).toEqual(["jobs[1].attempts: 0 → 1"])
  })

  it.each([
    ["rows are swapped", [a, b, c], [b, a, c]],
    ["rows are shifted", [a, b, c], [b, c, d]],
    ["a changed row may have moved up", [a, b, c], [a, job(2, 1)]],
    ["a changed row may have moved down", [a, c], [a, b, job(2, 1)]],
    ["the tag changes", { _tag: "Open", a, b }, { _tag: "Closed", a, b, c }],
    ["the kind of collection changes", { a, b }, new Map(Object.entries({ a, b }))],
    ["that is shorter", [a, b, c], []],
  ])("shows both values whole if %s", (_, before, after) => {
    expect(diff(before, after)).toEqual([`local: ${showValue(before)} → ${showValue(after)}`])
  })
})
