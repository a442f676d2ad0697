import { Clock, Duration, Effect, Exit, Fiber, References, Scope } from "effect"
import { TestClock } from "effect/testing"
import { describe, expect, it, vi } from "vitest"
import { fifo, unordered } from "../../../src/index.ts"
import * as locks from "../../../src/lock/index.ts"
import {
  inMemoryNetwork,
  inMemoryStore,
  type RunnableSystem,
  serve,
  type ServedNode,
  withLock,
} from "../../../src/runtime/index.ts"
import { crashable, inMemory, onTcp, type StoreOf } from "./effect-programs.ts"
import { collectedLog } from "./logged.ts"
import { transfer } from "./transfer.ts"

const network = unordered({ loss: "unbounded" })
const leased = { clients: 2, lease: { term: 30, lease: 40 }, requests: "unbounded", network, clock: {} } as const
const shared = { lease: leased.lease, requests: 100, delay: { min: 0, max: 1 }, clock: {} }
const queued = { clients: 2, entries: 3, network: fifo() }

const pessimistic = locks.pessimisticLock({ ...leased, extensions: "unbounded" })
const fenced = locks.tokenLock(leased)
const redlock = locks.redlock({ ...leased, nodes: 3, persistence: "disk" })
const semaphore = locks.semaphore({ ...shared, clients: 2, permits: 1 })
const readerWriter = locks.readerWriterLock({ ...shared, readers: 1, writers: 1 })
const ricartAgrawala = locks.ricartAgrawala({ nodes: 2, entries: 3, network: fifo() })
const maekawa = locks.maekawa({ requestSets: [["p1", "p2"], ["p1", "p2"]], entries: [3, 3], network: fifo() })
const replicated = locks.replicatedLock({
  clients: 2,
  requests: "unbounded",
  answers: "afterCopy",
  detector: "unreliable",
})
const queue = locks.queueLock({ ...queued, detector: "unreliable" })
const database = locks.databaseLock({ ...queued, lock: "row" })
const pooled = locks.pooledLock({ ...queued, pooling: "session", lock: "session", sessions: 2 })

/** Starts every process of a lock, and returns its clients. A tick takes 100 ms. */
const clientsOf = Effect.fn(function*(lock: RunnableSystem, storeOf: StoreOf, milliseconds = 100) {
  const clients: Array<ServedNode> = []
  for (const { name, process } of lock.definition.processes) {
    const node = yield* serve(lock, {
      name,
      milliseconds: lock.definition.clock ? milliseconds : 50_000,
      store: storeOf(name),
    })
    if ("acquire" in process.inputs) clients.push(node)
  }
  return clients
})

/** Counts the sections that run concurrently. */
const occupancy = () => {
  const count = { inside: 0, most: 0 }
  const counted = <A, E>(work: Effect.Effect<A, E>) =>
    Effect.acquireUseRelease(
      Effect.sync(() => count.most = Math.max(count.most, ++count.inside)),
      () => work,
      () => Effect.sync(() => count.inside--),
    )
  return { count, counted }
}

const short = Effect.as(Effect.sleep(200), "done")
const concurrently = <A, E>(all: ReadonlyArray<Effect.Effect<A, E>>) =>
  Effect.all(all.map((one) => Effect.catch(one, (error: any) => Effect.succeed(error._tag ?? error))), {
    concurrency: "unbounded",
  })

