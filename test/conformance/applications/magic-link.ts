/**
 * Two requests use one magic link of better-auth, which must open only one session.
 *
 * @module
 */
import assert from "node:assert"
import { type Client, Pool } from "pg"
import type { Scenario } from "../../../model-check/simulation/index.ts"

const ORIGIN = "http://auth.test"
const EMAIL = "ann@example.com"

/**
 * Creates the tables and a user in an empty database, and returns the scenario.
 *
 * @param name - the package: `better-auth-faulty` is version 1.6.10, and `better-auth` has the fix.
 */
export const magicLinkScenario = async (name: string, connectionString: string, admin: Client): Promise<Scenario> => {
  const { betterAuth }: typeof import("better-auth") = await import(name)
  const { magicLink }: typeof import("better-auth/plugins/magic-link") = await import(`${name}/plugins/magic-link`)
  const { getMigrations }: typeof import("better-auth/db/migration") = await import(`${name}/db/migration`)
  const optionsOf = (send: (url: string) => void) => ({
    baseURL: ORIGIN,
    secret: "the secret of a test, which protects nothing",
    database: new Pool({ connectionString }),
    telemetry: { enabled: false },
    plugins: [magicLink({ sendMagicLink: ({ url }) => send(url) })],
  })

  let link = ""
  const options = optionsOf((url) => link = url)
  await (await getMigrations(options)).runMigrations()
  await admin.query(`insert into "user" (id, name, email, "emailVerified") values ('ann', 'Ann', $1, true)`, [EMAIL])
  await betterAuth(options).api.signInMagicLink({ body: { email: EMAIL }, headers: {} })
  await options.database.end()

  return async (world) => {
    world.server(connectionString, { reset: true, volatile: true })
    const auth = betterAuth(optionsOf(() => {}))
    world.fetch(auth.handler, { stateless: true })
    for (const client of ["ann", "eve"]) world.process(client, () => fetch(link, { redirect: "manual" }))
    return async () => assert.equal((await admin.query("table session")).rowCount, 1)
  }
}
