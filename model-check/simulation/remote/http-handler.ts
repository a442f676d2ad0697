/**
 * The kinds of HTTP applications that `world.fetch` accepts.
 *
 * @module
 */
import { createServer, type RequestListener, Server } from "node:http"
import { Server as HttpsServer } from "node:https"
import type { Environment } from "../base/actor.ts"
import { shown } from "../base/payload.ts"
import { invalid } from "../base/simulation-error.ts"
import { observeExpress, observeFastify, observeHono } from "./http-errors.ts"
import { functionApplication } from "./http-function.ts"
import type { Application } from "./http-message.ts"
import { inject } from "./injection.ts"
import { nodeApplication } from "./node-http.ts"

/**
 * An HTTP application: a function from `Request` to `Response`, an object with such a `fetch` method (Hono), an
 * application of Express or Fastify, or a `Server` of `node:http` or `node:https`. It need not listen on a port.
 *
 * @category Scenarios
 */
export type FetchHandler =
  | ((request: Request) => Response | PromiseLike<Response>)
  | {
    /** Handles a request, as in Hono. */
    readonly fetch: (request: Request) => Response | PromiseLike<Response>
  }
  | {
    /** Marks Express, Fastify or a server of `node:http`. It is never called. */
    readonly listen: (...args: never) => unknown
  }

/** The members by which the frameworks are recognised. */
interface Members {
  readonly fetch?: (request: Request) => unknown
  readonly handle?: RequestListener
  readonly routing?: RequestListener
  readonly ready?: () => PromiseLike<unknown>
  readonly server?: unknown
}

const isServer = (value: unknown): value is Server => value instanceof Server || value instanceof HttpsServer

/** Gives every kind of application the same form. */
export const applicationOf = (handler: FetchHandler, { isLegacy }: Environment): Application => {
  const { fetch, handle, ready, routing, server }: Members = Object(handler)
  const serving = (listening: Server, booted?: Promise<unknown>): Application => {
    if (!isLegacy) return nodeApplication(listening, booted)
    const listener = handle?.bind(handler) ?? routing ?? ((...args) => listening.emit("request", ...args))
    return functionApplication((request) => booted?.then(() => inject(listener, request)) ?? inject(listener, request))
  }
  if (typeof fetch === "function") {
    observeHono(handler)
    return functionApplication(fetch.bind(handler))
  }
  if (typeof handler === "function") {
    if (typeof handle !== "function") return functionApplication(handler)
    observeExpress(handler)
    return serving(createServer(handle.bind(handler)))
  }
  if (typeof routing === "function" && typeof ready === "function") {
    observeFastify()
    // Fastify loads its plugins during the setup, so that the first request is like any other.
    const booted = Promise.resolve().then(() => ready.call(handler))
    return serving(isServer(server) ? server : createServer(routing), booted)
  }
  if (isServer(handler)) {
    for (const listener of handler.listeners("request")) observeExpress(listener)
    return serving(handler)
  }
  throw invalid(
    `the handler of world.fetch is ${shown(handler)}; give (request) => response, an application of Hono, Express or ` +
      "Fastify, or a Server of node:http",
  )
}
