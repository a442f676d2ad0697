/**
 * A pool that several actors share. `pg` serves a waiting caller from the code of whoever releases a connection, so
 * each caller's part is moved back to its own actor.
 *
 * @module
 */
import { type Actor, currentActor } from "../base/actor.ts"
import { type Callback, type Pool, withCallback } from "../postgres/driver.ts"
import type { SimulatedClient } from "./postgres-client.ts"

/** The internals of `pg-pool` that assign connections to callers. */
interface Internals {
  readonly _clients: ReadonlyArray<object>
  _pendingQueue: Array<object>
  newClient(request: object): void
  _remove(client: object): void
  _pulseQueue(): void
}

/** Changes a pool of simulated clients in place. */
export const share = (own: Pool, { handleOf }: SimulatedClient): Pool => {
  const pool = own as Pool & Internals
  const [connect, newClient] = [pool.connect.bind(pool), pool.newClient.bind(pool)]
  /** The actor of each waiting request, and the one that has used each client last. */
  const owners = new WeakMap<object, Actor>()
  const actors = new Set<Actor>()

  const crashed = (actor: Actor): void => {
    pool["_pendingQueue"] = pool["_pendingQueue"].filter((request) => owners.get(request) !== actor)
    for (const client of pool["_clients"].filter((other) => owners.get(other) === actor)) {
      handleOf(client).abandon(actor)
      pool["_remove"](client)
    }
    for (let left = pool["_pendingQueue"].length; left > 0; left--) pool["_pulseQueue"]()
  }

  const checkOut = (actor: Actor, callback: Callback): void => {
    if (!actors.has(actor)) actor.onCrash(() => actor.enter(() => crashed(actor)))
    actors.add(actor)
    void connect((error, client, release) =>
      actor.dispatch(() => {
        if (!error) {
          owners.set(client, actor)
          handleOf(client).handTo(actor)
        }
        callback(error, client, release)
      })
    )
    const request = pool["_pendingQueue"].at(-1)
    if (request !== undefined && !owners.has(request)) owners.set(request, actor)
  }

  return Object.assign(pool, {
    newClient: (request: object): void => {
      const actor = owners.get(request) ?? currentActor()!
      actor.enter(() => newClient(request))
      owners.set(pool["_clients"].at(-1)!, actor)
    },
    connect: (callback?: Callback) => withCallback(callback, (done) => checkOut(currentActor()!, done)),
  })
}
