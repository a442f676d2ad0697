/**
 * The check of a database's mark ends a setup halfway, before it could register the teardown of a client that it has
 * opened. That client must not keep Node alive. Its socket stays open, since the test may have kept the client.
 *
 * @module
 */
import type { Socket } from "node:net"
import { type Actor, owningActor } from "../base/actor.ts"

/** The real sockets of each unfinished setup, by its actor. */
const opened = new WeakMap<Actor, Set<Socket>>()
const abandoned = new WeakSet<Actor>()

const unrefUntilUsed = (scenario: Actor, socket: Socket): void => {
  socket.unref().write = (...args: Array<any>) => {
    // The client may still be logging in.
    if (owningActor() !== scenario) Reflect.deleteProperty(socket.ref(), "write")
    return Reflect.apply(Object.getPrototypeOf(socket).write, socket, args)
  }
}

/** Notes that an actor opens a real connection. */
export const noteOpened = (actor: Actor, socket: Socket): void => {
  if (abandoned.has(actor)) return unrefUntilUsed(actor, socket)
  if (actor.kind === "scenario" && actor.environment.phase === "setup") {
    opened.getOrInsertComputed(actor, () => new Set()).add(socket)
  }
}

/** Lets Node exit in spite of the sockets of a setup that has thrown, unless other code uses them. */
export const abandonSockets = (scenario: Actor): void => {
  abandoned.add(scenario)
  for (const socket of opened.get(scenario) ?? []) unrefUntilUsed(scenario, socket)
}
