/**
 * Designs that keep a table of rows in one variable. A language model wrote them after the splitting of tables had been
 * tuned, and chose only their sizes afterwards.
 *
 * @module
 */
import { Schema } from "effect"
import { names } from "../../src/index.ts"
import type { Design } from "./plain-search.ts"

/** Subscriptions are billed, retried and cancelled: a Map of rows. */
export const subscriptions = (size: number): Design => {
  const id = names("account", size)
  const Account = Schema.Struct({
    status: Schema.Literals(["trial", "active", "overdue", "cancelled"]),
    failures: Schema.Int,
    hasAccess: Schema.Boolean,
  })
  const updated = (s: any, id: string, fields: object) => ({
    accounts: new Map(s.accounts).set(id, { ...s.accounts.get(id), ...fields }),
  })
  return {
    name: "subscriptions",
    variables: { accounts: Schema.ReadonlyMap(Schema.String, Account) },
    initial: { accounts: new Map(id.map((id) => [id, { status: "trial", failures: 0, hasAccess: true }])) },
    actions: {
      charge: [{ id, isPaid: [true, false] }, (s, { id, isPaid }) => {
        const { failures, status } = s.accounts.get(id)
        return status !== "cancelled" && failures < 2 &&
          updated(s, id, isPaid ? { status: "active", failures: 0 } : { status: "overdue", failures: failures + 1 })
      }],
      suspend: [
        { id },
        (s, { id }) =>
          s.accounts.get(id).failures === 2 && updated(s, id, { status: "cancelled", failures: 0, hasAccess: false }),
      ],
    },
    invariant: (s) => [...s.accounts.values()].every(({ hasAccess, status }) => hasAccess === (status !== "cancelled")),
  }
}

/** The stages of a build pipeline start once their dependency has passed, on a limited number of runners. */
export const pipeline = (size: number): Design => {
  const id = names("stage", size)
  const Stage = Schema.Struct({
    id: Schema.String,
    needs: Schema.NullOr(Schema.String),
    state: Schema.Literals(["waiting", "running", "passed", "failed"]),
    attempt: Schema.Int,
  })
  const find = (s: any, id: string) => s.stages.find((stage: any) => stage.id === id)
  const set = (s: any, id: string, fields: object) =>
    s.stages.map((stage: any) => stage.id === id ? { ...stage, ...fields } : stage)
  return {
    name: "pipeline",
    variables: { stages: Schema.Array(Stage), busy: Schema.Int },
    initial: {
      stages: id.map((one, at) => ({ id: one, needs: id[at - 4] ?? null, state: "waiting", attempt: 0 })),
      busy: 0,
    },
    actions: {
      start: [{ id }, (s, { id }) => {
        const { needs, state } = find(s, id)
        return state === "waiting" && s.busy < 3 && (needs === null || find(s, needs).state === "passed") &&
          { stages: set(s, id, { state: "running" }), busy: s.busy + 1 }
      }],
      finish: [
        { id, state: ["passed", "failed"] },
        (s, { id, state }) => find(s, id).state === "running" && { stages: set(s, id, { state }), busy: s.busy - 1 },
      ],
      retry: [{ id }, (s, { id }) => {
        const { attempt, state } = find(s, id)
        return state === "failed" && attempt < 1 && { stages: set(s, id, { state: "waiting", attempt: attempt + 1 }) }
      }],
    },
    invariant: (s) => s.stages.filter(({ state }: any) => state === "running").length === s.busy,
  }
}

/** Webhooks are sent, and retried until they are acknowledged: a record of tagged unions, and a Set of receipts. */
export const webhooks = (size: number): Design => {
  const id = names("event", size)
  const Delivery = Schema.TaggedUnion({
    Due: { attempt: Schema.Int },
    Sent: { attempt: Schema.Int },
    Done: {},
    Dead: {},
  })
  const moved = (s: any, id: string, row: object) => ({ deliveries: { ...s.deliveries, [id]: row } })
  return {
    name: "webhooks",
    variables: { deliveries: Schema.Record(Schema.String, Delivery), handled: Schema.ReadonlySet(Schema.String) },
    initial: { deliveries: Object.fromEntries(id.map((id) => [id, { _tag: "Due", attempt: 0 }])), handled: new Set() },
    actions: {
      send: [
        { id },
        (s, { id }) => s.deliveries[id]._tag === "Due" && moved(s, id, { ...s.deliveries[id], _tag: "Sent" }),
      ],
      handle: [
        { id },
        (s, { id }) =>
          s.deliveries[id]._tag === "Sent" && !s.handled.has(id) && { handled: new Set(s.handled).add(id) },
      ],
      acknowledge: [
        { id },
        (s, { id }) => s.deliveries[id]._tag === "Sent" && s.handled.has(id) && moved(s, id, { _tag: "Done" }),
      ],
      timeOut: [{ id }, (s, { id }) => {
        const { _tag, attempt } = s.deliveries[id]
        return _tag === "Sent" && moved(s, id, attempt < 1 ? { _tag: "Due", attempt: attempt + 1 } : { _tag: "Dead" })
      }],
    },
    invariant: (s) => id.every((id) => s.deliveries[id]._tag !== "Done" || s.handled.has(id)),
  }
}

