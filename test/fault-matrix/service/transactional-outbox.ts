import { eventsOfOrders } from "../../../spec/service/index.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { appendLog } from "../../../src/history/objects/log.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { transactionalOutbox } from "../../../src/service/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

const log = appendLog()
const orders = ["o1", "o2"]

/** With `throws`, the consumer fails on `o2` until it has applied `o1`, and `eventOf` fails on a third order. */
export const matrices = [faultMatrix({
  title: "Two orders",
  roles: { service: ["service"], consumer: ["consumer"] },
  networks: ["unordered", "fifo", "connections"],
  // More transactions were rolled back than one crash explains.
  hasThrown: ({ state: { service } }) => service.lastId > service.open.length + service.outbox.length + 3,
  system: ({ faults, network, throws }) =>
    transactionalOutbox({
      orders: throws ? [...orders, "malformed"] : orders,
      eventOf: (value) => {
        if (value === "malformed") throw new Error("the order has no event")
        return { _tag: "Append", value }
      },
      object: {
        ...log,
        apply: (entries, append) => {
          if (throws && append.value === "o2" && entries.length === 0) throw new Error("too early")
          return log.apply(entries, append)
        },
      },
      network,
      faults,
    }),
  safety: (system) => eventsOfOrders(system, orders),
  progress: (system, { throws }) =>
    stabilizing(system.model(), {
      goal: ({ committed, object, outbox }) =>
        (throws && !committed.service.includes("o1")) ||
        (object.consumer.length === committed.service.length && outbox.service.every(({ isSent }: AnyState) => isSent)),
      inputs: ["begin", "commit"],
      maxInputs: 4,
      within: 30,
    }),
  completes: (before, after) => after.object.consumer.length > before.object.consumer.length,
  assumptions: [
    {
      text: "Neither the service nor the consumer stops permanently.",
      brokenBy: ["crashStop"],
      forfeits: ["recovers", "recoversInTime", WITNESS],
    },
  ],
  limits: {
    safety: { maxStates: 0, walks: 10, depth: 50 },
    progress: { maxStates: 0, walks: 10, depth: 100, scheduler: "profiles" },
  },
})]
