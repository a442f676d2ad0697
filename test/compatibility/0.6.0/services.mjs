import { connections, defer, fifo, system } from "touchstone"
import { consistentHashing } from "touchstone/balance"
import { primaryBackup } from "touchstone/replication"
import { callsThroughBreaker, choreographedSaga, retriesInChain, saga, shop } from "touchstone/service"

const store = (given) => primaryBackup({ ...given, servers: ["s1"], detector: "unreliable" }).definition
const shopWith = (more) => shop({ orders: [{ item: "book", card: "Ann" }], stock: { book: 1 }, money: { Ann: 1 }, services: 2, inventory: store, payment: store, network: fifo(), ...more })
const balancer = consistentHashing({ percent: 125, points: 1 })
const restarting = (...of) => ({ crashRecovery: { total: 1, of } })
const charge = { name: "charge", service: "payment", does: (money) => money - 1, undoes: (money) => money + 1 }
const take = { name: "take", service: "stock", does: (left) => left > 0 ? left - 1 : defer, undoes: (left) => left + 1 }
const restock = { name: "restock", service: "stock", does: (left) => left + 1 }
const waiting = { sagas: { order: [charge, take], delivery: [restock] }, services: { stock: 0, payment: 1 } }
const timed = { network: fifo({ delay: { min: 0, max: 1 } }), clock: {} }
const calls = { callers: 1, calls: 2, outages: 0, network: fifo() }

const systems = {
  "counting-balancer": shopWith({ balancer }),
  "counting-balancer-without-recovery": shopWith({ balancer, recoveries: 0 }),
  "shop-with-restart": shopWith({ faults: restarting("o1", "balancer") }),
  "sole-service-with-restart": shopWith({ services: 1, faults: restarting("o1") }),
  "shop-on-connections": shopWith({ network: connections({ disconnects: "unbounded" }) }),
  "waiting-step": saga({ ...waiting, deadline: 20, ...timed }),
  "waiting-event": system({ ...choreographedSaga({ ...waiting, network: fifo() }).definition, ...timed }),
  "breaker-with-restart": callsThroughBreaker({ ...calls, faults: restarting("c1") }),
  "retrier-with-restart": system({ ...retriesInChain({ ...calls, services: 1, attempts: 2 }).definition, faults: restarting("c1") }),
}

export const holding = Object.fromEntries(Object.entries(systems).map(([name, { always, model }]) => [name, model({ anything: always(() => true) })]))
