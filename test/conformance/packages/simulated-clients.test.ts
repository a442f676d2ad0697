/**
 * `world.redis` with each supported client library, on a real server.
 *
 * @module
 */
import assert from "node:assert"
import { createHash } from "node:crypto"
import { setTimeout as sleep } from "node:timers/promises"
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest"
import {
  type RedisOptions,
  type Scenario,
  simulate,
  type SimulationOptions,
  type SimulationResult,
  type World,
} from "../../../model-check/simulation/index.ts"
import { redisServer } from "../servers/redis.ts"
import type { Server } from "../servers/server.ts"
import { libraries } from "./redis-libraries.ts"

let server: Server
beforeAll(async () => void (server = await redisServer()))
afterAll(() => server[Symbol.asyncDispose]())

const digestOf = (source: string): string => createHash("sha1").update(source).digest("hex")

const clockWarnings = ({ warnings = [] }: SimulationResult): Array<string> =>
  warnings.filter(({ kind }) => kind === "realClock").map(({ message }) => message)

describe.each(libraries)("world.redis with $name", { timeout: 120_000 }, (library) => {
  let client: any
  beforeAll(async () => void (client = await library.connect(server)))
  afterAll(() => client.disconnect())
  const send = (...command: Array<string>): Promise<any> => library.send(client, ...command)
  beforeEach(async () => void await send("FLUSHALL"))

  type Options = SimulationOptions & { readonly redis?: RedisOptions }

  const run = (scenario: Scenario, { redis, ...options }: Options = {}): Promise<SimulationResult> =>
    simulate(async (world) => {
      await world.redis(client, redis).del(["key", "other"])
      return scenario(world)
    }, { maxSeconds: 100, stallSeconds: 30, ...options })

  /** The result of a single process. */
  const resultOf = async (body: (world: World) => Promise<unknown>): Promise<unknown> => {
    let result: unknown
    const { report } = await run((world) => world.process("a", async () => result = await body(world)))
    expect(report).toMatch(/^holds/)
    expect(report).not.toContain("real clock")
    return result
  }

  /** The values that a scenario records, over all schedules. */
  const outcomesOf = async (
    scenario: (world: World, record: (outcome: unknown) => void) => ReturnType<Scenario>,
    options?: Options,
  ): Promise<Array<unknown>> => {
    const outcomes = new Set<unknown>()
    const { report } = await run((world) => scenario(world, (outcome) => void outcomes.add(outcome)), options)
    expect(report).toMatch(/^holds/)
    return [...outcomes].toSorted()
  }

  const twice = (visit: () => Promise<unknown>, options?: Options): Promise<SimulationResult> =>
    run((world) => {
      for (const name of "ab") world.process(name, visit)
      return async () => await client.get("key") === "2"
    }, options)

  const optimistically = async (): Promise<void> => {
    await client.watch("key")
    const next = String(Number(await client.get("key")) + 1)
    if (await library.transaction(client, [["SET", "key", next]]) === null) await optimistically()
  }

  it("finds a lost update, shows its commands and replays it", async () => {
    const racy = async () => client.set("key", String(Number(await client.get("key")) + 1))
    const { replay, report, verdict } = await twice(racy)
    expect([verdict, report]).toEqual(["violated", expect.stringMatching(/b → redis: GET key[^]*redis: SET key 1/)])
    expect((await twice(racy, { replay: replay! })).verdict).toBe("violated")
    expect((await twice(() => client.incr("key"))).verdict).toBe("holds")
  })

  it("gives each process its own WATCH, and asks whether they share the connection", async () => {
    expect(await twice(optimistically, { isolated: true }))
      .toMatchObject({ verdict: "incomplete", reason: expect.stringMatching(/one WATCH.*\{ shared: false \}/) })
    const { report, verdict } = await twice(optimistically, { isolated: true, redis: { shared: false } })
    expect([verdict, report]).toEqual(["holds", expect.stringContaining("{ shared: true }")])
    expect((await twice(optimistically, { redis: { shared: true } })).verdict).toBe("violated")
  })

  it("aborts a transaction if a watched key expires, but not if time merely passes", async () => {
    const attempt = (pause: number) =>
      resultOf(async () => {
        await send("SET", "key", "1", "PX", "100")
        await client.watch("key")
        await sleep(pause)
        return library.transaction(client, [["PTTL", "key"]])
      })
    expect([await attempt(99), await attempt(100)]).toEqual([[1], null])
  })

  it("runs a transaction that is sent command by command at the time of EXEC", async () => {
    const replies = await resultOf(async () => {
      const queued = [await send("MULTI"), await send("SET", "key", "1", "PX", "100")]
      await sleep(500)
      return [...queued, await send("EXEC"), await send("PTTL", "key")]
    })
    expect(replies).toEqual(["OK", "QUEUED", ["OK"], 100])
  })

  it("expires no key while real time passes", async () => {
    const reply = await resultOf(async () => {
      await send("SET", "key", "1", "PX", "1")
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20)
      return send("PTTL", "key")
    })
    expect(reply).toBe(1)
  })

  it("lets a late command outlast a lease", async () => {
    const outcomes = await outcomesOf((world, record) =>
      world.process("a", async () => {
        await send("SET", "key", "held", "EX", "600")
        record(await client.get("key"))
      }), { faults: { late: 1 } })
    expect(outcomes).toEqual(["held", null])
  })

  it("lets a pause outlast a TTL that the setup has set", async () => {
    const outcomes = await outcomesOf(async (world, record) => {
      await send("SET", "key", "cached", "EX", "600")
      world.process("a", async () => record(`${await client.exists("key")} ${await client.get("key")}`))
    }, { faults: { pause: 1 } })
    expect(outcomes).toEqual(["0 null", "1 cached", "1 null"])
  })

  it("says that a pipeline is atomic, and assumes nothing of a transaction or of concurrent commands", async () => {
    const commands = [["GET", "key"], ["DEL", "key"]]
    const assumptionsOf = async (body: () => Promise<unknown>) =>
      (await run((world) => world.process("a", body))).assumptions ?? []
    const atomic = expect.stringMatching(/^A pipeline of redis is atomic/)
    expect(await assumptionsOf(() => library.pipeline(client, commands)))
      .toEqual(library.name === "node-redis 4" ? [] : [atomic])
    expect(await assumptionsOf(() => library.transaction(client, commands))).toEqual([])
    expect(await assumptionsOf(() => Promise.all(commands.map((command) => send(...command))))).toEqual([])
  })

  it("keeps other keys and their TTLs, and leaves only the program's keys, with the time that they had left", async () => {
    await send("SET", "foreign", "1", "EX", "1000")
    const deadline = await send("PEXPIRETIME", "foreign")
    const { sendCommand } = client
    await resultOf(async () => {
      await send("SET", "key", "1", "EX", "5000")
      await send("SET", "other", "1", "EX", "10")
      await sleep(4_000_000)
    })
    expect((await send("KEYS", "*")).toSorted()).toEqual(["foreign", "key"])
    expect(await send("PEXPIRETIME", "foreign")).toBe(deadline)
    expect(Math.ceil(await send("TTL", "key") / 100)).toBe(10)
    expect(client.sendCommand).toBe(sendCommand)
  })

  it("expires a key that the test has seeded in virtual time, and then gives it back", async () => {
    await send("SET", "foreign", "1", "EX", "1000")
    const deadline = await send("PEXPIRETIME", "foreign")
    const replies = await resultOf(
      async () => [await send("GET", "foreign"), await sleep(1e6), await send("GET", "foreign")],
    )
    expect(replies).toEqual(["1", undefined, null])
    expect([await send("GET", "foreign"), await send("PEXPIRETIME", "foreign")]).toEqual(["1", deadline])
  })

  it("warns of a key that an earlier execution has left, unless the code resets it", async () => {
    const warningsOf = async (...command: Array<string>): Promise<Array<string>> => {
      await resultOf(() => send("SET", "left", "1", "EX", "1000"))
      return clockWarnings(await run((world) => world.process("a", () => send(...command))))
    }
    const warning = [expect.stringContaining("the key left of redis expires on the real clock")]
    expect(await warningsOf("GET", "left")).toEqual(warning)
    expect(await warningsOf("MGET", "key", "left")).toEqual(warning)
    expect(await warningsOf("SET", "left", "2", "NX", "PX", "5")).toEqual(warning)
    expect(await warningsOf("EVAL", "return redis.call('get', 'left')", "0")).toEqual(warning)
    expect(await warningsOf("DEL", "left")).toEqual([])
    expect(await warningsOf("SET", "left", "2")).toEqual([])
  })

  it("warns of a key whose real TTL ends after the start of virtual time, as after a killed test", async () => {
    for (const command of [["GET", "foreign"], ["SET", "foreign", "2", "NX", "PX", "5"], ["PTTL", "foreign"]]) {
      await send("SET", "foreign", "1", "PXAT", String(Date.UTC(2035, 0, 2)))
      expect(clockWarnings(await run((world) => world.process("a", () => send(...command)))))
        .toEqual([expect.stringContaining("the key foreign of redis expires on the real clock")])
    }
  })

  it("gives TIME and stream ids the virtual time, also in Lua", async () => {
    const replies = await resultOf(async () => {
      await sleep(1_234)
      const inLua = await send("EVAL", "return { redis.call('time'), redis.call('xadd', 'key', '*', 'f', 'v') }", "0")
      return [Date.now(), await send("TIME"), inLua, await send("XADD", "key", "MAXLEN", "~", "9", "*", "f", "*")]
    }) as [number]
    const [now] = replies
    const time = [String(Math.floor(now / 1_000)), "234000"]
    expect(replies).toEqual([now, time, [time, `${now}-0`], `${now}-1`])
  })

  it("names the commands that stay on the real clock", async () => {
    const result = await run((world) =>
      world.process("a", async () => {
        await send("FCALL", "missing", "0").catch(() => {})
        await send("EVAL", "redis.pcall('xinfo', 'groups', 'key')", "0")
      })
    )
    expect(clockWarnings(result)).toEqual([
      expect.stringMatching(/^FCALL uses/),
      expect.stringMatching(/^XINFO uses/),
    ])
  })

  it("expires keys that were restored, or moved to another database", async () => {
    const inOther = (command: string) =>
      send("EVAL", `redis.call('select', 1) return redis.call('${command}', 'key')`, "0")
    const replies = await resultOf(async () => {
      await send(
        "EVAL",
        "redis.call('set', 'other', 1) redis.call('restore', 'key', 50, redis.call('dump', 'other'))",
        "0",
      )
      await send("MOVE", "key", "1")
      await sleep(49)
      return [await inOther("pttl"), await sleep(1), await inOther("exists")]
    })
    expect(replies).toEqual([1, undefined, 0])
  })

  it("keeps the errors of commands and scripts, and the TTL that a failed script has set", async () => {
    const failures = [
      ["SET", "key", "1", "PX", "0"],
      ["SET", "key", "1", "EX", "1", "PX", "1"],
      ["EXPIRE", "key", "1.5"],
      ["EVAL", "return redis.error_reply('BUSY taken')", "0"],
      ["EVAL", "\nreturn now", "0"],
      ["EVAL", "return redis.call('set', 'key', 1, ARGV[1])", "0"],
      ["EVAL", "return redis.call('set', 'key', 1, true, 1)", "0"],
      ["EVAL", "#!lua flags=no-writes\nreturn redis.call('incr', 'key')", "0"],
      ["EVAL", "redis.call('set', 'other', 'x', 'px', 9) redis.call('incr', 'other')", "0"],
    ]
    const messages = () =>
      Array.fromAsync(failures, (command) => send(...command).catch(({ message }) => message.split(" script: ")[0]))
    const real = await messages()
    expect(await resultOf(async () => [await messages(), await sleep(9), await client.get("other")]))
      .toEqual([real, undefined, null])
  })

  it("takes the same steps whether or not a script is loaded", async () => {
    const source = `return redis.call('incr', 'key') -- ${library.name}`
    const withFallback = () => send("EVALSHA", digestOf(source), "0").catch(() => send("EVAL", source, "0"))
    let cached: string | undefined
    const withCache = async () => send("EVALSHA", cached ??= await send("SCRIPT", "LOAD", `${source} `), "0")
    const { executions } = await twice(() => client.incr("key"))
    for (const visit of [withFallback, withCache]) {
      expect(await twice(visit)).toMatchObject({ verdict: "holds", executions })
    }
  })

  it("explains why it does not run a script whose source it has never seen", async () => {
    const digest = await send("SCRIPT", "LOAD", "return 'loaded outside'")
    const { report } = await run((world) => world.process("a", () => send("EVALSHA", digest, "0")))
    expect(report).toContain(`a → redis: EVALSHA ${digest} 0 (fails with NOSCRIPT)`)
    expect(report).toMatch(/NOSCRIPT[^]*load it in each execution, through a simulated client/)
  })

  it("runs defined scripts and binary keys in virtual time", async () => {
    const lua = "redis.call('set', KEYS[1], ARGV[1], 'px', 10) return redis.call('pttl', KEYS[1])"
    const own = await library.connect(
      server,
      library.isIoredis ? { keyPrefix: "app:", enableAutoPipelining: true } : {
        scripts: {
          lease: library.module.defineScript({
            SCRIPT: lua,
            NUMBER_OF_KEYS: 1,
            transformArguments: (...args: Array<unknown>) => args,
            parseCommand: (parser: any, ...args: Array<unknown>) => parser.push(...args),
          }),
        },
      },
    )
    if (library.isIoredis) own.defineCommand("lease", { lua, numberOfKeys: 1 })
    const bytes = Buffer.from([0, 255, 32, 128])
    const read = (): Promise<unknown> =>
      library.isIoredis
        ? own.getBuffer(bytes)
        : own.withTypeMapping?.({ 36: Buffer }).get(bytes) ??
          own.get(own.commandOptions({ returnBuffers: true }), bytes)
    const outcomes = await outcomesOf((world, record) => {
      world.redis(own)
      world.process("a", async () => {
        assert.deepEqual(
          [await own.lease(bytes, bytes), await read(), await sleep(10), await read()],
          [10, bytes, undefined, null],
        )
        record(String(await own.multi().lease("other", "1").exec()).replace(",", ""))
      })
      world.process("b", () => own.get("key"))
    }).finally(() => own.disconnect())
    expect(outcomes).toEqual(["10"])
  })

  it("gives a duplicate a connection of its own, in the database of its original", async () => {
    const own = await library.connect(server)
    await own.select(2)
    const replies = await resultOf(async (world) => {
      const duplicate = await library.duplicate(world.redis(own))
      await duplicate.watch("key")
      await library.transaction(own, [["INCR", "key"]])
      const replies = [await library.transaction(duplicate, [["INCR", "key"]]), await duplicate.get("key")]
      await duplicate.quit()
      return [...replies, await duplicate.get("key").catch(({ message }: Error) => message), await own.get("key")]
    }).finally(() => own.disconnect())
    expect(replies).toEqual([null, "1", expect.stringMatching(/is closed/), "1"])
  })

  it.each(["before", "after"])("takes a client that the setup creates, with a teardown %s", async (order) => {
    const created: Array<any> = []
    const { verdict } = await simulate(async (world) => {
      const own = await library.connect(server)
      created.push(own)
      if (order === "before") world.teardown(() => own.quit())
      world.redis(own)
      if (order === "after") world.teardown(() => own.quit())
      await own.del("key")
      for (const name of "ab") world.process(name, () => own.incr("key"))
      return async () => await own.get("key") === "2"
    })
    expect(verdict).toBe("holds")
    await expect.poll(() => created.filter((own) => own.isOpen ?? own.status !== "end").length).toBe(0)
  })

  it("loses a request or a reply, and a transaction only as a whole", async () => {
    const outcomes = await outcomesOf((world, record) => {
      let failure = "none"
      world.process(
        "a",
        () => library.transaction(client, [["INCR", "key"], ["INCR", "key"]]).catch((error) => failure = error.code),
      )
      return async () => record(`${failure} ${await client.get("key")}`)
    }, { faults: { lost: 1 }, redis: { resend: false } })
    expect(outcomes).toEqual(["ECONNRESET 2", "ECONNRESET null", "none 2"])
  })

  it("loses the commands that follow a lost one on its connection, but none that is sent after the error", async () => {
    const outcomes = await outcomesOf((world, record) => {
      world.process("a", async () => {
        await Promise.allSettled(["1", "2"].map((digit) => send("APPEND", "key", digit)))
        await send("APPEND", "key", "3").catch(() => {})
      })
      return async () => record(await client.get("key"))
    }, { faults: { lost: 1 }, redis: { resend: false } })
    expect(outcomes).toEqual(["12", "123", "13", "3"])
  })

  it("blocks in virtual time, until a push or the timeout, and holds back later commands", async () => {
    const outcomes = await outcomesOf((world, record) => {
      const delay = world.choose("delay", [1_999, 2_001])
      world.process("consumer", async () => {
        const [popped] = await Promise.all([send("BLPOP", "key", "2"), send("SET", "other", "1")])
        record(`${popped} at ${world.now}`)
      })
      world.process("producer", async () => {
        await sleep(delay)
        assert.equal(await client.get("other"), delay < 2_000 ? null : "1")
        await send("RPUSH", "key", "job")
      })
    })
    expect(outcomes).toEqual(["key,job at 1999", "null at 2000"])
  })

  it("wakes XREAD only for a new entry, and reports a wait without end as a deadlock", async () => {
    const reader = (adds: boolean) =>
      run(async (world) => {
        await send("XADD", "key", "1-1", "f", "old")
        world.process(
          "reader",
          async () =>
            assert.match(JSON.stringify(await send("XREAD", "BLOCK", "0", "STREAMS", "key", "$")), /^(?!.*old).*new/),
        )
        if (adds) {
          world.process("writer", () => sleep(5).then(() => send("XADD", "key", "*", "f", "new")))
        }
      }, { faults: { late: 0 } })
    expect((await reader(true)).verdict).toBe("holds")
    expect((await reader(false)).report).toMatch(/deadlock[^]*reader waits for redis: XREAD BLOCK 0/)
  })

  it("rejects what it cannot simulate, with a remedy", async () => {
    const attempt = (body: () => unknown) => run((world) => world.process("a", body))
    await expect(attempt(() => client.subscribe("news", () => {}))).rejects.toThrow(/SUBSCRIBE of redis.*fake channel/)
    await expect(attempt(() => client.select(1))).rejects.toThrow(/SELECT.*options of the client/)
    await expect(attempt(() => client.duplicate({ db: 3, database: 3 }))).rejects.toThrow(
      /duplicate.*pass it to world.redis/,
    )
    const cluster = library.isIoredis
      ? new library.module.Cluster([{ host: "127.0.0.1", port: server.port }], { lazyConnect: true })
      : library.module.createCluster({ rootNodes: [{ socket: { host: "127.0.0.1", port: server.port } }] })
    await expect(simulate((world) => void world.redis(cluster))).rejects.toThrow(/cluster.*cannot be simulated/i)
    await expect(simulate((world) => void world.redis({}))).rejects.toThrow(/needs a client of ioredis/)
  })

  it("checks the mark of a client behind world.remote, and leaves it unconnected", async () => {
    const clearing = (database: number): Scenario => async (world) => {
      const address = { host: "127.0.0.1", port: server.port }
      const lazy = library.isIoredis
        ? new library.module({ ...address, db: database, lazyConnect: true })
        : library.module.createClient({ socket: address, database })
      const remote = world.remote("cache", lazy)
      await lazy.connect()
      world.teardown(() => lazy.disconnect())
      world.process("a", () => remote.del("key"))
    }
    await send("ACL", "DELUSER", "disposable_9")
    await expect(simulate(clearing(9))).rejects.toThrow("database 9 of Redis, which is not marked as disposable")
    expect((await simulate(clearing(0))).violation).toBeUndefined()
  })

  it("warns if a client behind world.remote sets a TTL", async () => {
    const warningsOf = async (...command: Array<string>) =>
      clockWarnings(
        await simulate((world) => {
          const remote = world.remote("cache", client)
          world.process("a", () => library.send(remote, ...command))
        }),
      )
    const warning = [expect.stringMatching(/^cache uses the real clock.*world.redis/)]
    expect(await warningsOf("SET", "key", "1", "EX", "9")).toEqual(warning)
    expect(await warningsOf("EVAL", "return redis.call('pexpire', 'key', 9)", "0")).toEqual(warning)
    expect(await warningsOf("SET", "key", "EX")).toEqual([])
  })
})

