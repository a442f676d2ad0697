/**
 * Lets the servers of a started program believe that they listen. No port opens.
 *
 * @module
 */
import cluster from "node:cluster"
import { Server as HttpServer } from "node:http"
import { Server as HttpsServer } from "node:https"
import { Server } from "node:net"
import { invalid } from "../base/simulation-error.ts"
import { atPlace, captureStack } from "../base/source-place.ts"
import { programOf } from "../remote/program.ts"
import type { Interception } from "./interception.ts"

/** The port that a server gets if it asks for any. */
const ANY_PORT = 49_152

const pretendToListen = (server: Server, args: Array<any>): Server => {
  const address = { address: "127.0.0.1", family: "IPv4", port: Number(args[0]?.port ?? args[0]) || ANY_PORT }
  const emit = (event: "listening" | "close", listener: unknown): Server => {
    Object.defineProperty(server, "listening", { value: event === "listening", configurable: true })
    if (typeof listener === "function") server.once(event, listener as () => void)
    process.nextTick(() => server.emit(event))
    return server
  }
  // Node's own listener starts a real interval, which would keep the program in memory.
  const own = server.listeners("listening").find(({ name }) => name === "setupConnectionsTracking")
  if (own !== undefined) server.off("listening", own)
  Object.assign(server, { address: () => address, close: (callback: unknown) => emit("close", callback) })
  return emit("listening", args.at(-1))
}

/** Intercepts `listen`, and the workers of `node:cluster`, which would run the test runner's own script. */
export const interceptListening = (interception: Interception): void => {
  interception.substitute(Server.prototype, "listen", (actor, args, original, server: Server) => {
    const listens = programOf(actor)?.listens
    if (listens === undefined) return original(...args)
    pretendToListen(server, args)
    if (server instanceof HttpServer || server instanceof HttpsServer) listens(server)
    return server
  })
  interception.substitute(cluster, "fork", (actor, args, original) => {
    if (!programOf(actor)?.isStarted) return original(...args)
    const message = `world.start cannot fork the workers of a cluster${atPlace(captureStack())}; configure the ` +
      "application for a single process, or start the file that a worker runs"
    throw actor.environment.abort(invalid(message))
  })
}
