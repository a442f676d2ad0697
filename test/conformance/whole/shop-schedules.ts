/**
 * Seeded bugs of the shop, each with a schedule that makes it visible to a customer or to an audit of books and money.
 *
 * @module
 */
import { raftSabotage } from "../../../model-check/suites/replication/raft-cluster/sabotage.ts"
import { basicRaft } from "../../../model-check/suites/replication/raft-cluster/service.ts"
import { type Change, changed, type SeededChange, withBug } from "../../../model-check/suites/sabotage.ts"
import { shopSabotage } from "../../../model-check/suites/service/shop/sabotage.ts"
import { keepingAbortedUnits, paxosStore, throwingWhenEmpty } from "../../../model-check/suites/service/shop/stores.ts"
import { named, names, type NondeterministicObject, unordered } from "../../../src/index.ts"
import { raftCluster } from "../../../src/replication/index.ts"
import { type ReplicatedStore, shop } from "../../../src/service/index.ts"
import { elect } from "./raft-schedules.ts"
import type { Schedule } from "./schedule.ts"
import type { ScheduledRun } from "./scheduled-run.ts"

interface Stock {
  readonly books: number
  readonly money: number
}
type Operation = { readonly _tag: "Order" } | { readonly _tag: "Count" }
type Result =
  | { readonly _tag: "OrderOk"; readonly result: "ordered" | "refused" }
  | ({ readonly _tag: "CountOk" } & Stock)

/** An order atomically takes a book and its price. The shop may reject any order. */
const sale = (initial: Stock): NondeterministicObject<Stock, Operation, Result> => ({
  initial,
  step: (stock, { _tag }, answer) => {
    const { books, money } = stock
    const result = answer?.result
    if (_tag === "Count") {
      return result?._tag === "CountOk" && (result.books !== books || result.money !== money) ? [] : [stock]
    }
    const outcome = result?._tag === "OrderOk" ? result.result : undefined
    return [
      ...outcome === "ordered" ? [] : [stock],
      ...outcome === "refused" || books === 0 || money === 0 ? [] : [{ books: books - 1, money: money - 1 }],
    ]
  },
})

const customers = ["c1", "c2"]
const network = unordered({ loss: "unbounded", duplication: "unbounded" })

/** A Raft-replicated store, with an optional seeded bug in its servers. */
const store = (servers: number, change?: Change): ReplicatedStore => (service) => {
  const { definition } = raftCluster({
    ...service,
    servers: names("s", servers),
    seeking: { hints: false },
    ...basicRaft,
    faults: { crashRecovery: "unbounded" },
  })
  const processes = definition.processes.map(({ name, process }) =>
    named(name, change !== undefined && name.startsWith("s") ? changed(process, change) : process)
  )
  return { ...definition, processes }
}

/**
 * A shop with `books` in stock and `money` on each of two cards. The bug is a `mistake` in the configuration, or a
 * `change` to the order services.
 */
const bookshop = (
  { books = 1, change, inventory = 1, mistake = {}, money = 1, payment = store(1) }: {
    readonly books?: number
    readonly money?: number
    /** The number of inventory servers. */
    readonly inventory?: number
    readonly mistake?: Partial<Parameters<typeof shop>[0]>
    readonly change?: SeededChange["change"]
    readonly payment?: ReplicatedStore
  },
): Pick<Schedule, "system" | "object" | "processes"> => ({
  object: sale({ books, money: customers.length * money }),
  processes: [...names("inventory.s", inventory), "payment.s1", "balancer", "o1", "o2"],
  system: (isBroken) => {
    const { definition } = shop({
      orders: customers.map((card) => ({ item: "book", card })),
      stock: { book: books },
      money: Object.fromEntries(customers.map((card) => [card, money])),
      services: 2,
      inventory: store(inventory),
      payment,
      attempts: "unbounded",
      network,
      ...isBroken && mistake,
    })
    const processes = withBug(definition.processes, isBroken && change ? { target: "o", change } : undefined)
    return { definition: { ...definition, processes } }
  },
})

const open = (run: ScheduledRun): Promise<unknown> =>
  Promise.all([elect(run, "inventory.s1", 1), elect(run, "payment.s1", 1)])

/** Starts a customer, which orders a book. */
const order = (run: ScheduledRun, customer: string): Promise<unknown> =>
  run.record(customer, { _tag: "Order" }, async () => {
    await run.begin(customer)
    const { answer } = await run.until(customer, ({ answer }) => answer !== null)
    return { _tag: "OrderOk", result: answer.result }
  })

/** Audits the books and the money once all order services are idle. */
const count = (run: ScheduledRun): Promise<unknown> =>
  run.record("the owner", { _tag: "Count" }, async () => {
    for (const service of ["o1", "o2"]) await run.until(service, (state) => state["orders.working"] === null)
    const left = async (store: string): Promise<number> => {
      const { applied, sessions = applied } = await run.call(store, "state")
      return Object.values<{ readonly left: number }>(sessions.object.items).reduce((sum, { left }) => sum + left, 0)
    }
    return { _tag: "CountOk", books: await left("inventory.s1"), money: await left("payment.s1") }
  })

/** Waits until an order service reaches a step. */
const reaches = (run: ScheduledRun, service: string, step: string): Promise<unknown> =>
  run.until(service, (state) => state["orders.working"]?.step === step)

