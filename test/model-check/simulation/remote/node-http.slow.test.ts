/**
 * Runs each pair of a server and a client on a real connection and in a simulation, and compares what they observe.
 *
 * @module
 */
import { once } from "node:events"
import {
  Agent,
  createServer,
  get,
  IncomingMessage,
  request,
  type RequestListener,
  type RequestOptions,
  type Server,
  type ServerOptions,
} from "node:http"
import { Readable } from "node:stream"
import { text } from "node:stream/consumers"
import { pipeline } from "node:stream/promises"
import { setTimeout as sleep } from "node:timers/promises"
import { createGzip } from "node:zlib"
import { expect, it } from "vitest"
import { simulate } from "../../../../model-check/simulation/index.ts"
import { bodyOf, listening, responseTo } from "../loopback.ts"

/** What a server tells the client beside HTTP. The order of the steps thus never depends on real time. */
interface Signals {
  readonly tell: (value?: unknown) => void
  readonly told: Promise<unknown>
}

type Client = (origin: string, signals: Signals) => Promise<unknown>
type Serving = (signals: Signals) => Server

const on =
  (listener: (...args: [...Parameters<RequestListener>, Signals]) => unknown, options: ServerOptions = {}): Serving =>
  (signals) => createServer(options, (incoming, outgoing) => void listener(incoming, outgoing, signals))
const replying = (reply: (incoming: IncomingMessage) => unknown, options?: ServerOptions): Serving =>
  on(async (incoming, outgoing) => outgoing.end(JSON.stringify(await reply(incoming))), options)
const configured = (configure: (server: Server, signals: Signals) => unknown, serving = echo): Serving => (signals) => {
  const server = serving(signals)
  configure(server, signals)
  return server
}

const failure = ({ cause, code, message, name }: any): unknown => [name, message, code, cause?.code]
const undated = (headers: Iterable<ReadonlyArray<unknown>>): unknown => [...headers].filter(([name]) => name !== "date")

const fetching = (init?: RequestInit): Client => (origin) =>
  fetch(`${origin}/a%20b?c=d`, init).then(async (response) => {
    const { headers, status, statusText } = response
    return [status, statusText, undated(headers), await response.text().catch(failure)]
  }, failure)

const requesting = (options: RequestOptions = {}, body?: string): Client => (origin) =>
  responseTo(request(origin, options).end(body)).then(async (response) => {
    const content = await text(response).catch(failure)
    const { complete, headers, statusCode, statusMessage, trailers } = response
    return [statusCode, statusMessage, undated(Object.entries(headers)), content, trailers, complete]
  }, failure)

const andTold = (client: Client): Client => async (origin, signals) => [
  await client(origin, signals),
  await signals.told,
]

const continuing: Client = async (origin) => {
  const outgoing = request(origin, { method: "PUT", headers: { expect: "100-continue" } })
  const response = await responseTo(outgoing.on("continue", () => outgoing.end("body")))
  return [response.statusCode, await text(response), outgoing.writableEnded]
}

const LINES = Array.from({ length: 1_000 }, () => `${"x".repeat(99)}\n`)
const echo = replying(text)
const silent = on(() => {})

class Tagged extends IncomingMessage {
  readonly tag = "tagged"
}

