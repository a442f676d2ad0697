/** Every connection here is on loopback, to a node or a mock that the test has started. */
import { Effect, Layer } from "effect"
import { execFileSync } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { connect, createServer, type Server, type Socket } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { createServer as createTlsServer } from "node:tls"
import { afterAll, describe, expect, it } from "vitest"
import {
  environment,
  inMemoryStore,
  start,
  type TcpOptions,
  tcpTransport,
  Transport,
} from "../../../src/runtime/index.ts"
import { freePorts } from "./free-ports.ts"
import { collectedLog } from "./logged.ts"
import { notes } from "./notes.ts"
import type { StoreContents } from "./simulated.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-tls-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** A self-signed certificate, which is its own authority. */
const certificate = (name: string, address = "127.0.0.1") => {
  const options =
    `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -addext subjectAltName=IP:${address}`
  execFileSync("openssl", `req -x509 ${options} -keyout key -out cert`.split(" "), { cwd: folder, stdio: "ignore" })
  const [cert, key] = ["cert", "key"].map((file) => readFileSync(join(folder, file), "utf8")) as [string, string]
  return { cert, key, ca: cert }
}
const [ours, theirs, misnamed] = [certificate("ours"), certificate("theirs"), certificate("misnamed", "127.0.0.2")]
const secret = "the secret of these tests"
const secretFile = join(folder, "secret")
writeFileSync(secretFile, `${secret}\n`)

type Options = Partial<TcpOptions>

/** Runs a test with ports for `a` and `b`. */
const onLoopback = async <A>(test: (world: Awaited<ReturnType<typeof worldOf>>) => Effect.Effect<A, unknown, any>) => {
  const world = await worldOf()
  return Effect.runPromise(Effect.provide(Effect.scoped(test(world)), world.log.layer) as Effect.Effect<A>)
}

const worldOf = async () => {
  const [portOfA, port] = await freePorts(2) as [number, number]
  const peers = { a: `127.0.0.1:${portOfA}`, b: `127.0.0.1:${port}` }
  const network = (options: Options) => tcpTransport({ system: "notes", peers, ...options })
  const node = <N extends "a" | "b">(name: N, options: Options, store: StoreContents = new Map()) =>
    Effect.flatMap(
      Layer.build(Layer.mergeAll(network(options), inMemoryStore(store), environment({}))),
      (ports) => Effect.provideContext(start(notes(), { name }), ports),
    )
  /** `a` sends a number, and repeats it until it is acknowledged. */
  const say = (options: Options) =>
    Effect.flatMap(node("a", options), (a) => Effect.andThen(a.begin(), a.choose("say", { n: 1 })))
  /** A mock in the place of `b`. */
  const mock = (server: Server) =>
    Effect.acquireRelease(
      Effect.promise(() => once(server.listen(port, "127.0.0.1"), "listening")),
      () => Effect.sync(() => server.close()),
    )
  return { log: collectedLog(), port, network, node, say, mock }
}

const until = (condition: Effect.Effect<boolean>) =>
  Effect.repeat(Effect.andThen(Effect.sleep(5), condition), { until: (holds) => holds })
const drained = (socket: Socket): Socket => socket.on("error", () => {}).resume()

describe("a message arrives", () => {
  it.each<readonly [string, Options, Options]>([
    ["with a secret", { secret }, { secretFile }],
    ["with certificates", { tls: ours }, { tls: ours }],
  ])(
    "%s, and is encrypted in transit",
    (_, ofA, ofB) =>
      onLoopback(({ log, mock, node, say }) =>
        Effect.gen(function*() {
          const [behind, portOfA] = yield* Effect.promise(() => freePorts(2))
          let captured = ""
          yield* mock(createServer((socket) => {
            const onwards = drained(connect(behind, "127.0.0.1"))
            drained(socket).on("data", (bytes) => captured += bytes.toString("latin1")).pipe(onwards).pipe(socket)
          }))
          const b = yield* node("b", { ...ofB, peers: { a: `127.0.0.1:${portOfA}`, b: `127.0.0.1:${behind}` } })
          yield* say(ofA)
          yield* until(Effect.map(b.state(), (state) => state?.notes.length === 1))
          expect(captured.length).toBeGreaterThan(200)
          expect(captured).not.toMatch(/Message|notes/)
          expect(log.lines.filter((line) => !line.startsWith("b cannot reach a"))).toEqual([])
        })
      ),
  )
})

