import assert from "node:assert"
import { AsyncLocalStorage } from "node:async_hooks"
import { EventEmitter, getEventListeners } from "node:events"
import { setTimeout as sleep } from "node:timers/promises"
import { types } from "node:util"
import { runInNewContext } from "node:vm"
import { describe, expect, it } from "vitest"
import { type FaultBudgets, simulate } from "../../../../model-check/simulation/index.ts"
import { logsOf } from "../outcomes.ts"

describe("a lazy query", () => {
  const database = (log: (statement: string) => void) => ({
    ping: async () => {},
    delete: () => {
      let rows = "all"
      const query = {
        where: (id: number) => (assert.ok(id), rows = String(id), query),
        apply: (change: (self: any) => unknown) => (change(query), query),
        execute: async () => log(rows),
        // oxlint-disable-next-line unicorn/no-thenable -- a lazy query is one
        then: (resolve: () => void, reject: () => void) => query.execute().then(resolve, reject),
      }
      return query
    },
  })
  type Use = (db: ReturnType<typeof database>) => Promise<unknown>
  const statements = (use: Use, faults: FaultBudgets = {}, ordered = true) =>
    logsOf(faults, (world, log) => {
      const db = world.remote("db", database(log), { ordered, callbacks: false })
      world.process("a", () => use(db).catch((error) => assert.equal(error.code, "ECONNRESET")))
    })

  it("does not run unless it is awaited", async () => {
    expect(await statements(async (db) => void db.delete(), { lost: 1 })).toEqual([""])
  })

  it("runs each time that it is awaited", async () => {
    const thrice: Use = async (db) => {
      const query = db.delete().where(1)
      await Promise.all([query, query])
      await query
    }
    expect(await statements(thrice)).toEqual(["1 1 1"])
  })

  it.each<[string, Use]>([
    ["after another call", async (db) => {
      const query = db.delete()
      await db.ping()
      await query.where(1)
    }],
    ["in a statement of its own", async (db) => {
      const query = db.delete()
      query.where(1)
      await query
    }],
    ["long before it is executed", async (db) => {
      const query = db.delete()
      query.where(1)
      await sleep(1)
      await query.execute()
    }],
    ["after a callback has returned the builder", async (db) => db.delete().apply((query) => query).where(1)],
  ])("keeps a condition that is added %s", async (_, use) => {
    for (const ordered of [true, false]) {
      expect(await statements(use, {}, ordered)).toEqual(["1"])
      expect(await statements(use, { lost: 1, crash: 1 }, ordered)).toEqual(["", "1"])
    }
  })

  it.each([true, false])("keeps the condition of a lost attempt (executed: %s)", async (isExecuted) => {
    const retrying: Use = async (db) => {
      const query = db.delete()
      await Promise.resolve(isExecuted ? query.where(1).execute() : query.where(1)).catch(() => query.execute())
    }
    expect(await statements(retrying, { lost: 1 })).toEqual(["1", "1 1"])
  })

  it("may be a subclass of Promise", async () => {
    const logs = await logsOf({}, (world, log) => {
      class Query extends Promise<void> {
        // oxlint-disable-next-line unicorn/no-thenable -- a lazy query is one
        override then(): Promise<never> {
          return log("run"), new Promise(() => {})
        }
      }
      const sql = world.remote("db", () => new Query(() => {}))
      world.process("a", () => void sql())
    })
    expect(logs).toEqual([""])
  })
})

describe("an abort signal", () => {
  const paying = (faults: FaultBudgets, signal: () => AbortSignal, work = 0) =>
    logsOf(faults, (world, log) => {
      const pay = world.remote("bank", async ({ signal }: { signal: AbortSignal }) => {
        signal.throwIfAborted()
        if (work > 0) await sleep(work, undefined, { signal })
        log("paid")
      })
      world.process("a", () => pay({ signal: signal() }).catch(({ name }) => log(`${name}@${world.now}`)))
    })

  it("rejects a call in flight, whose request may still arrive", async () => {
    expect(await paying({ late: 1 }, () => AbortSignal.timeout(10)))
      .toEqual(["TimeoutError@10", "TimeoutError@10 paid", "paid", "paid TimeoutError@10"])
  })

  it("reaches a running method, whose error is never late", async () => {
    expect(await paying({ late: 1 }, () => AbortSignal.timeout(10), 20)).toEqual(["AbortError@10", "TimeoutError@10"])
  })

  it("sends nothing if it is already aborted", async () => {
    const logs = await logsOf({}, (world, log) => {
      const send = world.remote("db", (text: string, _signal?: AbortSignal) => Promise.resolve(log(text)))
      world.process("a", () => send("first", AbortSignal.abort("reason")).catch(send))
    })
    expect(logs).toEqual(["reason"])
  })

  it("gets one listener for all executions", async () => {
    const { signal } = new AbortController()
    await paying({ lost: 1 }, () => signal)
    expect(getEventListeners(signal, "abort")).toHaveLength(1)
  })
})

