import * as fc from "fast-check"
import { runInNewContext } from "node:vm"
import { describe, expect, it } from "vitest"
import { tryApply, tryQuery } from "../../../src/history/failed-operation.ts"

type Apply = (state: any) => readonly [unknown, unknown]

const applied = (apply: Apply, state: unknown) => tryApply({ initial: state, apply }, state, null)

/** Code outside strict mode, whose writes to a frozen object would be dropped silently. */
const sloppy = (body: string): Apply => new Function("state", body) as Apply

const stateOf = (size: number) => ({
  hits: 0,
  queue: [3, 1, 2],
  users: Object.fromEntries(Array.from({ length: size }, (_, at) => [`u${at}`, { visits: at }])),
})

const frozen = <A>(value: A): A => {
  if (typeof value === "object" && value !== null) Object.values(Object.freeze(value)).forEach(frozen)
  return value
}

const OPERATIONS: { readonly [name: string]: Apply } = {
  "reads a key": (state) => [state, state.users.u1],
  "reads a list": (state) => [state, [...state.queue.toSorted(), state.queue.includes(2), Object.keys(state.queue)]],
  "reads every key": (state) => [state, Object.values<any>(state.users).reduce((sum, { visits }) => sum + visits, 0)],
  "returns the state": (state) => [state, state],
  "reads a clone": (state) => [state, structuredClone(state.users.u1)],
  spreads: (state) => [{ ...state, hits: state.hits + 1 }, null],
  "builds a state from parts": ({ hits, queue, users }) => [{ hits, users, queue: [...queue, hits] }, null],
  assigns: (state) => [state, ++state.users.u1.visits],
  "adds a key": (state) => [state, state.users.guest = { visits: 0 }],
  "moves a key to the end": (state) => {
    const { u0 } = state.users
    delete state.users.u0
    return [state, state.users.u0 = u0]
  },
  "overwrites a list": (state) => [state, state.queue.fill(0)],
  "shortens a list": (state) => [state, state.queue.splice(0, 1)],
  "assigns after a spread": (state) => [{ ...state }, ++state.users.u1.visits],
  "assigns to every key": (state) => [state, Object.values<any>(state.users).map((user) => ++user.visits).length],
  "pushes after a spread": (state) => [{ ...state }, state.queue.push(7)],
  "makes two keys share a value": (state) => [state, state.users.u1 = state.users.u2],
  "assigns outside strict mode": sloppy("state.hits++; return [state, state.hits]"),
  "catches its errors": (state) => {
    try {
      return [state, ++state.hits]
    } catch {
      return [state, "failed"]
    }
  },
}

describe.each([["small", 3], ["large", 300]])("on a %s state", (_, size) => {
  it("operations have the outcomes that they have on a parsed snapshot, and change no earlier state", async () => {
    const names = fc.array(fc.constantFrom(...Object.keys(OPERATIONS)), { minLength: 4 })
    const property = fc.property(names, fc.boolean(), (chosen, isFrozen) => {
      const states: Array<unknown> = [isFrozen ? frozen(stateOf(size)) : stateOf(size)]
      const snapshots = [JSON.stringify(states[0])]
      for (const name of chosen) {
        const outcome = applied(OPERATIONS[name], states.at(-1))
        expect(JSON.stringify(outcome)).toBe(JSON.stringify(OPERATIONS[name](JSON.parse(snapshots.at(-1)!))))
        states.push(outcome[0])
        snapshots.push(JSON.stringify(outcome[0]))
      }
      expect(states.map((state) => JSON.stringify(state))).toEqual(snapshots)
    })
    const examples = Object.keys(OPERATIONS).flatMap((name) =>
      [false, true].map((isFrozen): [Array<string>, boolean] => [["makes two keys share a value", name], isFrozen])
    )
    await fc.assert(property, { examples, numRuns: examples.length + 10 })
  })

  it("a write outside strict mode takes effect after a spread too", () => {
    const state = stateOf(size)
    const [after] = applied(sloppy("const next = { ...state }; next.users.u1.visits = 9; return [next, null]"), state)
    expect([(after as typeof state).users["u1"], state]).toEqual([{ visits: 9 }, stateOf(size)])
  })

  it.each(Object.keys(OPERATIONS).filter((name) => name.startsWith("reads")))("one that %s keeps the state", (name) => {
    const state = stateOf(size)
    expect(applied(OPERATIONS[name], state)[0]).toBe(state)
  })

  it.each(Object.keys(OPERATIONS))("one that %s and then throws has no effect", (name) => {
    const state = stateOf(size)
    const [after, result] = applied((own) => {
      OPERATIONS[name](own)
      throw new RangeError("overdraft")
    }, state)
    expect(after).toBe(state)
    expect([JSON.stringify(state), result]).toEqual([
      JSON.stringify(stateOf(size)),
      { _tag: "OperationFailed", error: "RangeError: overdraft" },
    ])
  })

  it("an error may compute its message from the state", () => {
    const [, result] = applied((own) => {
      throw Object.defineProperty(new Error(), "message", { get: () => Object.keys(own).join() })
    }, stateOf(size))
    expect(result).toEqual({ _tag: "OperationFailed", error: "Error: hits,queue,users" })
  })

  it.each<[string, (state: any) => unknown]>([
    ["a Map", () => new Map([[1, 2]])],
    ["a Set", () => new Set([1])],
    ["a class instance", () => new URL("file:///")],
    ["undefined", () => undefined],
    ["a cycle", (state) => state],
  ])("one that stores %s in place fails, and has no effect", (_, valueIn) => {
    const state = stateOf(size)
    const [after, result] = applied((own) => [Object.assign(own, { extra: valueIn(own) }), null], state)
    expect([after, state]).toEqual([stateOf(size), stateOf(size)])
    expect(result).toMatchObject({ error: expect.stringContaining("the new state is not JSON") })
  })

  it("a declared read that writes in place fails, and changes nothing", () => {
    const state = stateOf(size)
    expect(tryQuery({ initial: state, apply: OPERATIONS["assigns"] }, state, null, "isRead", undefined)).toEqual({
      _tag: "OperationFailed",
      error: expect.stringContaining("changes the state"),
    })
    expect(state).toEqual(stateOf(size))
  })

  it("keeps a key named __proto__, an object without a prototype, and a state of another realm", () => {
    const text = JSON.stringify({ ...stateOf(size), ["__proto__"]: { admin: true } })
    const state = Object.assign(runInNewContext("JSON.parse(text)", { text }), { bare: Object.create(null) })
    const before = JSON.stringify(state)
    const [after] = applied((own) => [{ ...own }, own.hits++], state) as any
    expect([JSON.stringify(after), JSON.stringify(state), Object.getPrototypeOf(after.bare)]).toEqual([
      before,
      before,
      null,
    ])
  })
})

it("an operation may change a state of any depth in place", () => {
  const state = { hits: 0, chain: Array.from({ length: 20_000 }).reduce((inner) => [inner], null) }
  expect([applied((own) => [own, ++own.hits], state)[1], state.hits]).toEqual([1, 0])
})

it("a read of one key of a large state looks at no other, and a pure write shares the others", () => {
  let looks = 0
  const state = Object.defineProperty(stateOf(300), "other", { enumerable: true, get: () => Math.sign(++looks) })
  applied(OPERATIONS["reads a key"], state)
  const atFirst = looks
  applied(OPERATIONS["reads a key"], state)
  expect(looks).toBe(atFirst)
  expect((applied(OPERATIONS["spreads"], state)[0] as typeof state).users).toBe(state.users)
})
