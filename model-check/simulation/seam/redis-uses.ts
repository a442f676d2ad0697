/**
 * Tells the reduction which connections and keys of Redis a step uses. Commands commute if they have different
 * connections and different keys, as those of a rate limiter and a queue do. Any command that is in doubt is *opaque*:
 * the reduction orders it with all other commands.
 *
 * A key may have a random name, and a connection has none, so each execution numbers them in the order of their first
 * use. The sleep sets compare steps of executions that have a common prefix, and thus agree on the numbers in that
 * prefix. A step that needs a new number gets the same one as the first other step that needs one, so those conflict.
 * That is why even a read of a key counts as a write.
 *
 * @module
 */
import { ONE_KEY } from "../redis/commands.ts"
import type { Network } from "../remote/connection.ts"
import type { TableUse } from "../scheduling/tables.ts"

/** Like those of {@link ONE_KEY}, these use only their first argument, if they have no other. */
const ANY_KEYS = new Set(["DEL", "UNLINK", "EXISTS", "MGET"])

/** The uses of an opaque command. Like any other, it commutes with the code of clients, and with PostgreSQL. */
export const OPAQUE: ReadonlyArray<TableUse> = [{ table: "redis", how: "write" }]

/** Each key makes every footprint longer, and one script may use thousands. */
const MAX_SUBJECTS = 256

const partOf = (network: Network, side: "client" | "server", subject: unknown): TableUse => {
  const known = network.redisParts[side]
  return { table: `redis ${side} ${known.getOrInsertComputed(subject, () => known.size)}`, how: "write" }
}

/** The uses of a client's write to a connection. */
export const usesOfWrite = (network: Network, connection: object): ReadonlyArray<TableUse> => [
  { table: "redis connections", how: "read" },
  partOf(network, "client", connection),
]

/** The uses of the server's turn for a connection or a key. */
export const usesOfServer = (network: Network, subject: object | string): ReadonlyArray<TableUse> => {
  const known = network.redisParts.server
  if (known.size >= MAX_SUBJECTS && !known.has(subject)) return OPAQUE
  return [{ table: "redis", how: "read" }, partOf(network, "server", subject)]
}

/** The uses of a command that is no script. Keys of the same name conflict even in different databases. */
export const usesOfCommand = (network: Network, name: string, arity: number, key: string): ReadonlyArray<TableUse> => {
  // Virtual time stands still between the steps that advance it.
  if (name === "TIME") return []
  return ONE_KEY.has(name) || (ANY_KEYS.has(name) && arity === 1) ? usesOfServer(network, key) : OPAQUE
}
