/**
 * Injects a `Request` into a listener of `node:http`, without a socket. Only replay tokens of 0.7.0 and earlier use it:
 * they record the order of the events within each step, which a real connection changes.
 *
 * @module
 */
import { addAbortListener } from "node:events"
import { IncomingMessage, type RequestListener, ServerResponse } from "node:http"
import type { Socket } from "node:net"
import { Duplex } from "node:stream"
import { ConnectionClosed, EMPTY_STATUSES } from "./http-message.ts"

const socketFor = ({ protocol }: URL, written: Array<Buffer>): Socket => {
  const stream = new Duplex({
    read: () => {},
    write: (chunk: Buffer, _, done) => (written.push(chunk), done()),
  })
  const ignored = (): Duplex => stream
  const socket: Duplex = Object.assign(stream, {
    remoteAddress: "127.0.0.1",
    encrypted: protocol === "https:",
    setTimeout: ignored,
    setNoDelay: ignored,
    setKeepAlive: ignored,
  })
  return socket as Socket
}

const withoutChunking = (bytes: Buffer): Buffer => {
  const chunks: Array<Buffer> = []
  for (let at = 0;;) {
    const start = bytes.indexOf("\r\n", at) + 2
    const size = Number.parseInt(bytes.toString("latin1", at, start), 16)
    if (!(size > 0)) return Buffer.concat(chunks)
    chunks.push(bytes.subarray(start, start + size))
    at = start + size + 2
  }
}

/** Parses the bytes on the wire, since `getHeaders` lacks the headers that were given to `writeHead`. */
const parse = (bytes: Buffer): Response => {
  const end = bytes.indexOf("\r\n\r\n")
  const [first, ...lines] = bytes.toString("latin1", 0, end).split("\r\n")
  const [, code, ...reason] = first.split(" ")
  const status = Number(code)
  const rest = bytes.subarray(end + 4)
  if (status < 200) return parse(rest)
  const headers = new Headers()
  for (const line of lines) headers.append(line.slice(0, line.indexOf(":")), line.slice(line.indexOf(":") + 1))
  const body = new Uint8Array(headers.get("transfer-encoding") === "chunked" ? withoutChunking(rest) : rest)
  return new Response(EMPTY_STATUSES.has(status) ? null : body, { status, statusText: reason.join(" "), headers })
}

/**
 * An abort closes the socket. The result still waits for the listener to end its response, since its work continues.
 *
 * @throws {@link ConnectionClosed}, or any error of the listener.
 */
export const inject = async (listener: RequestListener, request: Request): Promise<Response> => {
  const url = new URL(request.url)
  const written: Array<Buffer> = []
  const socket = socketFor(url, written)
  const incoming = Object.assign(new IncomingMessage(socket), {
    method: request.method,
    // oxlint-disable-next-line no-restricted-properties -- this is an HTTP path
    url: url.pathname + url.search,
    headers: Object.fromEntries(request.headers),
    rawHeaders: [...request.headers].flat(),
    httpVersion: "1.1",
    httpVersionMajor: 1,
    httpVersionMinor: 1,
    complete: true,
  })
  if (request.body !== null) incoming.push(Buffer.from(await request.arrayBuffer()))
  incoming.push(null)
  const outgoing = new ServerResponse(incoming)
  // Node takes this header from the real clock.
  outgoing.sendDate = false
  outgoing.assignSocket(socket)
  await new Promise((resolve, reject) => {
    const closed = (): void => reject(new ConnectionClosed())
    outgoing.on("finish", resolve)
    socket.on("close", closed).on("error", closed)
    addAbortListener(request.signal, () => {
      if (outgoing.writableEnded) return
      // Without a socket, `end` emits no `finish`.
      outgoing.on("prefinish", closed)
      socket.off("close", closed).destroy()
      incoming.destroy(Object.assign(new Error("aborted"), { code: "ECONNRESET" }))
    })
    Promise.resolve(listener(incoming, outgoing)).catch(reject)
  })
  socket.destroy()
  return parse(Buffer.concat(written))
}
