import assert from "node:assert"
import http, { Agent, ClientRequest, createServer, get, request, type RequestListener } from "node:http"
import https from "node:https"
import { Readable } from "node:stream"
import { text } from "node:stream/consumers"
import { setTimeout as sleep } from "node:timers/promises"
import { afterAll, describe, expect, it } from "vitest"
import { type FetchHandler, simulate, type World } from "../../../../model-check/simulation/index.ts"
import { all } from "../../../support/replay.ts"
import { slow } from "../../../support/slow.ts"
import { bodyOf, listening, responseTo } from "../loopback.ts"
import { logsOf } from "../outcomes.ts"

const real = await listening()
const other = await listening()
const { host, origin, port } = real
afterAll(async () => {
  for (const server of [real, other]) await server[Symbol.asyncDispose]()
  assert.deepEqual([real.seen.connections, other.seen.connections], [0, 0])
})

const ok = (): Response => new Response("ok")
const savedGet = http.get

describe("node:http", () => {
  it.each<[string, () => ClientRequest, string?]>([
    ["a named import", () => request(origin).end()],
    ["a saved function", () => savedGet(origin)],
    ["the constructor", () => new ClientRequest(origin).end()],
    ["a keep-alive agent", () => get(origin, { agent: new Agent({ keepAlive: true }) })],
    ["an agent of another class", () => get(origin, { agent: { addRequest: () => expect.unreachable() } as never })],
    ["a proxy", () => get({ host, port: other.port, path: `${origin}/` })],
    ["node:https", () => https.get({ host, port }), `https://${host}:${port}`],
  ])("is routed from %s, and fails before or after the handler runs", async (_, send, simulated = origin) => {
    const logs = await logsOf({ lost: 1 }, (world, log) => {
      world.fetch(() => (log("run"), ok()), { origin: simulated })
      world.process("a", () => bodyOf(send()).then(log, ({ code, message }) => log(`${code} ${message}`)))
    })
    expect(logs).toEqual(["ECONNRESET socket hang up", "run ECONNRESET socket hang up", "run ok"])
  })

  it("is routed from the setup, a handler, a node and the check", async () => {
    const { report } = await simulate(async (world) => {
      const call = (): Promise<string> => bodyOf(get(other.origin))
      world.fetch(ok, { origin })
      world.fetch(async () => new Response(await bodyOf(get(origin))), { origin: other.origin })
      const results = [await call()]
      const node = world.node("n", () => ({ call }))
      world.process("a", async () => results.push(await node.remote.call()))
      return async () => expect([...results, await call()]).toEqual(["ok", "ok", "ok"])
    })
    expect(report).toMatch(/^holds/)
  })

  it("times out in virtual time, while the request may still arrive", async () => {
    const logs = await logsOf({ late: 1 }, (world, log) => {
      world.fetch(() => (log("run"), ok()), { origin })
      world.process("a", () => {
        const outgoing = get(origin).setTimeout(30_000, () => outgoing.destroy())
        return bodyOf(outgoing).then(log, () => log(world.now))
      })
    })
    expect(logs).toEqual(["30000", "30000 run", "run 30000", "run ok"])
  })

  it.each([[1, ["1 2"]], [2, ["1 2", "2 1"]]])("keeps to a maxSockets of %i", async (maxSockets, expected) => {
    const logs = await logsOf({}, (world, log) => {
      const agent = new Agent({ keepAlive: true, maxSockets })
      world.fetch(({ url }) => (log(url.at(-1)), ok()), { origin })
      world.process("a", () => Promise.all([1, 2].map((path) => bodyOf(get(`${origin}/${path}`, { agent })))))
    })
    expect(logs).toEqual(expected)
  })

  it("streams an upload to a function", async () => {
    const logs = await logsOf({}, (world, log) => {
      world.fetch(async (incoming) => (log(world.now), new Response(await incoming.text())), { origin })
      world.process("a", async () => {
        const outgoing = request(origin, { method: "PUT" })
        outgoing.write("a")
        log(await bodyOf(outgoing.end(await sleep(5, "b"))))
      })
    })
    expect(logs).toEqual(["0 ab"])
  })
})

