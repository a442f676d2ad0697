/**
 * Connections to Redis that are ready, and end with the test.
 *
 * @module
 */
import { Redis, type RedisOptions } from "ioredis"
import type { Address } from "./lock-package.ts"

/** The connections that have not ended. */
const open = new Set<Redis>()

/** Waits until these servers have answered all that was sent to them, and what is sent again then: a script that a server did not know. */
export const allAnswered = async (servers: ReadonlyArray<Address>): Promise<void> => {
  const theirs = [...open].filter(({ options }) => servers.some(({ port }) => port === options.port))
  await Promise.all(theirs.map((client) => client.ping().then(() => client.ping())))
}

/**
 * Connects to some servers, and waits until each has answered.
 *
 * @param options - `Client`: the version of ioredis for which a package is made; the newest, unless given. `commandTimeout`: after how many milliseconds a
 *   command fails that was not answered; never, unless given.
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
      // It connects again by itself, and says each time that it could not.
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
