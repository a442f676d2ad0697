import assert from "node:assert"
import { EventEmitter } from "node:events"
import { setTimeout as sleep } from "node:timers/promises"
import { promisify } from "node:util"
import { describe, expect, it } from "vitest"
import { assertConsistent, HistoryRecorder, mutex, sharedCounter } from "../../../../model-check/oracle/index.ts"
import {
  type FaultBudgets,
  type RemoteOptions,
  type Scenario,
  simulate,
  type World,
} from "../../../../model-check/simulation/index.ts"
import { slow } from "../../../support/slow.ts"
import { logsOf } from "../outcomes.ts"

class Row {
  count = 0
}

/** Its methods return promises without being `async`, as those compiled for an old target do. */
class Session {
  readonly #store: Store
  constructor(store: Store) {
    this.#store = store
  }
  get(): Promise<number> {
    return this.#store.get()
  }
  set(count: number): Promise<void> {
    return this.#store.set(count)
  }
}

class Store extends EventEmitter {
  #row = new Row()
  readonly nested = Object.freeze({ rows: { get: () => this.get(), set: (count: number) => this.set(count) } })
  get count(): number {
    return this.#row.count
  }
  async get(): Promise<number> {
    return this.count
  }
  async set(count: number): Promise<void> {
    this.#row = { count }
  }
  async load(): Promise<{ count: number }> {
    return this.#row
  }
  async save(row: { count: number }): Promise<void> {
    this.#row = row
  }
  read(done: (error: Error | null, count: number) => void): void {
    setImmediate(done, null, this.count)
  }
  async session(): Promise<Session> {
    return new Session(this)
  }
  async *scan(): AsyncGenerator<number> {
    yield this.count
  }
  peek(): number {
    return this.count
  }
  table() {
    return { get: () => this.get(), set: (count: number) => this.set(count) }
  }
  async connect() {
    return { get: async () => this.get(), set: async (count: number) => this.set(count), release: () => "released" }
  }
  async transaction(body: (connection: Awaited<ReturnType<Store["connect"]>>) => Promise<void>): Promise<void> {
    await body(await this.connect())
  }
  multi() {
    let sum = 0
    const builder = { add: (amount: number) => (sum += amount, builder), exec: () => this.set(this.count + sum) }
    return builder
  }
}

type Counter = Pick<Store, "get" | "set">
const increment = async (db: Counter): Promise<void> => db.set(await db.get() + 1)

/** Two processes each add 1. `prepare` runs in the setup. */
const twice = (prepare: (db: Store) => () => unknown, options?: RemoteOptions): Scenario => (world) => {
  const store = new Store()
  const work = prepare(world.remote("db", store, options))
  for (const name of "ab") world.process(name, work)
  return () => store.count === 2
}

describe("a lost update is found", () => {
  it.each<[string, (db: Store) => () => unknown, RemoteOptions?]>([
    ["in a class with private fields", (db) => () => increment(db)],
    ["in a nested, frozen client", (db) => () => increment(db.nested.rows)],
    ["in destructured methods", ({ get, set }) => () => increment({ get, set })],
    ["in a client that a process derives", (db) => () => increment(db.table())],
    ["in a client that the setup derives", (db) => increment.bind(null, db.table())],
    ["in a client that a local method returns", (db) => () => increment(db.table()), { methods: ["get", "set"] }],
    ["in a connection that a call returns", (db) => async () => {
      const connection = await db.connect()
      await increment(connection)
      assert.equal(connection.release(), "released")
    }],
    ["in a returned instance", (db) => () => db.session().then(increment), { methods: ["session", "get", "set"] }],
    ["with an async iterator", (db) => async () => {
      for await (const count of db.scan()) await db.set(count + 1)
    }],
    ["in the body of a transaction", (db) => () => db.transaction(increment), { callbacks: false }],
    ["with callbacks", (db) => async () => db.set(await promisify(db.read)() + 1), { callbacks: true }],
    ["in a method that is added to the client", (db) => {
      const extended = Object.assign(db, {
        increment(this: Counter) {
          return increment(this)
        },
      })
      return () => extended.increment()
    }],
    ["although a fake returns its own row", (db) => async () => {
      const row = await db.load()
      row.count++
      await db.save(row)
    }],
  ])("%s", async (_, prepare, options) => {
    const result = await simulate(twice(prepare, options))
    expect(result).toMatchObject({ bound: 0, violation: { kind: "check" } })
  })
})

