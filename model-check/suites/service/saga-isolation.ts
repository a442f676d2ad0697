/**
 * The saga isolation suite: each anomaly beside a countermeasure that prevents it.
 *
 * @module
 */
import { isolated, sagaEnds, type Sagas, type ServiceData, withJournal } from "../../../spec/service/index.ts"
import { type Faults, type Network, unordered } from "../../../src/index.ts"
import { rereadValue, saga, type SagaStep, semanticLock } from "../../../src/service/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { fuzzed, holds } from "../rows.ts"
import { suite } from "../shipped-suite.ts"
import { hasCompensated, sagaEnded } from "./order.ts"
import { sagaIsolationPage } from "./saga-isolation.page.ts"

/** Sagas, and the initial data of their services. */
interface Scenario extends Timing {
  readonly sagas: Sagas
  readonly services: ServiceData
  /** Whether the orchestrators may abort at a deadline. */
  readonly deadline?: boolean
  readonly network?: Network
  readonly faults?: Faults
}

const systemOf = (
  _: {},
  { deadline = false, faults = {}, network = unordered({ duplication: "unbounded" }), sagas, services }: Scenario,
) =>
  saga({
    ...withJournal({ sagas, services }),
    ...deadline && { deadline: 10 },
    network,
    faults,
  })

type PropertySet = PropertySource<ReturnType<typeof systemOf>, {}, Scenario>

const isolation: PropertySet = (system, _, { sagas, services }) => ({ isolated: isolated(system, sagas, services) })
const ends: PropertySet = (system, _, { sagas }) => ({ ends: sagaEnds(system, sagas) })

const { modelWith, violating } = configurationRows(systemOf, [isolation, ends], { sagas: {}, services: {} })

/** Takes an item, if one is left. */
const take: SagaStep<number> = {
  name: "take",
  service: "stock",
  does: (left) => left > 0 ? left - 1 : undefined,
  undoes: (left) => left + 1,
}

/** The first step of a cancellation: returns the item to stock. */
const putBack: SagaStep<number> = {
  name: "putBack",
  service: "stock",
  does: (left) => left + 1,
  undoes: (left) => left - 1,
}

/** Recalling the parcel always fails, because it has already shipped. */
const callBack: SagaStep<number> = { name: "callBack", service: "shipping", does: () => undefined }

/** A charge that is always declined. */
const charge: SagaStep<number> = { name: "charge", service: "payment", does: () => undefined }

const lockedTake = semanticLock(take)
const lockedPutBack = semanticLock(putBack)

const emptyStock: ServiceData = { stock: 0, shipping: 0 }
const dirtyRead: Scenario = { sagas: { cancel1: [putBack, callBack], order1: [take] }, services: emptyStock }
const locked: Scenario = {
  sagas: {
    cancel1: [lockedPutBack.mark, callBack, lockedPutBack.clear],
    order1: [lockedTake.mark, lockedTake.clear],
  },
  services: { ...emptyStock, stock: { value: 0, pending: null } },
}
const pessimistic: Scenario = {
  sagas: { cancel1: [callBack, { ...putBack, isRetriable: true }], order1: [take] },
  services: emptyStock,
}

/** Two orders take an item each, and the first one's card is declined. */
const declinedOrder = (first: SagaStep, second: SagaStep, stock: ServiceData[string]): Scenario => ({
  sagas: { order1: [first, charge], order2: [second] },
  services: { stock, payment: 0 },
})

/** The stock, and each saga's before-image of it. */
interface Restorable {
  readonly left: number
  readonly found: { readonly [saga: string]: number }
}

/** A step whose compensation writes back its before-image. */
const restored: SagaStep<Restorable> = {
  name: "take",
  service: "stock",
  does: ({ found, left }, saga) => ({ left: left - 1, found: { ...found, [saga]: left } }),
  undoes: ({ found }, saga) => {
    const { [saga]: left = 0, ...others } = found
    return { left, found: others }
  },
}
const simplyTaken: SagaStep<Restorable> = {
  name: "takeOne",
  service: "stock",
  does: ({ found, left }) => ({ left: left - 1, found }),
}