describe("withLock", () => {
  describe.each(
    Object.entries({
      pessimistic,
      fenced,
      redlock,
      semaphore,
      readerWriter,
      ricartAgrawala,
      maekawa,
      replicated,
      queue,
      database,
      pooled,
    }),
  )("%s", (_, lock) => {
    it("excludes other sections, also those of the same client, and passes on their errors", () =>
      inMemory(Effect.fn(function*(storeOf) {
        const [one, other] = (yield* clientsOf(lock, storeOf)).map((client) => withLock(client))
        const { count, counted } = occupancy()
        const sections = [
          one(counted(short)),
          one(counted(short)),
          other(counted(Effect.fail("mine"))),
          other(counted(short)),
        ]
        expect(yield* concurrently(sections)).toEqual(["done", "done", "mine", "done"])
        expect(count.most).toBe(1)
      })))

    it("gives back a grant that arrives after its caller was interrupted", () =>
      inMemory(Effect.fn(function*(storeOf) {
        const [one, other] = yield* clientsOf(lock, storeOf)
        const caller = yield* Effect.forkChild(withLock(one)(Effect.die("must not run")))
        yield* Effect.andThen(one.until(({ phase }) => phase === "waiting"), Fiber.interrupt(caller))
        const before = yield* Clock.currentTimeMillis
        yield* Effect.andThen(withLock(other)(Effect.void), withLock(one)(Effect.void))
        // Nobody has waited for a lease to expire.
        expect((yield* Clock.currentTimeMillis) - before).toBeLessThan(2_000)
      })))
  })

  const outlasting = (lock: RunnableSystem, milliseconds: number) =>
    Effect.fn(function*(storeOf: StoreOf) {
      const [one, other] = (yield* clientsOf(lock, storeOf, milliseconds)).map((client) => withLock(client, "report"))
      const { count, counted } = occupancy()
      expect(
        yield* concurrently([
          one(counted(Effect.never)),
          other(counted(Effect.never)),
          one(counted(Effect.succeed("done"))),
        ]),
      )
        .toEqual(["LeaseEnded", "LeaseEnded", "done"])
      return count.most
    })

  it.each(Object.entries({ pessimistic, fenced, redlock, semaphore }))(
    "interrupts a section before its lease expires: %s",
    async (_, lock) => expect(await inMemory(outlasting(lock, 20))).toBe(1),
  )

  it("interrupts a section on TCP", async () => {
    // In real time, a stalled machine may make the sections overlap, so only their results are compared.
    await expect(onTcp(pessimistic, outlasting(pessimistic, 30))).resolves.toBeDefined()
  })

  it("fails a section that has blocked the event loop beyond its lease", () =>
    onTcp(
      pessimistic,
      Effect.fn(function*(storeOf) {
        const [client] = yield* clientsOf(pessimistic, storeOf, 30)
        const blocking = Effect.sync(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_000))
        expect(yield* Effect.flip(withLock(client)(blocking))).toMatchObject({ _tag: "LeaseEnded" })
      }),
    ))

  it("interrupts a section in time, although the client has a backlog of callbacks", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const node = { milliseconds: 100, changed: () => Effect.sleep(100) }
      yield* serve(pessimistic, { name: "server", milliseconds: 100, store: storeOf("server") })
      const client = yield* serve(pessimistic, { ...node, name: "c1", store: storeOf("c1") })
      const others = Array.from({ length: 600 }, (_, at) => withLock(client, `lock ${at}`)(Effect.void))
      const section = Effect.andThen(Effect.forkScoped(Effect.all(others, { concurrency: "unbounded" })), Effect.never)
      const [duration] = yield* Effect.timed(Effect.flip(withLock(client)(section)))
      expect(Duration.toMillis(duration)).toBeLessThan(4_000)
    })))

  it.each<[string, any, any?]>([
    ["did you mean extendEvery?", "report", { extendevery: 200 }],
    [`extendEvery is "200"; expected a positive duration`, "report", { extendEvery: "200" }],
    ["extendEvery is NaN", "report", { extendEvery: NaN }],
    ["give its name before the options", { extendEvery: 200 }],
  ])(
    "rejects its options before the section starts: %s",
    (message, lock, options) =>
      inMemory(Effect.fn(function*(storeOf) {
        const [client] = yield* clientsOf(pessimistic, storeOf)
        const failure = yield* Effect.flip(withLock(client, lock, options)(Effect.die("the section has started")))
        expect(failure).toMatchObject({ _tag: "InvalidDefinition", message: expect.stringContaining(message) })
      })),
  )

  it("keeps a lease by extensions, until the server is unreachable", () => {
    let isPartitioned = false
    return inMemory(
      Effect.fn(function*(storeOf) {
        const [one, other] = yield* clientsOf(pessimistic, storeOf, 20)
        const { count, counted } = occupancy()
        const extended = withLock(one, "report", { extendEvery: 200 })
        const competitor = Effect.delay(withLock(other, "report")(counted(short)), 100)
        expect(yield* concurrently([extended(counted(Effect.as(Effect.sleep(3_000), "long"))), competitor])).toEqual([
          "long",
          "done",
        ])
        expect(count.most).toBe(1)
        const { message } = yield* Effect.flip(
          extended(Effect.andThen(Effect.sync(() => isPartitioned = true), Effect.never)),
        )
        expect(message).toContain("the lease of c1 on the lock report has ended")
      }),
      () => isPartitioned ? 0 : 1,
    )
  })

  it("extends the lease until the finalizer of an interrupted section has ended", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const [one, other] = yield* clientsOf(pessimistic, storeOf, 20)
      const { count, counted } = occupancy()
      const draining = counted(Effect.ensuring(Effect.never, Effect.sleep(3_000)))
      yield* concurrently<unknown, unknown>([
        Effect.timeout(withLock(one, "report", { extendEvery: 200 })(draining), 300),
        Effect.delay(withLock(other, "report")(counted(short)), 200),
      ])
      expect(count.most).toBe(1)
    })))

  it("frees the lock wherever its caller is interrupted", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const [client] = yield* clientsOf(pessimistic, storeOf)
      // The scheduler preempts the caller after a fixed number of operations, so earlier work moves that point.
      const budget = yield* References.MaxOpsBeforeYield
      for (let work = budget - 50; work < budget; work++) {
        const caller = Effect.gen(function*() {
          for (let done = 0; done < work; done++) yield* Effect.sync(() => done)
          yield* withLock(client, `lock ${work}`)(Effect.never)
        })
        yield* Fiber.interrupt(yield* Effect.forkChild(caller, { startImmediately: true }))
        expect(yield* withLock(client, `lock ${work}`)(Effect.succeed("done"))).toBe("done")
      }
    })))

  it("enters soon after a late server has started, and then sets no timer, on a network without loss", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const lock = locks.pessimisticLock({ ...leased, extensions: "unbounded", network: unordered() })
      const clock = yield* Clock.Clock
      const sleep = vi.fn<typeof clock.sleep>(clock.sleep)
      const node = <N extends "c1" | "server">(name: N) =>
        Effect.provideService(serve(lock, { name, milliseconds: 1_000, store: storeOf(name) }), Clock.Clock, {
          ...clock,
          sleep,
        })
      const entered = yield* Effect.forkChild(withLock(yield* node("c1"))(Clock.currentTimeMillis))
      yield* Effect.delay(node("server"), 2_000)
      expect(yield* Fiber.join(entered)).toBeLessThan(3_000)
      yield* Effect.sleep(2_000)
      expect(sleep).toHaveBeenCalled()
      sleep.mockClear()
      yield* Effect.sleep(5_000)
      expect(sleep).not.toHaveBeenCalled()
    })))

  it("enters within one adjustment of a test clock, also after the nodes were idle", () =>
    Effect.gen(function*() {
      const [client] = yield* clientsOf(pessimistic, () => inMemoryStore(), 1_000)
      for (const lock of ["first", "second"]) {
        const caller = yield* Effect.forkChild(withLock(client, lock)(short))
        yield* TestClock.adjust("1 minute")
        expect(caller.pollUnsafe()).toEqual(Exit.succeed("done"))
      }
    }).pipe(Effect.scoped, Effect.provide([inMemoryNetwork(), TestClock.layer()]), Effect.runPromise))

  it("accepts a mock of a client", async () => {
    const state = { phase: "idle" }
    const mock: ServedNode<typeof state> = {
      name: "c1",
      begin: () => Effect.void,
      choose: (input) => Effect.as(Effect.sync(() => state.phase = input === "acquire" ? "holding" : "idle"), true),
      until: (find) => Effect.suspend(() => find(state) ? Effect.succeed<any>(find(state)) : Effect.never),
      request: () => Effect.never,
      state: () => Effect.succeed(state),
      trace: () => Effect.succeed([]),
      end: () => Effect.void,
      backup: () => Effect.void,
      stopped: Effect.never,
    }
    expect(await Effect.runPromise(withLock(mock)(Effect.sync(() => state.phase)))).toBe("holding")
  })

  it("gives each section a higher fencing token", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const tokens: Array<number> = []
      const [one, other] = (yield* clientsOf(fenced, storeOf)).map((client) =>
        withLock(client)(({ token }) => Effect.sync(() => tokens.push(token)))
      )
      yield* concurrently([one, other, one])
      expect(tokens).toEqual([1, 2, 3])
    })))

  it("runs the sections of different locks concurrently", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const [client] = yield* clientsOf(pessimistic, storeOf)
      expect(yield* withLock(client, "outer")(withLock(client, "inner")(short))).toBe("done")
    })))

  it.each([false, true])("repeats the lost request of a semaphore's client (caller timed out: %s)", (timesOut) => {
    let sent = 0
    return inMemory(
      Effect.fn(function*(storeOf) {
        const [client] = yield* clientsOf({ definition: { ...semaphore.definition, network } }, storeOf)
        if (timesOut) yield* Effect.timeoutOption(withLock(client)(short), 500)
        expect(yield* withLock(client)(short)).toBe("done")
      }),
      () => sent++ === 0 ? 0 : 1,
    )
  })

  it("fails if the client has used all its requests", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const [client] = yield* clientsOf(ricartAgrawala, storeOf)
      const { message } = yield* Effect.flip(Effect.forever(withLock(client)(Effect.void)))
      expect(message).toBe("p1 may not request the lock main again; raise its requests or entries")
    })))

  it("interrupts a section when its client stops", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const scope = yield* Scope.make()
      const [client] = yield* Scope.provide(clientsOf(pessimistic, storeOf), scope)
      const section = yield* Effect.forkChild(Effect.flip(withLock(client)(Effect.never)))
      yield* Effect.andThen(Effect.sleep(500), Scope.close(scope, Exit.void))
      expect(yield* Fiber.join(section)).toMatchObject({ _tag: "NodeStopped" })
    })))
})

