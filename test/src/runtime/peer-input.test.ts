import { Effect, Layer, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defer, fifo, machine, named, system, unordered } from "../../../src/index.ts"
import { environment, inMemoryStore, type Receive, start, Transport } from "../../../src/runtime/index.ts"
import { Lines } from "../../../src/runtime/transport/tcp/lines.ts"
import { reaching } from "../../support/reaching.ts"
import { models } from "../../support/replay.ts"
import { collectedLog } from "./logged.ts"
import { pass, simulated, type StoreContents } from "./simulated.ts"

const Message = Schema.TaggedUnion({
  Store: { value: Schema.Json },
  Later: { throws: Schema.Boolean },
  Picky: {
    word: Schema.String.check(Schema.makeFilter((word) => {
      if (word === "") throw new Error("a check that throws")
      return true
    })),
  },
})
const { next, process, send, setTimer } = machine({
  durable: { value: Schema.Json, count: Schema.Int },
  volatile: { isOpen: Schema.Boolean },
  messages: Message,
  timers: ["open"],
})
/** It writes, echoes, defers, throws and has a timer, so that whatever a peer sends goes through all of the runtime. */
const echo = process({
  initial: { value: null, count: 0, isOpen: false },
  start: (state) => next(state, setTimer("open")),
  receive: {
    Store: (state, message, { from }) => next({ ...state, value: message.value }, send(from, message)),
    Later: (state, { throws }) => {
      if (!state.isOpen) return defer
      if (throws) throw new Error("a handler that throws")
      return next({ ...state, count: state.count + 1 })
    },
    Picky: (state) => next(state),
  },
  timers: { open: (state) => next({ ...state, isOpen: true }, send("peer", { _tag: "Store", value: state.value })) },
})
const networks = [fifo(), unordered({ loss: "unbounded" })] as const

/** Gives texts to a node, lets its timers fire, and restarts it. Fails if it has stopped. */
const runWithInput = (
  network: typeof networks[number],
  texts: ReadonlyArray<string>,
  names: ReadonlyArray<any> = [],
) => {
  const echoes = system({ name: "echo", processes: [named("node", echo), named("peer", echo)], network })
  const store: StoreContents = new Map()
  const log = collectedLog()
  let receive: Receive
  const transport = Layer.succeed(Transport)({
    listen: (_, own) => Effect.sync(() => receive = own),
    send: () => Effect.void,
  })
  const life = (texts: ReadonlyArray<string>) =>
    Effect.scoped(Effect.gen(function*() {
      const node = yield* start(echoes, { name: "node", milliseconds: 50, trace: true })
      const rejected = yield* Effect.forEach(texts, (text) => Effect.isFailure(receive("peer", text)))
      const begun = yield* Effect.forEach(
        names,
        (name) => node.begin(name).pipe(Effect.as("begun"), Effect.catch(({ _tag }) => Effect.succeed(_tag))),
      )
      yield* pass()
      for (const name of names) {
        yield* Effect.andThen(node.trace(name), node.end(name))
      }
      yield* node.begin("still running")
      return { rejected, begun, state: yield* node.state("i"), logged: log.lines }
    }))
  const ports = Layer.mergeAll(transport, inMemoryStore(store), environment({}), log.layer)
  return simulated(Effect.provide(Effect.tap(life(texts), () => life([])), ports))
}

const frame = (message: unknown, number = 1, instance = "i") =>
  JSON.stringify({ _tag: "Message", instance, epoch: 1, number, since: 1, message })

