/**
 * `world.postgres`: intercepts the connections of a `pg` Pool, so that the pool and any query builder above it run
 * unmodified.
 *
 * @module
 */
import { type Actor, currentActor } from "../actor.ts"
import { Interception } from "../control/interception.ts"
import { VirtualTimer } from "../control/timers.ts"
import type { Connection, Network } from "../remote/connection.ts"
import { invalid } from "../simulation-error.ts"
import { origins, simulatedClient } from "./client.ts"
import { isPool, type Pool, poolLike, type PostgresPool } from "./driver.ts"
import { Server } from "./session.ts"

/**
 * How the statements of a pool appear in a simulation.
 *
 * @category Scenarios
 */
export interface PostgresOptions {
  /** The name of the server in reports. The default is `"postgres"`. */
  readonly name?: string
  /**
   * Allows parameters and rows to differ between executions, as the values of a sequence that is not reset do.
   * Timestamps and UUIDs always may. Control flow must not depend on the difference.
   */
  readonly volatile?: boolean
}

const COUNTS = ["totalCount", "idleCount", "waitingCount", "expiredCount"]

/** The execution that controls each pool. */
const owners = new WeakMap<Pool, Network>()

/** Makes the statements of a pool calls of a remote, until the execution ends. */
export const interceptPool = (
  network: Network,
  remoteNamed: (name: string) => Actor,
  pool: PostgresPool,
  { name = "postgres", volatile = false }: PostgresOptions,
): void => {
  if (!isPool(pool)) {
    throw invalid(
      "world.postgres needs a Pool of the package pg: the one that you give to Drizzle, to Kysely, or to Knex as " +
        "connectionPool. Put any other client behind world.remote",
    )
  }
  if (owners.get(pool) === network) return
  if (owners.has(pool)) throw invalid("two simulations use the same pool concurrently; run them sequentially")
  owners.set(pool, network)
  // If the setup has used the pool already, its idle timers are virtual, and would close real sockets in a step.
  for (const { timeoutId } of pool._idle ?? []) if (timeoutId instanceof VirtualTimer) clearTimeout(timeoutId)

  const server = new Server(pool)
  const remote = remoteNamed(name)
  remote.isReal = true
  const options = { ordered: false, volatile, blocked: () => server.isBlocked() }
  const connection: Connection = { network, remote, options, lanesOf: () => undefined }
  const Client = simulatedClient(pool, connection, server)

  // Each process stands for a program, with connections of its own that end when it crashes.
  const pools = new Map<Actor, Pool>()
  const poolOf = (actor: Actor): Pool => {
    if (!pools.has(actor)) {
      // Unreferenced idle timers add steps only to an execution that lasts until they are due.
      const own = poolLike(pool, { Client, allowExitOnIdle: true })
      // The setup takes real time, so its connections would expire at no repeatable point.
      for (const key of ["idleTimeoutMillis", "maxLifetimeSeconds"]) {
        Object.defineProperty(own.options, key, {
          get: () => network.isScheduling ? Reflect.get(pool.options, key) : 0,
        })
      }
      own.emit = pool.emit.bind(pool)
      pools.set(actor, own)
    }
    return pools.get(actor)!
  }
  const interception = new Interception()
  for (const count of COUNTS) {
    interception.redefine(pool, count, {
      get: (): number => {
        const reader = currentActor()
        if (reader === undefined) return Reflect.get(Object.getPrototypeOf(pool), count, pool)
        return pools.entries()
          .filter(([actor]) => reader.kind === "scenario" ? actor.status !== "crashed" : actor === reader)
          .reduce((sum, [, own]) => sum + Reflect.get(own, count), 0)
      },
    })
  }
  interception.substitute(pool, "connect", (actor, [callback]) => {
    if (callback === undefined) return poolOf(actor).connect()
    const stack = network.stack()
    return poolOf(actor).connect((error, client, release) => {
      if (!error) origins.set(client, stack)
      callback(error, client, release)
    })
  })
  interception.substitute(
    pool,
    "end",
    (actor, [callback], original) => actor.kind === "scenario" ? original(callback) : poolOf(actor).end(callback),
  )
  network.teardown(() => {
    network.didIo(remote, "closes its sessions")
    return server.close().finally(() => {
      interception.restore()
      owners.delete(pool)
    })
  })
}
