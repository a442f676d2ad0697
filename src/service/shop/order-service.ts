/**
 * An order service: the role that processes orders, wired to a client of each store.
 *
 * @module
 */
import { composedProcess } from "../../system/composition/composed-process.ts"
import type { AnyProcess } from "../../system/process/process.ts"
import type { orderTaking } from "./order-taking.ts"

/** Composes an order service. A store's client has the input `ask`, and is `waiting` until it replies with the result. */
export const orderService = (
  roles: {
    readonly orders: ReturnType<typeof orderTaking>
    readonly inventory: AnyProcess
    readonly payment: AnyProcess
  },
): AnyProcess =>
  composedProcess(roles, {
    "inventory.ask": { orders: ({ operation, store }) => store === "inventory" ? { operation } : undefined },
    "payment.ask": { orders: ({ operation, store }) => store === "payment" ? { operation } : undefined },
    "orders.answered": { inventory: (result) => ({ result }), payment: (result) => ({ result }) },
  }, {
    // After a crash, a client with a durable request, such as that of Multi-Paxos, repeats it. The result belongs to no
    // order, and a new order must wait for it, or would take it for its own.
    mayIgnore: ["orders.answered"],
    defers: (state: { readonly [field: string]: unknown }, { _tag }) =>
      _tag === "Routed" && state["orders.working"] === null &&
      (state["inventory.waiting"] === true || state["payment.waiting"] === true),
  })
