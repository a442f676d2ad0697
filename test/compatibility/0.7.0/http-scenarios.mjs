// The scenarios of http-tokens.jsonl, one for each kind of application. Each notes what happens, and fails its check.
import { createServer } from "node:http"
import { createRequire } from "node:module"
import { setTimeout as sleep } from "node:timers/promises"

const load = createRequire(new URL("../../conformance/applications/package.json", import.meta.url))

const streaming = (add, db) => async (request, response) => {
  response.on("close", () => db.note("close").catch(() => {}))
  response.setTimeout(1, () => db.note("timeout"))
  response.write(`${request.headers["user-agent"]} `)
  response.end(await add().catch(() => "failed"))
}

const APPLICATIONS = {
  server: (add, db) => createServer(streaming(add, db)),
  express4: (add, db) => load("express4")().post("/", streaming(add, db)),
  express5: (add) => load("express")().set("env", "test").post("/", async (_, response) => response.send(await add())),
  fastify: (add) => load("fastify")().post("/", () => add()),
  hono: (add, db) =>
    new (load("hono").Hono)().onError((_, context) => context.text("", 500)).post("/", async (context) => {
      const sum = await add()
      void Promise.resolve().then(() => db.note("background")).catch(() => {})
      return context.text(sum)
    }),
}

export const names = Object.keys(APPLICATIONS)

export const scenario = (name, origin, note) => (world) => {
  let count = 0
  const db = world.remote("db", { get: async () => count, set: async (next) => count = next, note: async (text) => note(text) })
  world.fetch(APPLICATIONS[name](async () => String(await db.set(await sleep(2, await db.get()) + 1)), db), { volatile: true })
  for (const client of ["a", "b"]) {
    world.process(client, () =>
      fetch(origin, { method: "POST", body: client, signal: AbortSignal.timeout(100) }).then(
        async (response) => note(`${client} at ${world.now}: ${response.ok ? await response.text() : response.status}`),
        (error) => note(`${client}: ${error.name}`),
      ))
  }
  return () => false
}
