/**
 * Designs that keep a table of rows in one variable. They were written by a language model. The splitting of tables
 * was tuned on these, and on those in `application-designs.ts`.
 *
 * @module
 */
import { Schema } from "effect"
import { names } from "../../src/index.ts"
import type { Design } from "./plain-search.ts"

/** Seats are held, paid for or released: a record of rows, and a Map of baskets. */
export const seats = (size: number): Design => {
  const [seat, customer] = [names("seat", size), names("customer", 2)]
  const Seat = Schema.Struct({
    state: Schema.Literals(["free", "held", "sold"]),
    by: Schema.optional(Schema.String),
    renewals: Schema.Int,
  })
  const withSeat = (s: any, id: string, row: object) => ({ seats: { ...s.seats, [id]: row } })
  return {
    name: "seats",
    variables: { seats: Schema.Record(Schema.String, Seat), paying: Schema.ReadonlyMap(Schema.String, Schema.String) },
    initial: { seats: Object.fromEntries(seat.map((id) => [id, { state: "free", renewals: 0 }])), paying: new Map() },
    actions: {
      hold: [
        { seat, customer },
        (s, { customer, seat }) =>
          s.seats[seat].state === "free" && withSeat(s, seat, { state: "held", by: customer, renewals: 0 }),
      ],
      renew: [{ seat }, (s, { seat }) => {
        const row = s.seats[seat]
        return row.state === "held" && row.renewals < 1 && withSeat(s, seat, { ...row, renewals: row.renewals + 1 })
      }],
      lapse: [{ seat }, (s, { seat }) => {
        const { by, state } = s.seats[seat]
        return state === "held" && s.paying.get(by) !== seat && withSeat(s, seat, { state: "free", renewals: 0 })
      }],
      checkout: [{ seat }, (s, { seat }) => {
        const { by, state } = s.seats[seat]
        return state === "held" && !s.paying.has(by) && { paying: new Map(s.paying).set(by, seat) }
      }],
      settle: [{ customer, ok: [true, false] }, (s, { customer, ok }) => {
        const seat = s.paying.get(customer)
        if (seat === undefined) return false
        const paying = new Map(s.paying)
        paying.delete(customer)
        return { paying, ...ok && withSeat(s, seat, { state: "sold", by: customer, renewals: 0 }) }
      }],
    },
    invariant: (s) =>
      [...s.paying].every(([customer, seat]) => s.seats[seat].state === "held" && s.seats[seat].by === customer),
  }
}

/** Bookings reserve a flight and a hotel, and cancel the flight if the hotel fails: an array of nested rows. */
export const saga = (size: number): Design => {
  const id = names("trip", size)
  const Step = Schema.Struct({ status: Schema.Literals(["idle", "done", "failed", "undone"]), tries: Schema.Int })
  const idle = () => ({ status: "idle", tries: 0 })
  const change = (s: any, id: string, update: (trip: any) => object | false) => {
    const trip = s.trips.find((one: any) => one.id === id)
    const fields = update(trip)
    return fields && { trips: s.trips.map((one: any) => one.id === id ? { ...one, ...fields } : one) }
  }
  const attempt = ({ tries }: any, ok: boolean) =>
    ok ? { status: "done", tries: 0 } : { status: tries < 1 ? "idle" : "failed", tries: tries + 1 }
  return {
    name: "saga",
    variables: { trips: Schema.Array(Schema.Struct({ id: Schema.String, flight: Step, hotel: Step })) },
    initial: { trips: id.map((id) => ({ id, flight: idle(), hotel: idle() })) },
    actions: {
      bookFlight: [
        { id, ok: [true, false] },
        (s, { id, ok }) =>
          change(
            s,
            id,
            ({ flight }) => flight.status === "idle" && { flight: { ...flight, status: ok ? "done" : "failed" } },
          ),
      ],
      bookHotel: [
        { id, ok: [true, false] },
        (s, { id, ok }) =>
          change(
            s,
            id,
            ({ flight, hotel }) => flight.status === "done" && hotel.status === "idle" && { hotel: attempt(hotel, ok) },
          ),
      ],
      compensate: [
        { id },
        (s, { id }) =>
          change(
            s,
            id,
            ({ flight, hotel }) =>
              flight.status === "done" && hotel.status === "failed" && { flight: { ...flight, status: "undone" } },
          ),
      ],
    },
    invariant: (s) => s.trips.every(({ flight, hotel }: any) => hotel.status !== "done" || flight.status === "done"),
  }
}

/** A small design whose steps append to a ledger, and add it up. */
export const payments = (size: number): Design => {
  const id = names("payment", size)
  const Payment = Schema.Struct({ id: Schema.String, status: Schema.Literals(["new", "captured", "refunded"]) })
  const Entry = Schema.Struct({ payment: Schema.String, amount: Schema.Int })
  const balance = (s: any) => s.ledger.reduce((sum: number, { amount }: any) => sum + amount, 0)
  const post = (s: any, id: string, from: string, status: string, amount: number) =>
    s.payments.find((one: any) => one.id === id).status === from && balance(s) + amount <= 2 &&
    {
      payments: s.payments.map((one: any) => one.id === id ? { ...one, status } : one),
      ledger: [...s.ledger, { payment: id, amount }],
    }
  return {
    name: "payments",
    variables: { payments: Schema.Array(Payment), ledger: Schema.Array(Entry) },
    initial: { payments: id.map((id) => ({ id, status: "new" })), ledger: [] },
    actions: {
      capture: [{ id }, (s, { id }) => post(s, id, "new", "captured", 1)],
      refund: [{ id }, (s, { id }) => post(s, id, "captured", "refunded", -1)],
    },
    invariant: (s) => balance(s) === s.payments.filter(({ status }: any) => status === "captured").length,
  }
}

/** A small design whose steps read every row: a request goes to a healthy server with the least load. */
export const leastLoaded = (size: number): Design => {
  const id = names("server", size)
  const Server = Schema.Struct({ id: Schema.String, isHealthy: Schema.Boolean, load: Schema.Int })
  const change = (s: any, id: string, update: (server: any, least: number) => object | false) => {
    const least = Math.min(...s.servers.filter(({ isHealthy }: any) => isHealthy).map(({ load }: any) => load))
    const fields = update(s.servers.find((one: any) => one.id === id), least)
    return fields && { servers: s.servers.map((one: any) => one.id === id ? { ...one, ...fields } : one) }
  }
  return {
    name: "least loaded",
    variables: { servers: Schema.Array(Server) },
    initial: { servers: id.map((id) => ({ id, isHealthy: true, load: 0 })) },
    actions: {
      route: [
        { id },
        (s, { id }) =>
          change(s, id, ({ isHealthy, load }, least) => isHealthy && load === least && load < 2 && { load: load + 1 }),
      ],
      finish: [{ id }, (s, { id }) => change(s, id, ({ load }) => load > 0 && { load: load - 1 })],
      probe: [{ id }, (s, { id }) => change(s, id, ({ isHealthy }) => ({ isHealthy: !isHealthy }))],
    },
    invariant: (s) => s.servers.every(({ load }: any) => load <= 2),
  }
}
