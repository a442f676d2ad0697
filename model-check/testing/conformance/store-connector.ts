/**
 * Creates the store of each execution, and puts it behind the simulated network.
 *
 * @module
 */
import { Effect } from "effect"
import type { EventEmitter } from "node:events"
import { type RedisOptions, type RemoteOptions, simulate, type World } from "../simulation/index.ts"
import { isPool, type Pool } from "../simulation/postgres/driver.ts"
import { isRedisClient } from "../simulation/redis/client.ts"
import { connectEffects } from "./effect-store.ts"
import type { Async } from "./outcome.ts"
import { PoolLeaks } from "./pool-leaks.ts"
import { checkMethods } from "./validation.ts"

const isKnownClient = (value: unknown): boolean => isPool(value) || isRedisClient(value)

/** Whether a store has the form `{ redis, pool }`. An object with methods is one server, whatever it contains. */
const isRecordOfClients = (store: object): boolean => {
  const members = Object.getPrototypeOf(store) === Object.prototype ? Object.values(store) : []
  return members.some(isKnownClient) && members.every((member) => typeof member !== "function")
}

/** A promise of any library or realm. A fake may have a method `then`, or be a proxy that has any method. */
const isPromise = (value: unknown): boolean => "then" in Object(value) && "catch" in Object(value)

const ignore = (): void => {}

/** Listeners belong to the configuration of a pool, which the test creates, and not to the code under test. */
const ignoreConnectionErrors = (world: World, pool: Pool): void => {
  const listen = (client: EventEmitter): unknown => client.on("error", ignore)
  pool.on("error", ignore).on("connect", listen)
  world.teardown(() => pool.off("error", ignore).off("connect", listen))
}

/**
 * How the store is called: the options of `world.remote` for a fake. A client of a real server takes `volatile`, and
 * one of ioredis also `resend`.
 *
 * @category Options and results
 */
export type StoreOptions = RemoteOptions & Pick<RedisOptions, "resend">

/** What the factory of a store may return. `ThisType` keeps `this` in an object literal from having the whole union. */
export type CreatedStore<Store> = Async<Store> & ThisType<Store>

/** The callers of one process share a pool, through a client each, or share one client. */
export type Sharing = "pool" | "client"

/** Connects the stores of one check, and remembers what kind they are. */
export class StoreConnector {
  /** Whether a store was a client of Redis or PostgreSQL, whose server runs on virtual time. */
  hasKnownClient = false
  /** Whether two executions had the same object as their store. */
  isReused = false
  /** Whether clients get Effects from the store instead of promises. That must be decided before the first call. */
  usesEffects = false
  /** Whether the store has returned an Effect, under `usesEffects`. */
  hasReturnedEffect = false
  /** The pool that a store was, if any. */
  pool: Pool | undefined
  readonly leaks = new PoolLeaks()
  readonly #options: StoreOptions | undefined
  readonly #isLegacy: boolean
  readonly #seen = new WeakMap<object, World>()

  /** @param isLegacy - whether a token of 0.7.0 is replayed, which put any store behind `world.remote`. */
  constructor(options?: StoreOptions, isLegacy = false) {
    this.#isLegacy = isLegacy
    this.#options = options
  }

  /** Calls a factory in the setup, and returns the store as clients see it. Each element of an array is a server. */
  async open<Store extends object>(world: World, create: () => Async<Store>): Promise<{ readonly store: Store }> {
    let created: unknown = create()
    if (isPromise(created)) created = await created
    if (Effect.isEffect(created)) created = await Effect.runPromise(created as Effect.Effect<unknown, unknown>)
    const store = checkMethods("store", created as object, [])
    // The wrapper keeps a store with a method `then` from being awaited.
    return { store: this.#connectAll(world, store) as Store }
  }

  /**
   * What callers may share without blaming correct code. A pool exists to be shared, whereas any other store may stand
   * for one connection, whose state each program has to itself.
   */
  async sharingOf(subject: { store(): Async<object>; readonly sharedClient?: boolean }): Promise<Sharing | undefined> {
    if (subject.sharedClient) return "client"
    await simulate(async (world) => {
      await this.open(world, () => subject.store())
      world.process("a", world.stop)
    }, { maxExecutions: 1 })
    return Object(this.pool?.options).max > 1 ? "pool" : undefined
  }

  #connectAll(world: World, store: object): object {
    if (Array.isArray(store)) return store.map((server, index) => this.#connect(world, `store${index}`, server))
    if (this.#isLegacy || !isRecordOfClients(store)) return this.#connect(world, "store", store)
    return Object.fromEntries(Object.entries(store).map(([name, server]) => [name, this.#connect(world, name, server)]))
  }

  #connect(world: World, name: string, server: object): object {
    if (Object(server) !== server) return server
    this.isReused ||= (this.#seen.get(server) ?? world) !== world
    this.#seen.set(server, world)
    if (this.#isLegacy || !isKnownClient(server)) {
      return this.usesEffects
        ? connectEffects(world, name, server, this.#options, () => this.hasReturnedEffect = true)
        : world.remote(name, server, this.#options)
    }
    this.hasKnownClient = true
    const { resend = false, volatile = false } = this.#options ?? {}
    if (!isPool(server)) return world.redis(server, { name, resend, volatile })
    ignoreConnectionErrors(world, this.pool = server)
    this.leaks.watch(world, server)
    return world.postgres(server as never, { name, volatile })
  }
}
