import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { shown } from "../../../model-check/index.ts"
import { primaryBackupSuite } from "../../../model-check/suites/replication/primary-backup.ts"
import { paxosStore } from "../../../model-check/suites/service/shop/stores.ts"
import { ordersFinish, shopProperties } from "../../../spec/service/index.ts"
import { retainsCommit } from "../../../spec/service/shop-stores.ts"
import { consistentHashing } from "../../../src/balance/index.ts"
import { type AnyProcess, fifo, named, react, standsFor } from "../../../src/index.ts"
import { atomicService } from "../../../src/replication/index.ts"
import {
  orderTaking,
  type ReplicatedStore,
  type Reservation,
  type Reservations,
  reservations,
  shop,
  UnknownItem,
} from "../../../src/service/index.ts"
import { HandDriven } from "../hand-driven.ts"

const store = standsFor(atomicService, shown(primaryBackupSuite, "stops", "linearizable"))

const book = { item: "book", card: "Ann's" }
const order = (key: string) =>
  ({ _tag: "Message", message: { _tag: "Routed", client: "c1", key, request: book } }) as const

/** Creates both stores. `take` runs an order service until it responds, or has issued `maxOperations` operations. */
const stores = (stock: number, money: number) => {
  const objects = { inventory: reservations({ book: stock }), payment: reservations({ "Ann's": money }) }
  const states: { [store: string]: Reservations } = {
    inventory: objects.inventory.initial,
    payment: objects.payment.initial,
  }
  const take = (self: string, maxOperations = 100, how: Partial<Parameters<typeof orderTaking>[1]> = {}) => {
    const service = orderTaking(self, { transactionOf: "order", goods: "version", commitment: "twoPhase", ...how })
    const asked: Array<string> = []
    let reaction = react(self, service, service.start.state, order("k"), { now: 0, from: "balancer" })
    while (reaction._tag === "Next" && asked.length < maxOperations) {
      const [command] = reaction.commands as ReadonlyArray<any>
      if (command._tag === "Send") return { asked, told: command.message.result }
      const { operation, store } = command.value as { store: "inventory" | "payment"; operation: Reservation }
      const [after, result] = objects[store].apply(states[store], operation)
      states[store] = after
      asked.push(`${operation._tag} ${store}`)
      reaction = react(
        self,
        service,
        reaction.state,
        { _tag: "Input", input: "answered", args: { result } },
        { now: 0 },
      )
    }
    return { asked, told: undefined }
  }
  const stateOf = () => ["inventory", "payment"].map((store) => states[store].transactions["[\"c1\",\"k\"]"]?.state)
  return {
    take,
    stateOf,
    left: () => [states["inventory"].items["book"]?.left, states["payment"].items["Ann's"]?.left],
  }
}

describe("an order service", () => {
  it("reserves the goods and the money, and then commits both", () => {
    const { left, take } = stores(1, 1)
    expect(take("o1")).toEqual({
      asked: ["Look inventory", "Prepare inventory", "Prepare payment", "Commit inventory", "Commit payment"],
      told: "ordered",
    })
    expect(left()).toEqual([0, 0])
  })

  it("releases the goods if the payment fails", () => {
    const { left, stateOf, take } = stores(1, 0)
    expect(take("o1")).toEqual({
      asked: ["Look inventory", "Prepare inventory", "Prepare payment", "Abort inventory"],
      told: "refused",
    })
    expect(left()).toEqual([1, 0])
    expect(stateOf()).toEqual(["aborted", "aborted"])
  })

  it("finishes an order that another service abandoned at any step, with the same decision", () => {
    for (const maxOperations of [0, 1, 2, 3, 4, 5]) {
      const { left, stateOf, take } = stores(1, 1)
      take("o1", maxOperations)
      expect(take("o2").told).toBe("ordered")
      expect(take("o1").told).toBe("ordered")
      expect([left(), stateOf()]).toEqual([[0, 0], ["committed", "committed"]])
    }
  })

  it("rejects an order for a sold-out item without charging", () => {
    const { stateOf, take } = stores(0, 1)
    expect(take("o1")).toEqual({ asked: ["Look inventory", "Prepare inventory"], told: "refused" })
    expect(stateOf()).toEqual(["aborted", undefined])
  })
})

