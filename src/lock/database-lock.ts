/**
 * # Database locks
 *
 * The ways in which applications use a relational database as a lock, and what happens to each when the connection
 * drops. A client acquires the lock, reads a number, writes the number plus one, and releases the lock. Follows Gray
 * and Reuter, *Transaction Processing: Concepts and Techniques* (1993), chapter 7, for transaction-scoped locks, and
 * the chapter *Explicit Locking* of the PostgreSQL documentation for the statements.
 *
 * | lock | acquired by | released by |
 * |---|---|---|
 * | `row` | `SELECT … FOR UPDATE` in a transaction | the end of the transaction, and thus of the session |
 * | `uniqueRow` | `INSERT` of a row with a unique key, committed | `DELETE` of the row |
 * | `none` | `SELECT`, which locks nothing | |
 *
 * An advisory lock behaves like `row` if each client has its own connection: `pg_advisory_xact_lock` ends with the
 * transaction, and `pg_advisory_lock` with an unlock or the session. {@link pooledLock} shows where the two differ.
 *
 * **Guarantees**, with any lock but `none`, that no update is lost, however many connections drop. A client writes over
 * the connection on which it locked, and statements on a dead connection have no effect. A `row` lock is released when
 * its client disappears.
 *
 * **Does not guarantee**, with `row`, that a client holds the lock whenever it believes so: the database may notice a
 * dropped connection first. The lock therefore does not protect work *outside* the database. A `uniqueRow` does, but it
 * stays forever if its client disappears, so an operator must decide whether that client is gone. With any lock, a
 * client may not know whether it committed, since the response can be lost.
 *
 * **Assumes** that the database recovers from every crash with its committed data, and that each client has one
 * connection to it at a time.
 *
 * **Costs** 4 messages in 4 rounds: a request and a response to lock and read, and the same to write and release. A
 * transaction forces one write, and a `uniqueRow` two.
 *
 * | when a connection closes | action |
 * |---|---|
 * | the database notices | rolls back, releases the session's locks, and grants the lock to the next client in the queue |
 * | the client notices | does not retry; if it was committing, the outcome is unknown |
 *
 * | PostgreSQL | result | shown by |
 * |---|---|---|
 * | a row lock ends with its transaction | confirmed; the next client in the queue gets it, so none starves | `row-3`, `row-dies-3`; otherwise `sabotage-silent-grant` |
 * | | a client may still believe that it holds the lock afterwards | `connection-dies` |
 * | an inserted row outlives its client | confirmed; other clients wait forever | `unique-row-owner-stops` |
 * | a plain `SELECT` locks nothing | confirmed; an update is lost | `read-unlocked` |
 *
 * For connection pools, see {@link pooledLock}. **Differences from the sources.** The number of acquisitions per client
 * is bounded, to keep the state space finite.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Network } from "../system/environment/network.ts"
import type { Faults } from "../system/faults/fault.ts"
import { withLockAfterCrash } from "../system/process/lock-after-crash.ts"
import { andThen, ignore } from "../system/process/process.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { system } from "../system/system.ts"
import { LockPhase } from "./phase.ts"

/**
 * The way in which the database stores a lock.
 *
 * @category Database locks
 */
export const DatabaseLock = Schema.Literals(["row", "uniqueRow", "none"])
/**
 * The type of {@link DatabaseLock}.
 *
 * @category Database locks
 */
export type DatabaseLock = typeof DatabaseLock.Type

/**
 * The messages between a client and a database.
 *
 * @category Database locks
 */
export const DatabaseLockMessage = Schema.TaggedUnion({
  /** Waits for the lock, and reads the number. */
  LockAndRead: {},
  /** The lock is granted, with the current number. */
  Locked: { value: Schema.Int },
  /** Writes the number, commits, and releases the lock. */
  WriteAndRelease: { value: Schema.Int },
  /** The write is committed. */
  Committed: {},
})

/**
 * A database with one lock, and one number that starts at 0.
 *
 * @param lock - the way in which it stores the lock.
 *
 * @category Database locks
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { lockingDatabase } from "touchstone/lock"
 *
 * const database = lockingDatabase("row")
 * const held = { value: 7, owner: "c1", queue: ["c2"] }
 * const closed = react("database", database, held, { _tag: "Closed", from: "c1" }, { now: 0, from: "c1" })
 * // The transaction is rolled back, and the next one has the lock.
 * closed._tag === "Next" && closed.state // => { value: 7, owner: "c2", queue: [] }
 * ```
 */
