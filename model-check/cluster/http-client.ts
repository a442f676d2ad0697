/**
 * The HTTP client of a runner: the global `fetch`, or `node:https` for TLS, because `fetch` takes no TLS options.
 *
 * @module
 */
import { Effect, type Scope } from "effect"
import { Agent, request } from "node:https"
import { buffer } from "node:stream/consumers"
import { handshakeFailure, type TlsSettings } from "../../src/runtime/transport/tls.ts"
import { CONNECT_TIMEOUT, KEEP_ALIVE, type Transport } from "./http-server.ts"

type Fetch = typeof globalThis.fetch

/** A peer that rejects a plain connection, or our certificate, only closes the connection. */
const closedOn = (host: string, hint: string): string => `${host} closed the connection without a response; ${hint}`

/** `fetch` has its own keep-alive and connect timeout; the heartbeats of `mailbox.ts` abort a request sooner. */
const plain = (warn: Transport["warn"]): Fetch => async (url, options) => {
  try {
    return await fetch(url, options)
  } catch (error) {
    const { code, socket } = Object(Object(error).cause)
    if (code === "UND_ERR_SOCKET" && socket?.bytesRead < 16) {
      warn(closedOn(new URL(String(url)).host, "if it has a secret or certificates, this runner needs them too"))
    }
    throw error
  }
}

/** As much of `fetch` as Effect's RPC client uses. */
const secure = (tls: TlsSettings, agent: Agent, warn: Transport["warn"]): Fetch => (url, options = {}) =>
  new Promise((resolve, reject) => {
    const target = new URL(String(url))
    const { body, headers, method, signal } = options
    const sent = request(target, { agent, method, headers: { ...headers as object }, ...(signal && { signal }) })
    let phase: "connecting" | "handshake" | "new" | "used" = "connecting"
    sent.on("socket", (socket) => {
      if (sent.reusedSocket) return void (phase = "used")
      const timer = setTimeout(() => {
        phase = "connecting"
        sent.destroy(new Error("connect timeout"))
      }, CONNECT_TIMEOUT)
      socket.once("close", () => clearTimeout(timer))
      socket.once("connect", () => phase = "handshake").once("secureConnect", () => {
        phase = "new"
        clearTimeout(timer)
        socket.setKeepAlive(true, KEEP_ALIVE)
      })
    })
    sent.on("error", (error) => {
      if (signal?.aborted === true) return reject(error)
      if (phase === "handshake") warn(`cannot connect to ${target.host}: ${handshakeFailure(tls, error)}`)
      else if (phase === "new" && tls.kind === "certificates") {
        warn(closedOn(target.host, "it may not trust this runner's certificate"))
      }
      reject(error)
    })
    sent.on("response", (response) => {
      phase = "used"
      buffer(response).then((bytes) => new Response(bytes, { status: response.statusCode as number }))
        .then(resolve, reject)
    })
    sent.end(body)
  })

/** Creates the `fetch` function of a runner. Its connections are closed with the scope. */
export const fetchFor = ({ tls, warn }: Transport): Effect.Effect<Fetch, never, Scope.Scope> =>
  tls === undefined ? Effect.succeed(plain(warn)) : Effect.acquireRelease(
    Effect.sync(() => new Agent({ ...tls.client, keepAlive: true, keepAliveMsecs: KEEP_ALIVE, maxCachedSessions: 0 })),
    (agent) => Effect.sync(() => agent.destroy()),
  ).pipe(Effect.map((agent) => secure(tls, agent, warn)))