describe("a listener", () => {
  class Bus extends EventEmitter {
    onMessage: (() => unknown) | undefined
    async consume({ each }: { each: () => unknown }): Promise<void> {
      this.on("message", each)
    }
    async lease(): Promise<AbortSignal> {
      const controller = new AbortController()
      this.on("message", () => controller.abort())
      return controller.signal
    }
    async publish(): Promise<void> {
      this.emit("message")
      this.onMessage?.()
    }
  }

  it.each<[string, (bus: Bus, listener: () => unknown) => unknown]>([
    ["on", (bus, listener) => bus.on("message", listener)],
    ["a property", (bus, listener) => bus.onMessage = listener],
    ["a signal", async (bus, listener) => (await bus.lease()).addEventListener("abort", listener)],
    ["an option", (bus, each) => bus.consume({ each })],
  ])("crashes with the process that added it with %s", async (_, subscribe) => {
    const logs = await logsOf({ crash: 1 }, (world, log) => {
      const bus = world.remote("bus", new Bus())
      const write = world.remote("db", async (row: string) => log(row))
      world.process("worker", () => subscribe(bus, () => write("debit").then(() => write("credit"))))
      world.process("publisher", () => sleep(1).then(() => bus.publish()))
    })
    expect(logs).toEqual(["", "debit", "debit credit"])
  })

  it("waits while its process is paused", async () => {
    const logs = await logsOf({ pause: 1, maxDelay: 100 }, (world, log) => {
      const bus = world.remote("bus", new Bus())
      world.process("worker", () => (bus.once("message", () => log(world.now)), sleep(1)))
      world.process("publisher", () => sleep(2).then(() => bus.publish()), { reliable: true })
    })
    expect(logs).toEqual(["", "101", "2"])
  })
})

it.each<[string, (client: object) => object, (db: any) => any]>([
  ["an array", (client) => ({ all: [client] }), (db) => db.all.find(Boolean)],
  ["a frozen array of records", (client) => ({ all: Object.freeze([{ client }]) }), (db) => db.all[0].client],
  ["a Map of arrays", (client) => ({ all: new Map([[1, [client]]]) }), (db) => db.all.get(1)[0]],
  [
    "a Map, through getOrInsertComputed",
    (client) => ({ all: new Map([[1, client]]) }),
    (db) => (db.all.getOrInsertComputed(2, () => db.all.get(1)), db.all.get(2)),
  ],
  [
    "a Map, through getOrInsert",
    (client) => ({ all: new Map([[1, client]]) }),
    (db) => (db.all.getOrInsert(2, db.all.get(1)), db.all.get(2)),
  ],
  ["a Set", (client) => ({ all: new Set([client]) }), (db) => [...db.all][0]],
  ["a returned Set", (client) => ({ all: async () => new Set([client]) }), async (db) => [...await db.all()][0]],
  ["an iterable", (client) => ({ [Symbol.iterator]: () => [client].values() }), ([client]) => client],
  ["a promise", (client) => ({ ready: Promise.resolve(client) }), (db) => db.ready],
  ["a class", (client) => ({
    User: Object.assign(
      class {
        id = 1
      },
      client,
    ),
  }), (db) => db.User],
  ["a function", (client) => ({ model: Object.assign(() => {}, client) }), (db) => db.model],
  ["a new instance", (client) => ({
    User: class {
      db = client
      async save() {}
    },
  }), (db) => new db.User().db],
])("finds a lost update on a client in %s", async (_, hide, find) => {
  const { violation } = await simulate((world) => {
    let count = 0
    const db = world.remote("db", hide({ get: async () => count, set: async (next: number) => count = next }))
    for (const name of "ab") {
      world.process(name, async () => {
        const client = await find(db)
        await client.set(await client.get() + 1)
      })
    }
    return () => count === 2
  })
  expect(violation?.kind).toBe("check")
})

