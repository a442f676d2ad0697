import assert from "node:assert"
import nodeCrypto, { pbkdf2Sync, randomBytes, randomInt, randomUUID } from "node:crypto"
import { once } from "node:events"
import { closeSync, mkdirSync, openSync, readFileSync } from "node:fs"
import { mkdir, readFile } from "node:fs/promises"
import { type AddressInfo, connect, createServer, Socket } from "node:net"
import { devNull } from "node:os"
import { scheduler, setImmediate as immediate, setInterval as every, setTimeout as sleep } from "node:timers/promises"
import { promisify } from "node:util"
import { gzipSync } from "node:zlib"
import { describe, expect, it, vi } from "vitest"
import { type Scenario, simulate, type World } from "../../../../model-check/simulation/index.ts"

const alone = (body: () => unknown): Scenario => (world) => world.process("a", body)

/** The return value of a single process. */
const resultOf = async <A>(body: () => A | Promise<A>): Promise<A> => {
  let result: A | undefined
  const { report } = await simulate(alone(async () => result = await body()))
  expect(report).toMatch(/^holds/)
  return result!
}

const HOUR = 3_600_000

describe("virtual time", () => {
  it.each<[string, () => unknown]>([
    ["setTimeout", () => new Promise((resolve) => setTimeout(resolve, HOUR))],
    ["promisify(setTimeout)", () => promisify(setTimeout)(HOUR)],
    ["timers/promises", () => sleep(HOUR)],
    ["scheduler.wait", () => scheduler.wait(HOUR)],
    ["AbortSignal.timeout", () => once(AbortSignal.timeout(HOUR), "abort")],
    ["an aborted sleep", () => sleep(2 * HOUR, 0, { signal: AbortSignal.timeout(HOUR) }).catch(() => {})],
    ["setInterval", () =>
      new Promise<void>((resolve) => {
        let ticks = 0
        const timer = setInterval(() => ++ticks === 4 && resolve(clearInterval(Number(timer))), HOUR / 4)
      })],
    ["an interval iterator", async () => {
      let ticks = 0
      for await (const _ of every(HOUR / 2)) if (++ticks === 2) break
    }],
    ["refresh", () =>
      new Promise((resolve) => {
        const timer = setTimeout(resolve, HOUR * 0.75)
        setTimeout(() => timer.refresh(), HOUR / 4)
      })],
  ])("passes on every clock with %s", async (_, wait) => {
    const clocks = (): Array<number> => [
      Date.now(),
      Number(new Date()),
      Date.parse(Date()),
      performance.now(),
      Number(process.hrtime.bigint()) / 1e6,
      process.hrtime()[0] * 1_000,
      process.uptime() * 1_000,
    ]
    const elapsed = await resultOf(async () => {
      const before = clocks()
      await wait()
      await immediate()
      return clocks().map((time, index) => time - before[index])
    })
    expect(new Set(elapsed)).toEqual(new Set([HOUR]))
  })

  it("keeps the orders that Node guarantees", async () => {
    const order = await resultOf(async () => {
      const order: Array<string> = []
      for (const name of ["t1", "t2"]) setTimeout(() => order.push(name), 5)
      for (const name of ["i1", "i2"]) setImmediate(() => order.push(name))
      clearImmediate(setImmediate(() => order.push("cleared")))
      queueMicrotask(() => order.push("microtask"))
      process.nextTick(() => order.push("tick"))
      await sleep(6)
      return order
    })
    expect(order).toEqual(["tick", "microtask", "i1", "i2", "t1", "t2"])
  })

  it("interleaves the immediates of a background task of the setup", async () => {
    const orders = new Set<string>()
    await simulate((world) => {
      const { promise, resolve } = Promise.withResolvers<void>()
      let order = ""
      void promise.then(() => immediate()).then(() => order += "task ")
      world.process("a", () => (resolve(), immediate().then(() => order += "a ")))
      return () => void orders.add(order)
    })
    expect(orders).toEqual(new Set(["task a ", "a task "]))
  })

  it("applies to the setup, to fakes and to the final check", async () => {
    const result = await simulate(async (world) => {
      const start = Date.now()
      let beats = 0
      await sleep(HOUR)
      setTimeout(() => beats++, HOUR)
      const slow = world.remote("slow", () => sleep(HOUR))
      world.process("a", () => slow())
      return async () => {
        await slow()
        assert.deepEqual([Date.now() - start, beats], [3 * HOUR, 1])
      }
    })
    expect(result.report).toMatch(/^holds/)
  })
})

it("gives each process its own repeatable random values", async () => {
  const draw = () => [
    // oxlint-disable-next-line no-restricted-properties -- the simulation seeds it
    Math.random(),
    randomUUID(),
    crypto.randomUUID(),
    randomInt(1e9),
    randomBytes(8).toString("hex"),
    String(nodeCrypto.getRandomValues(new Uint32Array(2))),
  ]
  const drawn = new Set<unknown>()
  const { executions } = await simulate((world) => {
    for (const name of "abc") world.process(name, () => draw().forEach((value) => drawn.add(value)))
  })
  expect([executions, drawn.size]).toEqual([6, 3 * 6])
  expect([...drawn][1]).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/)
})

