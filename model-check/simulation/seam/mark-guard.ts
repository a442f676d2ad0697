/**
 * While a simulation or a kit runs, a real connection to PostgreSQL or Redis gets its first request that may write only
 * after the mark was seen on that same connection. The guard sits below a socket's buffer and above its encryption, so
 * it needs no credentials, and knows no client.
 *
 * It applies to every socket of the program. A client sends a queued request from an event of its socket, so the
 * context of a write does not tell who has asked for it.
 *
 * @module
 */
import { Socket } from "node:net"
import { setTimeout as sleep } from "node:timers/promises"
import { type Environment, outside, owningActor } from "../base/actor.ts"
import { invalid, SimulationError } from "../base/simulation-error.ts"
import { Interception } from "../control/interception.ts"
import { seeds, SharedResets } from "../control/shared-resets.ts"
import { type Controller, controllerOf } from "../remote/controller.ts"
import type { Fixture } from "../scheduling/fixture.ts"
import { type Guard, HeldConnection, type Listener } from "./held-connection.ts"
import { PostgresGuard } from "./postgres-guard.ts"
import { RedisGuard } from "./redis-guard.ts"
import { watchSeeds } from "./seeds.ts"
import { bytesOfWrite, isOfClient } from "./socket.ts"

/** A refused client may have further requests in its queue. The guard stays until it has been quiet for a period. */
const QUIET = { period: 200, maxPeriods: 25 }

/** The body of an HTTP request may contain anything. A tunnel does not count, since it may lead to a database. */
const HTTP_REQUEST = /^(?:POST|PUT|PATCH) /

const interception = new Interception()

/** The latest execution of each simulation or kit that is running. */
const running = new Map<Fixture, Controller>()

watchSeeds(() => running.size > 0)

/** The executions that a refusal has ended. Their code may outlive the simulation, and stays guarded. */
const refused = new WeakSet<Environment>()

let guards = new WeakMap<Socket, ReadonlyArray<Guard>>()
let [heldWrites, refusals] = [0, 0]

/** The executions that may have caused the current write. */
const suspects = (): ReadonlyArray<Controller> => {
  const actor = owningActor()
  const own = actor && running.get(controllerOf(actor).fixture)
  if (own !== undefined) return [own]
  return actor && refused.has(actor.environment) ? [controllerOf(actor)] : [...running.values()]
}

const listenerFor = (networks: ReadonlyArray<Controller>, connection: HeldConnection): Listener => ({
  uses: (database) => networks.forEach(({ fixture }) => fixture.part(SharedResets).expose(database)),
  refuses: (cause) => {
    const error = cause instanceof SimulationError
      ? cause
      : invalid(`a simulation cannot see whether a database is marked as disposable: ${cause.message}`)
    // The client reports a broken connection, on which nothing more is sent.
    for (const network of connection.isClosed ? [] : networks) {
      refusals++
      refused.add(network)
      network.abort(error)
      // The search may have ended already.
      network.fixture.dataError ??= error
      network.wake()
    }
    return error.message.split("\n", 1)[0]
  },
})

/** Replaces the method through which all writes of a socket reach its handle, one at a time. */
const guardedWrite = (original: Function, self: unknown, args: Array<any>): unknown => {
  const [socket, networks] = [self as Socket, suspects()]
  if (networks.length === 0 || !isOfClient(socket)) {
    guards.delete(socket)
    return Reflect.apply(original, socket, args)
  }
  const [bytes, done] = [bytesOfWrite(args), args.at(-1)]
  const ofSocket = guards.getOrInsertComputed(
    socket,
    () => HTTP_REQUEST.test(bytes.toString("latin1", 0, 6)) ? [] : [new RedisGuard(), new PostgresGuard()],
  )
  const task = ofSocket.values().map((guard) => guard.review(bytes)).find(Boolean)
  if (task === undefined) return Reflect.apply(original, socket, args)
  const connection = new HeldConnection(socket, (own) =>
    new Promise((resolve, reject) => {
      original.call(socket, false, own, "buffer", (error?: Error) => error ? reject(error) : resolve())
    }))
  heldWrites++
  return void outside(() => task(connection, listenerFor(networks, connection)).then(() => connection.flush()))
    .finally(() => heldWrites--).then(() => done(), done)
}

const release = async (fixture: Fixture, earlierRefusals: number): Promise<void> => {
  for (let seen = earlierRefusals, periods = 0; periods < QUIET.maxPeriods; periods++) {
    if (seen === refusals && heldWrites === 0) break
    seen = refusals
    await sleep(QUIET.period)
  }
  running.delete(fixture)
  if (running.size === 0 && refusals === 0) interception.restore()
}

/** Call it before each execution. The guard stays until the fixture is closed. */
export const guardMarks = (network: Controller): void => {
  const { fixture } = network
  if (running.size === 0) {
    // A mark may have been removed, or another database selected, since the last simulation.
    guards = new WeakMap()
    interception.restore()
    interception.wrap(Socket.prototype, "_writeGeneric", guardedWrite)
  }
  if (!running.has(fixture)) fixture.cleanups.push(release.bind(undefined, fixture, refusals))
  running.set(fixture, network)
  // The seed of a concurrent test looks like a request of the simulation that was running by then.
  seeds.mayExist ||= running.size > 1
}