describe("withLock after a restart of its client", () => {
  /** Crashes a client in or after a section. Returns the results of two sections in each of its next two runs. */
  const restarted = (lock: RunnableSystem, isHolder: boolean) =>
    inMemory(Effect.fn(function*(storeOf) {
      const { clock, processes } = lock.definition
      const node = (name: string) => serve(lock, { name, milliseconds: clock ? 100 : 50_000, store: storeOf(name) })
      const { name } = processes.find(({ process }) => "acquire" in process.inputs)!
      for (const other of processes) if (other.name !== name) yield* node(other.name)
      const [first, crash] = yield* crashable(node(name))
      yield* Effect.forkChild(withLock(first)(isHolder ? Effect.never : Effect.void))
      yield* Effect.delay(crash, 1_000)
      const { layer, lines } = collectedLog()
      const run = Effect.flatMap(node(name), (client) =>
        withLock(client)(short).pipe(
          Effect.provide(layer),
          Effect.timeoutOrElse({ duration: 12_000, orElse: () => Effect.succeed(`waits: ${lines.splice(0)}`) }),
          Effect.catchTag("InvalidDefinition", ({ message }) => Effect.succeed(message)),
          Effect.tap(Effect.sleep(200)),
          Effect.replicateEffect(2),
        ))
      return [...new Set((yield* Effect.replicateEffect(Effect.scoped(run), 2)).flat())]
    }))
  const orphaning = Object.entries({ database, pooled, maekawa })

  it.each(Object.entries({ pessimistic, fenced, redlock, semaphore, readerWriter, queue }))(
    "continues as a former holder: %s",
    async (_, lock) => {
      expect(await restarted(lock, true)).toEqual(["done"])
    },
  )

  it.each(orphaning)("warns as a former holder, and otherwise continues: %s", async (_, lock) => {
    const reentrant = lock === pooled ? ["done"] : []
    expect(await restarted(lock, true)).toEqual([
      ...reentrant,
      expect.stringMatching(/^waits: \w+ held the lock main before its restart/),
    ])
    expect(await restarted(lock, false)).toEqual(["done"])
  })

  it.each(orphaning)(
    "continues if all processes have forgotten the holder: %s",
    (_, lock) =>
      inMemory(Effect.fn(function*(storeOf) {
        const [[holder], crash] = yield* crashable(clientsOf(lock, storeOf))
        yield* Effect.andThen(Effect.forkChild(withLock(holder)(Effect.never)), Effect.delay(crash, 1_000))
        const [client] = yield* clientsOf(lock, storeOf)
        const { layer, lines } = collectedLog()
        const long = Effect.provide(withLock(client)(Effect.delay(short, 6_000)), layer)
        expect(yield* concurrently([long, long])).toEqual(["done", "done"])
        expect(lines).toEqual([])
      })),
  )

  describe.each(orphaning)("and of all other processes: %s", (_, lock) => {
    it.each(["start late", "hold the lock"])("warns once, and waits while they %s", async (delay) => {
      const { layer, lines } = collectedLog()
      await inMemory(Effect.fn(function*(storeOf) {
        const [[holder, rival], crash] = yield* crashable(clientsOf(lock, storeOf))
        yield* Effect.andThen(Effect.forkChild(withLock(holder)(Effect.never)), Effect.delay(crash, 1_000))
        const node = (name: string) => serve(lock as RunnableSystem, { name, store: storeOf(name) })
        const others = Effect.forEach(
          lock.definition.processes.filter(({ name }) => name !== holder.name),
          ({ name }) => node(name),
        )
        const client = yield* node(holder.name)
        yield* Effect.forkChild(
          delay === "start late" ? Effect.delay(others, 12_000) : Effect.flatMap(
            others,
            (nodes) => withLock(nodes.find(({ name }) => name === rival.name)!)(Effect.sleep(12_000)),
          ),
        )
        expect(yield* Effect.delay(withLock(client)(short), 1_000)).toBe("done")
      }, Effect.provide(layer)))
      expect(lines).toEqual([expect.stringContaining("held the lock main before its restart")])
    })
  })

  it.each([true, false])("fails for a replicated lock (former holder: %s)", async (isHolder) => {
    expect(await restarted(replicated, isHolder))
      .toEqual([expect.stringContaining("c1 has restarted, and may not request the lock main again; use another name")])
  })
})