/** The schedules, keyed by the configuration that models the same bug. */
export const shopSchedules: { readonly [configuration: string]: Schedule } = {
  // Both services read that one book is left, and then both take it.
  "service/shop/no-version": {
    ...bookshop({ mistake: { goods: "always" } }),
    script: async (run) => {
      await open(run)
      const arrive = run.hold(({ from, message }) => from === "o1" && message["operation"]?._tag === "Prepare")
      const first = order(run, "c1")
      await reaches(run, "o1", "reserveGoods")
      await order(run, "c2")
      arrive()
      await first
    },
  },
  // The response is lost and the customer retries, so the other service takes a second book.
  "service/shop/key-of-attempt": {
    ...bookshop({ books: 2, money: 2, mistake: { transactionOf: "attempt" } }),
    script: async (run) => {
      await open(run)
      const heal = run.lose(({ to }) => to === "c1")
      const ordered = order(run, "c1")
      await run.until("o1", (state) => Object.keys(state["orders.told"]).length === 1)
      heal()
      await run.advanceClock("c1")
      await ordered
      await count(run)
    },
  },
  // The payment fails, but the book has already been taken.
  "service/shop/one-phase": {
    ...bookshop({ money: 0, mistake: { commitment: "onePhase" } }),
    script: async (run) => {
      await open(run)
      await order(run, "c1")
      await count(run)
    },
  },
  // The payment fails, and the reserved book does not return to the stock.
  "service/shop/sabotage-not-restocked": {
    ...bookshop({ money: 0, mistake: { inventory: keepingAbortedUnits(store(1)) } }),
    script: async (run) => {
      await open(run)
      await order(run, "c1")
      await count(run)
    },
  },
  // The second service rejects an order for which the first has already reserved the last book.
  "service/shop/sabotage-refuses-alone": {
    ...bookshop({ change: shopSabotage.refusesAlone }),
    script: async (run) => {
      await open(run)
      const arrive = run.hold(({ from, message }) => from === "o1" && message["operation"]?._tag === "Commit")
      const ordered = order(run, "c1")
      await reaches(run, "o1", "takeGoods")
      await run.advanceClock("c1")
      await ordered
      arrive()
      await count(run)
    },
  },
  // The payment throws, and the customer gets the book all the same.
  "service/shop/sabotage-failure-is-yes": {
    ...bookshop({ money: 0, payment: throwingWhenEmpty(store(1)), change: shopSabotage.failureIsYes }),
    script: async (run) => {
      await open(run)
      await order(run, "c1")
    },
  },
  // The confirmation is lost. The card is now empty, so the payment throws on the retry, which is rejected.
  "service/shop/sabotage-failure-is-no": {
    ...bookshop({ payment: throwingWhenEmpty(store(1)), change: shopSabotage.failureIsNo }),
    script: async (run) => {
      await open(run)
      run.lose(({ from, to }) => from === "o1" && to === "c1")
      const ordered = order(run, "c1")
      await run.until("o1", (state) => Object.keys(state["orders.told"]).length === 1)
      await run.advanceClock("c1")
      await ordered
      await count(run)
    },
  },
  // A restarted service takes the result of the first order's payment for the vote on the second, and commits the book.
  "service/shop/sabotage-stale-result": {
    ...bookshop({ books: 2, payment: paxosStore(1), change: shopSabotage.staleResult }),
    script: async (run) => {
      await elect(run, "inventory.s1", 1)
      await run.advanceClock("payment.s1")
      await run.until("payment.s1", ({ role }) => role._tag === "Leader")
      await order(run, "c1")
      await run.until("balancer", ({ unfinished }) => unfinished.length === 0)
      const arrive = run.hold(({ from }) => from === "payment.s1")
      // The balancer starts again with o1.
      await Promise.all([run.restart("o1"), run.restart("balancer")])
      const second = order(run, "c2")
      if (run.isBroken) await reaches(run, "o1", "reserveMoney")
      arrive()
      // With the bug the payment's commit fails, so the order gets no result.
      if (!run.isBroken) await second
      await count(run)
    },
  },
  // The server that acknowledged the sale is partitioned, and the others still have the book in stock.
  "service/shop/sabotage-answers-early": {
    ...bookshop({
      inventory: 3,
      mistake: { inventory: (service) => store(3, raftSabotage(service.object).answeredEarly)(service) },
    }),
    script: async (run) => {
      await open(run)
      const isStore = (name: string) => name.startsWith("inventory.")
      run.lose(({ from, to }) => isStore(from) && isStore(to) && [from, to].includes("inventory.s1"))
      await order(run, "c1")
      run.lose(({ from, to }) => [from, to].includes("inventory.s1"))
      await elect(run, "inventory.s2", 2)
      const second = order(run, "c2")
      await reaches(run, "o2", "look")
      await run.advanceClock("o2")
      await second
    },
  },
  // The inventory has one server, whose disk is lost.
  "service/shop/one-server": {
    ...bookshop({}),
    script: async (run) => {
      await open(run)
      await order(run, "c1")
      await run.restart("inventory.s1", { losesDisk: run.isBroken })
      await elect(run, "inventory.s1", run.isBroken ? 1 : 2)
      await order(run, "c2")
    },
  },
}
