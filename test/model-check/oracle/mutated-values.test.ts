/** A client may mutate what it has written or read. The history keeps the values that they had at the time. */
import { Chunk, Data, Equal, Hash, HashMap, Option, Schema } from "effect"
import { inspect } from "node:util"
import { describe, expect, it } from "vitest"
import {
  assertConsistent,
  explain,
  HistoryRecorder,
  judge,
  type JudgedObject,
  MutatedValue,
  OnlineJudge,
  recorded,
} from "../../../model-check/oracle/index.ts"
import { Oracle } from "../../../model-check/oracle/traces/oracle.ts"
import { explainTrace } from "../../../model-check/oracle/traces/trace-explanation.ts"
import { simulate } from "../../../model-check/simulation/index.ts"
import { encode, register, UnencodableValue, variables } from "../../../src/index.ts"
import { capturedWarnings } from "../../support/warnings.ts"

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

  it("copies typed arrays and dates", () => {
    const [bytes, floats, date] = [Buffer.from([1]), Float64Array.of(NaN), new Date(1)]
    const copy = kept({ bytes, floats, date }, () => {
      floats.fill(0)
      bytes.fill(0)
      date.setTime(0)
    })
    expect(copy).toStrictEqual({ bytes: Buffer.from([1]), floats: Float64Array.of(NaN), date: new Date(1) })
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
    expect(JSON.stringify(operations)).toBe(JSON.stringify(expected))
    expect(encode(operations)).toBe(encode(expected))
    expect(Equal.equals<unknown, unknown>(operations, expected)).toBe(true)
    expect(inspect(operations, { depth: 4 })).toBe(inspect(expected, { depth: 4 }))
  })

  it("does not complete an operation in an earlier copy of the list", () => {
    const history = new HistoryRecorder()
    history.record({ process: "a", _tag: "Invoked", operation: "read" })
    const prefix = [...history.operations]
    history.record({ process: "a", _tag: "Ok", result: 1 })
    expect([prefix[0].outcome._tag, history.operations[0].outcome._tag]).toEqual(["Unknown", "Ok"])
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

type Call = (operation: unknown, result: unknown, whilePending?: () => void) => void

/** Runs a sequential client, and checks its history afterwards or online. */
const checkers = {
  judge: (object: JudgedObject, client: (call: Call) => void) => {
    const history = new HistoryRecorder()
    client((operation, result, whilePending) => {
      history.record({ process: "a", _tag: "Invoked", operation })
      whilePending?.()
      history.record({ process: "a", _tag: "Ok", result })
    })
    return judge(object, history.operations)
  },
  OnlineJudge: (object: JudgedObject, client: (call: Call) => void) => {
    const online = new OnlineJudge(object)
    client((operation, result, whilePending) => {
      online.record({ process: "a", _tag: "Invoked", operation })
      whilePending?.()
      online.record({ process: "a", _tag: "Ok", result })
    })
    return online.record({ process: "a", _tag: "Invoked", operation: { _tag: "Read" } })
  },
}

class Write {
  readonly _tag = "Write"
  value = 1
  attempts = 0
  readonly items: Array<number> = []
}

class PrivateWrite {
  readonly _tag = "Write"
  #value = 1
  get value(): number {
    return this.#value
  }
  set value(value: number) {
    this.#value = value
  }
}

class SchemaWrite extends Schema.TaggedClass<SchemaWrite>()("Write", {}) {
  #value = 1
  get value(): number {
    return this.#value
  }
  set value(value: number) {
    this.#value = value
  }
}

/** As esbuild compiles a private field for ES2021. */
const fields = new WeakMap<object, number>()
const __privateGet = (owner: object, field: typeof fields) => field.get(owner) ?? 1
class CompiledWrite extends Schema.TaggedClass<CompiledWrite>()("Write", {}) {
  get value(): number {
    return __privateGet(this, fields)
  }
  set value(value: number) {
    fields.set(this, value)
  }
}

describe.each(Object.entries(checkers))("%s", (checker, check) => {
  const own = { initial: [], apply: register([]).apply }
  const [read, written] = [{ _tag: "Read" }, { _tag: "WriteOk" }]

  it.each([true, false])("restores what your own object has stored (mutated while pending: %s)", (isEarly) => {
    const verdicts = [[1], [1, 2]].map((seen) =>
      check(own, (call) => {
        const value = [1]
        call({ _tag: "Write", value }, written, () => isEarly && value.push(2))
        value[1] = 2
        call(read, { _tag: "ReadOk", value: seen })
      }).verdict
    )
    expect(verdicts).toEqual(["consistent", "inconsistent"])
  })

  const ownerships = (isSame: (one: unknown, other: unknown) => boolean, ann: object) => ({
    "its state": {
      initial: { owner: null },
      apply: (state: any, { _tag, owner }: any) =>
        _tag === "Lock" ? [{ owner }, true] as const : [state, isSame(state.owner, owner)] as const,
    },
    "a constant": { initial: 0, apply: (state: any, { owner }: any) => [state, isSame(owner, ann)] as const },
    "a result": {
      initial: 0,
      step: (state: any, { owner }: any, answer: any) => isSame(answer?.result, owner) ? [state] : [],
    },
  })

  it.each(["its state", "a constant", "a result"] as const)(
    "does not replace a mutated object that is compared with %s",
    (name) => {
      const verdict = (isSame: (one: any, other: any) => boolean) => {
        const owner = { name: "ann", calls: 0 }
        return check(ownerships(isSame, owner)[name], (call) => {
          for (const _tag of ["Lock", "Owns"]) call({ _tag, owner }, name !== "a result" || owner, () => owner.calls++)
        })
      }
      const noted = () => {
        try {
          const checked = verdict(Object.is)
          return `${checked.verdict}: ${"uncopied" in checked && checked.uncopied}`
        } catch (error) {
          return String(error)
        }
      }
      expect(noted()).toMatch(
        checker === "judge"
          ? /"owner":.* depends on the identity of an object that was mutated/
          : /^consistent: an object that is compared by identity/,
      )
      expect(verdict((one, other) => one?.name === other?.name).verdict).toBe("consistent")
    },
  )

  it("keeps the aliases of an object that is mutated after its last use", () => {
    const owner = { calls: 0 }
    const verdict = check(ownerships(Object.is, owner)["its state"], (call) => {
      for (const _tag of ["Lock", "Owns"]) call({ _tag, owner }, true)
      owner.calls++
    })
    expect(verdict.verdict).toBe("consistent")
  })

  it("does not mistake a timestamp in the state for a comparison", () => {
    let now = 0
    const stamped = { initial: {}, apply: (_: unknown, { value }: any) => [{ value, at: now++ }, true] as const }
    const value = [1]
    expect(check(stamped, (call) => call({ value }, true, () => value.push(2))).verdict).toBe("consistent")
  })

  it("rejects an instance only if the object reads its changed field", () => {
    const verdict = (mutate: (write: Write) => void) => {
      const write = new Write()
      return check(register(0), (call) => call(write, written, () => mutate(write)))
    }
    expect(() => verdict((write) => write.value++)).toThrow(/^an instance of Write, recorded with .* as plain data/)
    expect(verdict((write) => write.attempts++)).toMatchObject({ verdict: "consistent", uncopied: expect.any(String) })
    expect(check(register(0), (call) => call({ _tag: "Write", value: 1 }, written))).not.toHaveProperty("uncopied")
  })

  it("rejects an instance whose array has changed", () => {
    const [write, object] = [new Write(), {
      initial: 0,
      apply: (_: number, { items }: any) => [items.length, 0] as const,
    }]
    expect(() => check(object, (call) => call(write, 0, () => write.items.push(1)))).toThrow(MutatedValue)
  })

  it.each<[string, () => { value: number }]>([
    ["an instance of PrivateWrite", () => Object.freeze(new PrivateWrite())],
    ["an instance of SchemaWrite", () => new SchemaWrite({})],
    ["an instance of CompiledWrite", () => new CompiledWrite({})],
  ])("names %s, whose hidden state has changed", (uncopied, make) => {
    const write = make()
    const verdict = check(register(0), (call) => call(write, written, () => write.value = 2))
    expect(verdict).toMatchObject({ verdict: "consistent", uncopied })
  })

  it("calls no getter of an instance, and accepts one that can no longer be read", () => {
    let calls = 0
    const { proxy, revoke } = Proxy.revocable(new Write(), {})
    const response = new class Reply {
      get body(): number {
        return calls++
      }
    }()
    const verdict = check(register(0), (call) => {
      call({ _tag: "Write", value: 1, response }, written)
      call({ _tag: "Write", value: 2, proxy }, written, revoke)
    })
    expect([verdict.verdict, calls]).toEqual(["consistent", 0])
  })
})

describe("a hidden field", () => {
  const KEY = Symbol("key")
  const nonEnumerable = (value: unknown) => Object.defineProperty({}, "n", { value, writable: true })

  /** The online verdicts of reading 1 and 2, if the written number changes from 1 to 2 while the write is pending. */
  const verdicts = (make: () => any, get: (operation: any) => number, mutate: (operation: any) => void) =>
    [1, 2].map((seen) => {
      const apply = (state: number, operation: any) =>
        operation._tag === "Read" ? [state, state] as const : [get(operation), 0] as const
      return checkers.OnlineJudge({ initial: 0, apply }, (call) => {
        const operation = make()
        call(operation, 0, () => mutate(operation))
        call({ _tag: "Read" }, seen)
      })
    })

  it.each<[string, () => unknown, PropertyKey, (operation: any) => any]>([
    ["a symbol key", () => ({ value: { [KEY]: 1 } }), KEY, ({ value }) => value],
    ["a symbol key of a tagged operation", () => ({ _tag: "Write", [KEY]: 1 }), KEY, (operation) => operation],
    ["a symbol key that is added later", () => ({ value: {} }), KEY, ({ value }) => value],
    ["a symbol key within an Option", () => Option.some({ [KEY]: 1 }), KEY, ({ value }) => value],
    ["a non-enumerable field", () => ({ value: nonEnumerable(1) }), "n", ({ value }) => value],
    ["a property of an array", () => ({ value: Object.assign([[]], { n: 1 }) }), "n", ({ value }) => value],
    ["a property of a map", () => ({ value: Object.assign(new Map(), { n: 1 }) }), "n", ({ value }) => value],
  ])("is restored: %s", (_, make, key, holder) => {
    const found = verdicts(make, (operation) => holder(operation)[key] ?? 1, (operation) => holder(operation)[key] = 2)
    expect(found.map(({ verdict }) => verdict)).toEqual(["consistent", "inconsistent"])
    expect(found[0]).not.toHaveProperty("uncopied")
  })

  it.each<[string, () => unknown, PropertyKey]>([
    ["a symbol key of a tagged operation", () => ({ _tag: "Write", [KEY]: [1] }), KEY],
    ["a symbol key of a frozen object", () => Object.freeze({ [KEY]: [1] }), KEY],
    ["a non-enumerable field", () => nonEnumerable([1]), "n"],
  ])("is named if it holds a mutable object: %s", (_, make, key) => {
    const named = { uncopied: expect.stringContaining("symbol-keyed") }
    const found = verdicts(make, (operation) => operation[key][0], (operation) => operation[key][0] = 2)
    expect(found).toMatchObject([named, named])
    const history = new HistoryRecorder()
    history.record({ process: "a", _tag: "Invoked", operation: make() })
    expect(history.operations).toMatchObject([named])
  })

  it("does not arise from Effect's caches", () => {
    const values = [{ n: 1 }, [1], Option.some({}), HashMap.make([{}, 1]), Chunk.append(Chunk.of(1), 2)]
    expect(kept(values, () => values.forEach((value) => Hash.hash(value)))).toBe(values)
  })
})

describe.each(Object.entries(checkers))("%s rejects a value that it cannot compare", (_, check) => {
  class Point extends Data.Class<{ readonly x: number }> {}

  it.each([Buffer.from("a"), Uint8Array.of(1), new Point({ x: 1 })])("and names the operation with %o", (value) => {
    const run = () =>
      check(register(null), (call) => {
        call({ _tag: "Write", value }, { _tag: "WriteOk" })
        call({ _tag: "Read" }, { _tag: "ReadOk", value })
      })
    expect(run).toThrow(UnencodableValue)
    expect(run).toThrow(new RegExp(`operation .*"Write".*: an instance of ${value.constructor.name} .* hex string`))
  })

  it("and names the operation whose result holds it", () => {
    expect(() => check(register(null), (call) => call({ _tag: "Read" }, { _tag: "ReadOk", value: Buffer.from("a") })))
      .toThrow(/the result of .*"Read".*: an instance of Buffer/)
  })

  it("and blames the sequential object for its own", () => {
    const object = { initial: 0, apply: () => [new URL("file:///a"), 0] as const }
    expect(() => check(object, (call) => call("get", 0))).toThrow(/of the sequential object: an instance of URL/)
  })
})

it("OnlineJudge names a pending operation whose value it cannot compare", () => {
  const online = new OnlineJudge(register(0))
  online.record({ process: "a", _tag: "Invoked", operation: { _tag: "Write", value: Buffer.from("a") } })
  online.record({ process: "b", _tag: "Invoked", operation: { _tag: "Write", value: 1 } })
  expect(() => online.record({ process: "b", _tag: "Ok", result: { _tag: "WriteOk" } })).toThrow(
    /operation .*97.*Buffer/,
  )
})

it("names a changed instance that is mapped away", async () => {
  const [history, handle] = [new HistoryRecorder<any, any>(), new Write()]
  await history.run("a", { _tag: "Read" }, () => handle)
  handle.attempts++
  const mapped = history.operations.map((record: any) => ({
    ...record,
    outcome: { ...record.outcome, result: { _tag: "ReadOk", value: record.outcome.result.value } },
  }))
  expect(judge(register(1), mapped)).toMatchObject({ verdict: "consistent", uncopied: "an instance of Write" })
})

it("rejects a mutated object by whose identity the history is partitioned", () => {
  const disk = { writes: 0 }
  const object = { initial: 0, apply: register(0).apply, part: (operation: any) => String(operation.disk === disk) }
  expect(() =>
    checkers.judge(object, (call) => {
      call({ _tag: "Write", disk, value: 1 }, { _tag: "WriteOk" }, () => disk.writes++)
      call({ _tag: "Read", disk }, { _tag: "ReadOk", value: 1 })
    })
  ).toThrow(MutatedValue)
})

it("explains that an instance may have changed invisibly", () => {
  expect(explain(checkers.judge(register(0), (call) => call(new Write(), { _tag: "WriteOk" })))).toContain(
    "This assumes that an instance of Write has not changed",
  )
})

it("warns of such an instance if an assertion passes", async () => {
  const [history, warnings] = [new HistoryRecorder<any, any>(), capturedWarnings()]
  await history.run("a", new Write(), () => ({ _tag: "WriteOk" }))
  assertConsistent(register(0), history, { allowEmpty: true })
  expect(warnings).toEqual([expect.stringContaining("This assumes that an instance of Write has not changed")])
})

const cycle: Array<unknown> = []
cycle.push(cycle)
const closed = {
  get body(): never {
    throw new Error("closed")
  },
}

it.each([
  ["a function", { next: () => 1 }],
  ["a circular or unreadable value", cycle],
  ["a circular or unreadable value", closed],
])("OnlineJudge names %s", (uncopied, result) => {
  const object = { initial: 0, step: (state: number) => [state] }
  expect(checkers.OnlineJudge(object, (call) => call("get", result))).toEqual({ verdict: "consistent", uncopied })
})

it("world.record warns of an instance", async () => {
  const { warnings = [] } = await simulate((world) => {
    const call = world.record(register(0))
    world.process("a", async () => {
      await call(new Write(), () => {})
      await call({ _tag: "Read" }, () => ({ _tag: "ReadOk", value: 1 }))
    })
  })
  expect(warnings.map(({ kind }) => kind)).toContain("uncopiedValue")
})

it("Oracle.record copies a subclass of Set, and names another instance", () => {
  const { action, model } = variables({ side: Schema.Int, items: Schema.ReadonlySet(Schema.Int) })
  const sides = model({
    name: "sides",
    initial: [0, 1].map((side) => ({ side, items: new Set<number>() })),
    actions: { add: action(({ items }) => ({ items: new Set([...items, items.size]) })) },
  })
  class Items extends Set<number> {}
  const verdict = (side: number, items: Iterable<number> & { add(item: number): unknown }) => {
    const oracle = new Oracle(sides)
    items.add(0)
    oracle.record({ action: "add", state: { items } })
    items.add(1)
    return oracle.record({ action: "add", state: { items, side } })
  }
  expect([0, 1].map((side) => verdict(side, new Items()).verdict)).toEqual(["consistent", "consistent"])
  class Bag {
    readonly #items: Array<number> = []
    add = (item: number) => this.#items.push(item);
    [Symbol.iterator] = () => this.#items.values()
  }
  expect(explainTrace(sides, verdict(0, new Bag()))).toContain("This assumes that an instance of Bag has not changed")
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