it("copies the data of another realm, and keeps its prototypes", async () => {
  const data = runInNewContext("[{}, [], new Map([[1, {}]]), new Set([1]), new Date(0), Object.create(null)]")
  const logs = await logsOf({}, (world, log) => {
    const load = world.remote("db", async () => data)
    world.process("a", async () => {
      const copies = await load()
      assert.deepStrictEqual(copies, data)
      log(copies.some((copy: object) => data.includes(copy) || types.isProxy(copy)))
    })
  })
  expect(logs).toEqual(["false"])
})

it("passes a value with private fields by reference, and reports the assumption", async () => {
  class Money {
    readonly #cents = 5
    equals(other: Money): boolean {
      return this.#cents === other.#cents
    }
  }
  const { report } = await simulate((world) => {
    const db = world.remote("db", { fee: new Money(), price: async () => new Money() })
    world.process("a", async () => assert.equal(db.fee.equals(await db.price()), true))
  })
  expect(report).toMatch(/^holds[^]*A Money from db is a value/)
})

it("returns promises that libraries do not mistake for observables", async () => {
  const logs = await logsOf({}, (world, log) => {
    const db = world.remote("db", { declared: async () => {}, compiled: () => Promise.resolve() })
    world.process("a", () => {
      log(types.isPromise(db.declared()))
      log(typeof Reflect.get(db.compiled(), "@@observable"))
    })
  })
  expect(logs).toEqual(["true undefined"])
})

it.each<[string, (db: any) => unknown]>([
  ["pipe is called on the promise of db.find", (db) => db.find().pipe()],
  ["db.build is used without await", (db) => Object.assign(db.build(), { name: "x" }).save()],
  ["db.build is passed to db without await", (db) => db.store(db.build())],
])("rejects unsupported uses of a result: %s", async (message, use) => {
  const target = { find: () => Promise.resolve(), build: () => ({ save: () => {} }), store: (row: any) => row.save() }
  await expect(simulate((world) => world.process("a", use.bind(null, world.remote("db", target)))))
    .rejects.toMatchObject({ reason: "invalid", message: expect.stringContaining(message) })
})

it("keeps the caller's AsyncLocalStorage in a callback, even if a message is lost", async () => {
  const tenant = new AsyncLocalStorage<string>()
  const logs = await logsOf({ lost: 1 }, (world, log) => {
    const read = world.remote("db", (done: () => void) => done(), { callbacks: true })
    world.process("a", () => tenant.run("acme", () => read(() => log(tenant.getStore()))))
  })
  expect(logs).toEqual(["acme"])
})

it("fails with the error of fetch if it is called like fetch", async () => {
  const logs = await logsOf({ lost: 1 }, (world, log) => {
    const fetch = world.remote("http", async (_url: string) => {})
    world.process("a", () => fetch("http://shop.test/").catch((error) => log([error, error.code])))
  })
  expect(logs).toEqual(["", "TypeError: fetch failed,ECONNRESET"])
})

it("ends a transaction whose caller crashes, or whose execution ends", async () => {
  let lock: Promise<unknown> = Promise.resolve()
  const exclusively = (body: () => Promise<void>) => lock = lock.then(body).catch(() => {})
  const { report } = await simulate((world) => {
    const transaction = world.remote("db", exclusively, { callbacks: false })
    world.process("a", () => transaction(() => sleep(1)))
    world.process("b", () => sleep(2).then(() => transaction(() => (world.stop(), sleep(1)))))
  }, { faults: { crash: 1 } })
  expect(report).toMatch(/^holds/)
})

it("keeps a hidden property that a library defines on the client", async () => {
  const key = Symbol("cache")
  const logs = await logsOf({}, (world, log) => {
    const db = Object.defineProperty(world.remote("db", { ping: async () => {} }), key, { value: "cached" })
    world.process("a", () => db.ping().then(() => log(Reflect.get(db, key))))
  })
  expect(logs).toEqual(["cached"])
})
