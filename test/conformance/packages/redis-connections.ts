/**
 * Opens and tracks the Redis connections of a test.
 *
 * @module
 */
import { Redis, type RedisOptions } from "ioredis"
import type { Address } from "./lock-package.ts"

const open = new Set<Redis>()

/** Waits until these servers have responded to all pending commands, including scripts resent after NOSCRIPT. */
export const drainConnections = async (servers: ReadonlyArray<Address>): Promise<void> => {
  const theirs = [...open].filter(({ options }) => servers.some(({ port }) => port === options.port))
  await Promise.all(theirs.map((client) => client.ping().then(() => client.ping())))
}

/**
 * Connects to some servers, and waits until each responds.
 *
 * @param options - `Client`: the ioredis version that the package needs; the newest by default. `commandTimeout`: in
 * milliseconds; none by default.
 */
export const connectTo = async (
  servers: ReadonlyArray<Address>,
  { Client = Redis, commandTimeout }: {
    readonly Client?: new(options: RedisOptions) => Redis
    readonly commandTimeout?: number | undefined
  } = {},
): Promise<{ readonly clients: Array<Redis>; readonly end: () => Promise<void> }> => {
  const clients = servers.map(({ port }) =>
    new Client({ host: "127.0.0.1", port, ...(commandTimeout !== undefined && { commandTimeout }) })
      // The client reconnects automatically, and emits an error for each failed attempt.
      .on("error", () => {})
  )
  await Promise.all(clients.map((client) => client.ping()))
  for (const client of clients) open.add(client)
  const end = async () => {
    for (const client of clients) {
      open.delete(client)
      client.disconnect()
    }
  }
  return { clients, end }
}
