/**
 * Parse Server, started by its own command. Two clients like a post.
 *
 * @module
 */
import { fileURLToPath } from "node:url"
import { expect, it, vi } from "vitest"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { project } from "../../model-check/simulation/project.ts"
import { LIMITS, urlOf, usePostgres } from "../postgres/database.ts"

const newPool = usePostgres("select")

const send = (method: string, path: string, body?: object): Promise<any> =>
  fetch(`http://parse.test/parse/classes/${path}`, {
    method,
    headers: { "content-type": "application/json", "x-parse-application-id": "app", "x-parse-master-key": "key" },
    body: body ? JSON.stringify(body) : null,
  }).then((response) => response.json())

const readAndWrite = async (path: string): Promise<unknown> =>
  await send("PUT", path, { likes: (await send("GET", path)).likes + 1 })

const increment = (path: string): Promise<unknown> => send("PUT", path, { likes: { __op: "Increment", amount: 1 } })

it("finds a lost update, and accepts an increment", async () => {
  const admin = newPool({ max: 1 })
  const settings = {
    APPLICATION_ID: "app",
    MASTER_KEY: "key",
    DATABASE_URI: urlOf(admin),
    LOGS_FOLDER: fileURLToPath(new URL("logs", project({ "package.json": {} }))),
    URL: "http://parse.test/parse",
    VERIFY_SERVER_URL: "false",
  }
  for (const [name, value] of Object.entries(settings)) vi.stubEnv(`PARSE_SERVER_${name}`, value)
  vi.stubEnv("SILENT", "true")

  const likes = (like: typeof increment): Scenario => async (world) => {
    // The server creates its tables.
    await admin.query("drop schema public cascade; create schema public")
    world.server(urlOf(admin))
    const server = await world.start(new URL("node_modules/parse-server/bin/parse-server", import.meta.url))
    world.fetch(server, { stateless: true })
    const { objectId } = await send("POST", "Post", { likes: 0 })
    for (const name of "ab") world.process(name, () => like(`Post/${objectId}`))
    return async () => (await admin.query(`select likes from "Post"`)).rows[0].likes === 2
  }
  const options = { ...LIMITS, isolated: true }
  expect((await simulate(likes(readAndWrite), options)).report).toMatch(/UPDATE "Post"[^]*final check returns false/)
  expect((await simulate(likes(increment), options)).report).toMatch(/^holds/)
})
