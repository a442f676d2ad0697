import assert from "node:assert"
import { AsyncLocalStorage } from "node:async_hooks"
import { once } from "node:events"
import { createServer, type RequestListener } from "node:http"
import type { AddressInfo } from "node:net"
import { text } from "node:stream/consumers"
import { setTimeout as sleep } from "node:timers/promises"
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from "node:zlib"
import { expect, it } from "vitest"
import { simulate, type World } from "../../../../model-check/simulation/index.ts"
import { slow } from "../../../support/slow.ts"
import { logsOf } from "../outcomes.ts"

const SHOP = "http://shop.test"
const ok = (): Response => new Response("ok")

it("schedules the calls of a handler, and shows requests in the report", async () => {
  const { report } = await simulate((world) => {
    let count = 0
    const db = world.remote("db", { get: async () => count, set: async (next: number) => count = next })
    world.fetch(async ({ method }) => Response.json(method === "GET" ? count : await db.set(await db.get() + 1)))
    for (const name of "ab") world.process(name, () => fetch(`${SHOP}/visits`, { method: "POST", body: name }))
    return async () => await (await fetch(SHOP)).json() === 2
  })
  expect(report).toMatch(/^violated[^]*a → http POST \/visits 'a' +\S*fetch.test.ts[^]*b ← http POST \/visits: 200 '1'/)
})

it("reorders the requests of one process", async () => {
  const logs = await logsOf({}, (world, log) => {
    world.fetch(({ url }) => (log(url.at(-1)), ok()))
    world.process("a", () => Promise.all([fetch(`${SHOP}/1`), fetch(`${SHOP}/2`)]))
  })
  expect(logs).toEqual(["1 2", "2 1"])
})

it("fails with the error of fetch before or after the handler runs", async () => {
  const logs = await logsOf({ lost: 1 }, (world, log) => {
    const fetch = world.fetch(() => (log("run"), ok()))
    world.process("a", () => fetch(SHOP).catch((error) => log([error, error.cause.code])))
  })
  expect(logs).toEqual(["TypeError: fetch failed,ECONNRESET", "run", "run TypeError: fetch failed,ECONNRESET"])
})

it("lets a handler continue after the client aborts", async () => {
  const logs = await logsOf({}, (world, log) => {
    const write = world.remote("db", async (isAborted: boolean) => log(isAborted))
    world.fetch(({ signal }) => sleep(20).then(() => write(signal.aborted)).then(ok))
    world.process("a", () => fetch(SHOP, { signal: AbortSignal.timeout(10) }).catch(({ name }) => log(name)))
  })
  expect(logs).toEqual(["TimeoutError true"])
})

it("lets a handler read a late request before it sees the abort", async () => {
  const logs = await logsOf({ late: 1 }, (world, log) => {
    world.fetch(async (request) => (log([await request.text(), request.signal.aborted]), ok()))
    world.process("a", () => fetch(SHOP, { method: "PUT", body: "x", signal: AbortSignal.timeout(1) }).catch(() => {}))
  })
  expect(logs).toEqual(["", "x,false"])
})

it("closes the response of a Node handler when the client aborts, and lets the handler continue", async () => {
  const logs = await logsOf({}, (world, log) => {
    world.fetch(createServer(async (_, response) => {
      for (const event of ["finish", "close"]) response.on(event, () => log(`${event}@${world.now}`))
      await sleep(20)
      log(response.end().destroyed)
    }))
    world.process("a", () => fetch(SHOP, { signal: AbortSignal.timeout(10) }).catch(() => fetch(SHOP)))
  })
  expect(logs).toEqual(["close@10 true false finish@30 close@30"])
})

const upload = (): Promise<Response> => fetch(SHOP, { method: "PUT", body: "x" })
const download = async (): Promise<string> => (await fetch(SHOP)).text()

it.each<[string, () => unknown, RegExp]>([
  ["concurrent uploads", () => Promise.all([upload(), upload()]), /^A body .* arrives with its headers/],
  ["concurrent downloads", () => Promise.all([download(), download()]), /^A body .* arrives with its headers/],
  ["sequential bodies", () => upload().then(download), /^$/],
  ["unread bodies", () => Promise.all([fetch(SHOP), fetch(SHOP)]), /^$/],
  ["an abort", () => fetch(SHOP, { signal: AbortSignal.timeout(1) }).catch(() => {}), /^A running handler of http/],
])("names only the assumptions that matter for %s", async (_, body, expected) => {
  const { assumptions = [] } = await simulate((world) => {
    world.fetch(() => sleep(2).then(ok))
    world.process("a", body)
  }, { faults: { late: 1 } })
  expect(assumptions.join()).toMatch(expected)
})

it("advises world.stop() for the long poll of a daemon, wherever it is cut off", async () => {
  const poll = (): Promise<unknown> => fetch(SHOP).then(poll)
  const polling = (stops: boolean) => (world: World): void => {
    world.fetch(() => sleep(20).then(ok))
    world.process("a", () => sleep(1).then(() => stops && world.stop()))
    world.process("d", poll, { daemon: true })
  }
  for (const maxSteps of [10, 11, 12, 13]) {
    expect((await simulate(polling(false), { maxSteps })).report).toMatch(/but d still has a .*; call world.stop\(\)/)
  }
  expect((await simulate(polling(true))).verdict).toBe("holds")
})