describe("an order service with two customers that use the same key", () => {
  const how = { transactionOf: "order", goods: "version", commitment: "twoPhase" } as const
  const routed = (client: string, key: string) =>
    ({ _tag: "Message", message: { _tag: "Routed", client, key, request: book } }) as const
  const commandsFor = (service: ReturnType<typeof orderTaking>, key: string) => {
    const step = (state: typeof service.start.state, event: Parameters<typeof react>[3]) => {
      const reaction = react("o1", service, state, event, { now: 0, from: "balancer" })
      if (reaction._tag !== "Next") throw new Error(reaction._tag)
      return reaction
    }
    const finished = [{ left: 1, version: 0 }, true, true, true, true].reduce(
      ({ state }, result) => step(state, { _tag: "Input", input: "answered", args: { result } }),
      step(service.start.state, routed("c1", key)),
    )
    return step(finished.state, routed("c2", key)).commands
  }

  it.each(["k", "order of c1", "constructor"])("starts a separate order for the key %s", (key) => {
    expect(commandsFor(orderTaking("o1", how), key)).toMatchObject([{ value: { operation: { _tag: "Look" } } }])
  })

  it("replays the first result if keys are global", () => {
    expect(commandsFor(orderTaking("o1", { ...how, keyScope: "global" }), "k")).toMatchObject([{
      to: "c2",
      message: { result: "ordered" },
    }])
  })
})

describe("the balancer's recovery", () => {
  const abandoned = (options: Partial<Parameters<typeof shop>[0]> = {}) => {
    const run = new HandDriven(shop({ ...small, orders: [book], services: 2, attempts: 1, ...options }).definition)
    const stateAt = (store: string) =>
      run.states.get(`${store}.server`).sessions.object.transactions["order of c1"]?.state
    run.settle(() => stateAt("inventory") === "prepared")
    run.deliverAll(["o1"])
    return { run, states: () => ["inventory", "payment"].map(stateAt) }
  }

  it("lets another service finish an abandoned order, also after a restart of the balancer", () => {
    const { run, states } = abandoned()
    run.crash("balancer")
    run.restart("balancer")
    expect(states()).toEqual(["prepared", undefined])
    run.timeout("balancer", "recover")
    run.deliverAll(["o1"])
    expect([states(), run.timers]).toEqual([["committed", "committed"], new Set()])
  })

  it("continues on a lossy network until a service reports the order as finished", () => {
    const { run, states } = abandoned({ network: fifo({ loss: "unbounded" }), recoverAfter: 30 })
    for (let round = 0; round < 4; round++) {
      expect(run.timeout("balancer", "recover")).toBe(true)
      run.loseAll()
    }
    expect(run.after.get("balancer: recover")).toBe(30)
    run.timeout("balancer", "recover")
    run.deliverAll(["o1"])
    expect([states(), run.timers]).toEqual([["committed", "committed"], new Set()])
  })

  it.each(["balancer", "o2"])("starts again if a crash of %s undoes the last recovery", (crashed) => {
    const { run, states } = abandoned()
    run.timeout("balancer", "recover")
    run.loseAll()
    run.crash(crashed)
    run.restart(crashed)
    run.deliverAll(["o1"])
    expect([states(), run.timers]).toEqual([["committed", "committed"], new Set()])
  })

  it("lets a sole service finish its order after a restart", () => {
    const { run, states } = abandoned({ services: 1, faults: { crashRecovery: 1 } })
    run.crash("o1")
    run.restart("o1")
    run.settle()
    expect(states()).toEqual(["committed", "committed"])
  })

  it("rejects invalid options", () => {
    expect(() => abandoned({ recoveries: -1 })).toThrow("recoveries")
    expect(() => abandoned({ recoverAfter: 0 })).toThrow("recoverAfter")
  })
})

