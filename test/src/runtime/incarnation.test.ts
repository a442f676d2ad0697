import { Effect, Exit, Layer, Scope } from "effect"
import { describe, expect, it } from "vitest"
import { fifo, unordered } from "../../../src/index.ts"
import {
  environment,
  inMemoryNetwork,
  inMemoryStore,
  type RunnableSystem,
  start,
  Transport,
} from "../../../src/runtime/index.ts"
import { models } from "../../support/replay.ts"
import { seededRandom } from "../balance/seeded-random.ts"
import { collectedLog } from "./logged.ts"
import { notes } from "./notes.ts"
import { pass, simulated, type StoreContents } from "./simulated.ts"

type Send = Transport["Service"]["send"]

/** Runs `b`, and lets a test run the senders on stores of its choice. `via` intercepts all their frames. */
const withReceiver = async <A, E>(
  system: RunnableSystem,
  test: (world: Effect.Success<ReturnType<typeof worldOf>>) => Effect.Effect<A, E>,
  via: (send: Send) => Send = (send) => send,
) => {
  const log = collectedLog()
  const result = await simulated(Effect.provide(Effect.flatMap(worldOf(system, via), test), log.layer))
  return { result, logged: log.lines }
}

const worldOf = (system: RunnableSystem, via: (send: Send) => Send) =>
  Effect.gen(function*() {
    const { listen, send } = yield* Effect.provide(Transport.use(Effect.succeed), inMemoryNetwork())
    const network = Layer.succeed(Transport)({ listen, send: via(send) })
    const run = (name: string, store: StoreContents, options: { readonly acceptDataLoss?: boolean } = {}) =>
      Effect.gen(function*() {
        const scope = yield* Scope.make()
        const ports = Layer.mergeAll(network, inMemoryStore(store), environment({}))
        const node = yield* start(system, { name, ...options }).pipe(Effect.provide(ports), Scope.provide(scope))
        return { ...node, crash: Scope.close(scope, Exit.void) }
      })
    const storeOfB: StoreContents = new Map()
    let b = yield* run("b", storeOfB)
    /** Runs a sender from start to crash, and returns why it stopped. */
    const life = (name: string, store: StoreContents, numbers: ReadonlyArray<number>, options = {}) =>
      Effect.gen(function*() {
        const node = yield* run(name, store, options)
        yield* node.begin()
        for (const n of numbers) yield* Effect.ignore(node.choose("say", { n }))
        yield* pass(3)
        yield* node.crash
        return (yield* Effect.flip(node.stopped)).reason
      })
    const restartB = Effect.gen(function*() {
      yield* b.crash
      b = yield* run("b", storeOfB)
    })
    return { life, restartB, received: Effect.suspend(() => Effect.map(b.state(), (state: any) => state?.notes)) }
  })

const CLOSED = "it was closed"

