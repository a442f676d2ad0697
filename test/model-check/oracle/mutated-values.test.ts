/** A client may mutate what it has written or read. The history keeps the values that they had at the time. */
import { Equal, Option, Schema } from "effect"
import { inspect } from "node:util"
import { describe, expect, it } from "vitest"
import { HistoryRecorder, judge, OnlineJudge, recorded } from "../../../model-check/oracle/index.ts"
import { Oracle } from "../../../model-check/oracle/traces/oracle.ts"
import { simulate } from "../../../model-check/testing/simulation/index.ts"
import { encode, register, variables } from "../../../src/index.ts"

const carts = register([])

class Cart extends Schema.Class<Cart>("Cart")({ items: Schema.Array(Schema.Int) }) {}

/** What a recorder keeps of an operation, after a mutation. */
const kept = (operation: unknown, mutate = () => {}): any => {
  const history = new HistoryRecorder()
  history.record({ process: "a", _tag: "Invoked", operation })
  mutate()
  return history.operations[0].operation
}

describe("recorded", () => {
  const store = ({ isStale }: { readonly isStale: boolean }) => {
    let stored: Array<number> = []
    let cached: Array<number> | undefined
    return recorded(carts, {
      Write: ({ value }) => {
        stored = [...value as Array<number>]
        return { _tag: "WriteOk" }
      },
      Read: () => ({ _tag: "ReadOk", value: [...isStale ? cached ??= stored : stored] }),
    })
  }

  it("passes a correct store whose client changes a result, and writes it back", async () => {
    const history = store({ isStale: false })
    const { value } = await history.call("a", { _tag: "Read" }) as { value: Array<number> }
    value.push(1)
    await history.call("a", { _tag: "Write", value })
    expect(judge(carts, history.operations).verdict).toBe("consistent")
  })

  it("finds a stale cache whose client reuses its buffer", async () => {
    const history = store({ isStale: true })
    const value: Array<number> = []
    for (const item of [1, 2]) {
      value.push(item)
      await history.call("a", { _tag: "Write", value })
      await history.call("a", { _tag: "Read" })
    }
    value.pop()
    expect(judge(carts, history.operations).verdict).toBe("inconsistent")
  })
})

describe("HistoryRecorder", () => {
  it("returns the original result", async () => {
    const result = { value: [1] }
    expect(await new HistoryRecorder().run("a", "read", () => result)).toBe(result)
  })

  it.each<[string, (items: Array<number>) => unknown]>([
    ["a set member", (items) => new Set([items])],
    ["a map key", (items) => new Map([[items, 0]])],
    ["a frozen object", (items) => Object.freeze({ items })],
    ["a getter", (items) => Object.freeze(Object.defineProperty({}, "n", { enumerable: true, get: () => items[1] }))],
    ["an Option", Option.some],
    ["a Schema.Class", (items) => Object.assign(new Cart({ items }), { items })],
  ])("copies %s each time that it changes", (_, wrap) => {
    const items: Array<number> = []
    const operation = wrap(items)
    const history = new HistoryRecorder()
    for (const item of [1, 2]) {
      items.push(item)
      history.record({ process: `p${item}`, _tag: "Invoked", operation })
    }
    items.length = 0
    expect(history.operations.map((each) => encode(each.operation))).toEqual([encode(wrap([1])), encode(wrap([1, 2]))])
  })

  it("copies bytes and dates", () => {
    const [bytes, date] = [Buffer.from([1]), new Date(1)]
    const copy = kept({ bytes, date }, () => {
      bytes.fill(0)
      date.setTime(0)
    })
    expect(copy).toStrictEqual({ bytes: Buffer.from([1]), date: new Date(1) })
  })

  it.each<[string, unknown]>([
    ["a function", () => {}],
    ["a symbol", Symbol("token")],
    ["an instance of another class", new URL("file:///a")],
    ["an instance of a subclass of Set", new class extends Set {}()],
    ["a deeply frozen object", Object.freeze({ items: Object.freeze([1]) })],
    ["an unchanged record", { items: [1] }],
    ["an unchanged map", new Map([[{}, new Set([[1]])]])],
    ["unchanged bytes", Buffer.from([1])],
    ["an unchanged Option", Option.some([1])],
  ])("shares %s, even if the operation around it is mutated", (_, value) => {
    const operation = { value, attempt: 1 }
    const copy = kept(operation, () => operation.attempt++)
    expect(copy.value).toBe(value)
    expect(copy.attempt).toBe(1)
  })

  it.each<[string, unknown]>([
    ["symbol key", { [Symbol("key")]: 1 }],
    ["own properties", Object.assign([1], { extra: 1 })],
    ["circular", ((cycle: Array<unknown>) => cycle[0] = cycle)([])],
  ])("leaves a value unencodable: %s", (reason, value) => {
    const operation = { value }
    expect(() => encode(kept(operation, () => Object.assign(value as object, { 1: 2 })))).toThrow(reason)
  })

  it("notices that a part was replaced by an equal object", () => {
    const ann = {}
    const operation = { owner: ann }
    expect(kept(operation, () => operation.owner = {}).owner).toBe(ann)
  })

  it("keeps a value whose proxy is revoked", () => {
    const { proxy, revoke } = Proxy.revocable({ n: 1 }, {})
    expect(kept({ value: proxy }, revoke)).toEqual({ value: { n: 1 } })
  })

  it("restores a value that is mutated after the operations were read, and prints it", async () => {
    const history = new HistoryRecorder()
    const { operations } = history
    const value = [1]
    await history.run("a", value, () => value)
    expect(operations[0].operation).toBe(value)
    value.push(2)
    const expected = [{ process: "a", operation: [1], invoked: 0, outcome: { _tag: "Ok", result: [1], at: 1 } }]
    expect(operations).toStrictEqual(expected)
    expect(encode(operations)).toBe(encode(expected))
    expect(Equal.equals<unknown, unknown>(operations, expected)).toBe(true)
    expect(inspect(operations, { depth: 4 })).toBe(inspect(expected, { depth: 4 }))
  })

  it("keeps the identity of an object that two operations share", async () => {
    const history = new HistoryRecorder<{ readonly owner: object }, boolean>()
    const [ann, bob] = [{ tags: [] }, { tags: [] }]
    await history.run("a", { owner: ann }, () => false)
    await history.run("a", { owner: ann }, () => true)
    await history.run("a", { owner: bob }, () => false)
    Object.assign(ann, { isGone: true })
    const [first, second, third] = history.operations.map(({ operation }) => operation.owner)
    expect([first === second, second === third]).toEqual([true, false])
  })
})