/** Each is run with `fetch` and with `node:http`. */
const SERVERS: Array<[string, Serving]> = [
  ["the request line", replying(({ httpVersion, method, url }) => [method, url, httpVersion])],
  ["the headers of a request", replying(({ headers }) => Object.entries(headers).toSorted())],
  [
    "socket addresses",
    replying(({ headers, socket }) => [
      socket.remoteAddress,
      socket.remoteFamily,
      typeof socket.remotePort,
      headers.host === `${socket.localAddress}:${socket.localPort}`,
      Object(socket.address()).family,
      "encrypted" in socket,
    ]),
  ],
  ["a piped response of 100 kB", on((_, outgoing) => Readable.from(LINES).pipe(outgoing))],
  [
    "backpressure",
    on(async (_, outgoing) => {
      if (!outgoing.write("x".repeat(200_000))) await once(outgoing, "drain")
      outgoing.end()
    }),
  ],
  [
    "repeated headers",
    on((_, outgoing) => outgoing.writeHead(201, "Made", { "set-cookie": ["a", "b"], x: ["1", "2"] }).end()),
  ],
  ["status 204", on((_, outgoing) => outgoing.writeHead(204).end("ignored"))],
  ["status 304", on((_, outgoing) => outgoing.writeHead(304).end())],
  ["status 999", on((_, outgoing) => outgoing.writeHead(999).end())],
  ["early hints", on((_, outgoing) => (outgoing.writeEarlyHints({ link: "</a>; rel=preload" }), outgoing.end("late")))],
  ["trailers", on((_, outgoing) => (outgoing.write("a"), outgoing.addTrailers({ sum: "1" }), outgoing.end()))],
  ["connection: close", on((_, outgoing) => outgoing.setHeader("connection", "close").end("a"))],
  ["a destroyed socket", on(({ socket }) => socket.destroy())],
  ["a body that breaks off", on((_, outgoing) => (outgoing.write("a"), setTimeout(() => outgoing.destroy(), 30)))],
  [
    "a response written to the socket",
    on(({ socket }) => socket.end("HTTP/1.1 200 Raw\r\ncontent-length: 1\r\n\r\na")),
  ],
  [
    "a body that ends with its connection",
    on(({ socket }) => socket.end("HTTP/1.1 200 OK\r\nconnection: close\r\n\r\na")),
  ],
  ["response.setTimeout", on((_, outgoing) => outgoing.setTimeout(20, () => outgoing.writeHead(503).end()))],
  ["server.timeout", configured((server) => server.timeout = 50, silent)],
  ["the Date header", on((_, outgoing) => outgoing.end(String(outgoing.sendDate)))],
  ["the option IncomingMessage", replying((incoming) => Object(incoming).tag, { IncomingMessage: Tagged })],
  ["the option keepAliveTimeout", replying(() => 1, { keepAliveTimeout: 7_000 })],
  ["the option maxHeaderSize", replying(() => 1, { maxHeaderSize: 20 })],
  [
    "the event clientError",
    configured(
      (server) => server.on("clientError", (_, socket) => socket.end("HTTP/1.1 418 Tea\r\ncontent-length: 0\r\n\r\n")),
      replying(() => 1, { maxHeaderSize: 20 }),
    ),
  ],
  [
    "the event connection",
    configured(
      (server) => server.on("connection", (socket) => Object.assign(socket, { tag: 1 })),
      replying(({ socket }) => Object(socket).tag),
    ),
  ],
]

