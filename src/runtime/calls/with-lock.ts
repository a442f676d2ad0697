/**
 * A critical section under a lock client.
 *
 * @module
 */
import { Data, Duration, Effect, Fiber, Option, Random, type Semaphore } from "effect"
import { type Awaitable, awaitable, rejectingAwait } from "../../model/awaitable.ts"
import { callbackEffect } from "../../model/callback-effect.ts"
import type { InvalidDefinition } from "../../model/errors.ts"
import { invalid } from "../../model/validation/definition.ts"
import { knownOptions } from "../../model/validation/options.ts"
import { show } from "../../model/values/show.ts"
import { attempt, MAIN, type StartedNode } from "../node/node-parts.ts"
import { beginWithin } from "../node/process-node.ts"
import type { CallError, ServedNode } from "./serve.ts"
import { mutexOf, partsOf } from "./served-parts.ts"

/** The milliseconds after which a refused client tries again. They vary, so that competitors do not stay in step. */
const RETRY_DELAY = [50, 150] as const
/** The milliseconds after which a waiting client gets `acquire` again. Only that of a shared lock then resends. */
const REPEAT_DELAY = 1_000
/** The milliseconds without a grant after which a client warns of a lock that it has orphaned. */
const ORPHAN_TIMEOUT = 5_000

/**
 * The client no longer held the lock, so its critical section was interrupted.
 *
 * @category Errors
 */
export class LeaseEnded extends Data.TaggedError("LeaseEnded")<{ readonly node: string; readonly lock: string }> {
  override get message(): string {
    return `the lease of ${this.node} on the lock ${this.lock} has ended; use extendEvery if the lock has ` +
      "extensions, or deploy a longer lease at every server, and only then a longer term at the clients"
  }
}

type ClientState = { readonly phase: string }
type Client<S = ClientState, I extends string = "acquire" | "release"> = ServedNode<S, unknown, I>

/** Runs an Effect under a lock. A function receives the client's state at the grant, and a signal to stop. */
type Guard<S> = <A, E = never, R = never>(
  section: Effect.Effect<A, E, R> | ((granted: S, signal: AbortSignal) => Effect.Effect<A, E, R> | PromiseLike<A>),
) => Awaitable<A, E | LeaseEnded | CallError, R>

const WITHOUT_SECTION = "withLock(…) alone acquires nothing; give it the critical section, as in withLock(…)(effect)"
const NO_SECTION = "withLock(…) needs an Effect or a function; a promise has already started, outside the lock"

/** Waits until the client is idle or holds the lock, and returns its state. */
const settled = Effect.fnUntraced(function*(client: Client, lock: string) {
  const responded = client.until((state) => (state.phase === "idle" || state.phase === "holding") && state, lock)
  for (;;) {
    const state = yield* Effect.timeoutOption(responded, REPEAT_DELAY)
    if (Option.isSome(state)) return state.value
    yield* client.choose("acquire", {}, lock)
  }
})

const acquire = Effect.fnUntraced(function*(client: Client, lock: string) {
  yield* client.begin(lock)
  for (;;) {
    const before = yield* client.until(({ phase }) => phase !== "releasing" && phase, lock)
    if (!(yield* client.choose("acquire", {}, lock)) && before === "idle") {
      return yield* invalid(`${client.name} may not request the lock ${lock} again; raise its requests or entries`)
    }
    const state = yield* settled(client, lock)
    if (state.phase === "holding") return state
    yield* Effect.sleep(yield* Random.nextBetween(...RETRY_DELAY))
  }
})

