/**
 * Routes the requests of `node:http` and `node:https` to the handlers of their execution.
 *
 * A request keeps its real `ClientRequest`, and gets a connection in memory instead of one from its agent. At the other
 * end, a server of Node's turns it into frames for the simulated network.
 *
 * @module
 */
import { type Agent, ClientRequest, createServer, type IncomingMessage, type ServerResponse } from "node:http"
import { isIPv6, type Socket } from "node:net"
import type { Actor } from "../base/actor.ts"
import { controllerOf } from "../remote/controller.ts"
import { assumeWholeBody, exchange, type HttpServer, type Upload } from "../remote/http-call.ts"
import { bytesIn, fieldsOf, type Frame, type Head, headersOf, headIn, isFinal, Outbox } from "../remote/http-message.ts"
import { MemorySocket } from "../remote/http-socket.ts"
import { MAX_HEADER_SIZE, readFrames, writeFrame } from "../remote/node-http.ts"
import { portOf } from "../remote/origins.ts"
import type { Interception } from "./interception.ts"
import { failsAloud, refusalOf } from "./refusal.ts"
import { inCurrentContext } from "./tasks.ts"

/** What a request passes to its agent. */
interface Destination {
  readonly host: string
  readonly port: number | string
  readonly socketPath?: string
}

/** The members of a request and an agent that Node does not declare. */
type Request = ClientRequest & { readonly timeout?: number; onSocket(socket?: Socket, error?: Error): void }
type AnyAgent = Partial<Pick<Agent, "maxSockets" | "maxTotalSockets">> & {
  readonly options?: { readonly timeout?: number }
  addRequest(request: Request, destination: Destination): void
}

interface Route {
  readonly actor: Actor
  readonly server: HttpServer
  readonly url: URL
  readonly target: string
  readonly stack: string | undefined
}

/** The requests that have or await a connection, for each actor, agent and origin. */
const queues = new WeakMap<Actor, Map<AnyAgent, Map<string, Array<() => void>>>>()

const informational = ({ headers, status, statusText }: Head): string =>
  `HTTP/1.1 ${status} ${statusText}\r\n${headers.map(([name, value]) => `${name}: ${value}\r\n`).join("")}\r\n`

/** Sends the request that the client writes, and writes the response that arrives. */
const relay = (route: Route, incoming: IncomingMessage, outgoing: ServerResponse): void => {
  const { actor, server, stack, target, url } = route
  const { method = "GET", rawHeaders, socket } = incoming
  const connection = new AbortController()
  let isAnswered = false
  const receive = (frames: ReadonlyArray<Frame>): void => {
    isAnswered = isFinal(frames)
    if (connection.signal.aborted) return
    const headers = headIn(frames)?.headers
    if (headers && frames.at(-1)!.type === "end") {
      if (bytesIn(frames).length > 0) assumeWholeBody(server.connection)
      // A body may end with its connection. One that can still break off needs chunks, so that the client notices.
      if (headersOf(headers).get("connection") === "close") outgoing.removeHeader("transfer-encoding")
    }
    for (const frame of frames) {
      if (frame.type === "reset") socket.end()
      else if (frame.type !== "head") writeFrame(outgoing, frame)
      else if (frame.status < 200) socket.write(informational(frame), "latin1")
      else outgoing.writeHead(frame.status, frame.statusText || undefined, frame.headers.flat()).flushHeaders()
    }
  }
  let upload: Upload | undefined
  const outbox = new Outbox(actor, (frames) => {
    if (isAnswered || connection.signal.aborted) return
    if (upload !== undefined) return upload(frames)
    const request = { url, target, method, headers: fieldsOf(rawHeaders), frames }
    upload = exchange(server, { actor, stack, signal: connection.signal, receive }, request)
  })
  // These come from the handler.
  for (const name of ["date", "connection"]) outgoing.removeHeader(name)
  outbox.sendSoon()
  readFrames(incoming, (frame) => outbox.add(frame))
  socket.once("close", () => isAnswered || connection.abort())
}

