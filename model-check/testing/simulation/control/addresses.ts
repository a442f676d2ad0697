/**
 * The addresses of `world.server`, and what follows from them for the rest of an execution.
 *
 * @module
 */
import type { Socket } from "node:net"
import type { Actor, Environment } from "../actor.ts"
import { callingPackage } from "../source-place.ts"

/** A server whose sockets stay in memory. */
export interface Declared {
  readonly lines: ReadonlyArray<{ readonly holder: Actor; readonly isOpen: boolean; readonly isFrozen: boolean }>
  accept(socket: Socket, actor: Actor): void
}

/** The servers of each execution, by address. */
export const declaredIn: WeakMap<object, Map<string, Declared>> = new WeakMap()

/** The sockets that were connected to such a server. */
export const inMemory: WeakSet<Socket> = new WeakSet()

/** The names of the loopback interface count as one. */
export const addressOf = (host: string | undefined, port: unknown): string =>
  `${
    (host || "localhost").toLowerCase().replaceAll(/[[\]]/g, "").replace(/^(?:127\.0\.0\.1|::1)$/, "localhost")
  }:${port}`

/** The server that an actor would reach at an address, if it is declared. */
export const serverAt = ({ environment }: Actor, host: string | undefined, port: unknown): Declared | undefined =>
  environment.isOver ? undefined : declaredIn.get(environment)?.get(addressOf(host, port))

/** Shorter timers of packages are mostly work: a reconnection, a retry, or the flush of a batch. */
const HOUSEKEEPING = 1_000

/**
 * The package that is setting a timer, if the execution should not wait for it. Real pools reap their connections and
 * send heartbeats for as long as the program lives.
 */
export const housekeeperOf = (environment: Environment, delay: number): string | undefined =>
  delay >= HOUSEKEEPING && declaredIn.has(environment) ? callingPackage() : undefined
