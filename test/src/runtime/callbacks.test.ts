import { Effect, Fiber, Schema } from "effect"
import { TestClock } from "effect/testing"
import { expect, it } from "vitest"
import { machine, named, range, system, unordered } from "../../../src/index.ts"
import type { Application, ProcessNode } from "../../../src/runtime/index.ts"
import { slow } from "../../support/slow.ts"
import { collectedLog } from "./logged.ts"
import { pass, running, simulated, until } from "./simulated.ts"

const { input, next, process, reply } = machine({ messages: Schema.TaggedStruct("Ping", {}), replies: Schema.Int })
const burst = input(
  { size: [0, 1, 500, 60_000] },
  (state, { size }) => next(state, range(1, size).map((n) => reply(n))),
)
const source = system({
  name: "source",
  processes: [named("a", process({ initial: {}, inputs: { burst } }))],
  network: unordered({ loss: "unbounded" }),
})

const started = (application: Application) => Effect.tap(running(source).run("a", application), (node) => node.begin())
const bursts = (node: ProcessNode, times: number, size = 500) =>
  Effect.replicateEffect(node.choose("burst", { size }), times)
const turns = (count: number) => Effect.replicateEffect(Effect.yieldNow, count)

it("runs many callbacks in one turn of the event loop, in order", () =>
  simulated(Effect.gen(function*() {
    const replies: Array<number> = []
    yield* bursts(yield* started({ reply: (_, n) => replies.push(n) }), 1)
    yield* turns(20)
    expect(replies).toEqual(range(1, 500))
  })))

it("slows a node down to the pace of its callbacks", () =>
  simulated(Effect.gen(function*() {
    let done = 0
    const node = yield* started({ reply: () => Effect.map(Effect.yieldNow, () => done++) })
    yield* bursts(node, 4)
    expect(2_000 - done).toBeLessThanOrEqual(1_500)
    yield* node.crash
  })))

it("does not deadlock on a backlog of callbacks that wait for the node", () =>
  simulated(Effect.gen(function*() {
    let done = 0
    const node: ProcessNode = yield* started({ reply: () => ++done < 20 ? bursts(node, 1, 0) : undefined })
    yield* bursts(node, 3)
    yield* turns(20)
    expect(done).toBeLessThan(10)
    yield* TestClock.adjust(250)
    yield* until(Effect.sync(() => done === 1_500))
  })))

it("fails all calls when a waiting node is closed, also those beyond the capacity of its queue", () =>
  simulated(Effect.gen(function*() {
    const node = yield* started({ reply: () => Effect.never })
    yield* bursts(node, 3)
    const call = Effect.map(Effect.flip(node.begin()), ({ message }) => message)
    const pending = yield* Effect.forkChild(Effect.replicateEffect(call, 1_100, { concurrency: "unbounded" }))
    yield* turns(5)
    yield* node.crash
    expect(new Set([...yield* Fiber.join(pending), yield* call])).toEqual(new Set(["a has stopped: it was closed"]))
  })))

it("retries a callback that dies", () =>
  simulated(
    Effect.gen(function*() {
      let calls = 0
      yield* bursts(yield* started({ reply: () => ++calls === 1 ? Effect.die("bug") : undefined }), 1, 1)
      yield* pass(3)
      expect(calls).toBe(2)
    }).pipe(Effect.provide(collectedLog().layer)),
  ))

slow(
  "stops a node whose callback hangs, before the backlog exhausts its memory",
  () =>
    simulated(
      Effect.gen(function*() {
        const node = yield* started({ reply: () => Effect.never })
        const outcome = yield* Effect.forkChild(Effect.flip(bursts(node, 3, 60_000)))
        while (outcome.pollUnsafe() === undefined) yield* pass()
        expect((yield* Fiber.join(outcome)).message).toContain("120000 calls of changed and reply are pending")
      }).pipe(Effect.provide(collectedLog().layer)),
    ),
)