describe("the globals", () => {
  const globals = (): Array<unknown> => [
    ...[setTimeout, clearTimeout, setImmediate, sleep, Date, Date.now, Date.prototype.constructor, performance.now],
    ...[Reflect.get(Math, "random"), randomUUID, process.emit, process.nextTick, console.log, Socket.prototype.write],
  ]

  it.each<[string, Scenario]>([
    ["holds", alone(() => {})],
    ["is violated", alone(() => assert.fail())],
    ["throws", () => assert.fail()],
  ])("are restored after a simulation that %s", async (_, scenario) => {
    const before = globals()
    await Promise.allSettled([simulate(scenario), simulate(scenario)])
    expect(globals().filter((value, index) => value !== before[index])).toEqual([])
  })

  it("stay real for other code meanwhile", async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    const started = Promise.withResolvers<void>()
    const simulation = simulate(async (world) => {
      started.resolve()
      await promise
      world.process("a", () => {})
    })
    await started.promise
    await sleep(1)
    expect(Math.abs(Date.now() - performance.timeOrigin)).toBeLessThan(24 * HOUR)
    resolve()
    expect((await simulation).verdict).toBe("holds")
  })

  it("are intercepted although the test runner puts one back in a tick", async () => {
    const { nextTick } = process
    nextTick(() => process.nextTick = nextTick)
    const result = await simulate(async (world) => {
      await immediate()
      world.process("a", () => assert.notEqual(process.nextTick, nextTick))
    })
    expect(result.verdict).toBe("holds")
  })

  it("may be fake timers of the test runner", async () => {
    vi.useFakeTimers()
    try {
      expect(await resultOf(() => new Promise((resolve) => setTimeout(resolve, HOUR, 1)))).toBe(1)
    } finally {
      vi.useRealTimers()
    }
  })
})

describe("a violation is", () => {
  const { nextTick } = process
  const fail = (): never => {
    throw new Error("boom")
  }
  it.each<[string, () => unknown]>([
    ["a synchronous throw", fail],
    ["a rejection", async () => fail()],
    ["an unhandled rejection", () => void sleep(1).then(fail)],
    ["a throw in a timer after the process has returned", () => setTimeout(fail, HOUR)],
    ["a throw in a tick", () => process.nextTick(fail)],
    ["a throw in a tick of a saved nextTick", () => nextTick(fail)],
    ["a throw in a microtask", () => queueMicrotask(fail)],
    ["a throw in an event listener", () => (AbortSignal.timeout(1).addEventListener("abort", fail), sleep(2))],
  ])("%s", async (_, body) => {
    const { violation } = await simulate(alone(body))
    expect(violation).toMatchObject({ kind: "error", error: { message: "boom" } })
  })

  it("a rejection with undefined, or a check that returns false", async () => {
    expect((await simulate(alone(() => Promise.reject(undefined)))).verdict).toBe("violated")
    expect((await simulate((world) => (alone(() => {})(world), async () => false))).verdict).toBe("violated")
  })

  it("a deadlock, with the line at which each process waits", async () => {
    const { violation } = await simulate((world) => {
      const db = world.remote("db", { lock: (_key: string) => new Promise(() => {}) })
      world.process("a", () => db.lock("x"))
      world.process("b", async () => {
        await new Promise(() => {})
      })
    })
    expect(violation?.message).toMatch(
      /^deadlock\n {2}a waits for db\.lock\('x'\) at .*control.test.ts:\d+\n {2}b waits at .*control.test.ts:\d+$/,
    )
  })
})

