/**
 * Incoming connections: a process accepts those of its peers, and logs why it closes any other.
 *
 * @module
 */
import { Effect, FiberSet, type Scope } from "effect"
import { createServer, type Socket } from "node:net"
import { createServer as createTlsServer } from "node:tls"
import { show } from "../../../model/values/show.ts"
import { type AnswerPeer, ListenFailed, MalformedMessage, type Receive } from "../../ports.ts"
import { handshakeFailure, looksLikeTls, type TlsSettings } from "../tls.ts"
import { type Address, SOCKET_OPTIONS } from "./client.ts"
import { type Farewell, HEARTBEAT, readGreeting, writeFarewell } from "./handshake.ts"
import { Lines } from "./lines.ts"

/** The identity, limits and callbacks of a server. */
export interface ServerSettings {
  readonly system: string
  readonly name: string
  readonly address: Address
  readonly peers: ReadonlyArray<string>
  readonly tls: TlsSettings | undefined
  readonly messageBytes: number
  readonly connections: number
  readonly receive: Receive
  readonly answer: AnswerPeer | undefined
}

/** Milliseconds for the TLS handshake, and then for the greeting. */
const GREETING_TIMEOUT = 5_000
/** The stamp on a frame does not count against `messageBytes`, so a message that fitted without one still fits. */
const STAMP_BYTES = 200
/** Peers retry ten times a second. So each warning is logged once in a period, and a period has few of them. */
const WARNINGS = { period: 60_000, limit: 100 }

/** Reads from a connection until it ends or is invalid. `latest` has the last connection on which each peer sent. */
const handleConnection = Effect.fnUntraced(function*(
  socket: Socket,
  { answer, messageBytes, name, peers, receive, system, tls }: ServerSettings,
  latest: Map<string, Socket>,
): Effect.fn.Return<Farewell, MalformedMessage, Scope.Scope> {
  const lines = new Lines(messageBytes + STAMP_BYTES)
  const pieces: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]()
  const next = Effect.promise(() => pieces.next().catch(() => ({ done: true, value: undefined } as const)))
  let from = socket.remoteAddress ?? "a peer"
  let isFirst = true
  const reject = (reason: string) => new MalformedMessage({ from, reason })
  /** The next lines; empty once the connection has ended. */
  const more = Effect.gen(function*() {
    while (true) {
      const piece = yield* next
      if (piece.done === true) return []
      if (isFirst && tls === undefined && looksLikeTls(piece.value)) {
        return yield* reject(`it uses TLS, and ${name} has no secret and no certificates`)
      }
      isFirst = false
      const whole = lines.take(piece.value)
      if (whole === "too long") return yield* reject(`a message has more than ${messageBytes} bytes (messageBytes)`)
      if (whole === "malformed") return yield* reject("a message is not UTF-8")
      if (whole.length > 0) return whole
    }
  })

  const late = () => reject(`no greeting within ${GREETING_TIMEOUT} ms`)
  const [first, ...others] = yield* Effect.timeoutOrElse(more, { duration: GREETING_TIMEOUT, orElse: late })
  if (first === undefined) return {}
  const greeting = readGreeting(first)
  if (greeting?.system !== system || greeting.to !== name || !peers.includes(greeting.from)) {
    // A repeated warning is recognised by its text, and the question of an introduction changes with each attempt.
    const quoted = greeting === undefined ? first : JSON.stringify({ ...greeting, question: undefined })
    return yield* reject(`${show(quoted)} is not a greeting to ${name} of ${system}`)
  }
  from = greeting.from
  if (greeting.question !== undefined) {
    const answered = answer?.(from, greeting.question)
    return answered === undefined ? {} : { answer: answered }
  }
  // A peer that connects again has given up its old connection.
  latest.get(from)?.destroy()
  latest.set(from, socket)
  const beat = (): void => void (socket.writable && socket.writableLength === 0 && socket.write("\n"))
  beat()
  yield* Effect.acquireRelease(
    Effect.sync(() => setInterval(beat, HEARTBEAT).unref()),
    (heartbeat) => Effect.sync(() => clearInterval(heartbeat)),
  )
  let received: ReadonlyArray<string> = others
  do {
    for (const line of received) yield* receive(from, line)
    received = yield* more
  } while (received.length > 0)
  return {}
})

/** Accepts connections until the scope ends. */
export const serve = Effect.fnUntraced(function*(
  settings: ServerSettings,
): Effect.fn.Return<void, ListenFailed, Scope.Scope> {
  const { address, connections, name, tls } = settings
  const run = yield* FiberSet.makeRuntime<never>()
  const warned = new Set<string>()
  let periodEnd = 0
  const warn = (reason: string): void => {
    if (performance.now() > periodEnd) {
      warned.clear()
      periodEnd = performance.now() + WARNINGS.period
    }
    if (warned.has(reason) || warned.size >= WARNINGS.limit) return
    warned.add(reason)
    run(Effect.logWarning(`${name} closes a connection: ${reason}`))
  }

  const latest = new Map<string, Socket>()
  const accept = (socket: Socket): void => {
    socket.on("error", () => socket.destroy())
    const conversation = Effect.catch(
      Effect.scoped(handleConnection(socket, settings, latest)),
      ({ message, reason }) =>
        Effect.sync((): Farewell => {
          warn(message)
          return { rejected: reason }
        }),
    )
    const farewell = (farewell: Farewell) =>
      Effect.callback<void>((resume) => {
        if (!socket.writable) return resume(Effect.void)
        socket.write(writeFarewell(farewell), () => resume(Effect.void))
      }).pipe(Effect.timeoutOption(GREETING_TIMEOUT))
    run(Effect.ensuring(Effect.flatMap(conversation, farewell), Effect.sync(() => socket.destroy())))
  }

  // With TLS, `accept` is called only after the handshake: nothing that an unauthenticated client sends is parsed.
  const server = tls === undefined
    ? createServer(SOCKET_OPTIONS, accept)
    : createTlsServer({ ...SOCKET_OPTIONS, ...tls.server, handshakeTimeout: GREETING_TIMEOUT }, accept)
      .on("tlsClientError", (error, socket) => {
        const from = socket.remoteAddress === undefined ? "" : `${socket.remoteAddress}: `
        warn(`${from}${handshakeFailure(tls, error, socket)}`)
        socket.destroy()
      })
  // Connections in the middle of a handshake have no fiber that would close them.
  const open = new Set<Socket>()
  server.on("connection", (socket: Socket) => void open.add(socket.on("close", () => open.delete(socket))))
  server.on("drop", () => warn(`it has reached its limit of ${connections} (connections)`))
  server.maxConnections = connections
  const listening = Effect.callback<void, ListenFailed>((resume) => {
    const fail = ({ message }: Error) =>
      resume(Effect.fail(new ListenFailed({ address: `${address.host}:${address.port}`, reason: message })))
    server.on("error", fail).listen(address, () => resume(Effect.void))
  })
  yield* Effect.acquireRelease(listening, () =>
    Effect.sync(() => {
      server.removeAllListeners("tlsClientError").close()
      for (const socket of open) socket.destroy()
    }))
})