describe("a builder", () => {
  it("travels as one request", async () => {
    const result = await simulate(twice((db) => () => db.multi().add(3).add(-2).exec()))
    expect(result).toMatchObject({ verdict: "holds", executions: 20 })
  })

  it("may be filled in several statements, and is lost as a whole", async () => {
    const counts = new Set<number>()
    const result = await simulate((world) => {
      const store = new Store()
      const db = world.remote("db", store)
      world.process("a", async () => {
        const batch = db.multi()
        batch.add(1)
        batch.add(2)
        await batch.exec().catch(() => {})
      })
      return () => void counts.add(store.count)
    }, { faults: { lost: 1 } })
    expect([result.report, counts]).toEqual([expect.stringMatching(/^holds/), new Set([0, 3])])
  })
})

it.each<[string, (db: any) => () => unknown, RemoteOptions?]>([
  ["db.set is asynchronous", (db) => () => increment(db), { methods: ["get", "sett"] }],
  ["db.get is asynchronous", (db) => () => db.session().then(increment)],
  ["db.peek is called", (db) => () => db.peek(), { methods: ["peak"] }],
  ["db.read is asynchronous", (db) => () => db.read(() => {}), { methods: ["get"], callbacks: true }],
  ["db.read is given a function", (db) => () => db.read(() => {})],
  ["db.get is used without await", (db) => () => db.set(db.get() + 1)],
])("rejects a call that would hide schedules: %s", async (message, prepare, options) => {
  await expect(simulate(twice(prepare, options))).rejects.toMatchObject({
    reason: "invalid",
    message: expect.stringMatching(new RegExp(`${message} at .*remote.test.ts:\\d+`)),
  })
})

it("reports a failed assertion in a fake, even if the caller swallows it", async () => {
  const { violation } = await simulate((world) => {
    const db = world.remote("db", async () => assert.fail("two writers"))
    world.process("a", () => db().catch(() => {}))
  })
  expect(violation?.message).toMatch(/^db throws .*two writers/)
})

it.each([[true, ["1 2"]], [false, ["1 2", "2 1"]]])("ordered: %s", async (ordered, expected) => {
  const logs = await logsOf({}, (world, log) => {
    const send = world.remote("db", async (value: number) => log(value), { ordered })
    world.process("a", () => Promise.all([send(1), send(2)]))
  })
  expect(logs).toEqual(expected)
})

it("delivers each call of a subscription's callback as a reply", async () => {
  const logs = await logsOf({}, (world, log) => {
    const subscribe = world.remote("bus", (listener: (value: number) => void) => [1, 2].forEach((n) => listener(n)), {
      callbacks: true,
    })
    world.process("a", () => subscribe(log))
    world.process("b", () => log("b"))
  })
  expect(logs).toEqual(["1 2 b", "1 b 2", "b 1 2"])
})

describe("faults", () => {
  const calling = (restart: boolean) => (world: World, log: (entry: unknown) => void): void => {
    const start = Date.now()
    const write = world.remote("db", async () => log(`written@${Date.now() - start}`))
    world.process("a", () => write().then(() => log(`ok@${Date.now() - start}`), ({ code }) => log(code)), { restart })
    world.process("timer", () => sleep(30))
  }
  const OK = "written@0 ok@0"
  const DELAYED = ["written@0 ok@100", "written@0 ok@30", "written@100 ok@100", "written@30 ok@30"]

  it.each<[FaultBudgets, boolean, Array<string>]>([
    [{}, false, [OK]],
    [{ lost: 1 }, false, ["ECONNRESET", "written@0 ECONNRESET", OK]],
    [{ late: 1, maxDelay: 100 }, false, [OK, ...DELAYED]],
    [{ pause: 1, maxDelay: 100 }, false, [OK, ...DELAYED]],
    [{ crash: 1 }, false, ["", "written@0", OK]],
    [{ crash: 1 }, true, [OK, `${OK} written@0`, `written@0 ${OK}`]],
  ])("%o, restart: %s", async (faults, restart, expected) => {
    expect(await logsOf(faults, calling(restart))).toEqual(expected)
  })
})