describe("a rejected peer changes nothing, and both sides log why", () => {
  it.each<readonly [string, Options, Options, string, string]>([
    [
      "wrong secret",
      { secret: `not ${secret}` },
      { secret },
      "does not have the same secret",
      "does not have the same secret",
    ],
    ["no secret", {}, { secret }, "if it has a secret, this process needs the same one", "the peer does not use TLS"],
    ["unexpected secret", { secret }, {}, "the peer does not use TLS", "it uses TLS, and b has no secret"],
    [
      "certificate for a secret",
      { tls: ours },
      { secret },
      "certificates do not match",
      "does not have the same secret",
    ],
    [
      "untrusted client",
      { tls: { ...theirs, ca: ours.ca } },
      { tls: ours },
      "may not trust the certificate",
      "is not trusted",
    ],
    [
      "untrusted server",
      { tls: ours },
      { tls: { ...theirs, ca: ours.ca } },
      "certificates do not match",
      "TLS handshake",
    ],
    [
      "server of another name",
      { tls: misnamed },
      { tls: misnamed },
      "does not match certificate's altnames",
      "TLS handshake",
    ],
    ["another system", { system: "other" }, {}, "is not a greeting to b of notes", "is not a greeting to b of notes"],
  ])("%s", (_, ofA, ofB, loggedByA, loggedByB) =>
    onLoopback(({ log, node, say }) =>
      Effect.gen(function*() {
        const store: StoreContents = new Map()
        const b = yield* node("b", ofB, store)
        const before = new Map(store)
        yield* say(ofA)
        const hasLogged = (start: string, text: string) =>
          log.lines.some((line) => line.startsWith(start) && line.includes(text))
        yield* until(
          Effect.sync(() => hasLogged("a cannot reach b", loggedByA) && hasLogged("b closes a connection", loggedByB)),
        )
        // The message is sent again meanwhile.
        yield* Effect.sleep(300)
        expect([yield* b.state(), store]).toEqual([undefined, before])
        expect(log.lines.join()).not.toContain(secret)
      })
    ))

  it("a client with a secret sends nothing to a server that presents a certificate", () =>
    onLoopback(({ log, mock, say }) =>
      Effect.gen(function*() {
        let received = 0
        yield* mock(createTlsServer(ours, (socket) => drained(socket).on("data", ({ length }) => received += length)))
        yield* say({ secret })
        expect(yield* log.line("a cannot reach b")).toContain("does not have the same secret")
        expect(received).toBe(0)
      })
    ))
})

describe.concurrent("a peer outage", () => {
  it("is logged once, and so is the recovery", () =>
    onLoopback(({ log, node, port, say }) =>
      Effect.gen(function*() {
        yield* say({})
        yield* log.line("cannot reach")
        yield* Effect.sleep(500)
        yield* node("b", {})
        yield* log.line("a reaches b again")
        expect(log.lines.filter((line) => line.includes("ECONNREFUSED")))
          .toEqual([`a cannot reach b at 127.0.0.1:${port}: connect ECONNREFUSED 127.0.0.1:${port}`])
      })
    ))

  it.each<readonly [string, Options, string, string]>([
    ["while connecting", { secret }, "", "no connection after 2000 ms"],
    ["after the greeting", {}, "", "no connection after 2000 ms"],
    ["on an established connection", {}, "\n", "no heartbeat for 2000 ms"],
  ])(
    "is detected by a timeout %s",
    (_, options, written, reason) =>
      onLoopback(({ log, mock, say }) =>
        Effect.gen(function*() {
          yield* mock(createServer((socket) => drained(socket).write(written)))
          yield* say({ ...options, peerTimeout: 2_000 })
          expect(yield* log.line("a cannot reach b")).toContain(reason)
        })
      ),
  )
})

it("logs once that a peer rejects its questions, although each has another stamp", () =>
  onLoopback(({ log, network, node }) =>
    Effect.gen(function*() {
      yield* node("b", {})
      const { ask } = yield* Effect.provide(Transport, network({ system: "other" }))
      const count = (start: string) => log.lines.filter((line) => line.startsWith(start)).length
      // On a loaded machine, a question may miss its deadline.
      for (let writes = 0; writes < 3 || count("a cannot reach b") === 0; writes++) {
        yield* ask!("a", "b", JSON.stringify({ writes }))
      }
      expect([count("a cannot reach b"), count("b closes a connection")]).toEqual([1, 1])
    })
  ))
