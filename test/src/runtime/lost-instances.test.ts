import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { type Faults, fifo, machine, named, system, unordered } from "../../../src/index.ts"
import { redlock, replicatedLock } from "../../../src/lock/index.ts"
import { answerWithInstances, askForInstances } from "../../../src/runtime/delivery/lost-instances.ts"
import { collectedLog } from "./logged.ts"
import { pass, running, simulated } from "./simulated.ts"

const { next, process, send } = machine({
  volatile: { life: Schema.String },
  messages: Schema.TaggedStruct("Hello", { life: Schema.String }),
})
const announce = (life: string) => () => next({ life }, send("b", { _tag: "Hello", life }))
const initial = { life: "" }

/** The process `a` has no disk, and tells `b` whether it has started or restarted. */
const greeting = (faults: Faults = {}) =>
  running(system({
    name: "greeting",
    processes: [
      named("a", process({ initial, start: announce("first"), restart: announce("again"), receive: {} })),
      named("b", process({ initial, receive: { Hello: (_, { life }) => next({ life }) } })),
    ],
    network: fifo(),
    faults,
  }))

/** Lets the nodes handle all messages in flight, while no time passes. */
const settle = Effect.repeat(Effect.yieldNow, { times: 50 })

/** Runs `a` until it crashes, and returns how each of these instances began. */
const lives = Effect.fnUntraced(function*({ run }: ReturnType<typeof running>, ...instances: Array<string>) {
  const a = yield* run("a")
  yield* Effect.forEach(instances, (instance) => a.begin(instance))
  yield* settle
  yield* a.crash
  return yield* Effect.forEach(instances, (instance) => Effect.map(a.state(instance), ({ life }: any) => life))
})

const quietly = <A, E>(program: Effect.Effect<A, E>, log = collectedLog()): Promise<A> =>
  simulated(Effect.provide(program, log.layer))

describe("in a new store, a process without persisted fields", () => {
  it("restarts the instances that a peer knows, even after another crash, and starts the others", () =>
    quietly(Effect.gen(function*() {
      const world = greeting()
      yield* world.run("b")
      expect(yield* lives(world, "main", "x", "y")).toEqual(["first", "first", "first"])
      world.kept.set("a", new Map())
      expect(yield* lives(world, "main", "x", "new")).toEqual(["again", "again", "first"])
      expect(yield* lives(world, "y", "newer")).toEqual(["again", "first"])
    })))

  it("restarts the instances that a stale copy lacks", () =>
    quietly(Effect.gen(function*() {
      const world = greeting()
      yield* world.run("b")
      yield* lives(world, "x")
      const copy = new Map(world.kept.get("a"))
      yield* lives(world, "y")
      world.kept.set("a", copy)
      expect(yield* lives(world, "y")).toEqual(["again"])
    })))

  it("starts blank if the model replaces it", () =>
    quietly(Effect.gen(function*() {
      const world = greeting({ replacement: 1 })
      yield* world.run("b")
      yield* lives(world, "main")
      world.kept.set("a", new Map())
      expect(yield* lives(world, "main")).toEqual(["first"])
    })))

  it("restarts when a peer that was down reports the loss, and that peer receives nothing from the blank start", async () => {
    const [log, seen] = [collectedLog(), new Array<string>()]
    const program = Effect.gen(function*() {
      const world = greeting()
      const b = yield* world.run("b")
      yield* lives(world, "main")
      yield* b.crash
      world.kept.set("a", new Map())
      yield* (yield* world.run("a")).begin()
      yield* world.run("b", { changed: (_, { life }) => void seen.push(life) })
      yield* pass(3)
      yield* settle
    })
    await quietly(program, log)
    expect(seen).toEqual(["", "again"])
    expect(log.lines).toContainEqual(expect.stringContaining("a has run as if it were new, and now restarts"))
  })
})

it("transfers a long list of instances in answers that fit a line of TCP", () => {
  const stamp = { log: 2, replaces: false, epoch: 1, run: 2, base: 0, writes: 0 }
  const names = Array.from({ length: 300 }, (_, index) => String(index).padEnd(200, "\""))
  const answer = answerWithInstances(new Map([["a", { ...stamp, log: 1, run: 1 }]]), () => names)
  const ask = (from: string, _: string, request: string) => {
    const page = answer(from, request)
    expect(JSON.stringify({ answer: page }).length).toBeLessThan(2 ** 16)
    return Effect.succeed(page)
  }
  const transport = { ask, listen: () => Effect.void, send: () => Effect.void }
  expect(Effect.runSync(askForInstances(transport, "a", ["b"], stamp))).toEqual(names.toSorted())
})

describe("a lock has one holder when its server restarts in a new store:", () => {
  const delayed = redlock({
    nodes: 1,
    clients: 2,
    lease: { term: 9, lease: 10 },
    persistence: "delayedRestart",
    requests: "unbounded",
    timeout: 1,
    network: unordered({ loss: "unbounded" }),
    clock: {},
  })
  const replicated = replicatedLock({ clients: 2, answers: "atOnce", requests: "unbounded", detector: "unreliable" })

  it.each([
    ["the primary of a replicated lock", replicated, "primary", { milliseconds: 60_000, trace: false }, true],
    ["a Redlock node that records a trace", delayed, "n1", { milliseconds: 100, trace: true }, true],
    ["a Redlock node that reaches no earlier client", delayed, "n1", { milliseconds: 100, trace: false }, false],
  ])("%s", (_, lock, name, options, isHolderReachable) =>
    quietly(Effect.gen(function*() {
      const { kept, run } = running(lock)
      const [server, c1, c2] = yield* Effect.forEach([name, "c1", "c2"], (one) => run(one, {}, options))
      const acquires = Effect.fnUntraced(function*(client: typeof c1) {
        yield* client.begin("key")
        yield* client.choose("acquire", {}, "key")
        yield* settle
        return yield* Effect.map(client.state("key"), ({ phase }: any) => phase === "holding")
      })
      yield* pass(10)
      expect(yield* acquires(c1)).toBe(true)
      yield* server.crash
      if (!isHolderReachable) yield* c1.crash
      kept.set(name, new Map())
      yield* run(name, {}, options)
      expect(yield* acquires(c2)).toBe(false)
      yield* pass(11)
      // A Redlock node rejoins, and a primary never does.
      expect(yield* acquires(c2)).toBe(lock === delayed)
    })))
})