describe("reservations", () => {
  const { apply, initial } = reservations({ book: 1 })
  const after = (...operations: ReadonlyArray<Reservation>) =>
    operations.reduce<readonly [Reservations, unknown]>(([state], operation) => apply(state, operation), [
      initial,
      null,
    ])
  const prepare = (transaction: string, condition: "left" | { readonly version: number } = "left", item = "book") =>
    ({ _tag: "Prepare", transaction, item, condition }) as const

  it("succeed only if the expected version matches", () => {
    expect(after({ _tag: "Look", item: "book" })[1]).toEqual({ left: 1, version: 0 })
    expect(after(prepare("t", { version: 0 }))[1]).toBe(true)
    expect(after(prepare("t", { version: 1 }))[1]).toBe(false)
    expect(after(prepare("t"), { _tag: "Abort", transaction: "t" }, prepare("u", { version: 0 }))[1]).toBe(false)
    expect(after(prepare("t"), { _tag: "Abort", transaction: "t" }, prepare("u", { version: 2 }))[1]).toBe(true)
  })

  it("affect only their own item, and are released only once", () => {
    const { apply, initial } = reservations({ book: 1, pen: 1 })
    const [taken] = apply(initial, prepare("t"))
    expect(apply(taken, { _tag: "Look", item: "pen" })[1]).toEqual({ left: 1, version: 0 })
    const abort = { _tag: "Abort", transaction: "t" } as const
    const [back, isTaken] = apply(taken, abort)
    expect([isTaken, apply(back, abort)]).toEqual([false, [back, false]])
    expect(apply(back, { _tag: "Look", item: "book" })[1]).toEqual({ left: 1, version: 2 })
  })

  it("never change a vote or a decision", () => {
    const commit = { _tag: "Commit", transaction: "t" } as const
    expect(after(prepare("t"), commit)[1]).toBe(true)
    expect(after(prepare("t"), commit, { _tag: "Look", item: "book" })[1]).toEqual({ left: 0, version: 1 })
    expect(after(prepare("t"), prepare("u"), { _tag: "Abort", transaction: "t" }, prepare("u"))[1]).toBe(false)
    expect(after(prepare("t"), { _tag: "Commit", transaction: "t" }, { _tag: "Abort", transaction: "t" })[1]).toBe(true)
    expect(after({ _tag: "Abort", transaction: "t" }, prepare("t"), { _tag: "Commit", transaction: "t" })[1]).toBe(
      false,
    )
    expect(after({ _tag: "Commit", transaction: "t" })[1]).toBe(false)
  })

  it("treat an unknown item as out of stock", () => {
    expect(after({ _tag: "Look", item: "constructor" })[1]).toEqual({ left: 0, version: 0 })
    expect(after(prepare("t", { version: 0 }, "constructor"))[1]).toBe(false)
    expect(after(prepare("constructor"))[0].transactions).toEqual({ constructor: { item: "book", state: "prepared" } })
  })
})

/** A shop with one book, and money for it. */
const small = {
  stock: { book: 1 },
  money: { "Ann's": 1 },
  services: 1,
  inventory: store,
  payment: store,
  network: fifo(),
}

it("a shop rejects an order with an unknown item or card, and lists the known ones", () => {
  const ordered = (order: typeof book) => () => shop({ ...small, orders: [order] })
  expect(ordered({ ...book, item: "bok" })).toThrow(UnknownItem)
  expect(ordered({ ...book, item: "bok" })).toThrow("there is no bok in the inventory store; expected one of: book")
  expect(ordered({ ...book, card: "Bob's" })).toThrow("there is no Bob's in the payment store; expected one of: Ann's")
  expect(ordered(book)().definition.remarks).toEqual(
    ["inventory", "payment"].map((part) =>
      `${part}: an atomic service stands for primary-backup replication, by replication/primary-backup (stops: linearizable): assumed, not checked`
    ),
  )
})

it("a shop defaults to version checks and two-phase commit", () => {
  const { definition } = shop({ ...small, orders: [book], attempts: 1 })
  const run = new HandDriven(definition)
  const asked: Array<unknown> = []
  while (run.inTransit.length > 0) {
    asked.push(...run.inTransit.flatMap(({ message }) => "operation" in message ? [message.operation] : []))
    run.deliver()
  }
  const transaction = "order of c1"
  expect(asked).toEqual([
    { _tag: "Look", item: "book" },
    { _tag: "Prepare", transaction, item: "book", condition: { version: 0 } },
    { _tag: "Prepare", transaction, item: "Ann's", condition: "left" },
    { _tag: "Commit", transaction },
    { _tag: "Commit", transaction },
  ])
  expect(run.timers).toEqual(new Set())
})

it("a specification can replace a protocol only with evidence from a suite", () => {
  expect(() => shown(primaryBackupSuite, "stop", "linearizable")).toThrow(
    "the suite replication/primary-backup has no configuration stop; expected one of: stops,",
  )
  expect(() => shown(primaryBackupSuite, "sabotage-not-fenced", "linearizable")).toThrow(
    "the configuration sabotage-not-fenced of replication/primary-backup is expected to be violated; name one that holds",
  )
  expect(() => shown(primaryBackupSuite, "stops", "linearisable")).toThrow(
    "has no property linearisable; expected one of:",
  )
  // @ts-expect-error evidence must come from a suite
  expect(() => standsFor(atomicService, { by: "me" })).not.toThrow()
  // @ts-expect-error a specification without evidence is not a store
  const unshown: Parameters<typeof shop>[0]["inventory"] = atomicService
  expect(typeof unshown).toBe("object")
})

