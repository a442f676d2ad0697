/**
 * A simulated `fetch`. It is intercepted as a transport, so HTTP clients and their retries run unmodified above it.
 *
 * @module
 */
import { type Actor, currentActor, type Environment, outside } from "../actor.ts"
import type { Interception } from "../control/interception.ts"
import { invalid, SimulationError } from "../simulation-error.ts"
import { atPlace, captureStack } from "../source-place.ts"
import { type Connection, fetchFailed, type Network } from "./connection.ts"
import { exchange, type HttpRequest, type HttpServer } from "./http-call.ts"
import { type FetchHandler, handlerOf } from "./http-handler.ts"
import { shown } from "./payload.ts"
import type { Service, ServiceTraits } from "./service.ts"

/**
 * Which requests a handler receives, and how faults affect it.
 *
 * @category Scenarios
 */
export interface FetchOptions {
  /** Such as `"https://payments.example"`. By default it receives the requests for all origins without a handler. */
  readonly origin?: string
  /** The name of the remote in reports. The default is the host of `origin`, or `"http"`. */
  readonly name?: string
  /** Allows URLs to differ between executions, as the ids that a real server generates do. */
  readonly volatile?: boolean
  /** The handler never crashes or pauses, and its own calls are never late or lost. Use it for the fake of a service. */
  readonly reliable?: boolean
  /**
   * Runs after each crash, and resets the application's memory. If it returns a new application, that receives the
   * later requests. Without it, a crash ends the requests in progress and their timers, but memory survives.
   */
  readonly restart?: () => FetchHandler | void
  /**
   * Declares that requests share no memory with each other, or with a process or fake. Each request then runs like a
   * process: it has its own connections, crashes or pauses alone, and `isolated` skips the orders of its steps that
   * make no difference.
   */
  readonly stateless?: boolean
}

const ANY_ORIGIN = "every origin"

/** The servers of each execution, by origin. */
const servers = new WeakMap<Environment, Map<string, HttpServer>>()

const REDIRECTS = new Set([301, 302, 303, 307, 308])
const MAX_REDIRECTS = 20

const isHttp = (url: URL | null): url is URL => url?.protocol === "http:" || url?.protocol === "https:"

const serverFor = ({ environment }: Actor, { origin }: URL): HttpServer | undefined =>
  servers.get(environment)?.get(origin) ?? servers.get(environment)?.get(ANY_ORIGIN)

/** The request that follows a redirect, according to the Fetch standard. */
const redirected = (request: HttpRequest, status: number, url: URL): HttpRequest => {
  const { method } = request
  const becomesGet = status === 303 ? method !== "HEAD" : status < 303 && method === "POST"
  const headers = new Headers(request.headers)
  const dropped = [
    ...becomesGet ? ["encoding", "language", "length", "location", "type"].map((name) => `content-${name}`) : [],
    ...url.origin === request.url.origin ? [] : ["authorization", "cookie", "proxy-authorization"],
  ]
  for (const name of dropped) headers.delete(name)
  return { ...request, url, headers, ...becomesGet && { method: "GET", body: null } }
}

/** Sets the properties that the constructor of `Response` does not accept. */
const located = (response: Response, url: URL, isRedirected: boolean): Response =>
  Object.defineProperties(response, {
    url: { value: url.href.replace(/#.*/, "") },
    redirected: { value: isRedirected },
    clone: { value: () => located(Response.prototype.clone.call(response), url, isRedirected) },
  })

const simulatedFetch: typeof fetch = async (input, init) => {
  const caller = currentActor()
  if (caller === undefined) throw invalid("the result of world.fetch is called outside a simulation")
  const stack = caller.environment.stack()
  const source = new Request(input, init)
  source.signal.throwIfAborted()
  let request: HttpRequest = {
    url: new URL(source.url),
    method: source.method,
    headers: source.headers,
    body: source.body && await source.arrayBuffer(),
    sources: [source, input],
    stack,
  }
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
    const server = serverFor(caller, request.url)
    if (server === undefined) {
      const message = `${caller.name} fetches ${request.url.href}${atPlace(captureStack())}, which has no handler. ` +
        `Add one with world.fetch(handler, { origin: "${request.url.origin}" }).`
      throw caller.environment.abort(new SimulationError({ reason: "escaped", message }))
    }
    const response = await exchange(server, caller, request)
    const location = REDIRECTS.has(response.status) ? response.headers.get("location") : null
    if (location === null || source.redirect === "manual") return located(response, request.url, redirects > 0)
    const url = URL.parse(location, request.url.href)
    if (source.redirect === "error" || !isHttp(url)) throw fetchFailed(new Error("unexpected redirect"))
    request = redirected(request, response.status, url)
  }
  throw fetchFailed(new Error("redirect count exceeded"))
}

/** Adds a handler to an execution, and returns the simulated `fetch`. */
export const serve = (
  network: Network,
  serviceNamed: (name: string, traits: ServiceTraits) => Service,
  handler: FetchHandler,
  { name, origin, reliable = false, restart, stateless = false, volatile = false }: FetchOptions,
): typeof fetch => {
  if (restart !== undefined && (reliable || stateless)) {
    throw invalid(`restart has no effect on a ${reliable ? "reliable" : "stateless"} handler; remove one of them`)
  }
  const url = origin === undefined ? undefined : URL.parse(origin)
  if (url !== undefined && !(isHttp(url) && url.href === `${url.origin}/`)) {
    throw invalid(`origin of fetch is ${shown(origin)}; it must be like "https://payments.example", without a path`)
  }
  const byOrigin = servers.get(network) ?? new Map<string, HttpServer>()
  const key = url?.origin ?? ANY_ORIGIN
  if (byOrigin.has(key)) throw invalid(`world.fetch is given two handlers for ${key}; give each its own origin`)
  // Node loads its HTTP client on first use, which must not be the work of an actor.
  outside(() => Response)
  const service = serviceNamed(name ?? url?.host ?? "http", { reliable, stateless, restarts: restart !== undefined })
  const connection: Connection = {
    network,
    service,
    get remote() {
      return service.actor
    },
    options: { ordered: false, volatile },
    isHandler: true,
    lanesOf: () => undefined,
  }
  let application = handlerOf(handler)
  servers.set(network, byOrigin.set(key, { connection, handle: (request) => application(request) }))
  service.onRestart(() => {
    const next = restart?.()
    try {
      if (next !== undefined) application = handlerOf(next)
    } catch (error) {
      throw error instanceof SimulationError ? network.abort(error) : error
    }
  })
  return simulatedFetch
}

/** Routes the global `fetch` of actors to the handlers of their execution. */
export const interceptFetch = (interception: Interception): void =>
  interception.substitute(globalThis, "fetch", (actor, [input, init], original) => {
    const handlers = servers.get(actor.environment)
    if (handlers === undefined) return original(input, init)
    const url = URL.parse(input instanceof Request ? input.url : String(input))
    // The setup, and a real client behind `world.remote`, may use the real network.
    const isSimulated = actor.kind === "process" || actor.service !== undefined
    return url === null || (isHttp(url) && (isSimulated || serverFor(actor, url) !== undefined))
      ? simulatedFetch(input, init)
      : original(input, init)
  })