/** Only the compiler checks these. */
export const types = Effect.fn(function*(store: ReturnType<StoreOf>) {
  const [c1, p1] = [{ name: "c1", store }, { name: "p1", store }] as const
  withLock(yield* serve(pessimistic, c1), "report", { extendEvery: "1 second" })
  void withLock(yield* serve(fenced, c1))(({ token }) => Effect.succeed(token satisfies number))
  withLock(yield* serve(redlock, c1))
  withLock(yield* serve(readerWriter, { name: "w1", store }))
  withLock(yield* serve(ricartAgrawala, p1))
  withLock(yield* serve(maekawa, p1))
  withLock(yield* serve(replicated, c1))
  withLock(yield* serve(queue, c1))
  withLock(yield* serve(database, c1))
  withLock(yield* serve(pooled, c1))
  // @ts-expect-error This lock has no extensions.
  withLock(yield* serve(fenced, c1), "report", { extendEvery: "1 second" })
  // @ts-expect-error This lock has no token.
  void withLock(yield* serve(pessimistic, c1))(({ token }) => Effect.succeed(token))
  // @ts-expect-error This client does its own work, and has no input `release`.
  withLock(yield* serve(locks.fencedLease({ ...leased, fencing: "all" }), c1))
  // @ts-expect-error So does this one.
  withLock(yield* serve({} as ReturnType<typeof locks.tutorialLock>, c1))
  // @ts-expect-error A candidate has no inputs.
  withLock(yield* serve({} as ReturnType<typeof locks.leaderElection>, c1))
  // @ts-expect-error The server is no client.
  withLock(yield* serve(pessimistic, { name: "server", store }))
  // @ts-expect-error Nor is a participant.
  withLock(yield* serve(transfer, p1))
})