/** Fails if a restart has retired the client. Otherwise it never ends, but warns of a lock that may be orphaned. */
const stranded = Effect.fnUntraced(function*(client: Client, { orphanedLocks, process }: StartedNode, lock: string) {
  const remedy = "use another name, or a lock that withstands restarts, such as pessimisticLock"
  if (process.lockAfterCrash === "retired") {
    yield* client.until(({ phase }) => phase === "releasing", lock)
    return yield* invalid(`${client.name} has restarted, and may not request the lock ${lock} again; ${remedy}`)
  }
  if (orphanedLocks === undefined) return yield* Effect.never
  while (orphanedLocks.has(lock)) {
    // The time that another section of this client takes does not count.
    yield* client.until(({ phase }) => phase !== "holding", lock)
    const grant = yield* Effect.timeoutOption(client.until(({ phase }) => phase === "holding", lock), ORPHAN_TIMEOUT)
    if (Option.isSome(grant)) continue
    // This is no error: the server may have restarted too, and be late, or have granted the lock to a slow client.
    yield* Effect.logWarning(
      `${client.name} held the lock ${lock} before its restart, and it may never be released; ${remedy}`,
    )
    break
  }
  return yield* Effect.never
})

/** Releases the lock after a section that has failed or was interrupted. */
const giveBack = (client: Client, lock: string, mutex: Semaphore.Semaphore): Effect.Effect<unknown> => {
  const release = Effect.orElseSucceed(client.choose("release", {}, lock), () => false)
  // A request cannot be withdrawn, so its grant may still come. The next caller adopts it, or else this gives it back.
  const later = mutex.withPermit(Effect.andThen(Effect.ignore(settled(client, lock)), release))
  return Effect.flatMap(release, (isReleased) => isReleased ? Effect.void : Effect.forkDetach(later))
}

/** A mistake in the options would otherwise show only once the lock is held, or as an ended lease. */
const validate = (lock: unknown, options: { readonly extendEvery: Duration.Input } | undefined): void => {
  if (typeof lock === "object") throw invalid(`the lock of withLock is ${show(lock)}; give its name before the options`)
  if (options === undefined) return
  const { extendEvery } = knownOptions("withLock", options, ["extendEvery"])
  if (Option.exists(Duration.fromInput(extendEvery), Duration.isPositive)) return
  throw invalid(`extendEvery is ${show(extendEvery)}; expected a positive duration, such as "600 millis"`)
}

const guardOf =
  (client: Client<any, any>, lock: string, options?: { readonly extendEvery: Duration.Input }): Guard<any> =>
  (section) => {
    const leaseEnded = Effect.suspend(() => new LeaseEnded({ node: client.name, lock }))
    const ended = Effect.andThen(client.until(({ phase }) => phase !== "holding", lock), leaseEnded)
    // A section can finish ahead of an overdue timer, so its result counts only if there is still a lock to release.
    const confirmed = Effect.flatMap(
      client.choose("release", {}, lock),
      (wasHeld) => wasHeld ? Effect.void : leaseEnded,
    )
    const extending = options === undefined
      ? Effect.never
      : Effect.forever(Effect.delay(client.choose("extend", {}, lock), options.extendEvery))
    const entered = (granted: ClientState) => {
      if (Effect.isEffect(section)) return section
      const controller = new AbortController()
      return callbackEffect("the critical section", () => section(granted, controller.signal), () => controller.abort())
    }
    // The extensions outlast the race, which waits for the finalizers of an interrupted section.
    const guarded = (granted: ClientState) =>
      Effect.acquireUseRelease(
        Effect.forkChild(extending),
        (extensions) =>
          Effect.raceFirst(
            Effect.raceFirst(ended, Fiber.join(extensions)),
            entered(granted),
          ),
        Fiber.interrupt,
      )
    return awaitable(Effect.gen(function*() {
      if (!Effect.isEffect(section) && typeof section !== "function") return yield* invalid(NO_SECTION)
      yield* attempt<InvalidDefinition>()(() => validate(lock, options))
      const parts = partsOf(client)
      // The `begin` of a forgetful process enforces the limit itself.
      if (parts?.instances.isForgetful === false && !parts.instances.has(lock)) {
        yield* beginWithin(parts, lock, parts.maxInstances)
      }
      const mutex = mutexOf(client, lock)
      let hasEntered = false
      const turn = mutex.withPermit(
        acquire(client, lock).pipe(
          Effect.flatMap((granted) => {
            hasEntered = true
            return guarded(granted)
          }),
          Effect.tap(confirmed),
          Effect.onError(() => giveBack(client, lock, mutex)),
        ),
      )
      if (parts === undefined) return yield* turn
      // This also ends the wait for the mutex, which an earlier request that is stuck may hold.
      const obstacle = Effect.raceFirst(stranded(client, parts, lock), parts.fullPeers.rejection(lock))
      return yield* Effect.raceFirst(Effect.catchIf(obstacle, () => hasEntered, () => Effect.never), turn)
    }))
  }