describe("a recorded history", () => {
  const locking = (lease: number): Scenario => (world) => {
    let expires = 0
    const db = world.remote("db", {
      tryLock: async () => expires <= Date.now() && (expires = Date.now() + lease) > 0,
      unlock: async () => void (expires = 0),
    })
    const call = world.record(mutex())
    for (const name of "ab") {
      world.process(name, async () => {
        await call({ _tag: "Lock" }, async () => {
          while (!await db.tryLock()) await sleep(600)
        })
        await sleep(10)
        await call({ _tag: "Unlock" }, () => db.unlock())
      })
    }
  }

  it("is checked in every execution", async () => {
    expect((await simulate(locking(1_000))).verdict).toBe("holds")
    const { report, violation } = await simulate(locking(1_000), { faults: { pause: 1 } })
    expect(violation).toMatchObject({ kind: "history", message: expect.stringMatching(/Lock/) })
    expect(report).toContain("FAULT a pauses")
  })

  slow("lets the lock of a crashed process expire", async () => {
    const result = await simulate(locking(1_000), { faults: { crash: 1 }, isolated: true })
    expect(result.report).toMatch(/^holds/)
  })

  it("keeps its order under isolation", async () => {
    // The processes never interact, so only the history tells the schedules apart.
    const { violation } = await simulate((world) => {
      const call = world.record(sharedCounter())
      const tick = () => new Promise(setImmediate)
      world.process(
        "a",
        () => tick().then(() => call({ _tag: "Read" }, () => ({ _tag: "ReadOk", value: 0 }))).then(tick),
      )
      world.process("b", () => tick().then(() => call({ _tag: "Add", amount: 1 }, () => {})).then(tick))
    }, { isolated: true })
    expect(violation?.kind).toBe("history")
  })

  it.each(["world.record", "assertConsistent"])("needs a read in some execution, but not in each: %s", async (way) => {
    const scenario = (isReading: boolean): Scenario => (world) => {
      const history = new HistoryRecorder<any, any>()
      const call: (operation: any, perform: () => Promise<any>) => Promise<unknown> = way === "world.record"
        ? world.record(sharedCounter())
        : (operation, perform) => history.run(operation._tag, operation, perform)
      let count = 0
      const store = world.remote("store", { add: async () => void count++, get: async () => count })
      world.process("a", () => call({ _tag: "Add", amount: 1 }, () => store.add().then(() => ({ _tag: "AddOk" }))))
      world.process("b", async () => {
        if (await store.get() === 0 || !isReading) return
        await call({ _tag: "Read" }, async () => ({ _tag: "ReadOk", value: await store.get() }))
      })
      return () => void (way === "assertConsistent" && assertConsistent(sharedCounter(), history))
    }
    expect((await simulate(scenario(true))).verdict).toBe("holds")
    await expect(simulate(scenario(false))).rejects.toThrow("record a read")
  })

  it("needs a read of each object that it updates", async () => {
    const scenario = (isReading: boolean): Scenario => (world) => {
      const [read, other] = [1, 2, 3].map(() => world.record(sharedCounter()))
      world.process("a", async () => {
        await other({ _tag: "Add", amount: 0 }, () => {})
        for (const call of isReading ? [read, other] : [read]) {
          await call({ _tag: "Read" }, () => ({ _tag: "ReadOk", value: 0 }))
        }
      })
    }
    expect((await simulate(scenario(true))).verdict).toBe("holds")
    await expect(simulate(scenario(false))).rejects.toThrow("record a read")
  })

  it.each<[string, (call: any) => unknown]>([
    ["no operation in the recorded history", () => {}],
    ["is not one of Lock", (call) => call({ _tag: "lock" }, () => {})],
    ["must return { _tag: \"TryLockOk\"", (call) => call({ _tag: "TryLock" }, () => true).catch(() => {})],
  ])("is an error if %s", async (message, use) => {
    const scenario: Scenario = (world) => world.process("a", use.bind(null, world.record(mutex())))
    await expect(simulate(scenario)).rejects.toThrow(message)
  })
})