it.each([0, 1])("a balancer with %i recoveries releases every attempt of a finished order", (recoveries) => {
  const balancer = consistentHashing({ percent: 100, points: 1 })
  const run = new HandDriven(shop({ ...small, orders: [book], services: 2, balancer, recoveries }).definition)
  const load = (): unknown => run.states.get("balancer").balancing.connections
  run.timeout("c1", "retry")
  run.deliver()
  expect(load()).toEqual({ o1: 1, o2: 1 })
  run.settle()
  expect(load()).toEqual({ o1: 0, o2: 0 })
})

it.each([
  ["inventory", ["Look"], 1, "ordered", "ordered", 0],
  ["inventory", ["Prepare"], 1, "refused", "refused", 1],
  ["payment", ["Prepare"], 1, "refused", "refused", 1],
  ["payment", ["Prepare", "Veto"], 1, undefined, "ordered", 0],
  ["inventory", ["Commit"], 1, undefined, "ordered", 0],
  ["payment", ["Commit"], 1, undefined, "ordered", 0],
  ["inventory", ["Abort"], 0, undefined, "refused", 1],
])(
  "if the %s store throws on %j, an order with money %i is %s, and after a retry %s",
  (name, tags, money, first, last, left) => {
    const failing = new Set(tags)
    const throwing: ReplicatedStore = ({ object, ...service }) => {
      const apply = (state: Reservations, operation: Reservation) => {
        if (failing.delete(operation._tag)) throw new Error("unavailable")
        return object.apply(state, operation)
      }
      return store({ ...service, object: { ...object, apply } })
    }
    const run = new HandDriven(
      shop({ ...small, orders: [book], money: { "Ann's": money }, [name]: throwing }).definition,
    )
    run.settle()
    expect(run.states.get("c1").answer?.result).toBe(first)
    run.timeout("c1", "retry")
    run.settle()
    expect(run.states.get("c1").answer.result).toBe(last)
    expect(run.states.get("inventory.server").sessions.object.items.book.left).toBe(left)
  },
)

describe("a shop with a store on Multi-Paxos", () => {
  const onPaxos = shop({ ...small, orders: [book], payment: paxosStore(3) })
  const elected = (): HandDriven => {
    const run = new HandDriven(onPaxos.definition)
    run.timeout("payment.s1", "election")
    return run
  }

  it("starts no order before a restarted service has the result of its earlier request", () => {
    const run = elected()
    run.settle()
    run.crash("o1")
    run.restart("o1")
    expect(run.dispatch("o1", order("k"), "balancer")).toBe(false)
    run.settle()
    expect(run.dispatch("o1", order("k"), "balancer")).toBe(true)
  })

  it("has properties that read that store", () => {
    const { nothingIsLost } = shopProperties(onPaxos, [book], { book: 1, "Ann's": 2 })
    expect(Effect.runSync(check(onPaxos.model({ nothingIsLost }), { maxStates: 10 })).verdict).toBe("violated")
  })

  it("retains a commit on a follower that has voted for it, but has not applied it", () => {
    const run = elected()
    const retains = (): boolean =>
      retainsCommit({ state: Object.fromEntries(run.states), status: {} }, "payment.s2", "order of c1")
    run.settle(retains)
    expect(run.states.get("o1")["orders.working"].step).toBe("takeMoney")
    expect(run.states.get("payment.s2").applied.object.transactions["order of c1"]?.state).not.toBe("committed")
  })

  it("gives the store's client a new range of numbers after data loss, and reports an oversized result to it", () => {
    const service: AnyProcess = onPaxos.definition.processes.find(({ name }) => name === "o1")!.process
    expect(service.afterDataLoss?.(service.start.state, 500)).toMatchObject({ "payment.floor": 500 })
    expect(service.whenTooLarge?.({ _tag: "Response" }, "it is large")).toMatchObject({
      result: { _tag: "ResultTooLarge" },
    })
  })
})

it("the properties of a shop reject a store that they cannot read", () => {
  const system = shop({ ...small, orders: [book] })
  const processes = system.definition.processes.map(({ name, process }) =>
    named(name, name === "payment.server" ? { ...process, durable: {} } : process)
  )
  const opaque = { ...system, definition: { processes } }
  expect(() => shopProperties(opaque, [book], {})).toThrow("cannot read its payment store")
  expect(() => ordersFinish(opaque, [book])).toThrow("cannot read its payment store")
})
