/**
 * # Advisory locks behind a connection pool
 *
 * An advisory lock belongs to a database session. An application behind a connection pool does not choose its session:
 * each statement or transaction gets any free one. It can therefore lock in one session and unlock in another. Follows
 * the PostgreSQL documentation, *Explicit Locking* (advisory locks) and *Advisory Lock Functions*, and that of
 * PgBouncer, whose `pool_mode` values are used here.
 *
 * | pooling | a client keeps its session |
 * |---|---|
 * | `statement` | for one statement |
 * | `transaction` | until the transaction ends |
 * | `session` | until it disconnects: the session is pinned |
 *
 * | lock | acquired by | released by | if the owning session acquires it again |
 * |---|---|---|---|
 * | `session` | `pg_advisory_lock` | the same number of `pg_advisory_unlock` calls in that session | the lock is stacked |
 * | `transaction` | `pg_advisory_xact_lock` | the end of the transaction | the call succeeds |
 *
 * **Guarantees.** At most one client holds the lock, and it becomes free when that client releases it, provided that
 * the client keeps its session for the lifetime of the lock. That is the case for a `session` lock with `session`
 * pooling, and for a `transaction` lock with `session` or `transaction` pooling. Waiting clients are served in FIFO
 * order.
 *
 * **Does not guarantee** anything for other combinations. Unlocking a `session` lock in another session has no effect:
 * the call returns false and logs a warning. A client that is assigned the owning session acquires the lock
 * immediately, although another client holds it. A `transaction` lock that is acquired outside a transaction ends with
 * the statement.
 *
 * **Assumes** that no process fails, and that every message is delivered exactly once. See {@link databaseLock} for
 * dropped connections.
 *
 * **Costs** 2 messages to lock and 2 to release. A session is unavailable to others while its client waits for the lock
 * or keeps it, so waiting clients can exhaust the pool.
 *
 * | PgBouncer | result | shown by |
 * |---|---|---|
 * | reuses the *most recently* freed session, unless `server_round_robin` is set | `reuse: "last"`; the default, `"first"`, shows the bugs in fewer steps | |
 * | a single client therefore always gets the session in which it locked, so a test with one client passes | confirmed | `lone-tester` |
 * | with two clients the lock fails | confirmed | `two-testers` |
 * | with `pool_mode` `session`, a client keeps its session | confirmed: every waiting client eventually gets the lock | `pinned-3`; otherwise `others-wait-forever` |
 *
 * **Differences from the sources.** The number of acquisitions per client is bounded. The pool and the database are one
 * process.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Network } from "../system/environment/network.ts"
import { withLockAfterCrash } from "../system/process/lock-after-crash.ts"
import { andThen, defer, ignore } from "../system/process/process.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { system } from "../system/system.ts"
import { LockPhase } from "./phase.ts"

/**
 * The pooling mode: how long a client keeps its assigned session.
 *
 * @category Database locks
 */
export const Pooling = Schema.Literals(["statement", "transaction", "session"])
/**
 * The type of {@link Pooling}.
 *
 * @category Database locks
 */
export type Pooling = typeof Pooling.Type

/**
 * The scope of an advisory lock.
 *
 * @category Database locks
 */
export const AdvisoryLock = Schema.Literals(["session", "transaction"])
/**
 * The type of {@link AdvisoryLock}.
 *
 * @category Database locks
 */
export type AdvisoryLock = typeof AdvisoryLock.Type

/**
 * The messages between a client and a database behind a pool.
 *
 * @category Database locks
 */
export const PooledLockMessage = Schema.TaggedUnion({
  /** `pg_advisory_lock`, or the start of a transaction with `pg_advisory_xact_lock`. */
  Lock: {},
  /** The lock is granted. */
  Locked: {},
  /** `pg_advisory_unlock`; or the end of the transaction. */
  Unlock: {},
  /** Whether the session held the lock. */
  Unlocked: { wasLocked: Schema.Boolean },
})

/**
 * The free session that a pool assigns next: the one freed first, or the one freed last.
 *
 * @category Database locks
 */
export type PoolReuse = "first" | "last"

