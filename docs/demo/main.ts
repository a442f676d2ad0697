/**
 * The demo: `npm run demo [store|lock|shop] [BUG]`. Servers and clients run as local processes under fault injection,
 * and a web page shows the faults and the linearizability verdict. `BUG` names a seeded bug for the servers.
 *
 * @module
 */
import { createServer, type ServerResponse } from "node:http"
import type { AddressInfo } from "node:net"
import { pessimisticLockSabotage } from "../../model-check/suites/lock/pessimistic-lock/sabotage.ts"
import { Cluster } from "./cluster.ts"
import { observe } from "./observed.ts"
import { page, type PageState, parts } from "./page.ts"
import type { SystemChoice } from "./settings.ts"
import { storeSabotage } from "./store.ts"

/** The length of a run, in milliseconds. The next run uses a new seed. */
const RUN = 60_000

const bugs = {
  store: Object.keys(storeSabotage),
  lock: Object.keys(pessimisticLockSabotage),
  shop: ["anyVersion"],
}
const titles = { store: "A Raft key-value store", lock: "A lock with a lease", shop: "A shop of microservices" }

const [system = "store", sabotage] = process.argv.slice(2)
if (
  !(system === "store" || system === "lock" || system === "shop") ||
  (sabotage !== undefined && !bugs[system].includes(sabotage))
) {
  console.error(
    `npm run demo [store|lock|shop] [BUG]\nBUG names a seeded bug for the servers. For the store: ${
      bugs.store.join(", ")
    }. ` +
      `For the lock: ${bugs.lock.join(", ")}. For the shop: ${bugs.shop.join(", ")}.`,
  )
  process.exit(2)
}
const chosen = { system, servers: 3, clients: 3, sabotage } as SystemChoice
const title = `${titles[system]}${sabotage === undefined ? "" : `, with the seeded bug ${sabotage}`}`

let shown: PageState | undefined
const readers = new Set<ServerResponse>()
const publish = (): void => {
  if (shown === undefined) return
  for (const reader of readers) {
    reader.write(`data: ${JSON.stringify(parts(shown, shown.ended ?? performance.now()))}\n\n`)
  }
}

const server = createServer((request, response) => {
  if (request.url === "/") return void response.setHeader("content-type", "text/html; charset=utf-8").end(page(title))
  if (request.url !== "/news") return void response.writeHead(404).end()
  response.writeHead(200, { "content-type": "text/event-stream", "cache-control": "no-store" })
  readers.add(response)
  response.on("close", () => readers.delete(response))
  publish()
}).listen(0, "127.0.0.1", () => {
  console.log(`${title}: open http://127.0.0.1:${(server.address() as AddressInfo).port}/ (Ctrl-C to stop)`)
})

let current: Cluster | undefined
let isEnding = false
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.on(signal, () => {
    if (isEnding) return
    isEnding = true
    void Promise.resolve(current?.[Symbol.asyncDispose]()).finally(() => process.exit())
  })
}

let before = { runs: 0, answered: 0 }
for (let seed = 1;; seed++) {
  current = await Cluster.start(chosen, seed)
  shown = { deployment: current.deployment, startedAt: performance.now(), faults: [], observed: undefined, before }
  const observed = await observe(current, {
    seed,
    milliseconds: RUN,
    onUpdate: (update) => {
      if (shown === undefined) return
      shown = "kind" in update
        ? { ...shown, faults: [...shown.faults, { ...update, at: performance.now() }] }
        : { ...shown, observed: update }
      publish()
    },
  })
  await current[Symbol.asyncDispose]()
  shown = { ...shown, observed, ended: performance.now() }
  publish()
  const { answered, verdict } = observed
  console.log(`run ${seed}: ${answered} operations completed: ${verdict.verdict}`)
  // Stop, so that the result stays on the page.
  if (verdict.verdict !== "consistent") break
  before = { runs: before.runs + 1, answered: before.answered + answered }
}
