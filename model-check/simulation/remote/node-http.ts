/**
 * Serves a request with a `Server` of `node:http`, as Express and Fastify are. The server gets a connection in memory,
 * and Node's own client speaks to it, so nothing of HTTP is imitated.
 *
 * @module
 */
import { addAbortListener } from "node:events"
import { ClientRequest, type IncomingMessage, type OutgoingMessage, type ServerResponse } from "node:http"
import type { Server } from "node:net"
import { Server as TlsServer } from "node:tls"
import { invalid } from "../base/simulation-error.ts"
import { reportErrorsOf } from "./http-errors.ts"
import {
  type Application,
  ConnectionClosed,
  fieldsOf,
  type Frame,
  type Head,
  type HttpRequest,
  isFinal,
  type Responder,
} from "./http-message.ts"
import { MemorySocket } from "./http-socket.ts"

/** The application's own client or server enforces the real limit. */
export const MAX_HEADER_SIZE = 2 ** 24

const headOf = (
  { rawHeaders = [], statusCode, statusMessage = "" }: Partial<Pick<IncomingMessage, "rawHeaders">> & {
    readonly statusCode?: number | undefined
    readonly statusMessage?: string | undefined
  },
): Head => ({ type: "head", status: statusCode!, statusText: statusMessage, headers: fieldsOf(rawHeaders) })

/** Passes on the body of a message as frames. */
export const readFrames = (message: IncomingMessage, send: (frame: Frame) => void): void => {
  message.on("data", (bytes: Buffer) => send({ type: "data", bytes }))
  message.on("end", () => send({ type: "end", trailers: fieldsOf(message.rawTrailers) }))
}

/** Writes a frame of a body. */
export const writeFrame = (message: OutgoingMessage, frame: Frame): void => {
  if (frame.type === "data") message.write(frame.bytes)
  if (frame.type !== "end") return
  if (frame.trailers.length > 0) message.addTrailers(frame.trailers as Array<[string, string]>)
  message.end()
}

const serve = (
  server: Server,
  ready: PromiseLike<unknown> | undefined,
  request: HttpRequest,
  responder: Responder,
): ReturnType<Application> => {
  const { actor, signal } = responder
  const { client, server: socket } = MemorySocket.connect(request.url)
  const unfinished = (): ServerResponse | undefined => Reflect.get(socket, "_httpMessage") ?? undefined
  const reset = (): void => responder.send({ type: "reset", error: new ConnectionClosed() })
  const closed = (): void => void (signal.aborted || reset())

  const outgoing = new ClientRequest({
    method: request.method,
    path: request.target,
    headers: request.headers.flat(),
    setDefaultHeaders: false,
    maxHeaderSize: MAX_HEADER_SIZE,
    createConnection: () => client,
  })
  // Without an agent, the client would close the connection as soon as it has the response.
  Object.assign(outgoing, { maxHeadersCount: 0, shouldKeepAlive: true })
  outgoing.on("error", closed).on("information", (head) => responder.send(headOf(head)))
  outgoing.on("upgrade", () => {
    actor.environment.abort(invalid(`${actor.name} upgrades a connection, as for a WebSocket, which is not simulated`))
  })
  outgoing.on("response", (incoming) => {
    responder.send(headOf(incoming))
    readFrames(incoming.on("error", closed), (frame) => responder.send(frame))
    // A body of a declared length is complete before the handler ends it.
    incoming.on("end", () => unfinished()?.once("finish", () => client.destroy()) ?? client.destroy())
  })

  addAbortListener(signal, () => {
    const response = unfinished()
    client.destroy()
    if (response === undefined || response.headersSent) return reset()
    // The handler is still at work. Without a connection, `end` emits no `finish`.
    response.on("prefinish", () => (responder.send(headOf(response)), reset()))
  })
  reportErrorsOf(socket, responder)
  const accept = (): unknown => server.emit(server instanceof TlsServer ? "secureConnection" : "connection", socket)
  if (ready === undefined) accept()
  else ready.then(accept, (error) => responder.threw(error))

  if (request.frames.length === 0) outgoing.flushHeaders()
  for (const frame of request.frames) writeFrame(outgoing, frame)
  return (frame) => writeFrame(outgoing, frame)
}

/**
 * The application of a server. As in Node, an exception of its listener is uncaught.
 *
 * @param ready - resolves when the server can accept a connection.
 */
export const nodeApplication = (server: Server, ready?: PromiseLike<unknown>): Application => {
  let served = 0
  return (request, responder) => {
    const { environment, service } = responder.actor
    if (served++ > 0) {
      environment.assume(
        `Each request to ${service} has a connection of its own, without keep-alive; no option lifts this.`,
      )
    }
    // Node enforces this timeout in native code, with the real clock.
    if (!isFinal(request.frames)) {
      environment.assume(`The requestTimeout of ${service} never expires during an upload; no option lifts this.`)
    }
    return serve(server, ready, request, responder)
  }
}
