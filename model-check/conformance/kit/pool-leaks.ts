/**
 * Finds connections that a client never returns to its pool. The workloads are too short to exhaust a pool.
 *
 * @module
 */
import { type Actor, currentActor } from "../../simulation/base/actor.ts"
import type { World } from "../../simulation/index.ts"
import type { Pool } from "../../simulation/postgres/driver.ts"

const LEAK = "A connection was still checked out after all calls had ended, so the pool will run out. Call " +
  "client.release() on every path, also after a refusal or an error."

/** Watches the pools of all executions of one check. */
export class PoolLeaks {
  /** The process that has each connection, in the current execution. */
  readonly #users = new Map<object, Actor>()
  /** The connections that a client keeps on purpose: one if it does so in the first, simplest execution. */
  #dedicated: number | undefined

  /** Is called in the setup of each execution. */
  watch(world: World, pool: Pool): void {
    const acquired = (client: object): unknown => this.#users.set(client, currentActor()!)
    const released = (_: unknown, client: object): unknown => this.#users.delete(client)
    pool.on("acquire", acquired).on("release", released)
    world.teardown(() => {
      pool.off("acquire", acquired).off("release", released)
      this.#users.clear()
    })
  }

  /** Warns of a leak. Each process must have one client, whose calls have ended. */
  check(): void {
    const live = [...this.#users.values()].filter((user) => user?.kind === "process" && user.status !== "crashed")
    const peak = Math.max(0, ...Map.groupBy(live, (user) => user).values().map(({ length }) => length))
    this.#dedicated ??= Math.min(1, peak)
    if (peak > this.#dedicated) currentActor()!.environment.warn({ kind: "leakedConnection", message: LEAK })
  }
}