/** The assignment of a session to a client. */
const Assignment = Schema.Struct({ client: Schema.String, session: Schema.String })
type Assignment = typeof Assignment.Type

/**
 * A database behind a pool.
 *
 * @param pooling - how long a client keeps its session.
 * @param lock - the scope of the lock.
 * @param sessions - the number of sessions, named `s1`, `s2`, ….
 * @param reuse - the free session to assign next. Default: the one freed first.
 *
 * @category Database locks
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { pooledDatabase } from "touchstone/lock"
 *
 * const database = pooledDatabase("statement", "session", 2)
 * const locked = { ...database.start.state, free: ["s2", "s1"], owner: "s1", holds: 1 }
 * const unlock = { _tag: "Message", message: { _tag: "Unlock" } } as const
 * const reaction = react("database", database, locked, unlock, { now: 0, from: "c1" })
 * // The unlock runs in another session, which holds no lock.
 * reaction._tag === "Next" && reaction.state.owner // => "s1"
 * ```
 */
export const pooledDatabase = (
  pooling: Pooling,
  lock: AdvisoryLock,
  sessions: number,
  reuse: PoolReuse = "first",
) => {
  const database = machine({
    volatile: {
      /** The free sessions, in the order in which they are assigned. */
      free: Schema.Array(Schema.String),
      /** The sessions that clients keep between statements. Only the lock's owner keeps one. */
      kept: Schema.Array(Assignment),
      /** The session that holds the lock. */
      owner: Schema.NullOr(Schema.String),
      /** The number of times that it has acquired the lock. */
      holds: Schema.Int,
      /** The waiting sessions, in FIFO order. */
      queue: Schema.Array(Assignment),
    },
    messages: PooledLockMessage,
  })
  const { next, process, send } = database
  type State = MachineState<typeof database>

  const isPinned = pooling === "session" || (pooling === "transaction" && lock === "transaction")
  /** The session for a client's next statement: its pinned one, or else the next free one, if any. */
  const assignSession = ({ free, kept }: State, client: string): Assignment | undefined => {
    const [session = undefined] = [
      ...kept.filter((one) => one.client === client).map(({ session }) => session),
      ...free,
    ]
    return session === undefined ? undefined : { client, session }
  }
  const using = (state: State, { session }: Assignment): State => ({
    ...state,
    free: state.free.filter((one) => one !== session),
    kept: state.kept.filter((one) => one.session !== session),
  })
  const freeing = (state: State, { session }: Assignment): State => ({
    ...state,
    free: reuse === "first" ? [...state.free, session] : [session, ...state.free],
  })
  /** Grants the lock to a session, and completes its statement. */
  const locked = (state: State, one: Assignment) => {
    const after = isPinned ? { ...state, kept: [one] } : freeing(state, one)
    // A statement outside a transaction autocommits, which releases a transaction-scoped lock.
    const ends = lock === "transaction" && !isPinned
    return next(
      ends ? after : { ...after, owner: one.session, holds: state.holds + 1 },
      send(one.client, { _tag: "Locked" }),
    )
  }
  return process({
    initial: { free: names("s", sessions), kept: [], owner: null, holds: 0, queue: [] },
    receive: {
      /**
       * Take the client's pinned session, or wait for a free one. If another session is the `owner`, join `queue`.
       * Otherwise acquire the lock, reentrantly, and respond `Locked`. Unless the pooling mode pins the session, return
       * it to the pool, which ends a transaction-scoped lock.
       */
      Lock: (state, _, { from }) => {
        const one = assignSession(state, from)
        if (one === undefined) return defer
        const used = using(state, one)
        if (state.owner !== null && state.owner !== one.session) return next({ ...used, queue: [...state.queue, one] })
        return locked(used, one)
      },
      /**
       * Take a session as for `Lock`, return it to the pool, and respond `Unlocked`. Only if that session is the
       * `owner`, decrement `holds`, and at 0 pass the lock to the head of `queue`.
       */
      Unlock: (state, _, { from }) => {
        const one = assignSession(state, from)
        if (one === undefined) return defer
        const used = freeing(using(state, one), one)
        const wasLocked = state.owner === one.session
        const answer = send(from, { _tag: "Unlocked", wasLocked })
        if (!wasLocked) return next(used, answer)
        if (state.holds > 1) return next({ ...used, holds: state.holds - 1 }, answer)
        const [first, ...queue] = state.queue
        const free = { ...used, owner: null, holds: 0, queue }
        return andThen(next(free, answer), (after) => first === undefined ? next(after) : locked(after, first))
      },
    },
    observed: ["owner"],
  })
}

