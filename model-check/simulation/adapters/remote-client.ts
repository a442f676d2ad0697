/**
 * A real client of PostgreSQL or Redis behind `world.remote`. Its requests bypass the simulation's own connections, so
 * its database is checked only when the scenario names it.
 *
 * @module
 */
import { checkUnguarded, ifReachable } from "../control/disposable.ts"
import { ignore, isPool, type PoolClient } from "../postgres/driver.ts"
import { requireMark } from "../postgres/mark.ts"
import { requireMarkOfPool } from "../postgres/server.ts"
import type { Controller } from "../remote/controller.ts"
import { noteMarked } from "../remote/older-data.ts"
import { watchRemoteRedis } from "./redis-client.ts"

/** The parts of a `Client` of `pg` that are needed. */
interface Client extends PoolClient {
  readonly connectionParameters: object
  readonly _connecting?: boolean
  connect(): Promise<unknown>
  end(): Promise<unknown>
}

const isClient = (value: object): value is Client => "connectionParameters" in value && "connect" in value

/** A client that has not connected would hold the query back, so another one with its parameters sends it. */
const requireMarkOfClient = async (client: Client): Promise<void> => {
  if (typeof client.processID === "number") return requireMark(client)
  const duplicate: Client = Reflect.construct(client.constructor, [client.connectionParameters])
  await duplicate.on("error", ignore).connect()
  await requireMark(duplicate).finally(() => duplicate.end())
}

/** Does nothing unless the target of a remote is a client of `pg`, ioredis or node-redis. */
export const watchRemoteClient = (network: Controller, name: string, target: object): void => {
  if (isPool(target)) checkUnguarded(network, ifReachable(() => requireMarkOfPool(target)))
  else if (isClient(target)) checkUnguarded(network, ifReachable(() => requireMarkOfClient(target)), target._connecting)
  else return watchRemoteRedis(network, name, target)
  noteMarked(network, name)
}