/** Documents need the approval of two reviewers, and an edit withdraws both: nested rows in a struct. */
export const reviews = (size: number): Design => {
  const [id, reviewer] = [names("document", size), ["legal", "editor"]]
  const Document = Schema.Struct({
    revision: Schema.Int,
    approvals: Schema.Record(Schema.String, Schema.Boolean),
    isPublished: Schema.Boolean,
  })
  const none = () => ({ legal: false, editor: false })
  const change = ({ site }: any, id: string, update: (document: any) => object | false) => {
    const document = site.documents[id]
    const fields = !document.isPublished && update(document)
    return fields && { site: { ...site, documents: { ...site.documents, [id]: { ...document, ...fields } } } }
  }
  return {
    name: "reviews",
    variables: { site: Schema.Struct({ name: Schema.String, documents: Schema.Record(Schema.String, Document) }) },
    initial: {
      site: {
        name: "handbook",
        documents: Object.fromEntries(id.map((id) => [id, { revision: 0, approvals: none(), isPublished: false }])),
      },
    },
    actions: {
      edit: [
        { id },
        (s, { id }) => change(s, id, ({ revision }) => revision < 1 && { revision: revision + 1, approvals: none() }),
      ],
      approve: [
        { id, reviewer },
        (s, { id, reviewer }) =>
          change(s, id, ({ approvals }) => !approvals[reviewer] && { approvals: { ...approvals, [reviewer]: true } }),
      ],
      publish: [
        { id },
        (s, { id }) =>
          change(s, id, ({ approvals }) => Object.values(approvals).every(Boolean) && { isPublished: true }),
      ],
    },
    invariant: ({ site }) =>
      Object.values<any>(site.documents).every(({ approvals, isPublished }) => !isPublished || approvals.legal),
  }
}

/** Orders reserve stock from a warehouse, and are shipped or expire: two arrays of rows. */
export const warehouse = (size: number): Design => {
  const [id, sku] = [names("order", size), names("sku", 2)]
  const Stock = Schema.Struct({ sku: Schema.String, free: Schema.Int })
  const Order = Schema.Struct({
    id: Schema.String,
    sku: Schema.NullOr(Schema.String),
    status: Schema.Literals(["open", "reserved", "shipped", "expired"]),
  })
  const orderOf = (s: any, id: string) => s.orders.find((order: any) => order.id === id)
  const orders = (s: any, id: string, fields: object) =>
    s.orders.map((order: any) => order.id === id ? { ...order, ...fields } : order)
  const stock = (s: any, sku: string, more: number) =>
    s.stock.map((item: any) => item.sku === sku ? { ...item, free: item.free + more } : item)
  return {
    name: "warehouse",
    variables: { stock: Schema.Array(Stock), orders: Schema.Array(Order) },
    initial: {
      stock: sku.map((sku) => ({ sku, free: 2 })),
      orders: id.map((id) => ({ id, sku: null, status: "open" })),
    },
    actions: {
      reserve: [
        { id, sku },
        (s, { id, sku }) =>
          orderOf(s, id).status === "open" && s.stock.find((item: any) => item.sku === sku).free > 0 &&
          { orders: orders(s, id, { sku, status: "reserved" }), stock: stock(s, sku, -1) },
      ],
      ship: [
        { id },
        (s, { id }) => orderOf(s, id).status === "reserved" && { orders: orders(s, id, { status: "shipped" }) },
      ],
      expire: [{ id }, (s, { id }) => {
        const { sku, status } = orderOf(s, id)
        return status === "reserved" &&
          { orders: orders(s, id, { sku: null, status: "expired" }), stock: stock(s, sku, 1) }
      }],
    },
    invariant: (s) => s.stock.every(({ free }: any) => free >= 0),
  }
}
