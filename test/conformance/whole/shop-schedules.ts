/**
 * Broken rules of the shop, and what must happen until a customer sees that, or whoever counts the books and the money.
 *
 * @module
 */
import { raftSabotage } from "../../../model-check/suites/replication/raft-cluster/sabotage.ts"
import { basicRaft } from "../../../model-check/suites/replication/raft-cluster/service.ts"
import { type Change, changed } from "../../../model-check/suites/sabotage.ts"
import { shopSabotage } from "../../../model-check/suites/service/shop/sabotage.ts"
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

/** An order takes a book, and the money for it; or neither, as the shop likes. */
const sale = (initial: Stock): NondeterministicObject<Stock, Operation, Result> => ({
  initial,
  step: (stock, { _tag }, answer) => {
    const { books, money } = stock
    const result = answer?.result
    if (_tag === "Count") {
      return result?._tag === "CountOk" && (result.books !== books || result.money !== money) ? [] : [stock]
    }
    const told = result?._tag === "OrderOk" ? result.result : undefined
    return [
      ...told === "ordered" ? [] : [stock],
      ...told === "refused" || books === 0 || money === 0 ? [] : [{ books: books - 1, money: money - 1 }],
    ]
  },
})

const customers = ["c1", "c2"]
const network = unordered({ loss: "unbounded", duplication: "unbounded" })

/** A store that Raft replicates, whose servers break a rule if one is given. */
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

/** A shop with so many books, and so much money on each of two cards. What is broken is a `mistake` in how it is set up, or a `change` of the order services. */
const bookshop = (
  { books = 1, change, inventory = 1, mistake = {}, money = 1 }: {
    readonly books?: number
    readonly money?: number
    /** So many servers keep it. */
    readonly inventory?: number
    readonly mistake?: Partial<Parameters<typeof shop>[0]>
    readonly change?: Change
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
      payment: store(1),
      attempts: "unbounded",
      network,
      ...isBroken && mistake,
    })
    const processes = definition.processes.map(({ name, process }) =>
      named(name, isBroken && change !== undefined && name.startsWith("o") ? changed(process, change) : process)
    )
    return { definition: { ...definition, processes } }
  },
})

const open = (run: ScheduledRun): Promise<unknown> =>
  Promise.all([elect(run, "inventory.s1", 1), elect(run, "payment.s1", 1)])

/** A customer comes, and orders a book. */
const order = (run: ScheduledRun, customer: string): Promise<unknown> =>
  run.record(customer, { _tag: "Order" }, async () => {
    await run.begin(customer)
    const { answer } = await run.until(customer, ({ answer }) => answer !== null)
    return { _tag: "OrderOk", result: answer.result }
  })

/** When no service works at an order, somebody counts what is there. */
const count = (run: ScheduledRun): Promise<unknown> =>
  run.record("the owner", { _tag: "Count" }, async () => {
    for (const service of ["o1", "o2"]) await run.until(service, (state) => state["orders.working"] === null)
    const left = async (store: string): Promise<number> => {
      const { sessions } = await run.call(store, "state")
      return Object.values<{ readonly left: number }>(sessions.object.items).reduce((sum, { left }) => sum + left, 0)
    }
    return { _tag: "CountOk", books: await left("inventory.s1"), money: await left("payment.s1") }
  })

/** Waits until an order service has come to a step of an order. */
const comesTo = (run: ScheduledRun, service: string, step: string): Promise<unknown> =>
  run.until(service, (state) => state["orders.working"]?.step === step)

/** The schedules, by the configurations that break the same rule in a model. */
export const shopSchedules: { readonly [configuration: string]: Schedule } = {
  // Both services see the last book, and take it one after the other.
  "service/shop/no-version": {
    ...bookshop({ mistake: { goods: "always" } }),
    happens: async (run) => {
      await open(run)
      const arrive = run.keep(({ from, message }) => from === "o1" && message["operation"]?._tag === "Prepare")
      const first = order(run, "c1")
      await comesTo(run, "o1", "reserveGoods")
      await order(run, "c2")
      arrive()
      await first
    },
  },
  // The customer is not answered, and asks again: the other service takes another book.
  "service/shop/key-of-attempt": {
    ...bookshop({ books: 2, money: 2, mistake: { transactionOf: "attempt" } }),
    happens: async (run) => {
      await open(run)
      const heal = run.lose(({ to }) => to === "c1")
      const ordered = order(run, "c1")
      await run.until("o1", (state) => Object.keys(state["orders.told"]).length === 1)
      heal()
      await run.hurry("c1")
      await ordered
      await count(run)
    },
  },
  // Nobody can pay, and the book is gone.
  "service/shop/one-phase": {
    ...bookshop({ money: 0, mistake: { commitment: "onePhase" } }),
    happens: async (run) => {
      await open(run)
      await order(run, "c1")
      await count(run)
    },
  },
  // The first service has reserved the last book for the same order, which the second one refuses.
  "service/shop/sabotage-refuses-alone": {
    ...bookshop({ change: shopSabotage.refusesAlone }),
    happens: async (run) => {
      await open(run)
      const arrive = run.keep(({ from, message }) => from === "o1" && message["operation"]?._tag === "Commit")
      const ordered = order(run, "c1")
      await comesTo(run, "o1", "takeGoods")
      await run.hurry("c1")
      await ordered
      arrive()
      await count(run)
    },
  },
  // The server that has answered is cut off, and the others have the book still.
  "service/shop/sabotage-answers-early": {
    ...bookshop({
      inventory: 3,
      mistake: { inventory: (service) => store(3, raftSabotage(service.object).answeredEarly)(service) },
    }),
    happens: async (run) => {
      await open(run)
      const isStore = (name: string) => name.startsWith("inventory.")
      run.lose(({ from, to }) => isStore(from) && isStore(to) && [from, to].includes("inventory.s1"))
      await order(run, "c1")
      run.lose(({ from, to }) => [from, to].includes("inventory.s1"))
      await elect(run, "inventory.s2", 2)
      const second = order(run, "c2")
      await comesTo(run, "o2", "look")
      await run.hurry("o2")
      await second
    },
  },
  // The inventory has one server, whose disk is lost.
  "service/shop/one-server": {
    ...bookshop({}),
    happens: async (run) => {
      await open(run)
      await order(run, "c1")
      await run.restart("inventory.s1", { losesDisk: run.isBroken })
      await elect(run, "inventory.s1", run.isBroken ? 1 : 2)
      await order(run, "c2")
    },
  },
}