/** Two orders read the stock in one step, and write the new count in a later one. */
const reread = rereadValue(take)
const readFirst = (change: SagaStep): Scenario => ({
  sagas: { order1: [reread.read, change], order2: [reread.read, change] },
  services: { stock: { value: 2, read: {} } },
})
/** A step that writes from its earlier read without revalidating it. */
const stale: typeof reread.change = {
  ...reread.change,
  does: ({ read, value }, saga) => reread.change.does({ read, value: read[saga] ?? value }, saga),
}

/** Two sagas take two semantic locks in opposite orders. */
const lockedCharge = semanticLock({ ...putBack, name: "charge", service: "payment" })
const crossed: Scenario = {
  sagas: {
    order1: [lockedTake.mark, lockedCharge.mark, lockedTake.clear, lockedCharge.clear],
    order2: [lockedCharge.mark, lockedTake.mark, lockedTake.clear, lockedCharge.clear],
  },
  services: { stock: { value: 2, pending: null }, payment: { value: 0, pending: null } },
}

/** The suite `service/saga-isolation`. */
export const sagaIsolationSuite: Suite = suite({
  name: "service/saga-isolation",
  description: "Dirty reads and lost updates between concurrent sagas, and their countermeasures",
  source: "Richardson, Microservices Patterns (2018), chapter 4",
  page: sagaIsolationPage,
  constants: {},
  pairwise: { features: { compensation: hasCompensated }, progress: sagaEnded },
  // dprint-ignore
  configurations: [
    fuzzed("all-faults-5", "Three sagas with semantic locks and deadlines: crashes, lost messages and duplicates", {
      constants: {},
      model: modelWith(
        {
          ...crossed,
          sagas: { ...crossed.sagas, order3: crossed.sagas["order1"] },
          deadline: true,
          network: unordered({ loss: 2, duplication: 2 }),
          faults: { crashRecovery: 2 },
        },
        isolation,
        ends,
      ),
      fuzz: { walks: 60, depth: 200 }, covers: ["compensation + loss + duplication + crashRecovery"],
    }),
    // A cancellation returns the item, another order takes it, and the cancellation is then compensated.
    violating("dirty-read", "An order takes an item that a cancellation has returned only temporarily", {
      constants: {}, scenario: dirtyRead, violates: "isolated", steps: 10,
    }),
    holds("semantic-lock", "A cancellation and an order, with a semantic lock on the item", {
      constants: {}, model: modelWith({ ...locked, deadline: true }, isolation, ends),
    }),
    holds("pessimistic-view", "A cancellation and an order, with the item returned last", {
      constants: {}, model: modelWith(pessimistic, isolation, ends),
    }),
    // One order's compensation overwrites another order's update.
    violating("old-value-restored", "A compensation writes back the value that its step had read", {
      constants: {}, scenario: declinedOrder(restored, simplyTaken, { left: 2, found: {} }),
      violates: "isolated", steps: 10,
    }),
    holds("commutative-updates", "A compensation adds back what its step took", {
      constants: {}, model: modelWith(declinedOrder(take, take, 2), isolation, ends),
    }),
    violating("stale-value", "Two orders write a count computed from an earlier read", {
      constants: {}, scenario: readFirst(stale), violates: "isolated", steps: 10,
    }),
    holds("reread-value", "Two orders reread the count before they write", {
      constants: {}, model: modelWith(readFirst(reread.change), isolation, ends),
    }),
    violating("deadlock", "Two sagas take two semantic locks in opposite orders", {
      constants: {}, scenario: crossed, violates: "ends", steps: 6,
    }),
    holds("deadlock-ends", "Two sagas lock in opposite orders, and have deadlines", {
      constants: {}, model: modelWith({ ...crossed, deadline: true }, isolation, ends),
    }),
  ],
  unreachable: {
    "callBack.does succeeds": "it is always rejected, so that the earlier steps are compensated",
    "shipping receives UndoStep": "its only step is always rejected, so there is nothing to compensate",
  },
})
