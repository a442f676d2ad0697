/**
 * Detects real I/O. In a process it escapes the simulation; in a remote it marks a real server.
 *
 * An `async_hooks` hook sees every native resource that is created: files, sockets, DNS queries, child processes, and
 * timers whose function was captured before the simulation started. A write to a connection that is already open
 * creates no resource, nor does a synchronous call, so those functions are intercepted.
 *
 * @module
 */
import { type AsyncHook, asyncWrapProviders, createHook } from "node:async_hooks"
import childProcess from "node:child_process"
import fs from "node:fs"
import { Socket } from "node:net"
import { MessagePort } from "node:worker_threads"
import { currentActor, outside } from "../actor.ts"
import { interceptBlobRead } from "./blobs.ts"
import type { Interception } from "./interception.ts"
import { interceptComputation } from "./thread-pool.ts"

const RESOURCES = new Set([...Object.keys(asyncWrapProviders), "Timeout", "Immediate"])
// A signal handler, which libraries install for cleanup, is not something that a process waits for.
for (const harmless of ["PROMISE", "SIGNALWRAP"]) RESOURCES.delete(harmless)

/** The functions of `node:fs` whose synchronous form changes the file system. Module loaders read, so reads must pass. */
const MUTATIONS = "appendFile copyFile cp link mkdir rename rm rmdir symlink truncate unlink utimes writeFile".split(
  " ",
)

const opensForWriting = (flags: unknown): boolean =>
  typeof flags === "number"
    ? (flags & (fs.constants.O_WRONLY | fs.constants.O_RDWR | fs.constants.O_CREAT)) !== 0
    : /[aw+]/.test(String(flags ?? "r"))

const SAVED_TIMER = "Its timer function was saved before the simulation started, as `promisify(setTimeout)` does. " +
  "Look the function up when it is called, or load the module inside the scenario with await import()."

/** A hook that reports the native resources that an actor creates. */
export const realIoHook = (): AsyncHook =>
  createHook({
    init: (_, type, __, resource) => {
      if (!RESOURCES.has(type)) return
      const actor = currentActor()
      if (actor === undefined || interceptComputation(type, resource) || interceptBlobRead(actor, type, resource)) {
        return
      }
      if (type === "Timeout" || type === "Immediate") actor.environment.didIo(actor, "starts a real timer", SAVED_TIMER)
      else actor.environment.didIo(actor, `does real I/O (${type})`)
    },
    trackPromises: false,
  })

/** Reports an actor's I/O that creates no resource. */
export const interceptRealIo = (interception: Interception): void => {
  const detect = (holder: object, key: string, what: string): void =>
    interception.substitute(holder, key, (actor, args, original) => {
      actor.environment.didIo(actor, what)
      return original(...args)
    })

  // Processes that share files race between two synchronous calls, where there is no scheduling point. A remote's
  // method is one step, so it may make such calls.
  const detectSynchronous = (holder: object, key: string, applies?: (args: Array<unknown>) => boolean): void =>
    interception.substitute(holder, key, (actor, args, original) => {
      if (actor.kind === "process" && applies?.(args) !== false) {
        actor.environment.didIo(actor, `does real I/O (${key})`)
      }
      return original(...args)
    })
  for (const name of MUTATIONS) detectSynchronous(fs, `${name}Sync`)
  detectSynchronous(fs, "openSync", ([, flags]) => opensForWriting(flags))
  for (const name of ["exec", "execFile", "spawn"]) detectSynchronous(childProcess, `${name}Sync`)

  detect(Socket.prototype, "write", "writes to a real socket")
  detect(MessagePort.prototype, "postMessage", "posts a message to a real port")
  interception.substitute(globalThis, "fetch", (actor, args, original) => {
    actor.environment.didIo(actor, "calls fetch", "Give it a handler with world.fetch.")
    // The simulation is about to end with an error, so the request of a process is not sent.
    return actor.kind === "process" ? new Promise(() => {}) : outside(() => original(...args))
  })
}
