/**
 * The locks that the lock kit accepts, and the detection of their optional features.
 *
 * @module
 */
import { simulate, SimulationError } from "../simulation/index.ts"
import { invalid } from "../simulation/simulation-error.ts"
import type { Async } from "./outcome.ts"
import type { Sharing, StoreConnector, StoreOptions } from "./store-connector.ts"
import { checkMethods } from "./validation.ts"

/**
 * One client of a lock, in one of three forms:
 *
 * - `release`, with `tryAcquire` or `acquire`. If it has both, both are checked.
 * - `withLock`.
 * - Only `isHeld`: a candidate of a leader election, which campaigns in the background.
 *
 * @category Locks
 */
export interface LockClient<Handle> {
  /** Returns a handle, or `false`, `null` or nothing if the lock is taken. The lease counts from the call. */
  tryAcquire?(): Async<Handle | false | null | undefined>
  /** Waits for the lock. Any result is a handle. The lease counts from the return or, after a fault, from the call. */
  acquire?(): Async<Handle>
  /** Releases the lock. Its lease may have expired already. */
  release?(handle: Handle): unknown
  /**
   * Runs a critical section under the lock, or refuses by ending without running it. The lease counts as for `acquire`.
   * The argument of the section, if any, is the handle.
   */
  withLock?(section: (handle?: Handle) => Promise<void>): unknown
  /** Starts a new lease, counted from the call, and returns whether the client still has the lock. */
  extend?(handle: Handle): Async<boolean>
  /** Whether the client may still rely on the lock. That of a candidate has no handle, and must be synchronous. */
  isHeld?(handle: Handle): Async<boolean>
  /** The shared mode of a reader–writer lock, with the same methods for acquiring as the exclusive mode. */
  readonly shared?: LockClient<any>
}

/**
 * A {@link LockClient} with `release`, and `tryAcquire` or `acquire`.
 *
 * @category Locks
 */
export interface LockUnderTest<Handle> extends LockClient<Handle> {
  /** Releases the lock. Its lease may have expired already. */
  release(handle: Handle): unknown
}

/**
 * A lock for {@link checkLock}.
 *
 * @category Locks
 */
export interface LockSubject<Store extends object, Handle, Client = LockUnderTest<Handle>> {
  /**
   * Returns a store without data, before each execution: a new fake, each call of which is a request and a reply; or a
   * Redis client or `pg` Pool, whose data it has reset; or an array of independent servers.
   */
  readonly store: () => Async<Store>
  /** Creates a client of the store. Each has its own `id`. */
  readonly client: (store: Store, id: string) => Client
  /** The milliseconds for which a holder may rely on the lock. Without it, no client crashes and no message is lost. */
  readonly lease?: number
  /** Whether a holder renews its lease in the background, and so keeps the lock until a fault hits it. */
  readonly renews?: boolean
  /** The fencing token of an exclusive grant. */
  readonly token?: (handle: Handle) => number | bigint
  /** How many clients may hold a semaphore at the same time: at most 10, and by default 1. */
  readonly permits?: number
  /** Whether one client may serve concurrent callers, as a singleton in a server does. By default each has its own. */
  readonly sharedClient?: boolean
  /** How the store is called. */
  readonly remote?: StoreOptions
}

/** A lock in any form. */
export type AnyLockSubject = LockSubject<any, any, LockClient<any>>

/** How a client gets the lock. With `isHeld`, it is elected. */
export type AcquireMethod = "tryAcquire" | "acquire" | "withLock" | "isHeld"

/** The optional features of the lock under test. */
export interface LockFeatures {
  readonly methods: ReadonlyArray<AcquireMethod>
  readonly canExtend: boolean
  readonly hasIsHeld: boolean
  readonly hasSharedMode: boolean
  readonly isLeased: boolean
  readonly renews: boolean
  readonly permits: number
  readonly sharing: Sharing | undefined
}

/** A class with `acquire` often has a `withLock` with other parameters, so the first form that fits is taken. */
const methodsOf = (client: LockClient<unknown>): ReadonlyArray<AcquireMethod> =>
  ([["tryAcquire", "acquire"], ["withLock"], ["isHeld"]] as const)
    .map((form) => form.filter((method) => typeof client[method] === "function"))
    .find((methods) => methods.length > 0) ?? []

/** Whether a client with these methods has the form with `release`. */
export const needsRelease = ([method]: ReadonlyArray<AcquireMethod>): boolean =>
  method === "tryAcquire" || method === "acquire"

const sharedModeOf = ({ shared }: LockClient<unknown>): LockClient<unknown> | undefined =>
  methodsOf(Object(shared)).length > 0 ? shared : undefined

/** @throws {@link SimulationError} if a client has none of the forms. */
export const checkClient = <Handle>(client: LockClient<Handle>): LockClient<Handle> => {
  const methods = methodsOf(checkMethods("client of checkLock", client, []))
  if (methods.length === 0) {
    throw invalid(
      "client of checkLock returns an object with neither tryAcquire nor acquire, withLock or isHeld; wrap your method " +
        "in one",
    )
  }
  const required = needsRelease(methods) ? [...methods, "release"] : methods
  const shared = sharedModeOf(client)
  if (shared !== undefined) checkMethods("shared in the client of checkLock", shared, required)
  return checkMethods("client of checkLock", client, required)
}

/** Creates a client, in a simulation since it may start timers. If that fails, the first workload reports why. */
export const featuresOf = async (subject: AnyLockSubject, connector: StoreConnector): Promise<LockFeatures> => {
  let client: LockClient<unknown> = { acquire() {} }
  await simulate(async (world) => {
    const { store } = await connector.open(world, () => subject.store())
    world.process("a", () => {
      client = checkClient(subject.client(store, "a"))
      world.stop()
    })
  }, { maxExecutions: 1 }).catch((error: unknown) => error instanceof SimulationError || Promise.reject(error))
  const { lease, permits = 1, renews = false } = subject
  return {
    methods: methodsOf(client),
    canExtend: typeof client.extend === "function",
    hasIsHeld: typeof client.isHeld === "function",
    hasSharedMode: sharedModeOf(client) !== undefined,
    isLeased: lease !== undefined,
    renews,
    permits,
    sharing: await connector.sharingOf(subject),
  }
}
