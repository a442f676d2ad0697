/**
 * Designs in the style of application code: Sets, Maps, arrays of records and classes, in few variables. They were
 * written by a language model. Both the checker and `plain-search.ts` call these functions.
 *
 * @module
 */
import { HashMap, Option, Schema } from "effect"
import { type AnyModel, names, variables } from "../../src/index.ts"
import type { Design } from "./plain-search.ts"

/** The model of a design. */
export const modelOf = ({ actions, initial, invariant, name, variables: declared }: Design): AnyModel => {
  const { action, always, model }: any = variables(declared)
  const defined = Object.entries(actions).map(([name, [parameters, step]]) => [name, action(parameters, step)])
  return model({ name, initial, actions: Object.fromEntries(defined), properties: { invariant: always(invariant) } })
}

/** Jobs move from a Set through a Map to a Set. Insertion orders vary in all three. */
export const jobQueue = (size: number): Design => {
  const [job, worker] = [names("job", size), names("worker", 3)]
  const Names = Schema.ReadonlySet(Schema.String)
  const without = (running: Map<string, string>, worker: string) =>
    new Map([...running].filter(([key]) => key !== worker))
  return {
    name: "job queue",
    variables: { pending: Names, running: Schema.ReadonlyMap(Schema.String, Schema.String), done: Names },
    initial: { pending: new Set(job), running: new Map(), done: new Set() },
    actions: {
      take: [{ job, worker }, (s, { job, worker }) =>
        s.pending.has(job) && !s.running.has(worker) &&
        {
          pending: new Set([...s.pending].filter((other) => other !== job)),
          running: new Map(s.running).set(worker, job),
        }],
      fail: [
        { worker },
        (s, { worker }) =>
          s.running.has(worker) &&
          { pending: new Set(s.pending).add(s.running.get(worker)), running: without(s.running, worker) },
      ],
      finish: [
        { worker },
        (s, { worker }) =>
          s.running.has(worker) &&
          { done: new Set(s.done).add(s.running.get(worker)), running: without(s.running, worker) },
      ],
    },
    invariant: (s) => s.pending.size + s.running.size + s.done.size === size,
  }
}

/** A table of orders and an outbox, as arrays of records in one variable. No insertion order varies. */
export const orderTable = (size: number): Design => {
  const id = names("order", size)
  const Order = Schema.Struct({
    id: Schema.String,
    status: Schema.Literals(["new", "paying", "paid", "cancelled"]),
    attempts: Schema.Int,
  })
  const Event = Schema.Struct({ order: Schema.String, attempt: Schema.Int })
  const find = (db: any, id: string) => db.orders.find((order: any) => order.id === id)
  const updated = (db: any, id: string, change: object) =>
    db.orders.map((order: any) => order.id === id ? { ...order, ...change } : order)
  return {
    name: "order table",
    variables: { db: Schema.Struct({ orders: Schema.Array(Order), outbox: Schema.Array(Event) }), charges: Schema.Int },
    initial: { db: { orders: id.map((id) => ({ id, status: "new", attempts: 0 })), outbox: [] }, charges: 0 },
    actions: {
      pay: [{ id }, ({ db }, { id }) => {
        const { attempts, status } = find(db, id)
        if (status !== "new" || attempts >= 2 || db.outbox.length >= 2) return false
        return {
          db: {
            orders: updated(db, id, { status: "paying", attempts: attempts + 1 }),
            outbox: [...db.outbox, { order: id, attempt: attempts }],
          },
        }
      }],
      cancel: [{ id }, ({ db }, { id }) => {
        const { attempts, status } = find(db, id)
        return status === "new" && attempts === 2 && { db: { ...db, orders: updated(db, id, { status: "cancelled" }) } }
      }],
      relay: [{ accepted: [true, false] }, ({ charges, db }, { accepted }) => {
        const [event, ...outbox] = db.outbox
        return event !== undefined &&
          {
            db: { orders: updated(db, event.order, { status: accepted ? "paid" : "new" }), outbox },
            charges: charges + Number(accepted),
          }
      }],
    },
    invariant: (s) => s.charges === s.db.orders.filter((order: any) => order.status === "paid").length,
  }
}

