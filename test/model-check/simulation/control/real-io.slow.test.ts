/**
 * I/O that escapes a simulation has no effect. Every target is a server on 127.0.0.1 or a temporary folder.
 *
 * @module
 */
import { ChildProcess, execFile, execFileSync } from "node:child_process"
import { createSocket } from "node:dgram"
import { Resolver } from "node:dns/promises"
import { once } from "node:events"
import fs from "node:fs"
import { Agent, ClientRequest, get, request } from "node:http"
import http2 from "node:http2"
import https from "node:https"
import { type AddressInfo, connect, createServer, Socket } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { monitorEventLoopDelay } from "node:perf_hooks"
import { setTimeout as sleep } from "node:timers/promises"
import tls from "node:tls"
import { promisify } from "node:util"
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"
import { Worker } from "node:worker_threads"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { type Scenario, simulate, type SimulationResult } from "../../../../model-check/simulation/index.ts"
import { bodyOf, listening, type Loopback } from "../loopback.ts"

const savedFetch = fetch
const { appendFileSync, unlink } = fs
const ok = (): Response => new Response("simulated")

const alone = (body: () => unknown): Scenario => (world) => world.process("a", body)
const escapes = (scenario: Scenario, message = ""): Promise<void> =>
  expect(simulate(scenario)).rejects.toMatchObject({ reason: "escaped", message: expect.stringContaining(message) })

/** Anything that was sent earlier arrives before this request does. It counts as one connection and one request. */
const settled = async ({ origin, seen }: Loopback): Promise<Loopback["seen"]> => {
  await sleep(30)
  await bodyOf(get(origin, { agent: false }))
  return { connections: seen.connections - 1, requests: seen.requests - 1 }
}

const NOTHING = { connections: 0, requests: 0 }
const DELETE = "DELETE / HTTP/1.1\r\nhost: a\r\n\r\n"

const RAW_CLIENTS: Array<[string, (server: Loopback) => unknown]> = [
  ["a saved fetch", ({ origin }) => savedFetch(origin, { method: "DELETE" })],
  ["node:net", ({ host, port }) => once(connect(port, host).end(DELETE), "close")],
  ["node:tls", ({ host, port }) => once(tls.connect({ host, port }).end(DELETE), "close")],
  ["node:http2", ({ origin }) => once(http2.connect(origin).request({ ":method": "DELETE" }), "response")],
  ["node:https", ({ host, port }) => bodyOf(https.get({ host, port }))],
  [
    "createConnection",
    ({ host, origin, port }) => bodyOf(get(origin, { createConnection: () => connect(port, host) })),
  ],
]

it.each<[string, (server: Loopback) => unknown]>([
  ...RAW_CLIENTS,
  ["fetch", ({ origin }) => fetch(origin, { method: "DELETE" })],
  ["node:http", ({ origin }) => bodyOf(request(origin, { method: "DELETE" }).end())],
])("refuses the connection of a process through %s", async (_, send) => {
  await using server = await listening()
  await escapes(alone(() => send(server)))
  expect(await settled(server)).toEqual(NOTHING)
})

describe.each(["a handler", "a remote", "the setup"])("%s cannot reach a simulated origin", (sender) => {
  it.each(RAW_CLIENTS)("through %s", async (_, send) => {
    await using bank = await listening()
    await using shop = await listening()
    await escapes(async (world) => {
      world.fetch(ok, { origin: bank.origin })
      world.fetch(async () => (await send(bank), ok()), { origin: shop.origin })
      const remote = world.remote("client", async () => void await send(bank))
      if (sender === "the setup") await send(bank)
      world.process("a", () => sender === "a handler" ? fetch(shop.origin) : remote())
    }, `bypasses the handler of ${bank.origin}`)
    expect(await settled(bank)).toEqual(NOTHING)
  })
})

