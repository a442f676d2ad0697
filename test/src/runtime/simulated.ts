/**
 * Runs processes in memory, on a test clock.
 *
 * @module
 */
import { Effect, Exit, Layer, Scope } from "effect"
import { TestClock } from "effect/testing"
import {
  type Application,
  environment,
  inMemoryNetwork,
  inMemoryStore,
  type NodeOptions,
  type RunnableSystem,
  start,
  type Store,
} from "../../../src/runtime/index.ts"

export type StoreContents = Map<string, string>

/** Runs the processes of a system in one program. Each can crash, and restart from its store. */
export const running = (
  runnable: RunnableSystem,
  copies?: () => number,
  storeOf: (name: string, kept: StoreContents) => Layer.Layer<Store> = (_, kept) => inMemoryStore(kept),
) => {
  const network = inMemoryNetwork(copies)
  const kept = new Map(runnable.definition.processes.map(({ name }): [string, StoreContents] => [name, new Map()]))
  const run = (name: string, application: Application = {}, options: Partial<NodeOptions> = {}) =>
    Effect.gen(function*() {
      const scope = yield* Scope.make()
      const ports = Layer.mergeAll(network, storeOf(name, kept.get(name) as StoreContents), environment(application))
      const node = yield* start(runnable, { name, milliseconds: 500, trace: true, ...options }).pipe(
        Effect.provide(ports),
        Scope.provide(scope),
      )
      return { ...node, crash: Scope.close(scope, Exit.void) }
    })
  return { run, kept }
}

/** Runs a program on a test clock. */
export const simulated = <A, E>(program: Effect.Effect<A, E>): Promise<A> =>
  Effect.runPromise(Effect.provide(program, TestClock.layer()))

/** Advances the test clock by 100 ms, `times` times. */
export const pass = (times = 1) => Effect.forEach(Array(times), () => TestClock.adjust("100 millis"), { discard: true })

/** Advances the test clock until a condition holds, for at most one second. */
export const until = (condition: Effect.Effect<boolean>): Effect.Effect<void> =>
  Effect.gen(function*() {
    for (let tries = 0; !(yield* condition); tries++) {
      if (tries === 1_000) throw new Error("it does not happen")
      yield* TestClock.adjust("1 millis")
    }
  })
