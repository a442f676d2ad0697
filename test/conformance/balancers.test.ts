import { createServer, type Server as Backend } from "node:http"
import type { AddressInfo } from "node:net"
import { expect, test } from "vitest"
import {
  balanced,
  type BalancedOperation,
  type BalancedResult,
  HistoryRecorder,
} from "../../model-check/oracle/index.ts"
import "../../model-check/testing/vitest.ts"
import {
  backends as backendsOf,
  type Balancer,
  haproxyRoundRobin,
  smoothWeightedRoundRobin,
} from "../../src/balance/index.ts"
import { seededRandom } from "../src/balance/seeded-random.ts"
import { haproxyServer, nginxServer } from "./servers/balancer.ts"

type Weights = Readonly<Record<string, number>>

const BALANCERS = [
  { name: "nginx", start: nginxServer, balancer: smoothWeightedRoundRobin },
  { name: "HAProxy", start: haproxyServer, balancer: haproxyRoundRobin },
]

const nextRandom = seededRandom(42)
const random = (): Weights =>
  Object.fromEntries(
    ["a", "b", "c", "d", "e"].slice(0, 2 + Math.floor(nextRandom() * 4)).map((
      name,
    ) => [name, 1 + Math.floor(nextRandom() * 9)]),
  )

const WEIGHTS: ReadonlyArray<Weights> = [
  { a: 1, b: 1, c: 1 },
  { a: 5, b: 1, c: 1 },
  { a: 3, b: 3, c: 2 },
  ...Array.from({ length: 5 }, random),
]

/** Starts a real balancer in front of backends that respond with their names. */
const started = async (start: typeof nginxServer, weights: Weights) => {
  await using stack = new AsyncDisposableStack()
  const backends = new Map<string, Backend>()
  const listening = await Promise.all(
    Object.entries(weights).map(async ([name, weight]) => {
      const backend = createServer((_, response) => void response.end(name))
      backends.set(name, backend)
      stack.defer(() => void backend.close())
      await new Promise<void>((resolve) => void backend.listen(0, "127.0.0.1", resolve))
      return { port: (backend.address() as AddressInfo).port, weight }
    }),
  )
  const { port } = stack.use(await start(listening))
  const all = stack.move()
  return {
    /** Sends a request, and returns the name of the backend that served it, or `null` if it failed. */
    ask: async (): Promise<string | null> => {
      try {
        const response = await fetch(`http://127.0.0.1:${port}`)
        const text = await response.text()
        return response.ok ? text : null
      } catch (error) {
        // If a backend dies on a reused connection, HAProxy closes the client's connection without a status.
        if (Object(error).cause?.code === "UND_ERR_SOCKET") return null
        throw error
      }
    },
    kill: async (name: string): Promise<void> => {
      const backend = backends.get(name) as Backend
      const closed = new Promise((resolve) => void backend.close(resolve))
      backend.closeAllConnections()
      await closed
    },
    [Symbol.asyncDispose]: () => all.disposeAsync(),
  }
}

/** The backends that our implementation chooses for `count` requests. */
const chosen = (balancer: Balancer<any, null>, weights: Weights, count: number): ReadonlyArray<string | null> => {
  const candidates = backendsOf(weights)
  let state = balancer.start(candidates)
  return Array.from({ length: count }, () => {
    const choice = balancer.choose(state, { key: "", candidates }, null)
    state = choice.state
    return choice.backend
  })
}

test.each(BALANCERS.flatMap((one) => WEIGHTS.map((weights) => ({ ...one, weights }))))(
  "$name chooses the same backends as $balancer.name: $weights",
  async ({ balancer, start, weights }) => {
    await using real = await started(start, weights)
    const names = []
    while (names.length < 50) names.push(await real.ask())
    expect(names).toEqual(chosen(balancer, weights, names.length))
  },
)

test.each(BALANCERS)(
  "the history of $name conforms to $balancer.name, even if a backend dies",
  async ({ balancer, start }) => {
    const weights = { a: 3, b: 2, c: 1 }
    await using real = await started(start, weights)
    const history = new HistoryRecorder<BalancedOperation, BalancedResult>()
    const sendRequests = async (client: string, times: number): Promise<void> => {
      for (let time = 0; time < times; time++) {
        await history.run(client, { _tag: "Choose" }, async () => ({ _tag: "ChooseOk", backend: await real.ask() }))
      }
    }
    await Promise.all([sendRequests("ann", 15), sendRequests("bob", 15)])
    await Promise.all([
      sendRequests("ann", 15),
      sendRequests("bob", 15),
      history.run("test", { _tag: "SetHealth", backend: "b", healthy: false }, async () => {
        await real.kill("b")
        return { _tag: "SetHealthOk" }
      }),
    ])
    expect(history).toBeLinearizable(balanced(balancer as Balancer<any, null>, weights))
    expect(history).not.toBeLinearizable(balanced(balancer as Balancer<any, null>, { a: 1, b: 1, c: 1 }))
  },
)
