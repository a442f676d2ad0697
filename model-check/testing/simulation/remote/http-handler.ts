/**
 * The kinds of HTTP applications that `world.fetch` accepts.
 *
 * @module
 */
import { type RequestListener, Server } from "node:http"
import { invalid } from "../simulation-error.ts"
import { inject } from "./node-http.ts"
import { shown } from "./payload.ts"

/**
 * An HTTP application: a function from `Request` to `Response`, an object with such a `fetch` method (Hono), an
 * application of Express or Fastify, or a `Server` of `node:http`. It need not listen on a port.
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
interface Application {
  readonly fetch?: (request: Request) => unknown
  readonly handle?: RequestListener
  readonly routing?: RequestListener
  readonly ready?: () => PromiseLike<unknown>
}

/** Gives every kind of application the same form. */
export const handlerOf = (handler: FetchHandler): (request: Request) => unknown => {
  const { fetch, handle, ready, routing }: Application = Object(handler)
  if (typeof fetch === "function") return fetch.bind(handler)
  if (typeof handler === "function") {
    return typeof handle === "function" ? (request) => inject(handle.bind(handler), request) : handler
  }
  if (typeof routing === "function" && typeof ready === "function") {
    // Fastify loads its plugins during the setup, so that the first request is like any other.
    const booted = Promise.resolve().then(() => ready.call(handler))
    return (request) => booted.then(() => inject(routing, request))
  }
  if (handler instanceof Server) return (request) => inject((...args) => handler.emit("request", ...args), request)
  throw invalid(
    `the handler of world.fetch is ${shown(handler)}; give (request) => response, an application of Hono, Express or ` +
      "Fastify, or a Server of node:http",
  )
}
