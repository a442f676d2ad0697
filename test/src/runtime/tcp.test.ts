import { Deferred, Effect, Layer, Logger, Queue } from "effect"
import { once } from "node:events"
import { connect } from "node:net"
import { expect, it } from "vitest"
import { environment, inMemoryStore, start, tcpTransport, Transport } from "../../../src/runtime/index.ts"
import { freePorts } from "./free-ports.ts"
import { capturedLog } from "./logged.ts"
import { transfer } from "./transfer.ts"

const greeting = (from: string, system = "two-phase commit") =>
  `${JSON.stringify({ touchstone: 1, system, from, to: "p1" })}\n`
const message = (payload: object) =>
  `${JSON.stringify({ _tag: "Message", instance: "t1", epoch: 1, number: 1, since: 1, message: payload })}\n`

/** Sends data, and waits until the other end closes the connection. */
const sendUntilClosed = (port: number, ...payload: ReadonlyArray<string | Buffer>): Effect.Effect<void> =>
  Effect.promise(async () => {
    const socket = connect(port, "127.0.0.1").on("error", () => {}).resume()
    for (const one of payload) socket.write(one)
    await once(socket, "close")
  })

it("a process survives malformed input, and still handles valid messages", async () => {
  const [port, other] = await freePorts(2) as [number, number]
  const logged: Array<string> = []
  const votes = Effect.gen(function*() {
    const asked = yield* Deferred.make<string>()
    const network = tcpTransport({
      system: transfer.definition.name,
      peers: { coordinator: `127.0.0.1:${other}`, p1: `127.0.0.1:${port}`, p2: `127.0.0.1:${other}` },
      messageBytes: 1_000,
    })
    const vote = (instance: string) => Effect.as(Deferred.succeed(asked, instance), { yes: true })
    const program = Effect.gen(function*() {
      yield* start(transfer, { name: "p1", milliseconds: 100_000 })
      yield* sendUntilClosed(port, "GET / HTTP/1.1\r\nhost: p1\r\n\r\n")
      yield* sendUntilClosed(port, greeting("somebody"))
      yield* sendUntilClosed(port, greeting("coordinator", "another system"))
      yield* sendUntilClosed(port, greeting("coordinator"), "no message\n")
      yield* sendUntilClosed(port, greeting("coordinator"), message({ _tag: "Prepair" }))
      yield* sendUntilClosed(port, greeting("coordinator"), message({ _tag: "Yes" }))
      yield* sendUntilClosed(port, greeting("coordinator"), "x".repeat(2_000))
      yield* sendUntilClosed(port, greeting("coordinator"), Buffer.from([0xff, 0xfe, 10]))
      const { send } = yield* Transport
      yield* send("coordinator", "p1", message({ _tag: "Prepare" }).trimEnd())
      return yield* Deferred.await(asked)
    })
    const logger = Logger.make(({ message }) => void logged.push(String(message)))
    return yield* Effect.provide(
      Effect.scoped(program),
      Layer.mergeAll(network, inMemoryStore(), environment({ inputs: { vote } }), Logger.layer([logger])),
    )
  })
  expect(await Effect.runPromise(votes)).toBe("t1")
  expect(logged).toHaveLength(8)
  expect(logged.every((line) => line.startsWith("p1 closes a connection: "))).toBe(true)
})

it("drops messages while the peer is not listening, and delivers later ones", async () => {
  const log = capturedLog()
  const [one, other] = await freePorts(2)
  const peers = { a: `127.0.0.1:${one}`, b: `127.0.0.1:${other}` }
  const received = await Effect.runPromise(Effect.provide(
    Effect.scoped(Effect.gen(function*() {
      const { listen, send } = yield* Transport
      const inbox = yield* Queue.unbounded<string>()
      yield* send("a", "b", "early")
      while (log.length === 0) yield* Effect.sleep("5 millis")
      yield* listen("b", (from, text) => Queue.offer(inbox, `${from}: ${text}`))
      // The sender reconnects after a backoff.
      yield* Effect.forkScoped(Effect.forever(Effect.andThen(send("a", "b", "late"), Effect.sleep("50 millis"))))
      return yield* Queue.take(inbox)
    })),
    tcpTransport({ system: "test", peers }),
  ))
  expect(received).toBe("a: late")
  expect(log[0]).toContain(`a cannot reach b at ${peers.b}: `)
})
