import { becomes } from "../../../model-check/suites/progress.ts"
import { atomicStore } from "../../../model-check/suites/service/shop.ts"
import { paxosStore, throwingWhenEmpty } from "../../../model-check/suites/service/shop/stores.ts"
import { ordersFinish, shopProperties } from "../../../spec/service/index.ts"
import { copyOf, stateOf } from "../../../spec/service/shop-stores.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { type ReplicatedStore, shop } from "../../../src/service/index.ts"
import { type Environment, faultMatrix, WITNESS } from "../declaration.ts"

const ordersOf = (cards: ReadonlyArray<string>) => cards.map((card) => ({ item: "book", card }))
const [one, two] = [ordersOf(["full"]), ordersOf(["full", "empty"])]
const [stock, money] = [{ book: 2 }, { full: 1, empty: 0 }]

const common = ({ faults, network, throws }: Environment, store: ReplicatedStore) => ({
  stock,
  money,
  inventory: store,
  payment: throws ? throwingWhenEmpty(store) : store,
  network,
  faults,
})

const completes = becomes(({ answer }) => answer?._tag === "Completed")

const isSettled = (s: AnyState, customer: string): boolean =>
  (s.state[customer].answer !== null || s.status[customer] === "stopped") &&
  ["inventory.s1", "payment.s1"].every((server) => stateOf(copyOf(s, server), `order of ${customer}`) !== "prepared")

export const matrices = [
  faultMatrix({
    title: "Two order services, and a customer that gives up",
    roles: {
      customer: ["c1"],
      balancer: ["balancer"],
      service: ["o1", "o2"],
      store: ["inventory.server", "payment.server"],
    },
    // A broken connection can lose the last recovery, so only the unbounded recoveries below claim that network.
    networks: ["unordered", "fifo"],
    system: (environment) => shop({ ...common(environment, atomicStore), orders: one, services: 2, attempts: 1 }),
    safety: (system) => shopProperties(system, one, { ...stock, ...money }),
    progress: (system) => ordersFinish(system, one),
    completes,
    assumptions: [
      {
        text: "With a bounded number of recoveries, an order service that loses its disk counts as stopped.",
        brokenBy: ["crashStop of service + replacement of service", "replacement of service + replacement of service"],
        forfeits: ["neverBlocked", "commitsInBoth"],
      },
      {
        text: "One server of each store stays up.",
        brokenBy: ["crashStop of store"],
        forfeits: ["keepsOrders", "neverBlocked", "commitsInBoth"],
      },
      {
        text: "One order service stays up.",
        brokenBy: ["crashStop of service + crashStop of service"],
        forfeits: ["neverBlocked", "commitsInBoth"],
      },
      {
        text: "The stores tolerate the faults. The atomic service has no retransmission.",
        brokenBy: ["loss", "crashRecovery of store"],
        forfeits: ["neverBlocked", "commitsInBoth"],
      },
      {
        text: "The balancer does not stop permanently.",
        brokenBy: [
          "crashStop of balancer + crashStop of service",
          "crashStop of balancer + crashRecovery of service",
          "crashStop of balancer + replacement of service",
        ],
        forfeits: ["neverBlocked", "commitsInBoth"],
      },
      {
        text: "The customer survives to receive the result.",
        brokenBy: ["crashStop of customer"],
        forfeits: [WITNESS],
      },
    ],
    limits: { safety: { maxStates: 1_500, walks: 20 } },
  }),
  faultMatrix({
    title: "Two customers that retry, and stores on Multi-Paxos",
    roles: { customer: ["c1", "c2"], balancer: ["balancer"], service: ["o1"], store: ["inventory.s1", "payment.s1"] },
    networks: ["unordered", "connections"],
    hasThrown: (s) => stateOf(copyOf(s, "payment.s1"), "order of c2") === "aborted",
    system: (environment) =>
      shop({ ...common(environment, paxosStore(1)), orders: two, services: 1, recoveries: "unbounded" }),
    safety: (system) => shopProperties(system, two, { ...stock, ...money }),
    progress: (system) =>
      stabilizing(system.model(shopProperties(system, two, { ...stock, ...money })), {
        goal: (s) => isSettled(s, "c1") && isSettled(s, "c2"),
        duration: ({ timer }) => timer === "heartbeat" ? 1 : 2,
        within: 150,
      }),
    completes,
    assumptions: [
      {
        text: "One server of each store stays up.",
        brokenBy: ["crashStop of store"],
        forfeits: ["keepsOrders", "recovers", "recoversInTime", "mayRecover", WITNESS],
      },
      {
        text: "The balancer and one order service stay up.",
        brokenBy: ["crashStop of service", "crashStop of balancer"],
        forfeits: ["recovers", "recoversInTime", "mayRecover", WITNESS],
      },
      {
        text: "Some customer survives to receive its result.",
        brokenBy: ["crashStop of customer + crashStop of customer"],
        forfeits: [WITNESS],
      },
    ],
    limits: {
      safety: { maxStates: 0, walks: 4, depth: 200, scheduler: "profiles" },
      progress: { maxStates: 0, walks: 4, depth: 400, scheduler: "profiles" },
    },
  }),
]
