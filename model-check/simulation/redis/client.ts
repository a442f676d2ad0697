/**
 * `world.redis`: intercepts the commands of an ioredis or node-redis client, so that the client and any library above it
 * run unmodified, on a real server and in virtual time.
 *
 * @module
 */
import { type Actor, outside } from "../actor.ts"
import { addressOf } from "../control/addresses.ts"
import { Interception } from "../control/interception.ts"
import type { Controller } from "../controller.ts"
import type { Network } from "../remote/connection.ts"
import { invalid } from "../simulation-error.ts"
import { Backend } from "./backend.ts"
import { involvesTime, nameOf, usesRealClock } from "./commands.ts"
import type { Command, Driver, Wire } from "./driver.ts"
import { ioredis } from "./ioredis.ts"
import { nodeRedis, nodeRedis4 } from "./node-redis.ts"
import { ClientPort, type Target } from "./port.ts"
import { isEval, isEvalSha, Scripts } from "./scripts.ts"
import type { ClockObserver } from "./server.ts"
import { SpareWires } from "./spare-wires.ts"

/**
 * How the commands of a Redis client appear in a simulation.
 *
 * @category Scenarios
 */
export interface RedisOptions {
  /** The name of the server in reports. The default is `"redis"`. */
  readonly name?: string
  /**
   * Allows arguments and replies to differ between executions, as the values of a counter that is not reset do. Control
   * flow must not depend on the difference.
   */
  readonly volatile?: boolean
  /** All processes use one connection, as concurrent requests in one program do, and so share one WATCH. */
  readonly shared?: boolean
  /** After a lost message, ioredis sends the command again if its options say so. By default the command fails. */
  readonly resend?: boolean
}

const DRIVERS: ReadonlyArray<Driver> = [ioredis, nodeRedis, nodeRedis4]

const identify = (value: unknown): { readonly driver: Driver; readonly client: object } | undefined => {
  for (const driver of typeof value === "object" && value !== null ? DRIVERS : []) {
    const client = driver.clientOf(value as object)
    if (client !== undefined) return { driver, client }
  }
  return undefined
}

/** Whether a value is a client of ioredis or node-redis. It may be one that `world.redis` rejects, such as a cluster. */
export const isRedisClient = (value: unknown): value is object => identify(value) !== undefined

/** The execution that controls each client. */
const owners = new WeakMap<object, { readonly network: Network; readonly interception: Interception }>()

const connections = new WeakMap<object, { readonly wire: Wire; readonly spares: SpareWires }>()

const backends = new WeakMap<Network, Backend>()

/** One teardown serves all clients of an execution, because none may be restored before all deadlines are released. */
export const backendOf = (network: Network, remote: Actor): Backend => {
  if (backends.has(network)) return backends.get(network)!
  const backend = new Backend(network)
  backends.set(network, backend)
  network.teardown(() => {
    for (const digest of backend.scripts.missing) {
      network.warn({
        kind: "alwaysFails",
        target: `${remote.name} EVALSHA`,
        message: `EVALSHA ${digest} fails with NOSCRIPT even if the server has the script, because virtual time ` +
          "needs its source; load it in the scenario, after world.redis or world.server",
      })
    }
    network.didIo(remote, "releases its keys")
    return backend.close().finally(() => backend.cleanups.forEach((cleanup) => cleanup()))
  })
  return backend
}

/** Reports how the commands of an actor use the clock of a server. */
export const clockObserver = (network: Controller, name: string, actor: Actor): ClockObserver => {
  const warn = (message: string): void => network.warn({ kind: "realClock", target: name, message })
  return {
    usedClock: () => {
      network.readClock(actor)
      // Even a TTL that the setup has set must be able to end during a delay.
      network.agenda.isClockRead = true
    },
    usedRealClock: (command) => warn(`${command} uses the real clock of ${name}, not virtual time`),
    usedForeignKey: (key) =>
      warn(
        `the key ${key} of ${name} expires on the real clock, since this execution has not set its TTL; delete or ` +
          "set the key in the setup, through a simulated client",
      ),
  }
}

/** Makes the commands of a client calls of a remote, until the execution ends. Returns the server of a new client. */
export const interceptRedis = (
  network: Controller,
  remoteNamed: (name: string) => Actor,
  value: unknown,
  { name = "redis", resend = false, shared = false, volatile = false }: RedisOptions,
): { readonly address: string; readonly remote: Actor } | undefined => {
  const { client, driver } = identify(value) ?? {}
  if (client === undefined || driver === undefined) {
    throw invalid("world.redis needs a client of ioredis, or of redis 4 or later; put any other behind world.remote")
  }
  const owner = owners.get(client)
  if (owner?.network === network) return undefined
  if (owner?.network.isOver === false) {
    throw invalid("two simulations use the same Redis client concurrently; run them sequentially")
  }
  // Its teardown has stalled.
  owner?.interception.restore()
  const obstacle = driver.obstacle(client)
  if (obstacle !== undefined) throw invalid(`world.redis: ${obstacle}`)

  if (!connections.has(client)) {
    const wire = outside(() => driver.wireOf(client))
    connections.set(client, { wire, spares: new SpareWires(wire) })
  }
  const { spares, wire } = connections.get(client)!
  const remote = remoteNamed(name)
  remote.isReal = true
  const backend = backendOf(network, remote)
  const target: Target = {
    network,
    remote,
    options: { volatile },
    driver,
    backend,
    server: backend.serverOf(wire),
    spares,
    isShared: shared,
    resends: resend,
    observerFor: (actor) => clockObserver(network, name, actor),
    // A duplicate has no real connection, so it is never restored.
    adopt: (duplicate) => {
      const own = driver.clientOf(duplicate)
      const interception = new Interception()
      owners.set(own, { network, interception })
      driver.intercept(own, interception, new ClientPort(target, own), client)
    },
  }
  const interception = new Interception()
  const port = new ClientPort(target, client)
  owners.set(client, { network, interception })
  driver.intercept(client, interception, port, client)
  backend.cleanups.push(() => {
    interception.restore()
    owners.delete(client)
    if (port.isClosedByScenario) outside(() => wire.close())
  })
  const { options = {} } = Object(client)
  const { host, port: number = 6379 } = options.socket ?? options
  return { address: addressOf(host, number), remote }
}

/** A script whose source is not known may do anything. */
const MENTIONS_TIME = /expire|ttl|setex|["'](ex|px|exat|pxat|time)["']/i

const usesClock = (command: Command): boolean =>
  isEval(command)
    ? MENTIONS_TIME.test(String(command.args[1]))
    : isEvalSha(command) || usesRealClock(command) ||
      (involvesTime(command) && !/^(RENAME|COPY|MOVE)/.test(nameOf(command)))

/** Warns when a real Redis client behind `world.remote` uses the clock of its server. */
export const watchRealClock = (network: Network, name: string, value: object): void => {
  const { client, driver } = identify(value) ?? {}
  if (client === undefined || driver === undefined || owners.has(client)) return
  const interception = new Interception()
  const scripts = new Scripts()
  driver.observe(client, interception, (command) => {
    if (!usesClock(scripts.resolve(command, () => driver.scriptsOf(client)))) return
    network.warn({
      kind: "realClock",
      target: name,
      message: `${name} uses the real clock of its server, so no key expires in virtual time; pass the client to ` +
        "world.redis instead of world.remote",
    })
  })
  network.teardown(() => interception.restore())
}
