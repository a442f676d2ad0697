import { Effect, Fiber, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { describe, expect, it, vi } from "vitest"
import { judgeTrace } from "../../../model-check/testing/trace-assertion.ts"
import {
  fifo,
  ignore,
  machine,
  named,
  type Network,
  Read,
  register,
  sampled,
  system,
  unordered,
} from "../../../src/index.ts"
import { pessimisticLock } from "../../../src/lock/index.ts"
import { raftCluster } from "../../../src/replication/index.ts"
import { inMemoryStore, Store, StoreFailed } from "../../../src/runtime/index.ts"
import { models } from "../../support/replay.ts"
import { slow } from "../../support/slow.ts"
import { seededRandom } from "../balance/seeded-random.ts"
import { capturedLog, collectedLog } from "./logged.ts"
import { pass, running, simulated, type StoreContents, until } from "./simulated.ts"
import { transfer } from "./transfer.ts"

const RegisterRequest = Schema.Union([Read, Schema.TaggedStruct("Write", { value: Schema.Json })])

const all = ["coordinator", "p1", "p2"] as const

/** An in-memory store with some methods overridden. */
const changed = (change: (store: Store["Service"]) => Partial<Store["Service"]>) => (_: string, kept: StoreContents) =>
  Layer.provide(
    Layer.effect(Store)(Effect.map(Store, (store) => ({ ...store, ...change(store) }))),
    inMemoryStore(kept),
  )

describe("a running process", () => {
  slow("conforms to its model despite loss, duplication and crashes", async () => {
    const outcomes = new Set<unknown>()
    for (let seed = 1; seed <= Math.max(5, models(5)); seed++) {
      const random = seededRandom(seed)
      const transactions = ["t1", "t2", "t3"]
      const traces = await simulated(Effect.gen(function*() {
        const { run } = running(transfer, () => [0, 1, 1, 1, 2][Math.floor(random() * 5)])
        const nodes = new Map<string, Effect.Success<ReturnType<typeof run>>>()
        const begin = (name: string) =>
          Effect.map(
            run(name, {
              inputs: name === "coordinator" ? {} : { vote: () => ({ yes: random() < 0.9 }) },
              reply: (_, outcome) => outcomes.add(outcome),
            }),
            (node) => nodes.set(name, node),
          )
        yield* Effect.forEach(all, begin)
        for (let moment = 0; moment < 40; moment++) {
          const transaction = transactions[moment / 4]
          if (transaction !== undefined) yield* nodes.get("coordinator")?.begin(transaction) ?? Effect.void
          if (random() < 0.2) {
            const name = all[Math.floor(random() * all.length)] as string
            yield* nodes.get(name)?.crash ?? Effect.void
            yield* begin(name)
          }
          yield* pass()
        }
        return yield* Effect.forEach(
          transactions,
          (transaction) => Effect.forEach([...nodes.values()], ({ trace }) => trace(transaction)),
        )
      }))
      for (const trace of traces) {
        expect(judgeTrace(transfer.model(), trace)).toMatchObject({ verdict: { verdict: "consistent" } })
      }
    }
    expect([...outcomes].toSorted()).toEqual(["aborted", "committed"])
  })

  /** The first participant votes, and crashes after the coordinator has received the vote but before any decision. */
  const voteAndCrash = (storeOf?: Parameters<typeof running>[2]) =>
    simulated(Effect.gen(function*() {
      const { run } = running(
        transfer,
        undefined,
        storeOf === undefined ? undefined : (name, kept) => name === "p1" ? storeOf(name, kept) : inMemoryStore(kept),
      )
      const yes = { inputs: { vote: () => ({ yes: true }) } }
      const coordinator = yield* run("coordinator", {}, { milliseconds: 100_000 })
      const p2 = yield* run("p2", { inputs: { vote: () => Effect.never } })
      const before = yield* run("p1", yes)
      yield* coordinator.begin("t1")
      yield* until(Effect.map(coordinator.state("t1"), ({ awaited }) => !awaited.includes("p1")))
      yield* before.crash
      const p1 = yield* run("p1", yes)
      yield* pass()
      return judgeTrace(transfer.model(), yield* Effect.forEach([coordinator, p1, p2], ({ trace }) => trace("t1")))
    }))

  it("keeps its vote across a crash", async () => {
    expect(await voteAndCrash()).toMatchObject({ verdict: { verdict: "consistent" } })
  })

  it("fails trace validation if it sends before it writes", async () => {
    const late = changed(({ write }) => {
      let last: Parameters<typeof write>[0] = new Map()
      return {
        write: (changes, forced) => {
          const before = last
          last = changes
          return write(before, forced)
        },
      }
    })
    const log = capturedLog()
    const { message, verdict } = await voteAndCrash(late)
    expect(verdict.verdict).toBe("inconsistent")
    expect(message).toContain("Yes")
    // The processes outlive the program, and p1 stops when the rejection arrives.
    await vi.waitUntil(() => log.length > 1, { timeout: 300_000 })
    expect(log).toEqual([
      expect.stringMatching(/WARN .* coordinator rejects the messages of p1, whose store is older/),
      expect.stringMatching(/ERROR .* p1 has stopped: StoreMismatch: the store of p1 is older/),
    ])
  })

  it("fails trace validation if it loses a durable field", async () => {
    const forgetful = changed(({ write }) => ({
      write: (changes, forced) =>
        write(
          new Map(
            Array.from(
              changes,
              (
                [key, text],
              ) => [
                key,
                key.endsWith("/vote") ? "\"none\"" : text,
              ],
            ),
          ),
          forced,
        ),
    }))
    const log = capturedLog()
    const { message, verdict } = await voteAndCrash(forgetful)
    expect(verdict.verdict).toBe("inconsistent")
    expect(message).toContain("restart")
    expect(log).toEqual([])
  })

  it("stops without sending its vote if its disk is full, and recovers once there is space", async () => {
    const log = capturedLog()
    let isFull = false
    const full = changed(({ write }) => ({
      write: (changes, forced) =>
        isFull ? new StoreFailed({ doing: "write", reason: "database or disk is full" }) : write(changes, forced),
    }))
    const outcomes: Array<unknown> = []
    await simulated(Effect.gen(function*() {
      const { kept, run } = running(transfer, undefined, full)
      const vote = () => {
        isFull = outcomes.length === 0
        return { yes: true }
      }
      const coordinator = yield* run(
        "coordinator",
        { reply: (_, outcome) => outcomes.push(outcome) },
        { milliseconds: 100_000 },
      )
      const p2 = yield* run("p2", { inputs: { vote: () => Effect.never } })
      const p1 = yield* run("p1", { inputs: { vote } })
      yield* coordinator.begin("t1")
      const stopped = yield* Effect.flip(p1.stopped)
      expect(stopped.message).toBe("p1 has stopped: StoreFailed: the store failed to write: database or disk is full")
      expect(yield* Effect.flip(p1.begin("t2"))).toBe(stopped)
      expect(kept.get("p1")?.get("state/t1/vote")).toBe("\"none\"")
      isFull = false
      yield* Effect.all([p1.crash, p2.crash])
      yield* run("p1", { inputs: { vote } })
      yield* until(Effect.sync(() => outcomes.length > 0))
    }))
    // Its vote was never persisted, so it aborts.
    expect(outcomes).toEqual(["aborted"])
    expect(log).toEqual([expect.stringMatching(/ERROR .* p1 has stopped: StoreFailed: .* disk is full/)])
  })

  it("shows no state that is not in its log, and logs why it stops", async () => {
    const log = collectedLog()
    const isWriting = Promise.withResolvers<void>()
    const isFull = Promise.withResolvers<void>()
    const full = changed(({ write }) => ({
      write: (changes, forced) =>
        changes.get("state/t1/committed") !== "true" ? write(changes, forced) : Effect.andThen(
          Effect.promise(() => (isWriting.resolve(), isFull.promise)),
          new StoreFailed({ doing: "write", reason: "the disk is full" }),
        ),
    }))
    const states = await simulated(Effect.provide(
      Effect.gen(function*() {
        const { run } = running(transfer, undefined, full)
        for (const name of ["p1", "p2"]) yield* run(name, { inputs: { vote: () => ({ yes: true }) } })
        const coordinator = yield* run("coordinator")
        yield* coordinator.begin("t1")
        yield* Effect.promise(() => isWriting.promise)
        const during = yield* coordinator.state("t1")
        isFull.resolve()
        yield* Effect.flip(coordinator.stopped)
        return [during, yield* coordinator.state("t1")]
      }),
      log.layer,
    ))
    expect(states).toMatchObject([{ committed: false }, { committed: false }])
    expect(log.lines).toEqual(["coordinator has stopped: StoreFailed: the store failed to write: the disk is full"])
  })
})

describe("with a lossless network model", () => {
  const Word = Schema.TaggedStruct("Word", { word: Schema.Int })
  const { input, next, process, send } = machine({
    durable: { heard: Schema.Array(Schema.Int), said: Schema.Int },
    messages: Word,
  })
  const speaker = process({
    initial: { heard: [], said: 0 },
    inputs: {
      speak: input((state) =>
        next({ ...state, said: state.said + 1 }, send("listener", { _tag: "Word", word: state.said + 1 }))
      ),
    },
    receive: { Word: (state) => next(state) },
  })
  const listener = process({
    initial: { heard: [], said: 0 },
    receive: { Word: (state, { word }) => next({ ...state, heard: [...state.heard, word] }) },
  })

  const dictationOver = (network: Network<"fifo" | "unordered">) =>
    system({
      name: "dictation",
      processes: [named("speaker", speaker), named("listener", listener)],
      network,
      faults: { crashRecovery: "unbounded" },
    })

  it.each([fifo(), unordered()])(
    "each message arrives exactly once, despite a lossy transport and receiver crashes: $order",
    async (network) => {
      const dictation = dictationOver(network)
      const random = seededRandom(7)
      const [heard, traces] = await simulated(Effect.gen(function*() {
        const { run } = running(dictation, () => Math.floor(random() * 3))
        const speaker = yield* run("speaker")
        let listener = yield* run("listener")
        yield* speaker.begin()
        for (let word = 1; word <= 20; word++) {
          expect(yield* speaker.choose("speak")).toBe(true)
          if (word % 7 === 0) {
            yield* listener.crash
            listener = yield* run("listener")
          }
          yield* pass(random() < 0.5 ? 0 : 2)
        }
        yield* pass(100)
        return [yield* listener.state(), [yield* speaker.trace(), yield* listener.trace()]]
      }))
      expect(heard).toEqual({ heard: Array.from({ length: 20 }, (_, index) => index + 1), said: 0 })
      expect(judgeTrace(dictation.model(), traces)).toMatchObject({ verdict: { verdict: "consistent" } })
    },
  )

  it("a receiver that loses its sequence number resynchronises with the sender", async () => {
    const { kept, run } = running(dictationOver(unordered()))
    const heard = await simulated(Effect.gen(function*() {
      const speaker = yield* run("speaker")
      const before = yield* run("listener")
      yield* speaker.begin()
      yield* speaker.choose("speak")
      yield* speaker.choose("speak")
      yield* pass(5)
      yield* before.crash
      expect(kept.get("listener")?.delete("taken/speaker")).toBe(true)
      const listener = yield* run("listener")
      yield* speaker.choose("speak")
      yield* pass(5)
      return (yield* listener.state())?.heard
    }))
    expect(heard).toEqual([1, 2, 3])
  })

  it("a message unsent at a crash is lost, as in the model, and does not block later ones", async () => {
    const dictation = dictationOver(fifo())
    let isPartitioned = false
    const [heard, traces] = await simulated(Effect.gen(function*() {
      const { run } = running(dictation, () => isPartitioned ? 0 : 1)
      const listener = yield* run("listener")
      const before = yield* run("speaker")
      yield* before.begin()
      yield* before.choose("speak")
      yield* pass(5)
      isPartitioned = true
      yield* before.choose("speak")
      yield* before.crash
      isPartitioned = false
      const speaker = yield* run("speaker")
      yield* speaker.choose("speak")
      yield* pass(5)
      return [(yield* listener.state())?.heard, [yield* speaker.trace(), yield* listener.trace()]] as const
    }))
    expect(heard).toEqual([1, 3])
    // The loss is a step of the model that no trace records.
    const unlogged = { unlogged: 1, unloggedActions: ["loseUnsent"] }
    expect(judgeTrace(dictation.model(), traces, unlogged)).toMatchObject({ verdict: { verdict: "consistent" } })
    expect(judgeTrace(dictation.model(), traces)).toMatchObject({ verdict: { verdict: "inconsistent" } })
  })
})

slow("a Raft register elects a new leader after a crash, and keeps its value", async () => {
  const [write, read] = [{ _tag: "Write", value: 1 }, { _tag: "Read" }] as const
  const cluster = raftCluster({
    object: register(0),
    servers: ["s1", "s2", "s3"],
    clients: [{ operations: [write, read], requests: "unbounded" }],
    network: unordered({ duplication: "unbounded" }),
    faults: { crashRecovery: "unbounded" },
  })
  const [answers, traces] = await simulated(Effect.gen(function*() {
    const { run } = running(cluster, () => 2)
    const server = (name: string, election: number) =>
      Effect.tap(run(name, {}, { milliseconds: { election, heartbeat: 20, lease: 100 } }), ({ begin }) => begin())
    const first = yield* server("s1", 100)
    const others = [yield* server("s2", 200), yield* server("s3", 300)]
    const client = yield* run("c1")
    yield* client.begin()
    const led = (by: string) => until(Effect.map(client.state(), ({ view }) => view.members[0] === by))
    const request = (operation: unknown) =>
      Effect.raceFirst(client.request("ask", { operation }), Effect.forever(TestClock.adjust("1 millis")))
    yield* led("s1")
    const written = yield* request(write)
    yield* first.crash
    // s2 times out first, but s3 stays loyal to s1 until its own timeout, and then gets the vote of s2.
    yield* led("s3")
    const again = yield* server("s1", 400)
    const answers = [written, yield* request(read)]
    return [answers, yield* Effect.forEach([...others, again, client], ({ trace }) => trace())] as const
  }))
  expect(answers).toEqual([{ _tag: "WriteOk" }, { _tag: "ReadOk", value: 1 }])
  expect(judgeTrace(cluster.model(), traces)).toMatchObject({ verdict: { verdict: "consistent" } })
})

describe("an application", () => {
  const { input, next, process, reply } = machine({
    volatile: { waiting: Schema.Array(Schema.Int) },
    messages: Schema.TaggedStruct("None", {}),
    replies: Schema.String,
  })
  /** Replies to requests in pairs, the later one first. */
  const desk = process({
    initial: { waiting: [] },
    inputs: {
      ask: input({ request: [1, 2, 3] }, ({ waiting }, { request }) =>
        waiting.includes(request)
          ? ignore
          : waiting.length === 0
          ? next({ waiting: [request] })
          : next({ waiting: [] }, [request, ...waiting].map((one) => reply(`answer ${one}`, one)))),
      say: input({ word: sampled(Schema.String, ["please"]) }, (_, { word }) => {
        if (word !== "please") throw new Error("how rude")
        return ignore
      }),
    },
  })
  const office = system({ name: "office", processes: [named("desk", desk)], network: unordered() })

  it("receives the reply that matches its request", async () => {
    const answers = await simulated(Effect.gen(function*() {
      const { request, begin } = yield* running(office).run("desk")
      yield* begin()
      return yield* Effect.all([1, 2].map((number) => request("ask", { request: number })), {
        concurrency: "unbounded",
      })
    }))
    expect(answers).toEqual(["answer 1", "answer 2"])
  })

  it("gets a specific error for each invalid call", async () => {
    const results = await simulated(Effect.gen(function*() {
      const { run } = running(office)
      const { begin, choose, end, request, state } = yield* run("desk")
      const early = yield* Effect.flip(choose("ask", { request: 1 }))
      yield* begin()
      const wrong = yield* Effect.flip(choose("aks"))
      const outside = yield* Effect.flip(choose("ask", { request: 4 }))
      const rude = yield* Effect.flip(choose("say", { word: "now" }))
      const asked = yield* Effect.forkChild(Effect.flip(request("ask", { request: 1 })))
      yield* until(Effect.map(state(), (state) => state?.waiting.length === 1))
      const twice = yield* Effect.flip(request("ask", { request: 1 }))
      yield* end()
      const over = yield* Fiber.join(asked)
      const none = yield* Effect.flip(run("desks"))
      const undue = yield* Effect.flip(run("desk", { inputs: { ask: () => ({}) } }))
      return [early, wrong, outside, rude, twice, over, none, undue].map(({ message }) => message)
    }))
    expect(results).toEqual([
      "desk has no instance main; call begin first, unless it has ended",
      "desk has no input aks with {}; expected one of: ask, say",
      "desk has no input ask with {\"request\":4}; valid arguments are, for example, {\"request\":1}",
      "desk threw on the input say with {\"word\":\"now\"}: Error: how rude",
      "desk will not reply to the input ask in main: it ignores the input in its current state, or the instance has ended",
      "desk will not reply to the input ask in main: it ignores the input in its current state, or the instance has ended",
      "the system office has no process desks; expected one of: desk",
      "desk has no due input ask; expected one of: none",
    ])
  })

  it("does its work under a lock, and releases the lock afterwards", async () => {
    const lock = pessimisticLock({
      clients: 2,
      lease: { term: 100, lease: 101 },
      requests: "unbounded",
      extensions: 0,
      network: unordered({ loss: "unbounded" }),
      clock: {},
    })
    const done: Array<string> = []
    await simulated(Effect.gen(function*() {
      const { run } = running(lock)
      yield* (yield* run("server", {}, { milliseconds: 10 })).begin()
      for (const name of ["c1", "c2"]) {
        const release = () =>
          Effect.gen(function*() {
            done.push(`${name} begins`)
            yield* Effect.sleep(200)
            done.push(`${name} ends`)
            return {}
          })
        const client = yield* run(name, { inputs: { release } }, { milliseconds: 10 })
        yield* client.begin()
        // A rejected client retries.
        const asks = Effect.andThen(client.choose("acquire"), Effect.sleep(30))
        yield* Effect.forkChild(Effect.repeat(asks, { until: () => done.includes(`${name} ends`) }))
      }
      yield* until(Effect.sync(() => done.length >= 4))
    }))
    const [first, second] = done[0] === "c1 begins" ? ["c1", "c2"] : ["c2", "c1"]
    expect(done.slice(0, 4)).toEqual([`${first} begins`, `${first} ends`, `${second} begins`, `${second} ends`])
  })

  slow("may pass any value of a sampled domain", async () => {
    const clients = [{
      operations: sampled(RegisterRequest, [{ _tag: "Write", value: 1 }]),
      requests: "unbounded",
    }] as const
    const network = unordered({ loss: "unbounded", duplication: "unbounded" })
    const cluster = raftCluster({ object: register(0), servers: ["s1"], clients, seeking: {}, network })
    const [traces, ...results] = await simulated(Effect.gen(function*() {
      const { run } = running(cluster)
      const server = yield* run("s1", {}, { milliseconds: { election: 500, heartbeat: 400, lease: 400 } })
      yield* server.begin()
      const client = yield* run("c1")
      yield* client.begin()
      const ask = (operation: unknown) => client.request("ask", { operation })
      const answers = yield* Effect.forkChild(
        Effect.all([ask({ _tag: "Write", value: "as I like" }), ask({ _tag: "Read" })]),
      )
      yield* pass(20)
      const other = yield* Effect.flip(ask({ _tag: "Increment" }))
      const traces = yield* Effect.forEach([server, client], ({ trace }) => trace())
      return [traces, ...yield* Fiber.join(answers), other.message] as const
    }))
    expect(results).toEqual([
      { _tag: "WriteOk" },
      { _tag: "ReadOk", value: "as I like" },
      "c1 has no input ask with {\"operation\":{\"_tag\":\"Increment\"}}; valid arguments are, for example, {\"operation\":{\"_tag\":\"Write\",\"value\":1}}",
    ])
    // The model has only the sample, and takes the others from the trace.
    expect(judgeTrace(cluster.model(), traces)).toMatchObject({ verdict: { verdict: "consistent" } })
    const forged = JSON.parse(JSON.stringify(traces).replace("as I like", "as you like"))
    expect(judgeTrace(cluster.model(), forged)).toMatchObject({ verdict: { verdict: "inconsistent" } })
  })

  it("ends an instance, leaving only a tombstone", async () => {
    const { kept, run } = running(transfer)
    await simulated(Effect.gen(function*() {
      const p1 = yield* run("p1", { inputs: { vote: () => ({ yes: false }) } })
      const coordinator = yield* run("coordinator")
      yield* coordinator.begin("t1")
      yield* until(Effect.map(p1.state("t1"), (state) => state?.decision === "aborted"))
      yield* p1.end("t1")
      // After a crash the coordinator resends, and its message arrives after the instance has ended.
      yield* coordinator.crash
      yield* run("coordinator")
      yield* pass()
    }))
    expect([...kept.get("p1") as StoreContents].map(([key]) => key)).toEqual([
      "node",
      "identity",
      "parameters",
      "stamp/coordinator",
      "ended/t1",
    ])
  })

  it("cannot start on the store of another process or version", async () => {
    const results = await simulated(Effect.gen(function*() {
      const { kept, run } = running(transfer)
      const p1 = yield* run("p1")
      yield* p1.begin("t1")
      yield* p1.crash
      const own = kept.get("p1") as StoreContents
      for (const [key, text] of own) kept.get("p2")?.set(key, text)
      const other = yield* Effect.flip(run("p2"))
      own.set("state/t1/ballot", "\"none\"")
      const more = yield* Effect.flip(run("p1"))
      own.delete("state/t1/ballot")
      own.delete("state/t1/vote")
      return [other, more, yield* Effect.flip(run("p1"))].map(({ message }) => message)
    }))
    expect(results[0]).toContain("\"process\":\"p1\"")
    for (const message of results.slice(1)) {
      expect(message).toContain(
        "the store has an instance t1 that does not fit the process; was it written by another version?",
      )
    }
  })

  it("recovers from a store in format 1", async () => {
    const { kept, run } = running(transfer)
    kept.set(
      "p1",
      new Map([
        ["node", JSON.stringify({ format: 1, system: transfer.definition.name, process: "p1", epoch: 3 })],
        ["state/t1", JSON.stringify({ log: { vote: "yes", decision: "none" }, waiting: [] })],
      ]),
    )
    const states = await simulated(Effect.gen(function*() {
      const p1 = yield* run("p1")
      const before = yield* p1.state("t1")
      const coordinator = yield* run("coordinator")
      yield* coordinator.begin("t1")
      yield* until(Effect.map(p1.state("t1"), (state) => state?.decision !== "none"))
      yield* p1.crash
      return [before, yield* (yield* run("p1")).state("t1")]
    }))
    expect(states).toMatchObject([{ vote: "yes", decision: "none" }, { vote: "yes", decision: "aborted" }])
    expect(kept.get("p1")?.get("state/t1")).toBe(JSON.stringify({ present: {} }))
  })
})