/** Gives a request a connection of its own. */
const connect = (route: Route, request: Request, agent: AnyAgent, closed: () => void): void => {
  const { client, server } = MemorySocket.connect(route.url)
  const listener = relay.bind(undefined, route)
  const options = { keepAliveTimeout: 0, maxHeaderSize: MAX_HEADER_SIZE, requireHostHeader: false }
  Object.assign(createServer(options, listener), { maxHeadersCount: 0 })
    .on("checkContinue", listener)
    .on("checkExpectation", listener)
    .emit("connection", server)

  client.connecting = true
  client.on("free", () => client.destroy()).on("close", closed)
  request.prependOnceListener("socket", () => {
    // Every default agent has a timeout. Its timer would add schedules, although it usually has no listener.
    const timeout = request.timeout ?? (request.listenerCount("timeout") > 0 ? agent.options?.timeout : undefined)
    if (timeout !== undefined) client.setTimeout(timeout)
    process.nextTick(() => {
      if (client.destroyed) return
      client.connecting = false
      for (const event of ["connect", "ready", ...client.encrypted ? ["secureConnect"] : []]) client.emit(event)
    })
  })
  request.onSocket(client as unknown as Socket)
}

/** An agent's limit on its connections orders the requests, so the code may rely on it. */
const enqueue = (route: Route, request: Request, agent: AnyAgent): void => {
  const limit = Math.min(agent.maxSockets ?? Infinity, agent.maxTotalSockets ?? Infinity)
  if (limit === Infinity) return connect(route, request, agent, () => {})
  const byAgent = queues.getOrInsertComputed(route.actor, () => new Map())
  const queue = byAgent.getOrInsertComputed(agent, () => new Map()).getOrInsertComputed(route.url.origin, () => [])
  const start = inCurrentContext(() =>
    connect(route, request, agent, () => {
      queue.splice(queue.indexOf(start), 1)
      queue[limit - 1]?.()
    })
  )
  if (queue.push(start) <= limit) start()
}

const addRequest = (actor: Actor, agent: AnyAgent, request: Request, destination: Destination): void => {
  const { host, port, socketPath } = destination
  const { path, protocol } = request
  const origin = `${protocol}//${isIPv6(host) ? `[${host}]` : host}:${port}`
  // A request for a proxy has the whole URL as its path.
  const proxied = /^https?:\/\//.test(path) ? URL.parse(path) : null
  const url = socketPath ? null : proxied ?? URL.parse(origin + (path.startsWith("/") ? path : ""))
  const server = url && controllerOf(actor).origins.serverForClient(actor, url)
  if (server) {
    const target = proxied ? url.href.slice(url.origin.length) : path
    // An orphan's request is never answered.
    if (actor.environment.isOver && actor.kind !== "process") return
    return enqueue({ actor, server, url, target, stack: actor.environment.stack() }, request, agent)
  }
  const error = refusalOf(actor, {
    what: `sends a real HTTP request to ${url?.origin ?? socketPath ?? origin}`,
    address: socketPath ?? `${host}:${port}`,
    advice: actor.environment.kit?.io ??
      "Give that origin a handler with world.fetch, or put the client behind world.remote.",
    ...url && { peer: { hosts: [url.hostname], port: portOf(url) } },
  })
  if (error === undefined) agent.addRequest(request, destination)
  else if (failsAloud(actor)) request.onSocket(undefined, error)
}

/**
 * The constructor of a request stores its agent, and then calls it. Intercepting that assignment covers every kind of
 * agent, and every way to make a request, including a function that a module has saved.
 */
export const interceptHttpClients = (interception: Interception): void =>
  interception.redefine(ClientRequest.prototype, "agent", {
    get: () => undefined,
    set(this: Request, agent: AnyAgent | undefined) {
      const store = (value: unknown): unknown =>
        Object.defineProperty(this, "agent", { value, configurable: true, enumerable: true, writable: true })
      const actor = interception.owner
      if (actor === undefined || !agent) return void store(agent)
      const route: AnyAgent["addRequest"] = (request, destination) => {
        store(agent)
        addRequest(actor, agent, request, destination)
      }
      store(new Proxy(agent, { get: (_, key) => key === "addRequest" ? route : Reflect.get(agent, key) }))
    },
  })