/** A database and a cache, as Maps of records, with a Set of pending invalidations. */
export const cachedRows = (size: number): Design => {
  const key = names("key", size)
  const Rows = Schema.ReadonlyMap(Schema.String, Schema.Struct({ version: Schema.Int, deleted: Schema.Boolean }))
  const without = (copy: Set<string> | Map<string, unknown>, key: string) => (copy.delete(key), copy)
  return {
    name: "cached rows",
    variables: { rows: Rows, cache: Rows, stale: Schema.ReadonlySet(Schema.String) },
    initial: { rows: new Map(), cache: new Map(), stale: new Set() },
    actions: {
      insert: [
        { key },
        (s, { key }) => !s.rows.has(key) && { rows: new Map(s.rows).set(key, { version: 1, deleted: false }) },
      ],
      remove: [
        { key },
        (s, { key }) =>
          s.rows.get(key)?.deleted === false &&
          { rows: new Map(s.rows).set(key, { version: 2, deleted: true }), stale: new Set(s.stale).add(key) },
      ],
      read: [
        { key },
        (s, { key }) => s.rows.has(key) && !s.cache.has(key) && { cache: new Map(s.cache).set(key, s.rows.get(key)) },
      ],
      invalidate: [
        { key },
        (s, { key }) =>
          s.stale.has(key) && { cache: without(new Map(s.cache), key), stale: without(new Set(s.stale), key) },
      ],
    },
    invariant: (s) => [...s.cache].every(([key, row]) => s.stale.has(key) || s.rows.get(key).version === row.version),
  }
}

class Address extends Schema.Class<Address>("Address")({ city: Schema.String, street: Schema.String }) {}
class Parcel extends Schema.Class<Parcel>("Parcel")({
  to: Address,
  stage: Schema.Literals(["depot", "van", "delivered", "returned"]),
  attempts: Schema.Int,
  courier: Schema.Option(Schema.String),
}) {}

/** Couriers deliver parcels, which are classes with an `Option`, in a `HashMap`. */
export const parcelMap = (size: number): Design => {
  type State = { readonly parcels: HashMap.HashMap<string, Parcel> }
  const [id, courier] = [names("parcel", size), names("courier", 2)]
  const waiting = (street: string) =>
    new Parcel({ to: new Address({ city: "Lund", street }), stage: "depot", attempts: 0, courier: Option.none() })
  const loadOf = (s: State, courier: string) =>
    [...HashMap.values(s.parcels)].filter((parcel) => Option.contains(parcel.courier, courier)).length
  const moved = (s: State, id: string, from: Parcel["stage"], change: (parcel: Parcel) => Partial<Parcel>) => {
    const parcel = HashMap.getUnsafe(s.parcels, id)
    return parcel.stage === from &&
      { parcels: HashMap.set(s.parcels, id, new Parcel({ ...parcel, courier: Option.none(), ...change(parcel) })) }
  }
  return {
    name: "parcels",
    variables: { parcels: Schema.HashMap(Schema.String, Parcel) },
    initial: { parcels: HashMap.fromIterable(id.map((id) => [id, waiting(`street of ${id}`)])) },
    actions: {
      load: [
        { id, courier },
        (s, { courier, id }) =>
          loadOf(s, courier) < 2 && moved(s, id, "depot", () => ({ stage: "van", courier: Option.some(courier) })),
      ],
      deliver: [{ id }, (s, { id }) => moved(s, id, "van", () => ({ stage: "delivered" }))],
      miss: [
        { id },
        (s, { id }) =>
          moved(
            s,
            id,
            "van",
            ({ attempts }) => ({ stage: attempts < 1 ? "depot" : "returned", attempts: attempts + 1 }),
          ),
      ],
    },
    invariant: (s: State) =>
      HashMap.every(s.parcels, ({ courier, stage }) => Option.isSome(courier) === (stage === "van")),
  }
}