describe.each(networks)("on a network with loss $loss, a node keeps running", (network) => {
  it("after a name that is cut inside a surrogate pair", async () => {
    const name = "order 😀".slice(0, 7)
    expect(await runWithInput(network, [frame({ _tag: "Store", value: 1 }, 1, name)], [name, "order 😀", 7]))
      .toMatchObject({ rejected: [true], begun: ["InvalidDefinition", "begun", "InvalidDefinition"] })
  })

  it("after a deferred message that makes its handler throw when a timer releases it", async () => {
    const { logged, state } = await runWithInput(
      network,
      [true, false].map((throws, n) => frame({ _tag: "Later", throws }, n + 1)),
    )
    expect(state).toMatchObject({ count: 1 })
    expect(logged).toEqual([expect.stringContaining("node dropped a message from peer")])
  })

  it("after a message that makes its Schema throw, and values of any depth", async () => {
    const nested = (depth: number, n: number) =>
      frame({ _tag: "Store", value: "?" }, n + 1).replace("\"?\"", "[".repeat(depth) + "]".repeat(depth))
    const texts = [...[998, 999, 3_000, 100_000].map(nested), frame({ _tag: "Picky", word: "" })]
    const { logged, rejected, state } = await runWithInput(network, texts)
    expect([rejected, logged]).toEqual([[false, true, true, true, true], []])
    expect(JSON.stringify(state?.value)).toHaveLength(2 * 998)
  })

  it("after any frames and names", async () => {
    const unit = fc.constantFrom("a", "/", "%", "\0", "\n", "\"", "\\", "😀", "\ud83d", "\ude00", "\u{10ffff}", "[")
    const name = fc.oneof(
      fc.constantFrom("i", "__proto__", "node", "", "x".repeat(200), "x".repeat(201)),
      fc.string({ unit, maxLength: 4 }),
    )
    const number = fc.oneof(
      { arbitrary: fc.nat(2), weight: 20 },
      fc.constantFrom(-1, 0.5, Number.MAX_SAFE_INTEGER, 1e308),
    )
    const stamp = fc.record({
      log: number,
      replaces: fc.boolean(),
      epoch: number,
      run: number,
      base: number,
      writes: number,
    })
    const message = fc.oneof(
      fc.record({ _tag: fc.constant("Store"), value: fc.oneof(name, fc.jsonValue({ maxDepth: 2 })) }),
      fc.record({ _tag: fc.constant("Later"), throws: fc.boolean() }),
      fc.record({ _tag: fc.constantFrom("Picky", "constructor"), word: name }),
    )
    const valid = fc.record({
      _tag: fc.constantFrom("Message", "Message", "Message", "Taken", "Rejected"),
      instance: name,
      epoch: number,
      number,
      since: number,
      run: number,
      objection: fc.constantFrom("missing", "stale", "late"),
      message,
      stamp: fc.option(stamp, { nil: undefined, freq: 2 }),
    }).map((frame) => JSON.stringify(frame))
    const damaged = fc.tuple(valid, fc.nat(200), fc.nat(5), name)
      .map(([text, at, length, other]) => text.slice(0, at) + other + text.slice(at + length))
    const texts = fc.array(fc.oneof({ arbitrary: valid, weight: 4 }, damaged, fc.json()), {
      minLength: 20,
      maxLength: 30,
    })
    const seen = new Set<boolean>()
    await fc.assert(
      fc.property(texts, fc.array(name, { maxLength: 4 }), async (texts, names) => {
        const { begun, rejected } = await runWithInput(network, texts, names)
        expect(begun).not.toContain("NodeStopped")
        for (const one of rejected) seen.add(one)
      }),
      reaching(30, { accepted: 1, rejected: 1 }, () => ({ accepted: seen.has(false), rejected: seen.has(true) })),
    )
  })
})

it("lines are the same however the bytes are split, and invalid or long ones are reported", async () => {
  const text = fc.array(fc.string({ unit: fc.constantFrom("a", "ü", "😀", "\ufeff"), maxLength: 6 })).map((lines) =>
    Buffer.from(`${lines.join("\n")}\n`)
  )
  const bytes = fc.oneof(text, fc.uint8Array().map((bytes) => Buffer.from([...bytes, 10])))
  await fc.assert(
    fc.property(bytes, fc.integer({ min: 1, max: 9 }), (bytes, size) => {
      const lines = new Lines(16)
      const taken = Array.from(
        { length: Math.ceil(bytes.length / size) },
        (_, index) => lines.take(bytes.subarray(index * size, (index + 1) * size)),
      )
      const expected = bytes.toString().split("\n").slice(0, -1)
      const isValid = Buffer.from(bytes.toString()).equals(bytes) &&
        expected.every((line) => Buffer.byteLength(line) <= 16)
      expect(taken.some((one) => typeof one === "string") ? "invalid" : taken.flat()).toEqual(
        isValid ? expected : "invalid",
      )
    }),
    { numRuns: models(100) },
  )
})
