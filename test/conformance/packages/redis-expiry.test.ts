/**
 * Compares expiry under `world.redis` with a model, on random commands and sleeps.
 *
 * @module
 */
import * as fc from "fast-check"
import { setTimeout as sleep } from "node:timers/promises"
import { afterAll, beforeAll, expect, it } from "vitest"
import { simulate } from "../../../model-check/simulation/index.ts"
import { reaching } from "../../support/reaching.ts"
import { all } from "../../support/replay.ts"
import { redisServer } from "../servers/redis.ts"
import type { Server } from "../servers/server.ts"
import { libraries } from "./redis-libraries.ts"

/** Redis's strings and their expiry, written from its command reference. */
class Model {
  readonly entries = new Map<string, { value: string; deadline: number }>()
  expiries = 0

  advance(now: number): void {
    for (const [key, { deadline }] of this.entries) if (deadline <= now && this.entries.delete(key)) this.expiries++
  }

  run([name, key, ...args]: ReadonlyArray<string>, now: number): unknown {
    this.advance(now)
    const { entries } = this
    const entry = entries.get(key)
    const timeOf = (unit: string, amount: string): number =>
      Number(amount) * (unit.startsWith("P") ? 1 : 1_000) + (unit.endsWith("AT") ? 0 : now)
    switch (name) {
      case "SET": {
        if (args.includes(entry ? "NX" : "XX")) return null
        const unit = args.find((arg) => /^[EP]X/.test(arg))
        const kept = args.includes("KEEPTTL") && entry ? entry.deadline : Infinity
        entries.set(key, { value: args[0], deadline: unit ? timeOf(unit, args[args.indexOf(unit) + 1]) : kept })
        return "OK"
      }
      case "SETEX":
      case "PSETEX":
        entries.set(key, { value: args[1], deadline: timeOf(name, args[0]) })
        return "OK"
      case "GETEX":
        if (entry) entry.deadline = args[0] === "PERSIST" ? Infinity : timeOf(args[0], args[1])
        return entry?.value ?? null
      case "GET":
        return entry?.value ?? null
      case "INCR":
        entries.set(key, { deadline: Infinity, ...entry, value: String(Number(entry?.value ?? 0) + 1) })
        return Number(entries.get(key)!.value)
      case "DEL":
        return Number(entries.delete(key))
      case "DBSIZE":
        return entries.size
      case "PERSIST":
        if (entry === undefined || entry.deadline === Infinity) return 0
        entry.deadline = Infinity
        return 1
      case "TTL":
      case "PTTL":
      case "PEXPIRETIME": {
        if (entry === undefined || entry.deadline === Infinity) return entry ? -1 : -2
        const left = entry.deadline - now
        return name === "PTTL" ? left : name === "TTL" ? Math.round(left / 1_000) : entry.deadline
      }
      case "RENAME":
      case "COPY":
        if (entry === undefined) return 0
        if (name === "RENAME") entries.delete(key)
        entries.set(args[0], { ...entry })
        return name === "COPY" ? 1 : "OK"
      default: {
        if (entry === undefined) return 0
        const [deadline, old] = [timeOf(name, args[0]), entry.deadline]
        const applies = { NX: old === Infinity, XX: old < Infinity, GT: deadline > old, LT: deadline < old }[args[1]]
        if (applies !== false) entry.deadline = deadline
        return Number(applies ?? true)
      }
    }
  }
}

/** A command, given the time at which it is sent. */
type Template = (now: number) => Array<string>

const KEYS = ["a", "b", "c"]
const key = fc.constantFrom(...KEYS)
const milliseconds = fc.constantFrom(1, 2, 499, 500, 999, 1_000, 1_001, 2_000)
const optional = (...words: Array<string>): fc.Arbitrary<Array<string>> =>
  fc.constantFrom([], [], ...words.map((word) => [word]))

const amountOf = (unit: string, time: number, now: number): string =>
  String(Math.ceil((time + (unit.endsWith("AT") ? now : 0)) / (unit.startsWith("P") ? 1 : 1_000)))

const orPast = fc.oneof({ arbitrary: milliseconds, weight: 5 }, fc.constantFrom(0, -1_000))

const expiry = fc.oneof(
  fc.tuple(fc.constantFrom("EX", "PX"), milliseconds),
  fc.tuple(fc.constantFrom("EXAT", "PXAT"), orPast),
).map(([unit, time]): Template => (now) => [unit, amountOf(unit, time, now)])

const constant = (...words: Array<string>): Template => () => words