it.each([false, true])("refuses a handler's saved fetch beside a default handler (pooled: %s)", async (isPooled) => {
  await using bank = await listening()
  await using shop = await listening()
  if (isPooled) await (await savedFetch(bank.origin)).text()
  await escapes((world) => {
    world.fetch(ok)
    world.fetch(() => savedFetch(bank.origin, { method: "POST" }).then(ok), { origin: shop.origin })
    world.process("a", () => fetch(shop.origin))
  }, `bypasses the handler of ${bank.origin}`)
  expect((await settled(bank)).requests).toBe(Number(isPooled))
})

describe("an open connection carries nothing of a process, and stays usable", () => {
  it.each(["write", "end"] as const)("a socket's %s", async (method) => {
    await using server = await listening()
    const socket = connect(server.port, server.host)
    await once(socket, "connect")
    await escapes(alone(() => socket[method](DELETE)), "writes to a real socket")
    await once(socket.end(DELETE), "data")
    expect((await settled(server)).requests).toBe(1)
  })

  it.each<[string, (origin: string, agent: Agent) => Promise<string>]>([
    ["a keep-alive agent", (origin, agent) => bodyOf(get(origin, { agent }))],
    ["the pool of fetch", async (origin) => (await savedFetch(origin)).text()],
  ])("%s", async (_, send) => {
    await using server = await listening()
    const agent = new Agent({ keepAlive: true })
    await send(server.origin, agent)
    await sleep(10)
    await escapes(alone(() => send(server.origin, agent)))
    expect(await send(server.origin, agent)).toBe("real")
    expect(await settled(server)).toEqual({ connections: 1, requests: 2 })
  })

  it("an HTTP/2 session", async () => {
    const paths: Array<string> = []
    await using server = http2.createServer(({ url }, response) => (paths.push(url), response.end()))
    await once(server.listen(0, "127.0.0.1"), "listening")
    const session = http2.connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
    const send = (path: string): Promise<unknown> => once(session.request({ ":path": path }).resume(), "close")
    await send("/before")
    await escapes(alone(() => send("/process")))
    await send("/after").finally(() => session.close())
    expect(paths).toEqual(["/before", "/after"])
  })
})

it("refuses datagrams and DNS queries", async () => {
  await using server = createSocket("udp4").bind(0, "127.0.0.1")
  await once(server, "listening")
  await using client = createSocket("udp4").bind(0, "127.0.0.1")
  await once(client, "listening")
  const { port } = server.address()
  const first = once(server, "message")
  const resolver = new Resolver({ timeout: 50, tries: 1 })
  resolver.setServers([`127.0.0.1:${port}`])
  await escapes(alone(() => client.send("process", port, "127.0.0.1")))
  await escapes(alone(() => resolver.resolve4("shop.test")))
  client.send("test", port, "127.0.0.1")
  expect(String((await first)[0])).toBe("test")
})

it("refuses to listen", async () => {
  const server = createServer()
  onTestFinished(() => void server.close())
  await escapes(alone(() => server.listen(0, "127.0.0.1")))
  await sleep(10)
  expect(server.listening).toBe(false)
})

const removing = (file: string): Array<string> => ["-e", "require('fs').rmSync(process.argv.at(-1))", file]