export const lockingDatabase = (lock: DatabaseLock) => {
  const owner = {
    /** The client that holds the lock. An inserted row is durable, whereas a session's lock is lost in a crash. */
    owner: Schema.NullOr(Schema.String),
  }
  const isRow = lock === "uniqueRow"
  const database = machine({
    durable: {
      /** The number that the lock protects. */
      value: Schema.Int,
      ...isRow ? owner : {} as typeof owner,
    },
    volatile: {
      ...isRow ? {} as typeof owner : owner,
      /** The clients that are waiting for the lock, in FIFO order. */
      queue: Schema.Array(Schema.String),
    },
    messages: DatabaseLockMessage,
  })
  const { next, process, send } = database
  type State = MachineState<typeof database>

  const locked = (to: string, { value }: State) => send(to, { _tag: "Locked", value })
  /** Releases the lock, and grants it to the head of the queue. */
  const release = (state: State) => {
    const [owner = null, ...queue] = state.queue
    return next({ ...state, owner, queue }, owner === null ? [] : locked(owner, state))
  }
  return process({
    initial: { value: 0, owner: null, queue: [] },
    receive: {
      /**
       * If the lock is free, make the sender the `owner`, and respond `Locked` with `value`. Otherwise append it to
       * `queue`. If `lock` is `none`, always respond.
       */
      LockAndRead: (state, _, { from }) => {
        if (lock === "none") return next(state, locked(from, state))
        return state.owner === null
          ? next({ ...state, owner: from }, locked(from, state))
          : next({ ...state, queue: [...state.queue, from] })
      },
      /** Store the value, respond `Committed`, and pass the lock to the head of `queue`, if any. */
      WriteAndRelease: (state, { value }, { from }) =>
        andThen(next({ ...state, value }, send(from, { _tag: "Committed" })), release),
    },
    /** Remove the client from `queue`. If it is the `owner`, pass the lock on, unless the lock is a `uniqueRow`. */
    closed: (state, { from }) => {
      const waiting = { ...state, queue: state.queue.filter((client) => client !== from) }
      return isRow || state.owner !== from ? next(waiting) : release(waiting)
    },
    observed: ["value"],
  })
}

/**
 * A client of a database lock. After the input `acquire` succeeds, the application may work outside the database. The
 * input `release` writes the update and releases the lock.
 *
 * @param entries - the number of times that it acquires the lock.
 *
 * @category Database locks
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { databaseLockClient } from "touchstone/lock"
 *
 * const client = databaseLockClient("database", 1)
 * const waiting = { ...client.start.state, phase: "waiting" } as const
 * const locked = { _tag: "Message", message: { _tag: "Locked", value: 7 } } as const
 * const reaction = react("c1", client, waiting, locked, { now: 0, from: "database" })
 * reaction._tag === "Next" && reaction.state.phase // => "holding"
 * ```
 */
export const databaseLockClient = (database: string, entries: number) => {
  wholeNumber("entries", entries)
  const { due, input, next, process, send } = machine({
    volatile: {
      /** Its own view of the lock. */
      phase: LockPhase,
      /** The number that it read, while it holds the lock. */
      read: Schema.NullOr(Schema.Int),
      /** The remaining acquisitions. */
      entries: Schema.Int,
      /** The number of writes that it knows to be committed. */
      committed: Schema.Int,
      /** The number of writes with an unknown outcome. */
      uncertain: Schema.Int,
    },
    messages: DatabaseLockMessage,
  })
  const rules = process({
    initial: { phase: "idle", read: null, entries, committed: 0, uncertain: 0 },
    inputs: {
      /** If idle with `entries` left, send `LockAndRead` and wait. */
      acquire: input((state) =>
        state.phase === "idle" && state.entries > 0
          ? next({ ...state, phase: "waiting", entries: state.entries - 1 }, send(database, { _tag: "LockAndRead" }))
          : ignore
      ),
      /** If it holds the lock, send `WriteAndRelease` with `read + 1`. */
      release: due(input((state) =>
        state.read === null ? ignore : next(
          { ...state, phase: "releasing", read: null },
          send(database, { _tag: "WriteAndRelease", value: state.read + 1 }),
        )
      )),
    },
    receive: {
      /** Hold the lock, and store the value in `read`. */
      Locked: (state, { value }) => next({ ...state, phase: "holding", read: value }),
      /** Count the write, and become idle. */
      Committed: (state) => next({ ...state, phase: "idle", committed: state.committed + 1 }),
    },
    /** If the connection was to the database, become idle. Count a write that was in flight as `uncertain`. */
    closed: (state, { from }) => {
      // Clients also have connections to each other, which are unused.
      if (from !== database || state.phase === "idle") return ignore
      const uncertain = state.uncertain + (state.phase === "releasing" ? 1 : 0)
      return next({ ...state, phase: "idle", read: null, uncertain })
    },
    observed: ["phase", "committed", "uncertain"],
  })
  return withLockAfterCrash(rules, "orphaned")
}

/**
 * A system in which clients `c1`, `c2`, … use a lock in a `database`.
 *
 * @throws {@link touchstone!InvalidDefinition | InvalidDefinition} when `clients` or `entries` is not a positive
 *   integer.
 *
 * @category Database locks
 * @example
 * ```ts
 * import { connections } from "touchstone"
 * import { databaseLock } from "touchstone/lock"
 *
 * const network = connections({ disconnects: 1 })
 * const { definition } = databaseLock({ lock: "row", clients: 2, entries: 1, network })
 * definition.processes.map(({ name }) => name) // => ["database", "c1", "c2"]
 * ```
 */
export const databaseLock = <N extends Network>(definition: {
  /** How the database stores the lock. */
  readonly lock: DatabaseLock
  /** The number of clients. */
  readonly clients: number
  /** The number of times that each client requests the lock. */
  readonly entries: number
  /** A network of `connections`. */
  readonly network: N
  /** The faults that may happen. Defaults to none. */
  readonly faults?: Faults
}) => {
  const { clients, entries, faults = {}, lock, network } = knownOptions("databaseLock", definition, [
    "lock",
    "clients",
    "entries",
    "network",
    "faults",
  ])
  wholeNumber("clients", clients, 1)
  wholeNumber("entries", entries, 1)
  return system({
    options: definition,
    name: "database lock",
    processes: [
      named("database", lockingDatabase(lock)),
      ...names("c", clients).map((name) => named(name, databaseLockClient("database", entries))),
    ],
    network,
    faults,
    symmetric: [names("c", clients)],
  })
}
