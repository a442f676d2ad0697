/**
 * Runs an Effect program with several nodes: in memory on a test clock, or on TCP with SQLite in real time.
 *
 * @module
 */
import { Effect, Exit, Fiber, type Layer, Scope } from "effect"
import { TestClock } from "effect/testing"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import {
  inMemoryNetwork,
  inMemoryStore,
  type RunnableSystem,
  sqliteStore,
  type Store,
  type StoreFailed,
  tcpTransport,
  type Transport,
} from "../../../src/runtime/index.ts"
import { freePorts } from "./free-ports.ts"
import { collectedLog } from "./logged.ts"

/** The store of a node. A node that restarts finds its log again. */
export type StoreOf = (name: string) => Layer.Layer<Store, StoreFailed>

type Program<A> = (storeOf: StoreOf) => Effect.Effect<A, unknown, Transport | Scope.Scope>

/** Starts a node, and returns it with an Effect that crashes it. */
export const crashable = <A, E, R>(start: Effect.Effect<A, E, R>) =>
  Effect.gen(function*() {
    const scope = yield* Scope.fork(yield* Effect.scope)
    return [yield* Scope.provide(start, scope), Scope.close(scope, Exit.void)] as const
  })

/** Runs a program in memory. It fails after a minute of virtual time. */
export const inMemory = <A>(program: Program<A>, copies?: (from: string, to: string) => number): Promise<A> => {
  const disks = new Map<string, Map<string, string>>()
  const storeOf: StoreOf = (name) => inMemoryStore(disks.set(name, disks.get(name) ?? new Map()).get(name))
  return Effect.gen(function*() {
    const fiber = yield* Effect.forkChild(Effect.timeout(Effect.scoped(program(storeOf)), "1 minute"))
    while (fiber.pollUnsafe() === undefined) {
      for (let turn = 0; turn < 10; turn++) yield* Effect.yieldNow
      yield* TestClock.adjust(50)
    }
    return yield* Fiber.join(fiber)
  }).pipe(Effect.provide([inMemoryNetwork(copies), TestClock.layer(), collectedLog().layer]), Effect.runPromise)
}

/** Runs a program on TCP, with a port for each process of a system. */
export const onTcp = async <A>({ definition }: RunnableSystem, program: Program<A>): Promise<A> => {
  const ports = await freePorts(definition.processes.length)
  const peers = Object.fromEntries(definition.processes.map(({ name }, at) => [name, `127.0.0.1:${ports[at]}`]))
  const directory = mkdtempSync(join(tmpdir(), "touchstone-programs-"))
  return await program((name) => sqliteStore(join(directory, `${name}.sqlite`))).pipe(
    Effect.scoped,
    Effect.provide([tcpTransport({ system: definition.name, peers }), collectedLog().layer]),
    Effect.runPromise,
  ).finally(() => rmSync(directory, { recursive: true }))
}