describe.each(libraries.filter(({ isIoredis }) => isIoredis))("world.redis with the options of $name", (library) => {
  const outcomesOf = async (
    body: (client: any) => Promise<unknown>,
    { client: options, redis, ...search }: SimulationOptions & { client?: object; redis?: RedisOptions },
  ) => {
    const client = await library.connect(server, options)
    const outcomes = new Set<unknown>()
    const { report } = await simulate(async (world) => {
      await world.redis(client, redis).del("key")
      world.process("a", async () => outcomes.add(await body(client).catch(({ message }) => message)))
    }, search).finally(() => client.disconnect())
    return { report, outcomes: [...outcomes].toSorted() }
  }

  it("resends a command after a lost message, or says that it does not", async () => {
    const increment = (client: any) => client.incr("key")
    const faults = { lost: 1 }
    expect((await outcomesOf(increment, { faults })).report).toContain("{ resend: true }")
    expect((await outcomesOf(increment, { faults, redis: { resend: true } })).outcomes).toEqual([1, 2])
  })

  it("asks about resending only if the verdict depends on it", async () => {
    const reportOf = async (write: (client: any) => Promise<unknown>, redis: RedisOptions = {}): Promise<string> => {
      const client = await library.connect(server)
      const { report } = await simulate(async (world) => {
        await world.redis(client, redis).del("key")
        world.process("a", () => write(client).catch(() => {}))
        return async () => await client.get("key") !== "2"
      }, { faults: { lost: 1 } }).finally(() => client.disconnect())
      return report
    }
    expect(await reportOf((client) => client.incr("key"))).toMatch(/^incomplete.*\{ resend: false \}/)
    expect(await reportOf((client) => client.incr("key"), { resend: false })).toMatch(/^holds/)
    expect(await reportOf((client) => client.set("key", "1"))).toMatch(/^holds/)
  })

  it("keeps the order of commands that it resends after a lost request", async () => {
    const append = (client: any) =>
      Promise.all([client.append("key", "1"), client.append("key", "2")]).then(() => client.get("key"))
    const { outcomes } = await outcomesOf(append, { faults: { lost: 1 }, redis: { resend: true } })
    expect(outcomes).toContain("12")
    expect(outcomes).not.toContain("21")
  })

  it("applies commandTimeout in virtual time, and calls callbacks", async () => {
    const read = (client: any) =>
      new Promise((resolve) =>
        client.hgetall("key", (error: Error, hash: object) => resolve(error?.message ?? JSON.stringify(hash)))
      )
    const { outcomes } = await outcomesOf(read, { faults: { late: 1 }, client: { commandTimeout: 5_000 } })
    expect(outcomes).toEqual(["Command timed out", "{}"])
  })
})
