/**
 * The shop demo: microservices on Raft-replicated stores. Every few seconds it restocks one book, which all customers
 * order.
 *
 * @module
 */
import { Schema } from "effect"
import { setTimeout as pause } from "node:timers/promises"
import type { NondeterministicObject } from "../../src/index.ts"
import { unordered } from "../../src/index.ts"
import { raftCluster } from "../../src/replication/index.ts"
import { type ReplicatedStore, shop } from "../../src/service/index.ts"
import type { Deployment } from "./deployment.ts"

/** A seeded bug: the services take a book without checking that its version is unchanged. */
export type ShopSabotage = "anyVersion"

const Result = Schema.Literals(["ordered", "refused"])
type Order = { readonly _tag: "Order"; readonly day: string }
type OrderOk = { readonly _tag: "OrderOk"; readonly result: typeof Result.Type }

/** The specification of one day: the shop sells its book at most once, and may reject any order. */
const sale: NondeterministicObject<number, Order, OrderOk> = {
  initial: 1,
  part: ({ day }) => day,
  step: (left, _, answer) => [
    ...answer?.result.result === "ordered" ? [] : [left],
    ...answer?.result.result === "refused" || left === 0 ? [] : [left - 1],
  ],
}

/** The length of a day, and how long processes retain a day's state, in milliseconds. */
const [DAY, MEMORY] = [3_000, 15_000]

/** Raft's timeouts, in milliseconds. */
const TIMEOUTS: { readonly [timer: string]: number | readonly [number, number] } = {
  election: [400, 800],
  heartbeat: 75,
}

const raft: ReplicatedStore = (service) =>
  raftCluster({ ...service, servers: ["s1", "s2", "s3"], seeking: {}, faults: { crashRecovery: "unbounded" } })
    .definition

const isAnswer = (answer: unknown): answer is { readonly result: OrderOk["result"] } =>
  Object(answer)._tag === "Completed"

/** The shop, with an optional seeded bug. */
export const bookshop = (
  { clients, sabotage }: { readonly clients: number; readonly sabotage?: ShopSabotage | undefined },
): Deployment => {
  const cards = Array.from({ length: clients }, (_, index) => `card ${index + 1}`)
  const system = shop({
    orders: cards.map((card) => ({ item: "book", card })),
    stock: { book: 1 },
    money: Object.fromEntries(cards.map((card) => [card, 1])),
    services: 2,
    inventory: raft,
    payment: raft,
    attempts: "unbounded",
    goods: sabotage === "anyVersion" ? "always" : "version",
    network: unordered({ loss: "unbounded", duplication: "unbounded" }),
  })
  const all = system.definition.processes
  const isStore = (name: string) => name.includes(".")
  const timersOf = (name: string) => Object.keys(all.find((one) => one.name === name)?.process.timers ?? {})
  const known = new Set<string>()
  let onResponse: ((day: string, answer: unknown) => void) | undefined
  return {
    system,
    servers: all.flatMap(({ name }) => isStore(name) ? [name] : []),
    // The shop assumes that they do not stop, or come back under other names.
    steady: all.flatMap(({ name }) => isStore(name) || name.startsWith("c") ? [] : [name]),
    clients: all.flatMap(({ name }) => name.startsWith("c") ? [name] : []),
    object: sale,
    options: (name, node) => ({
      milliseconds: Object.fromEntries(timersOf(name).map((timer) => [timer, TIMEOUTS[timer] ?? 300])),
      changed: (day, state) => {
        onResponse?.(day, state.answer)
        if (known.has(day)) return
        known.add(day)
        setTimeout(() => void node().end(day), MEMORY)
      },
    }),
    turn: async ({ call, node }) => {
      await pause(DAY - Date.now() % DAY)
      const day = `day ${Math.floor(Date.now() / DAY)}`
      await call({ _tag: "Order", day }, async () => {
        const response = new Promise<OrderOk>((resolve) => {
          onResponse = (on, answer) => {
            if (on === day && isAnswer(answer)) resolve({ _tag: "OrderOk", result: answer.result })
          }
        })
        await node.begin(day)
        return Promise.race([
          response,
          pause(MEMORY).then(() => {
            throw new Error("the shop has closed")
          }),
        ])
      })
    },
  }
}