slow("decodes content as the real fetch does", async () => {
  const contents: Array<[string, Buffer]> = [
    ["gzip", gzipSync("ok")],
    ["X-Gzip", gzipSync("ok").subarray(0, -4)],
    ["deflate", deflateSync("ok")],
    ["deflate", deflateRawSync("ok")],
    ["gzip, br", brotliCompressSync(gzipSync("ok"))],
    ["unknown, gzip", gzipSync("ok")],
    ["gzip", gzipSync("")],
    ["gzip", Buffer.from("")],
    ["gzip", Buffer.from("corrupt")],
  ]
  const listener: RequestListener = ({ headers, url }, response) => {
    const [encoding, content] = contents[Number(url!.slice(1))]
    response.writeHead(200, headers["accept-encoding"], { "content-encoding": encoding }).end(content)
  }
  await using server = createServer(listener).listen(0, "127.0.0.1")
  await once(server, "listening")
  const { port } = server.address() as AddressInfo
  const results = async (): Promise<string> => {
    const lines: Array<unknown> = []
    for (const index of contents.keys()) {
      const response = await fetch(`http://127.0.0.1:${port}/${index}`)
      const content = await response.text().catch(({ name }) => name)
      lines.push([response.statusText, response.headers.get("content-encoding"), content])
    }
    return lines.join("\n")
  }
  const logs = await logsOf({}, (world, log) => {
    world.fetch(createServer(listener))
    world.process("a", () => results().then(log))
  })
  expect(logs).toEqual([await results()])
})

it("routes by origin, and keeps the client's context from the handler", async () => {
  const user = new AsyncLocalStorage<string>()
  const logs = await logsOf({}, (world, log) => {
    world.fetch(() => fetch("http://bank.test/"))
    world.fetch({ fetch: () => new Response(String(user.getStore())) }, { origin: "http://bank.test" })
    world.process("a", () => user.run("ann", async () => log([await (await fetch(SHOP)).text(), user.getStore()])))
  })
  expect(logs).toEqual(["undefined,ann"])
})

it("carries forms and files", async () => {
  const logs = await logsOf({ late: 1 }, (world, log) => {
    world.fetch(async (request) => new Response((await request.formData()).get("file")))
    const body = new FormData()
    body.set("file", new Blob(["con", "tent"]))
    world.process("a", async () => log(await (await (await fetch(SHOP, { method: "PUT", body })).blob()).text()))
  })
  expect(logs).toEqual(["content"])
})

it.each([
  [() => Promise.reject(new Error("oops")), /500, since the handler throws Error: oops/],
  [() => assert.fail("twice"), /http throws .*twice/],
])("reports the error of a handler: %#", async (handler, expected) => {
  const { report } = await simulate((world) => {
    world.fetch(handler)
    world.process("a", async () => assert.equal((await fetch(SHOP)).status, 200))
  })
  expect(report).toMatch(expected)
})

slow("gives the results of the real fetch on the same server", async () => {
  const listener: RequestListener = async (request, response) => {
    const status = Number(request.url!.slice(1))
    const body = await text(request)
    if (status === 0) return void response.destroy()
    response.writeHead(status, { location: status === 308 ? "/308" : "/200", "set-cookie": ["a=1", "b=2"] })
    response.write(`${request.method} ${request.headers["content-type"]} `)
    response.end(body)
  }
  await using server = createServer(listener).listen(0, "127.0.0.1")
  await once(server, "listening")
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const inits: Array<RequestInit> = [
    { method: "HEAD" },
    { method: "POST", body: "é" },
    { method: "PUT", body: new URLSearchParams("a=1") },
    { redirect: "manual" },
    { redirect: "error" },
    { signal: AbortSignal.abort() },
  ]
  const summary = async (response: Response): Promise<string> => {
    const { headers, redirected, status, statusText, url } = response.clone()
    return [status, statusText, url, redirected, headers.getSetCookie(), await response.text()].join()
  }
  const results = async (): Promise<string> => {
    const lines: Array<string> = []
    for (const status of [0, 204, 302, 303, 307, 404]) {
      for (const init of inits) lines.push(await fetch(`${origin}/${status}#top`, init).then(summary, String))
    }
    return [...lines, await fetch(`${origin}/308`).catch(({ cause }) => cause)].join("\n")
  }
  const logs = await logsOf({}, (world, log) => {
    world.fetch(createServer(listener))
    world.process("a", () => results().then(log))
  })
  expect(logs).toEqual([await results()])
})

it.each<[string, (world: World) => unknown]>([
  ["the handler of world.fetch is {}", (world) => world.fetch({} as never)],
  ["a handler must return a Response", (world) => world.fetch((() => "ok") as never)],
  ["without a path", (world) => world.fetch(ok, { origin: `${SHOP}/api` })],
  ["unknown key orign", (world) => world.fetch(ok, { orign: SHOP } as never)],
  ["two handlers for every origin", (world) => [world.fetch(ok), world.fetch(ok)]],
  ["which has no handler", (world) => world.fetch(ok, { origin: "http://bank.test" })],
])("rejects a mistake: %s", async (message, setUp) => {
  await expect(simulate((world) => {
    setUp(world)
    world.process("a", () => fetch(SHOP).catch(() => {}))
  })).rejects.toThrow(message)
})