/**
 * Acquires a lock, runs an Effect, and releases the lock. If the lease ends first, the Effect is interrupted, and the
 * result is {@link LeaseEnded}. It waits as long as the lock is taken or unreachable; `Effect.timeout` limits that.
 *
 * The section may also be an async function. That cannot be interrupted, so a timeout or the end of the lease aborts the
 * signal in its second argument: `withLock(client)((_, signal) => fetch(url, { signal }))`. The call still waits for
 * the promise, and releases the lock only then.
 *
 * Any process is a client that has a `phase`, and the inputs `acquire` and `release`. The sections of one client run
 * sequentially, so a section must not take its own lock again.
 *
 * Interruption cannot stop a paused process, a finalizer, or a request that is in flight. To keep those from doing harm,
 * use `tokenLock`, and pass its token to your resource: `withLock(client)(({ token }) => write(token))`.
 *
 * `pessimisticLock`, `tokenLock`, and `redlock` with `persistence: "disk"` withstand restarts and partitions, because
 * their leases expire. Their clients do not resend a request, so declare a network without loss, or each lost message
 * costs a term. `semaphore` and `readerWriterLock` withstand restarts, but assume a bounded delay.
 *
 * A client of the first three can starve, since a refused one only tries again. `semaphore` and `readerWriterLock` queue
 * their clients, so none starves.
 *
 * The other locks may stay taken, or have two holders, after such a fault. The result is InvalidDefinition if a client of
 * `replicatedLock` has restarted. A restarted holder of `databaseLock`, `pooledLock` or `maekawa` cannot tell whether
 * its lock will ever be free, so it logs a warning after 5 seconds without a grant, and keeps waiting. Other clients
 * cannot tell that holder from a slow one, and wait without a warning.
 *
 * @param lock - the name of the lock, which is an instance of the protocol. Default: `main`. Names are never freed,
 *   and a node has at most 100,000 by default, so take them from a bounded set: see {@link NodeOptions.instances}.
 * @param options - `extendEvery` keeps the lease of a pessimistic lock by extending it. Use about a third of the term.
 *   The extensions continue until the section has exited, including its finalizers.
 * @category Nodes
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { tokenLock } from "touchstone/lock"
 * import { inMemoryNetwork, inMemoryStore, serve, withLock } from "touchstone/runtime"
 * import { Effect } from "effect"
 *
 * const network = unordered()
 * const lock = tokenLock({ clients: 1, lease: { term: 9, lease: 10 }, requests: "unbounded", network, clock: {} })
 * const tokens = Effect.gen(function*() {
 *   yield* serve(lock, { name: "server", milliseconds: 1_000, store: inMemoryStore() })
 *   const client = yield* serve(lock, { name: "c1", milliseconds: 1_000, store: inMemoryStore() })
 *   const section = withLock(client, "report")(({ token }) => Effect.succeed(token))
 *   return [yield* section, yield* section]
 * })
 * await Effect.runPromise(Effect.provide(Effect.scoped(tokens), inMemoryNetwork())) // => [1, 2]
 * ```
 */
export const withLock: {
  <S extends ClientState>(client: Client<S>, lock?: string): Guard<S>
  <S extends ClientState>(
    client: Client<S, "acquire" | "extend" | "release">,
    lock: string,
    options: { readonly extendEvery: Duration.Input },
  ): Guard<S>
} = (client: Client<any, any>, lock: string = MAIN, options?: { readonly extendEvery: Duration.Input }): Guard<any> =>
  rejectingAwait(guardOf(client, lock, options), WITHOUT_SECTION)