/**
 * A client of a database behind a pool. Its inputs are `acquire` and `release`.
 *
 * @param entries - the number of times that it acquires the lock.
 *
 * @category Database locks
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { pooledClient } from "touchstone/lock"
 *
 * const client = pooledClient("database", 1)
 * const releasing = { ...client.start.state, phase: "releasing" } as const
 * const unlocked = { _tag: "Message", message: { _tag: "Unlocked", wasLocked: false } } as const
 * const reaction = react("c1", client, releasing, unlocked, { now: 0, from: "database" })
 * // It takes no notice of the warning.
 * reaction._tag === "Next" && reaction.state.phase // => "idle"
 * ```
 */
export const pooledClient = (database: string, entries: number) => {
  wholeNumber("entries", entries)
  const { due, input, next, process, send } = machine({
    volatile: {
      /** Its own view of the lock. */
      phase: LockPhase,
      /** The remaining acquisitions. */
      entries: Schema.Int,
    },
    messages: PooledLockMessage,
  })
  const rules = process({
    initial: { phase: "idle", entries },
    inputs: {
      /** If idle with `entries` left, send `Lock` and wait. */
      acquire: input((state) =>
        state.phase === "idle" && state.entries > 0
          ? next({ phase: "waiting", entries: state.entries - 1 }, send(database, { _tag: "Lock" }))
          : ignore
      ),
      /** If holding, send `Unlock`. */
      release: due(input((state) =>
        state.phase === "holding"
          ? next({ ...state, phase: "releasing" }, send(database, { _tag: "Unlock" }))
          : ignore
      )),
    },
    receive: {
      /** Hold the lock. */
      Locked: (state) => next({ ...state, phase: "holding" }),
      /** Become idle, whether or not the session held the lock. */
      Unlocked: (state) => next({ ...state, phase: "idle" }),
    },
    observed: ["phase"],
  })
  return withLockAfterCrash(rules, "orphaned")
}

/**
 * A system in which clients `c1`, `c2`, … use an advisory lock of a `database` behind a pool.
 *
 * @throws {@link touchstone!InvalidDefinition | InvalidDefinition} when `clients`, `sessions` or `entries` is not a
 *   positive integer.
 *
 * @category Database locks
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { pooledLock } from "touchstone/lock"
 *
 * const { definition } = pooledLock({
 *   pooling: "transaction",
 *   lock: "transaction",
 *   clients: 2,
 *   sessions: 2,
 *   entries: 1,
 *   network: unordered(),
 * })
 * definition.processes.map(({ name }) => name) // => ["database", "c1", "c2"]
 * ```
 */
export const pooledLock = <N extends Network>(definition: {
  /** How long a client keeps its session. */
  readonly pooling: Pooling
  /** The scope of the lock. */
  readonly lock: AdvisoryLock
  /** The number of clients. */
  readonly clients: number
  /** The number of sessions in the pool. */
  readonly sessions: number
  /** The number of times that each client requests the lock. */
  readonly entries: number
  /** The free session that the pool assigns next. Defaults to the one that was freed first. */
  readonly reuse?: PoolReuse
  /** The network between the processes. */
  readonly network: N
}) => {
  const { clients, entries, lock, network, pooling, reuse, sessions } = knownOptions("pooledLock", definition, [
    "pooling",
    "lock",
    "clients",
    "sessions",
    "entries",
    "reuse",
    "network",
  ])
  for (const [name, count] of Object.entries({ clients, sessions, entries })) wholeNumber(name, count, 1)
  return system({
    options: definition,
    name: "lock through a pool",
    processes: [
      named("database", pooledDatabase(pooling, lock, sessions, reuse)),
      ...names("c", clients).map((name) => named(name, pooledClient("database", entries))),
    ],
    network,
    symmetric: [names("c", clients)],
  })
}