const chunks = async function*(): AsyncGenerator<Buffer> {
  yield Buffer.from("a")
  yield await sleep(5, Buffer.from("b"))
}
const piping: RequestListener = (_, response) => void Readable.from(chunks()).pipe(response)

const STREAMS: Array<[string, () => FetchHandler]> = [
  ["a server", () => createServer(piping)],
  ["a function", () => () => new Response(ReadableStream.from(chunks()))],
]
const READERS: Array<[string, (log: (entry: unknown) => void) => Promise<unknown>]> = [
  ["fetch", (log) => fetch(origin).then((response) => (log("headers"), response.text()))],
  ["node:http", (log) => responseTo(get(origin)).then((response) => (log("headers"), text(response)))],
]

describe.each(STREAMS)("the streamed response of %s", (_, create) => {
  describe.each(READERS)("to %s", (__, read) => {
    it.each(["lost", "crash"])("fails before or after its headers with the fault %s", async (fault) => {
      const logs = await logsOf({ [fault]: 1 }, (world, log) => {
        world.fetch(create(), { origin, restart: create })
        world.process("a", () => read(log).then(log, () => log("fails")), { reliable: fault === "crash" })
      })
      expect(logs).toEqual(["fails", "headers ab", "headers fails"])
    })

    slow("has the same outcomes under the reduction", async () => {
      const outcomes = async (isolated: boolean, stateless: boolean): Promise<Set<string>> => {
        const seen = new Set<string>()
        const { report } = await simulate((world) => {
          world.fetch(create(), { origin, stateless })
          const logs = ["a", "b"].map((name) => {
            const entries: Array<unknown> = []
            const log = (entry: unknown): void => void entries.push(entry)
            world.process(name, () => read(log).then(log, () => log("fails")))
            return entries
          })
          return () => void seen.add(logs.join(";"))
        }, { isolated, faults: { lost: 1 }, ...!isolated && { maxDeviations: 2 } })
        expect(report).toMatch(isolated ? /^holds/ : /^holds|2 deviations have passed/)
        return seen
      }
      // At most one of the two requests fails, before or after its headers.
      const expected = new Set(
        ["fails", "headers,fails", "headers,ab"].flatMap((one) => [`${one};headers,ab`, `headers,ab;${one}`]),
      )
      if (all) expect(await outcomes(false, false)).toEqual(expected)
      for (const stateless of [false, true]) expect(await outcomes(true, stateless)).toEqual(expected)
    })
  })
})

slow("sends a response that is complete within one step as one message", async () => {
  const executions = async (handler: FetchHandler, send: () => Promise<unknown>): Promise<number> =>
    (await simulate((world: World) => {
      world.fetch(handler, { origin })
      for (const name of "ab") world.process(name, send)
    })).executions
  const piped = createServer((_, response) => void Readable.from(["a", "b", "c"]).pipe(response))
  expect([await executions(piped, () => fetch(origin)), await executions(piped, () => bodyOf(get(origin)))])
    .toEqual([20, 20])
})

it("reports a listener that throws, which would end a real program", async () => {
  const { violation } = await simulate((world) => {
    world.fetch(createServer(() => JSON.parse("{")), { origin })
    world.process("a", () => fetch(origin))
  })
  expect(violation).toMatchObject({ kind: "error", error: { name: "SyntaxError" } })
})

it("rejects an upgrade", async () => {
  const upgrade = { connection: "upgrade", upgrade: "websocket" }
  const switching = "HTTP/1.1 101 Switching\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n"
  await expect(simulate((world) => {
    world.fetch(createServer().on("upgrade", (_, socket) => socket.write(switching)), { origin })
    world.process("a", () => bodyOf(get(origin, { headers: upgrade })))
  })).rejects.toMatchObject({ reason: "invalid", message: expect.stringContaining("upgrades a connection") })
})

slow("stops a body without end", async () => {
  const chunk = new Uint8Array(2 ** 22)
  await expect(simulate((world) => {
    world.fetch(() => new Response(new ReadableStream({ pull: (controller) => controller.enqueue(chunk) })), { origin })
    world.process("a", () => fetch(origin))
  })).rejects.toMatchObject({ reason: "stalled", message: expect.stringContaining("body without end") })
})
