/**
 * Variants of the shop's stores, shared by the suite, the fault matrix and the conformance test.
 *
 * @module
 */
import { majority, multiPaxos } from "../../../../src/consensus/index.ts"
import { names } from "../../../../src/index.ts"
import type { ReplicatedStore, Reservation, Reservations } from "../../../../src/service/index.ts"

/** A store on Multi-Paxos, whose clients repeat their last request after a crash. */
export const paxosStore = (servers: number): ReplicatedStore => ({ clients, network, object }) =>
  multiPaxos({
    object,
    operations: [],
    quorums: majority(names("s", servers)),
    rounds: names("s", servers).map(() => "unbounded"),
    requests: clients.map(({ requests }) => requests),
    network,
  }).definition

/** A store that throws on a reservation if nothing is left, even if the same transaction has reserved the last unit. */
export const throwingWhenEmpty = (store: ReplicatedStore): ReplicatedStore => ({ object, ...service }) => {
  const apply = (state: Reservations, operation: Reservation) => {
    if (operation._tag === "Prepare" && state.items[operation.item].left === 0) throw new Error("nothing is left")
    return object.apply(state, operation)
  }
  return store({ ...service, object: { ...object, apply } })
}

/** A seeded bug: a store that aborts a reservation without returning its unit to the stock. */
export const keepingAbortedUnits = (store: ReplicatedStore): ReplicatedStore => ({ object, ...service }) => {
  const apply: typeof object.apply = (state, operation) => {
    const [after, result] = object.apply(state, operation)
    return [operation._tag === "Abort" ? { ...after, items: state.items } : after, result]
  }
  return store({ ...service, object: { ...object, apply } })
}
