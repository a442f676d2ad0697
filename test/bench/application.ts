/**
 * `npm run bench -- application`: the executions and the CPU time of Node until a verdict on better-auth's magic link,
 * with and without the reduction. It needs the servers and packages of the conformance tests.
 *
 * @module
 */
import { Client } from "pg"
import { simulate } from "../../model-check/simulation/index.ts"
import { postgresServer } from "../conformance/servers/postgres.ts"

// Its packages may not be installed, so it is not part of the type check.
const { magicLinkScenario } = await import(new URL("../conformance/applications/magic-link.ts", import.meta.url).href)

const LIMITS = { maxExecutions: 500, maxSeconds: 600, stallSeconds: 100 }

console.log("| version | `isolated` | verdict | executions | CPU s |\n|---|---|---|--:|--:|")
for (const [version, name] of [["1.6.10", "better-auth-faulty"], ["1.7.33", "better-auth"]]) {
  await using used = new AsyncDisposableStack()
  const url = `postgres://postgres@127.0.0.1:${used.use(await postgresServer()).port}/postgres`
  const admin = used.adopt(new Client(url), (client) => client.end())
  await admin.connect()
  const scenario = await magicLinkScenario(name, url, admin)
  // This warms up.
  await simulate(scenario, { ...LIMITS, maxExecutions: 1 })
  for (const isolated of [true, false]) {
    const start = process.cpuUsage()
    const { executions, verdict } = await simulate(scenario, { ...LIMITS, isolated })
    const { system, user } = process.cpuUsage(start)
    console.log(`| ${version} | ${isolated} | \`${verdict}\` | ${executions} | ${((system + user) / 1e6).toFixed(1)} |`)
  }
}
