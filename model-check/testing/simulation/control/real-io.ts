/**
 * Detects real I/O. In a process it escapes the simulation; in a remote it marks a real server.
 *
 * An `async_hooks` hook sees every native resource that is created: files, sockets, DNS queries, child processes, the
 * thread pool, and timers whose function was captured before the simulation started. A write to a connection that is
 * already open creates no resource, so those methods are intercepted.
 *
 * @module
 */
import { type AsyncHook, asyncWrapProviders, createHook } from "node:async_hooks"
import { Socket } from "node:net"
import { MessagePort } from "node:worker_threads"
import { currentActor, outside } from "../actor.ts"
import { captureStack } from "../source-place.ts"
import type { Interception } from "./interception.ts"

const RESOURCES = new Set([...Object.keys(asyncWrapProviders), "Timeout", "Immediate"])
// A signal handler, which libraries install for cleanup, is not something that a process waits for.
for (const harmless of ["PROMISE", "SIGNALWRAP"]) RESOURCES.delete(harmless)

/** Synchronous crypto and zlib functions create the same resources as their asynchronous forms. */
const isSynchronous = (type: string): boolean =>
  /REQUEST$|^ZLIB$/.test(type) && /(?:Sync|[sS]yncBufferWrapper|OneShot)\b.*\(node:/.test(captureStack())

const SAVED_TIMER = "Its timer function was saved before the simulation started, as `promisify(setTimeout)` does. " +
  "Look the function up when it is called, or load the module inside the scenario with await import()."

/** A hook that reports the native resources that an actor creates. */
export const realIoHook = (): AsyncHook =>
  createHook({
    init: (_, type) => {
      if (!RESOURCES.has(type)) return
      const actor = currentActor()
      if (actor === undefined || isSynchronous(type)) return
      if (type === "Timeout" || type === "Immediate") actor.environment.didIo(actor, "starts a real timer", SAVED_TIMER)
      else actor.environment.didIo(actor, `does real I/O (${type})`)
    },
    trackPromises: false,
  })

/** Reports an actor's I/O that creates no resource, and lets its logging through. */
export const interceptRealIo = (interception: Interception): void => {
  const detect = (holder: object, key: string, what: string): void =>
    interception.substitute(holder, key, (actor, args, original) => {
      actor.environment.didIo(actor, what)
      return original(...args)
    })
  const allow = (holder: object, key: string): void =>
    interception.substitute(holder, key, (_, args, original) => outside(() => original(...args)))

  // Logging is I/O that no process waits for. These come first, so that they bypass the detection on sockets.
  for (const stream of [process.stdout, process.stderr]) allow(stream, "write")
  for (const key of ["log", "info", "debug", "warn", "error", "trace", "dir", "table"]) allow(console, key)
  allow(process, "emitWarning")

  detect(Socket.prototype, "write", "writes to a real socket")
  detect(MessagePort.prototype, "postMessage", "posts a message to a real port")
  interception.substitute(globalThis, "fetch", (actor, args, original) => {
    actor.environment.didIo(actor, "calls fetch")
    // The simulation is about to end with an error, so the request of a process is not sent.
    return actor.kind === "process" ? new Promise(() => {}) : outside(() => original(...args))
  })
}