describe("code that escapes control is an error that names the place", () => {
  const saved = setTimeout
  const escaped = (what: string) => ({
    reason: "escaped",
    message: expect.stringMatching(new RegExp(`^a ${what}.* at test/.*control.test.ts:\\d+`)),
  })

  it.each<[string, () => unknown]>([
    ["does real I/O \\(mkdir", () => mkdir(import.meta.dirname, { recursive: true })],
    ["does real I/O \\(mkdir", () => void mkdir(import.meta.dirname, { recursive: true }).catch(() => {})],
    ["does real I/O \\(mkdirSync", () => mkdirSync(import.meta.dirname, { recursive: true })],
    ["does real I/O \\(openSync", () => closeSync(openSync(devNull, "w"))],
    ["starts a real timer", () => saved(() => {}, 1)],
    ["calls fetch", () => fetch("data:,").catch(() => {})],
    ["busy-waits", () => {
      for (const end = Date.now() + 1; Date.now() < end;);
    }],
  ])("%s", async (what, body) => {
    await expect(simulate(alone(body))).rejects.toMatchObject(escaped(what))
  })

  it("but not reading a file synchronously, as loading a module does", async () => {
    const reading = alone(() => [readFileSync(import.meta.filename), closeSync(openSync(import.meta.filename, "r"))])
    expect((await simulate(reading)).verdict).toBe("holds")
  })

  it("but not reading a file asynchronously, which is one step", async () => {
    expect(await simulate(alone(() => readFile(import.meta.filename)))).toMatchObject({ verdict: "holds", steps: 2 })
  })

  it("but not synchronous work or logging", async () => {
    const results = await resultOf(
      () => [pbkdf2Sync("a", "b", 1, 1, "sha1"), gzipSync("a"), structuredClone({}), process.stdout.write("")],
    )
    expect(results).toHaveLength(4)
  })

  it("a write to a socket that is already open, unless a remote makes it", async () => {
    await using server = createServer((socket) => socket.pipe(socket)).listen(0, "127.0.0.1")
    await once(server, "listening")
    const socket = connect((server.address() as AddressInfo).port, "127.0.0.1").setEncoding("utf8")
    await once(socket, "connect")
    const echo = async (text: string): Promise<string> => (socket.write(text), (await once(socket, "data"))[0])
    const { report } = await simulate((world) => {
      const remote = world.remote("echo", echo)
      for (const name of "ab") world.process(name, async () => assert.equal(await remote(name), name))
    })
    expect(report).toContain("holds in all schedules (20 executions")
    const silent = (world: World) => world.process("a", () => world.remote("db", { get: () => echo("") }).get())
    await expect(simulate(silent, { stallSeconds: 0.02 })).rejects.toThrow("db has not answered get of a")
    await expect(simulate(alone(() => echo("a")))).rejects.toMatchObject(escaped("writes to a real socket"))
    socket.end()
  })

  it("real I/O in a background task of the setup", async () => {
    await expect(simulate((world) => {
      const { promise, resolve } = Promise.withResolvers<void>()
      void promise.then(() => readFile(import.meta.filename))
      world.process("a", resolve)
    })).rejects.toThrow("the scenario does real I/O")
  })

  it("waiting for a promise from outside", async () => {
    const waiting = alone(async () => {
      await new Promise((resolve) => waiters.push(resolve))
    })
    const waiters: Array<(value?: unknown) => void> = []
    // Only the second execution is woken: the one that confirms the deadlock.
    const timer = setInterval(() => waiters[1]?.(), 1)
    await expect(simulate(waiting).finally(() => clearInterval(timer))).rejects.toMatchObject(escaped("waits for"))
  })

  it("a setup that never finishes", async () => {
    await expect(simulate(() => new Promise(() => {}), { stallSeconds: 0.01 })).rejects.toThrow("the setup has not")
  })
})

describe("an execution that does not repeat is an error", () => {
  const counting = (next: () => number, options = {}): Scenario => (world) => {
    const db = world.remote("db", { put: async (_id: number) => {} }, options)
    for (const name of "ab") world.process(name, () => db.put(next()))
  }

  it("if an argument differs, unless the remote is volatile", async () => {
    let id = 0
    await expect(simulate(counting(() => id++))).rejects.toMatchObject({
      reason: "unrepeatable",
      message: expect.stringMatching(
        /after "a starts", which now leads to:\n {2}a → db.put\(\d+\) at .*control.test.ts/,
      ),
    })
    expect((await simulate(counting(() => id++, { volatile: true }))).verdict).toBe("holds")
  })

  it("if work is skipped after the first execution", async () => {
    let isCached = false
    await expect(simulate((world) => {
      const load = world.remote("db", async () => true)
      for (const name of "ab") world.process(name, async () => isCached ||= await load())
    })).rejects.toMatchObject({
      reason: "unrepeatable",
      message: expect.stringMatching(/\nIn another execution, it led to:\n {2}a → db\(\)\n[^]*only on first use/),
    })
  })

  it("if a violation does not recur", async () => {
    let runs = 0
    await expect(simulate(alone(() => assert.ok(runs++)))).rejects.toMatchObject({ reason: "unrepeatable" })
  })

  it("if a client of an earlier execution is used", async () => {
    let db: (() => Promise<void>) | undefined
    await expect(simulate((world) => {
      db ??= world.remote("db", async () => {})
      for (const name of "ab") world.process(name, () => db!())
    })).rejects.toThrow("on the remote of an earlier execution")
  })
})

it.each<[string, (world: any) => unknown]>([
  ["the scenario has no process", () => {}],
  ["give a function", (world) => world.process("a", Promise.resolve())],
  ["needs a name first", (world) => world.process(() => {})],
  ["two processes are named a", (world) => [0, 1].forEach(() => world.process("a", () => {}))],
  ["added too late", (world) => world.process("a", () => world.process("b", () => {}))],
  ["is a generator", (world) => world.process("a", function*() {})],
  ["return nothing, or a function", (world) => (world.process("a", () => {}), true)],
  ["unknown key method in", (world) => world.remote("db", {}, { method: [] })],
  ["it must be a list", (world) => world.remote("db", {}, { methods: "get" })],
  ["give an object with methods", (world) => world.remote("db", Promise.resolve({}))],
  ["such as mutex()", (world) => world.record(() => {})],
  ["inside another", (world) => world.process("a", () => simulate(() => {}))],
])("rejects a scenario: %s", async (message, scenario) => {
  await expect(simulate(scenario as Scenario)).rejects.toMatchObject({
    reason: "invalid",
    message: expect.stringContaining(message),
  })
})