const template: fc.Arbitrary<Template> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.tuple(
      key,
      fc.oneof(expiry, expiry, fc.constantFrom(constant(), constant("KEEPTTL"))),
      optional("NX", "XX"),
    )
      .map(([name, options, condition]): Template => (now) => ["SET", name, "7", ...options(now), ...condition]),
  },
  fc.tuple(fc.constantFrom("SETEX", "PSETEX"), key, milliseconds)
    .map(([unit, name, time]) => constant(unit, name, amountOf(unit, time, 0), "3")),
  fc.tuple(key, fc.oneof(expiry, fc.constant(constant("PERSIST"))))
    .map(([name, options]): Template => (now) => ["GETEX", name, ...options(now)]),
  {
    weight: 2,
    arbitrary: fc.tuple(
      fc.constantFrom("EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT"),
      key,
      orPast,
      optional("NX", "XX", "GT", "LT"),
    )
      .map(([unit, name, time, condition]): Template => (now) => [unit, name, amountOf(unit, time, now), ...condition]),
  },
  {
    weight: 5,
    arbitrary: fc.tuple(fc.constantFrom("GET", "PTTL", "TTL", "PEXPIRETIME", "INCR", "DEL", "PERSIST"), key)
      .map((words) => constant(...words)),
  },
  fc.shuffledSubarray(KEYS, { minLength: 2, maxLength: 2 })
    .chain((keys) => fc.constantFrom(constant("RENAME", ...keys), constant("COPY", ...keys, "REPLACE"))),
  fc.constant(constant("DBSIZE")),
)

const step = fc.record({
  pause: fc.oneof(fc.constant(0), milliseconds),
  client: fc.constantFrom(0, 1),
  form: fc.constantFrom("commands", "script", "transaction", "pipeline", "script in a transaction"),
  templates: fc.array(template, { minLength: 1, maxLength: 3 }),
})

/** The keys are not declared, and the numbers are Lua's. */
const scriptOf = (commands: ReadonlyArray<ReadonlyArray<string>>): Array<string> => {
  const calls = commands.map((words) => words.map((word) => /^-?\d+$/.test(word) ? word : `"${word.toLowerCase()}"`))
  return ["EVAL", `return { ${calls.map((words) => `redis.call(${words.join(", ")})`).join(", ")} }`, "0"]
}

let server: Server
beforeAll(async () => void (server = await redisServer()))
afterAll(() => server[Symbol.asyncDispose]())

it.each(libraries)("keys expire as in a model of Redis, with $name", async (library) => {
  await using used = new AsyncDisposableStack()
  const clients = [await library.connect(server), await library.connect(server)]
  for (const client of clients) used.defer(() => client.disconnect())
  let expiries = 0
  const property = fc.property(fc.array(step, { minLength: 10, maxLength: 25 }), async (steps) => {
    const model = new Model()
    const [actual, expected]: Array<Array<unknown>> = [[], []]
    let end = 0
    const { report } = await simulate(async (world) => {
      for (const client of clients) world.redis(client)
      await clients[0].del(KEYS)
      world.process("a", async () => {
        for (const { client: index, form, pause, templates } of steps) {
          if (pause > 0) await sleep(pause)
          const [client, now] = [clients[index], end = Date.now()]
          const commands = templates.map((make) => make(now)).map((command) => {
            model.advance(now)
            // RENAME fails without its key.
            const valid = command[0] === "RENAME" && !model.entries.has(command[1]) ? ["GET", command[1]] : command
            expected.push([valid, model.run(valid, now)])
            return valid
          })
          const replies: Array<unknown> = await {
            commands: () => Promise.all(commands.map((command) => library.send(client, ...command))),
            script: () => library.send(client, ...scriptOf(commands)),
            transaction: () => library.transaction(client, commands),
            pipeline: () => library.pipeline(client, commands),
            "script in a transaction": async () => (await library.transaction(client, [scriptOf(commands)]))[0],
          }[form]()
          actual.push(...replies.map((reply, at) => [commands[at], reply]))
        }
      })
    }, { maxExecutions: 1 })
    expect(report).not.toMatch(/violated|real clock/)
    expect(actual).toEqual(expected)
    expect(actual.length).toBeGreaterThanOrEqual(steps.length)

    // Afterwards a key has at most the time that it had left, and none that had a TTL is immortal.
    model.advance(end)
    for (const name of KEYS) {
      const left = (model.entries.get(name)?.deadline ?? end) - end
      const ttl = await library.send(clients[0], "PTTL", name)
      const isRight = left === Infinity ? ttl === -1 : ttl === -2 || (left > 0 && ttl >= 0 && ttl <= left)
      expect(isRight, `${name} has ${ttl} ms of ${left}`).toBe(true)
    }
    expiries += model.expiries
  })
  await fc.assert(property, reaching(all ? 150 : 30, { expiries: all ? 300 : 40 }, () => ({ expiries })))
}, 300_000)