describe("a sequential object that compares by identity", () => {
  const [NONE, RESET] = [{}, { _tag: "Reset" }]
  const initial = { owner: { name: "ann" } }
  const object = {
    initial,
    apply: (state: typeof initial, operation: any) =>
      [state, operation === RESET || operation.value === NONE || operation.value === state.owner] as const,
  }

  it.each<[string, unknown]>([
    ["a constant", { _tag: "Is", value: NONE }],
    ["a constant operation", RESET],
    ["a part of its initial state", { _tag: "Is", value: initial.owner }],
  ])("recognises %s", (_, operation) => {
    const verdicts = [true, false].map((result) => {
      const [history, online] = [new HistoryRecorder<unknown, boolean>(), new OnlineJudge(object)]
      for (const recorder of [history, online]) recorder.record({ process: "a", _tag: "Invoked", operation })
      const response = { process: "a", _tag: "Ok", result } as const
      history.record(response)
      return [judge(object, history.operations).verdict, online.record(response).verdict]
    })
    expect(verdicts).toEqual([["consistent", "consistent"], ["inconsistent", "inconsistent"]])
  })
})

it("OnlineJudge copies a written value", () => {
  const online = new OnlineJudge(carts)
  const value = [1]
  online.record({ process: "a", _tag: "Invoked", operation: { _tag: "Write", value } })
  value.push(2)
  online.record({ process: "a", _tag: "Ok", result: { _tag: "WriteOk" } })
  online.record({ process: "a", _tag: "Invoked", operation: { _tag: "Read" } })
  expect(online.record({ process: "a", _tag: "Ok", result: { _tag: "ReadOk", value } }).verdict).toBe("inconsistent")
})

it("world.record copies a result", async () => {
  const { verdict } = await simulate((world) => {
    const call = world.record(carts)
    world.process("a", async () => {
      const value: Array<number> = []
      await call({ _tag: "Read" }, () => ({ _tag: "ReadOk", value }))
      value.push(1)
    })
  })
  expect(verdict).toBe("holds")
})

it("Oracle.record copies an event, which it reads again when it backtracks", () => {
  const { action, model } = variables({ box: Schema.Struct({ side: Schema.Int, items: Schema.Array(Schema.Int) }) })
  const sides = model({
    name: "sides",
    initial: [{ box: { side: 0, items: [] } }, { box: { side: 1, items: [] } }],
    actions: { add: action(({ box }) => ({ box: { ...box, items: [...box.items, 1] } })) },
  })
  const verdicts = [0, 1].map((side) => {
    const oracle = new Oracle(sides)
    const items = [1]
    oracle.record({ action: "add", state: { box: { items } } })
    items.push(1)
    return oracle.record({ action: "add", state: { box: { items, side } } }).verdict
  })
  expect(verdicts).toEqual(["consistent", "consistent"])
})