const PAIRS: Array<[string, Serving, Client]> = [
  ["HEAD", on((_, outgoing) => outgoing.setHeader("content-length", 1).end("a")), fetching({ method: "HEAD" })],
  ["a POST without a body", replying(({ headers }) => headers["content-length"]), fetching({ method: "POST" })],
  [
    "an upload of 100 kB",
    on((incoming, outgoing) => incoming.pipe(outgoing)),
    fetching({ method: "PUT", body: LINES.join("") }),
  ],
  ["an unread upload", replying(() => 1), requesting({ method: "PUT" }, LINES.join(""))],
  [
    "the case and order of headers",
    replying(({ rawHeaders }) => rawHeaders),
    requesting({ headers: { "X-b": ["1", "2"] } }),
  ],
  ["a path that is not normalised", replying(({ url }) => url), requesting({ path: "/a/../b" })],
  ["a request without a host", echo, requesting({ setHost: false })],
  ["an unknown expectation", echo, requesting({ headers: { expect: "more" } })],
  ["Expect: 100-continue", echo, continuing],
  [
    "checkContinue",
    configured((server) => server.on("checkContinue", (_, outgoing) => outgoing.writeHead(413).end())),
    continuing,
  ],
  ["the trailers of a request", replying(async (incoming) => [await text(incoming), incoming.trailers]), (origin) => {
    const outgoing = request(origin, { method: "PUT" })
    outgoing.write("a")
    outgoing.addTrailers({ sum: "1" })
    return bodyOf(outgoing.end())
  }],
  [
    "an upload that starts the handler before it ends",
    on((incoming, outgoing) => incoming.pipe(outgoing)),
    async (origin) => {
      const outgoing = request(origin, { method: "PUT" })
      outgoing.write("a")
      const response = await responseTo(outgoing)
      outgoing.end("b")
      return text(response)
    },
  ],
  [
    "an aborted upload",
    on((incoming, outgoing, { tell }) => (outgoing.flushHeaders(), text(incoming).catch(failure).then(tell))),
    andTold(async (origin) => {
      const outgoing = request(origin, { method: "PUT" })
      outgoing.write("a")
      ;(await responseTo(outgoing)).destroy()
    }),
  ],
  [
    "headers before the body",
    on((_, outgoing, { told }) => (outgoing.flushHeaders(), told.then((body) => outgoing.end(body)))),
    (origin, { tell }) => fetch(origin).then((response) => (tell("body"), response.text())),
  ],
  [
    "compressed chunks",
    on((_, outgoing, { told }) => {
      const gzip = createGzip()
      gzip.pipe(outgoing.setHeader("content-encoding", "gzip"))
      gzip.write("a", () => gzip.flush(() => void told.then(() => gzip.end("b"))))
    }),
    async (origin, { tell }) => Array.fromAsync((await fetch(origin)).body!, (chunk) => (tell(), [...chunk])),
  ],
  [
    "a cancelled event stream",
    on((_, outgoing, { tell }) => {
      const timer = setInterval(() => outgoing.write("data: a\n\n"), 5)
      outgoing.on("close", () => (clearInterval(timer), tell(outgoing.writableFinished)))
    }),
    andTold(async (origin) => (await fetch(origin)).body!.cancel()),
  ],
  ["an abort during the body", on((_, outgoing) => outgoing.write("a")), async (origin) => {
    const controller = new AbortController()
    const response = await fetch(origin, { signal: controller.signal })
    return Promise.all([response.text().catch(failure), controller.abort()])
  }],
  [
    "the events of a response",
    on((_, outgoing, { tell }) => {
      const events: Array<string> = []
      for (const event of ["prefinish", "finish", "close"]) outgoing.on(event, () => events.push(event))
      outgoing.on("close", () => tell(events)).end()
    }),
    andTold(fetching()),
  ],
  [
    "a declared length that is reached before the end",
    on((_, outgoing, { tell }) => {
      const source = async function*() {
        yield "a"
        await sleep(10)
      }
      void pipeline(source, outgoing.setHeader("content-length", 1)).then(() => "finished", failure).then(tell)
    }),
    andTold(fetching()),
  ],
  ["the events of a request", on((_, outgoing) => (outgoing.writeProcessing(), outgoing.end())), async (origin) => {
    const events: Array<string> = []
    const outgoing = get(origin, (response) => response.resume())
    for (const event of ["socket", "finish", "information", "response"]) outgoing.on(event, () => events.push(event))
    await once(outgoing.on("socket", (socket) => socket.on("connect", () => events.push("connect"))), "close")
    return events.toSorted()
  }],
  ["the option timeout", silent, (origin) => {
    const outgoing = get(origin, { timeout: 20 })
    return bodyOf(outgoing.on("timeout", () => outgoing.destroy())).catch(failure)
  }],
  ["the timeout of an agent", silent, (origin) => {
    const outgoing = get(origin, { agent: new Agent({ timeout: 20 }) })
    return bodyOf(outgoing.on("timeout", () => outgoing.destroy(new Error("slow")))).catch(failure)
  }],
  ["the option signal", silent, (origin) => bodyOf(get(origin, { signal: AbortSignal.timeout(20) })).catch(failure)],
  ["a request without keep-alive", replying(({ headers }) => headers.connection), requesting({ agent: false })],
]

const signalling = (): Signals => {
  const { promise, resolve } = Promise.withResolvers<unknown>()
  return { tell: resolve, told: promise }
}

it.each([
  ...SERVERS.map(([name, serving]): (typeof PAIRS)[number] => [`${name}, for fetch`, serving, fetching()]),
  ...SERVERS.map(([name, serving]): (typeof PAIRS)[number] => [`${name}, for node:http`, serving, requesting()]),
  ...PAIRS,
])("agrees with plain Node on %s", async (_, serving, client) => {
  const signals = signalling()
  await using real = await listening(serving(signals))
  const expected = await client(real.origin, signals)
  const seen = { ...real.seen }
  const results: Array<unknown> = []
  const { report } = await simulate((world) => {
    const own = signalling()
    world.fetch(serving(own), { origin: real.origin })
    world.process("client", async () => void results.push(await client(real.origin, own)))
  }, { maxExecutions: 10 })
  expect(report).toMatch(/^holds|^incomplete.*maxExecutions/)
  expect(results).not.toEqual([])
  for (const result of results) expect(result).toEqual(expected)
  // The simulation sends no real request. But one that the real client has aborted may have arrived only since then.
  expect(real.seen.requests).toBeLessThanOrEqual(Math.max(seen.requests, 1))
})
