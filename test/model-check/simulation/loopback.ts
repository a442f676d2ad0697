/**
 * Real servers on 127.0.0.1. Simulated handlers take their origins, so that a faulty guard reaches nothing else.
 *
 * @module
 */
import { once } from "node:events"
import { type ClientRequest, createServer, type IncomingMessage, type Server } from "node:http"
import type { AddressInfo } from "node:net"
import { text } from "node:stream/consumers"

/** A listening server, and what has reached it. */
export interface Loopback extends AsyncDisposable {
  readonly origin: string
  readonly host: string
  readonly port: number
  readonly seen: { connections: number; requests: number }
}

/** Starts a server on a free port. */
export const listening = async (
  server: Server = createServer((_, response) => response.end("real")),
): Promise<Loopback> => {
  const seen = { connections: 0, requests: 0 }
  server.on("connection", () => seen.connections++).on("request", () => seen.requests++)
  await once(server.listen(0, "127.0.0.1"), "listening")
  const { port } = server.address() as AddressInfo
  return {
    origin: `http://127.0.0.1:${port}`,
    host: "127.0.0.1",
    port,
    seen,
    [Symbol.asyncDispose]: async () => server.close().closeAllConnections(),
  }
}

/** The response to a request of `node:http`. */
export const responseTo = (request: ClientRequest): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => request.on("response", resolve).on("error", reject))

/** The body of that response. */
export const bodyOf = (request: ClientRequest): Promise<string> => responseTo(request).then(text)
