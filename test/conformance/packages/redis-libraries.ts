/**
 * The client libraries that `world.redis` supports, behind one interface.
 *
 * @module
 */
import { createRequire } from "node:module"
import type { Address } from "./lock-package.ts"

const require = createRequire(import.meta.url)

type Command = ReadonlyArray<string>

/** A library. Its clients differ in their types. */
export interface Library {
  readonly name: string
  readonly isIoredis: boolean
  readonly module: any
  connect(server: Address, options?: object): Promise<any>
  send(client: any, ...command: Command): Promise<any>
  /** Resolves to the replies, or to `null` if a watched key has changed. */
  transaction(client: any, commands: ReadonlyArray<Command>): Promise<any>
  pipeline(client: any, commands: ReadonlyArray<Command>): Promise<any>
  duplicate(client: any): Promise<any>
}

const repliesOf = (results: Array<[Error | null, unknown]> | null): Array<unknown> | null =>
  results && results.map(([error, reply]) => error ?? reply)

const ioredis = (name: string, specifier: string): Library => {
  const module = require(specifier)
  const queue = (batch: any, commands: ReadonlyArray<Command>): Promise<any> =>
    commands.reduce((all, command) => all.call(...command), batch).exec().then(repliesOf)
  return {
    name,
    isIoredis: true,
    module,
    connect: async ({ port }, options) => {
      const client = new module({ host: "127.0.0.1", port, lazyConnect: true, ...options })
      await client.connect()
      return client
    },
    send: (client, ...command) => client.call(...command),
    transaction: (client, commands) => queue(client.multi(), commands),
    pipeline: (client, commands) => queue(client.pipeline(), commands),
    duplicate: async (client) => client.duplicate(),
  }
}

const nodeRedis = (name: string, specifier: string): Library => {
  const module = require(specifier)
  const queue = (client: any, commands: ReadonlyArray<Command>): any =>
    commands.reduce((all, command) => all.addCommand([...command]), client.multi())
  return {
    name,
    isIoredis: false,
    module,
    connect: ({ port }, options) => module.createClient({ socket: { host: "127.0.0.1", port }, ...options }).connect(),
    send: (client, ...command) => client.sendCommand(command),
    transaction: (client, commands) =>
      queue(client, commands).exec().catch((error: unknown) =>
        error instanceof module.WatchError ? null : Promise.reject(error)
      ),
    pipeline: (client, commands) => queue(client, commands).execAsPipeline(),
    duplicate: (client) => client.duplicate().connect(),
  }
}

/** Each supported major version of both libraries. */
export const libraries: ReadonlyArray<Library> = [
  ioredis("ioredis 4", "ioredis4"),
  ioredis("ioredis 5", "ioredis5"),
  ioredis("ioredis 6", "ioredis"),
  nodeRedis("node-redis 4", "redis4"),
  nodeRedis("node-redis 5", "redis5"),
  nodeRedis("node-redis 6", "../../../node_modules/@redis/client"),
]

/** The library with this name, such as `ioredis 5`. */
export const libraryNamed = (name: string): Library => libraries.find((library) => library.name === name)!