it.each<[string, (file: string, handle: fs.promises.FileHandle) => unknown]>([
  ["writeFileSync", (file) => fs.writeFileSync(file, "new")],
  ["a saved appendFileSync", (file) => appendFileSync(file, "new")],
  ["rmSync", (file) => fs.rmSync(file)],
  ["cpSync", (file) => fs.cpSync(file, `${file}2`)],
  ["mkdtempSync", (file) => fs.mkdtempSync(file)],
  ["writeSync", (_, { fd }) => fs.writeSync(fd, "new")],
  ["a saved unlink", (file) => promisify(unlink)(file)],
  ["rm, which starts with a read", (file) => fs.promises.rm(file)],
  ["rename", (file) => fs.promises.rename(file, `${file}2`)],
  ["a write stream", (file) => fs.createWriteStream(file).end("new")],
  ["a file handle", (_, handle) => handle.write("new")],
  ["execFileSync", (file) => execFileSync(process.execPath, removing(file))],
  ["execFile", (file) => execFile(process.execPath, removing(file))],
  ["a worker thread", (file) => new Worker(removing(file)[1], { eval: true, argv: [file] })],
  ["a retry loop that never sleeps", async (file) => {
    while (!await fs.promises.unlink(file).then(() => true, () => false));
  }],
])("changes no file through %s", async (name, change) => {
  const folder = fs.mkdtempSync(join(tmpdir(), "touchstone-"))
  onTestFinished(() => fs.rmSync(folder, { recursive: true }))
  const file = join(folder, "file")
  fs.writeFileSync(file, "old")
  await using handle = await fs.promises.open(file, "r+")
  await escapes(alone(() => change(file, handle)))
  // A program or thread that had started would have finished by the time that this one has.
  if (/^execFile$|worker/.test(name)) await promisify(execFile)(process.execPath, ["-e", ""])
  await sleep(30)
  expect([fs.readdirSync(folder), fs.readFileSync(file, "utf8")]).toEqual([["file"], "old"])
})

describe.each<[string, (origin: string) => Promise<unknown>]>([
  ["fetch", (origin) => fetch(origin)],
  ["node:http", (origin) => bodyOf(get(origin))],
])("after the simulation, nothing is sent through %s", (_, send) => {
  /** The guards that an earlier test has left would protect this one too, so it shows that it gets its own. */
  const leavingGuards = async (scenario: Scenario): Promise<SimulationResult> => {
    const before = globalThis.fetch
    const result = await simulate(scenario)
    expect(globalThis.fetch).not.toBe(before)
    return result
  }

  it("by a process that something outside wakes", async () => {
    await using server = await listening()
    const gate = Promise.withResolvers<void>()
    let woken = 0
    const { violation } = await leavingGuards(alone(() => gate.promise.then(() => (woken++, send(server.origin)))))
    gate.resolve()
    expect(await settled(server)).toEqual(NOTHING)
    expect([violation?.kind, woken > 0]).toEqual(["deadlock", true])
  })

  it.each(["a file", "an open socket"])("to a simulated origin by a handler that has used %s", async (resource) => {
    await using bank = await listening()
    await using shop = await listening()
    await using cache = await listening()
    const socket = connect(cache.port, cache.host).on("error", () => {})
    await once(socket, "connect")
    const use = async (): Promise<unknown> => resource === "a file" ? fs.promises.stat(".") : socket.write("\r\n")
    const gate = Promise.withResolvers<void>()
    let woken = 0
    const charge = (): unknown => (woken++, send(bank.origin))
    await leavingGuards((world) => {
      world.fetch(ok, { origin: bank.origin })
      world.fetch(() => (void use().then(() => gate.promise).then(charge), ok()), { origin: shop.origin })
      world.process("a", () => fetch(shop.origin))
    })
    gate.resolve()
    expect(await settled(bank)).toEqual(NOTHING)
    expect(woken).toBeGreaterThan(0)
  })
})

it("leaves no patch behind after a simulation without real I/O or a deadlock", async () => {
  const holders = [
    globalThis,
    process,
    console,
    Error,
    fs,
    Socket.prototype,
    ClientRequest.prototype,
    MessagePort.prototype,
    ChildProcess.prototype,
    Reflect.get(process, "binding")("fs"),
  ]
  const scenario: Scenario = (world) => {
    world.fetch(ok, { origin: server.origin })
    world.process("a", () => bodyOf(get(server.origin)))
  }
  await using server = await listening()
  // Node replaces its lazy globals when they are first used.
  await simulate(scenario)
  const before = holders.map((holder) => Object.getOwnPropertyDescriptors(holder))
  await simulate(scenario)
  const changed = holders.flatMap((holder, index) =>
    Object.entries(Object.getOwnPropertyDescriptors(holder))
      .filter(([key, { get: getter, value }]) =>
        (typeof value === "function" && value !== before[index][key]?.value) || getter !== before[index][key]?.get
      ).map(([key]) => key)
  )
  expect(changed).toEqual([])
})