describe.each([fifo(), unordered({ loss: "unbounded" })])("on a network with loss $loss", (network) => {
  it("a sender without state may start in a new store, and all its messages arrive", async () => {
    const { result } = await withReceiver(notes(network), ({ life, received }) =>
      Effect.gen(function*() {
        const first: StoreContents = new Map()
        yield* life("a", first, [1])
        yield* life("a", first, [2, 3])
        yield* life("a", new Map(), [4, 5])
        yield* life("a", new Map(), [6, 7, 8])
        return yield* received
      }))
    expect(result).toEqual([1, 2, 3, 4, 5, 6, 7, 8])
  })

  it("a sender with state is stopped in a new store, stays rejected, and runs once the loss is accepted", async () => {
    const { logged } = await withReceiver(notes(network), ({ life, received, restartB }) =>
      Effect.gen(function*() {
        yield* life("c", new Map(), [1, 2])
        yield* restartB
        const empty: StoreContents = new Map()
        expect(yield* life("c", empty, [3])).toContain("the store of c is not the one that b remembers")
        expect(yield* Effect.flip(life("c", empty, []))).toMatchObject({ _tag: "StoreMismatch" })
        expect(yield* life("c", empty, [4], { acceptDataLoss: true })).toBe(CLOSED)
        expect(yield* life("c", empty, [5])).toBe(CLOSED)
        expect(yield* received).toEqual([1, 2, 4, 5])
      }))
    expect(logged.map((line) => line.replace(/[;:] .*/, ""))).toEqual([
      "b rejects the messages of c, whose store is not the one that b remembers",
      "c has stopped",
      "c starts with acceptDataLoss",
      "b accepts that c has started with another log",
    ])
  })

  it.each([0, 1, 2])(
    "a copy of a store is stale once the original has run again, even after %i idle runs of the copy",
    async (idle) => {
      await withReceiver(notes(network), ({ life, received }) =>
        Effect.gen(function*() {
          const store: StoreContents = new Map()
          yield* life("c", store, [1])
          const copy = new Map(store)
          yield* life("c", store, [2])
          // The copy's epoch catches up while it sends nothing.
          for (let times = 0; times < idle; times++) yield* life("c", copy, [])
          expect(yield* life("c", copy, [3])).toContain("the store of c is older than b remembers")
          expect(yield* life("c", store, [4])).toBe(CLOSED)
          expect(yield* received).toEqual([1, 2, 4])
        }))
    },
  )

  it("a process that the model may replace needs no permission for a new store", async () => {
    const { result } = await withReceiver(
      notes(network, 1),
      ({ life, received }) =>
        Effect.andThen(Effect.all([life("c", new Map(), [1]), life("c", new Map(), [2])]), received),
    )
    expect(result).toEqual([1, 2])
  })

  it("no process is rejected for crashes alone, however late its frames arrive", async () => {
    for (let seed = 1; seed <= models(4); seed++) {
      const random = seededRandom(seed)
      const held: Array<Parameters<Send>> = []
      const delaying = (send: Send): Send => (...frame) =>
        Effect.suspend(() => {
          held.push(frame)
          const again = held[Math.floor(random() * held.length)]
          return Effect.andThen(
            random() < 0.3 ? Effect.void : send(...frame),
            random() < 0.5 ? send(...again) : Effect.void,
          )
        })
      const { logged, result } = await withReceiver(
        notes(network),
        ({ life, received, restartB }) =>
          Effect.gen(function*() {
            const store: StoreContents = new Map()
            for (let lives = 0; lives < 6; lives++) {
              expect(yield* life("c", store, [1, 2, 3].slice(Math.floor(random() * 3)))).toBe(CLOSED)
              if (random() < 0.4) yield* restartB
            }
            return yield* received
          }),
        delaying,
      )
      expect(logged).toEqual([])
      expect(result.length).toBeGreaterThan(0)
    }
  })
})

it("an acknowledgement for an earlier store acknowledges nothing of a new one", async () => {
  const acknowledgements: Array<Parameters<Send>> = []
  const via = (send: Send): Send => (...frame) =>
    Effect.suspend(() => {
      const { _tag, message } = JSON.parse(frame[2])
      if (_tag === "Taken") acknowledgements.push(frame)
      // The first copy of the second message is lost, and the old acknowledgement of the same number arrives again.
      return message?.n === 2 && acknowledgements.length === 1
        ? send(...acknowledgements[acknowledgements.push(frame) - 2])
        : send(...frame)
    })
  const { result } = await withReceiver(
    notes(),
    ({ life, received }) =>
      Effect.andThen(Effect.all([life("a", new Map(), [1]), life("a", new Map(), [2])]), received),
    via,
  )
  expect(result).toEqual([1, 2])
})

describe("with peers of release 0.3.0, whose frames have no stamps", () => {
  const upgradable = () => {
    const release = { isOld: true }
    const via = (send: Send): Send => (from, to, text) =>
      send(from, to, release.isOld ? JSON.stringify({ ...JSON.parse(text), stamp: undefined, of: undefined }) : text)
    return { release, via }
  }

  it("an upgrade does not count as data loss, and a new store is detected before and during it", async () => {
    const { release, via } = upgradable()
    const { logged, result } = await withReceiver(notes(), ({ life, received }) =>
      Effect.gen(function*() {
        const [ofA, ofC]: [StoreContents, StoreContents] = [new Map(), new Map()]
        for (const n of [1, 2]) yield* Effect.all([life("a", ofA, [n]), life("c", ofC, [n])])
        yield* life("c", new Map(), [9])
        release.isOld = false
        ofC.delete("identity")
        expect(yield* life("c", ofC, [3])).toBe(CLOSED)
        yield* life("a", new Map(), [4])
        return yield* received
      }), via)
    expect(result).toEqual([1, 1, 2, 2, 3, 4])
    expect(logged[0]).toBe("b drops messages from an earlier start of c; has c lost its log?")
  })
})