describe("other real I/O", () => {
  it.each([
    [true, "holds", "realIo"],
    [false, "incomplete", "undeclaredServer"],
  ])("of a handler works, and the result names its address (reliable: %s)", async (reliable, expected, kind) => {
    await using real = await listening()
    await using shop = await listening()
    const { verdict, warnings } = await simulate((world) => {
      world.fetch(async () => new Response(await bodyOf(get(real.origin))), { origin: shop.origin, reliable })
      world.process("a", async () => expect(await (await fetch(shop.origin)).text()).toBe("real"))
    })
    expect(verdict).toBe(expected)
    expect(warnings).toMatchObject([{ kind, target: `127.0.0.1:${real.port}` }])
  })

  it.each(["before", "after"])("of a handler is refused %s a call that is still in flight", async (order) => {
    await using real = await listening()
    await using shop = await listening()
    await escapes((world) => {
      const steps = [() => bodyOf(get(real.origin)), world.remote("db", async () => "")]
      if (order === "after") steps.reverse()
      world.fetch(() => Promise.all(steps.map((step) => step())).then(ok), { origin: shop.origin })
      world.process("a", () => fetch(shop.origin))
    }, "and also calls db")
    expect((await settled(real)).requests).toBe(0)
  })

  it("of the setup, a remote and the check works beside a default handler", async () => {
    await using real = await listening()
    await using shop = await listening()
    const read = async (): Promise<void> => expect(await bodyOf(get(real.origin))).toBe("real")
    const { report } = await simulate(async (world) => {
      world.fetch(ok)
      await read()
      const remote = world.remote("client", read)
      world.process("a", () => fetch(shop.origin).then(() => remote()))
      return () => read().then(async () => await bodyOf(get(shop.origin)) === "simulated")
    })
    expect(report).toMatch(/^holds/)
    expect(shop.seen).toEqual(NOTHING)
  })
})

it("lets a process monitor the event loop, as the worker of a queue may", async () => {
  expect((await simulate(alone(() => void monitorEventLoopDelay()))).verdict).toBe("holds")
})

it.each(["process", "remote"])("closes a file handle that a %s has left open, without Node's error", async (kind) => {
  let descriptor = -1
  const open = async (): Promise<number> => descriptor = (await fs.promises.open(import.meta.filename)).fd
  await simulate((world) => world.process("a", kind === "remote" ? world.remote("files", open) : open))
  const { ino } = fs.fstatSync(descriptor)
  // Another file may get its number.
  const isOpen = (): Promise<boolean> => promisify(fs.fstat)(descriptor).then((stats) => stats.ino === ino, () => false)
  setFlagsFromString("--expose-gc")
  const errors: Array<unknown> = []
  process.setUncaughtExceptionCaptureCallback((error) => errors.push(error))
  onTestFinished(() => process.setUncaughtExceptionCaptureCallback(null))
  await vi.waitFor(async () => {
    runInNewContext("gc()")
    expect(await isOpen()).toBe(false)
  }, 20_000)
  await sleep(10)
  expect(errors).toEqual([])
})

it.each<[string, (server: Loopback) => unknown]>([
  ["Node's client", ({ port }) => new WebSocket(`ws://127.0.0.1:${port}`)],
  [
    "a client that connects as ws does",
    ({ host, port }) =>
      request({ host, port, headers: { Upgrade: "websocket" }, createConnection: connect as never }).end(),
  ],
])("says that the WebSocket of %s is not simulated", async (_, open) => {
  await using server = await listening()
  await escapes(alone(() => open(server)), "WebSockets are not simulated")
  await escapes((world) => {
    world.fetch(ok, { origin: server.origin })
    world.process("a", () => open(server))
  }, "WebSockets are not simulated")
  expect(await settled(server)).toEqual(NOTHING)
})
