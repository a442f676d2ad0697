/**
 * # Shared locks
 *
 * The properties of semaphores and reader–writer locks. A client counts as a holder while it believes that it is one,
 * even if it is paused. Follows Dijkstra, *Cooperating sequential processes* (1965), and Courtois, Heymans and Parnas,
 * *Concurrent control with "readers" and "writers"* (1971).
 *
 * @module
 */
import type { Schema } from "effect"
import { encode, type Language, type Properties, type Reachable, type Step } from "../../src/index.ts"
import type { readerWriterLock, semaphore } from "../../src/lock/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import { lockClientsOf } from "./mutual-exclusion.ts"

type Semaphore = ReturnType<typeof semaphore>
type ReaderWriterLock = ReturnType<typeof readerWriterLock>

type Observed = Parameters<NonNullable<Parameters<Semaphore["model"]>[1]>>[0]

interface Request {
  readonly client: string
  readonly request: number
}

/** The server's wait queue and current leases. */
type QueueVariables = {
  readonly state: Schema.Schema<
    { readonly server: { readonly held: ReadonlyArray<Request>; readonly queue: ReadonlyArray<Request> } }
  >
}

const believes = (s: Pick<Observed, "phase" | "status">, client: string): boolean => {
  const { phase, status } = s as { readonly [of: string]: { readonly [client: string]: string } }
  return phase[client] === "holding" && (status[client] === "up" || status[client] === "paused")
}

/**
 * The properties of a semaphore. `Holders` is the set of clients that believe that they have a permit.
 *
 * | property | formula |
 * |---|---|
 * | `atMost` | `Cardinality(Holders) ≤ permits` |
 * | `mayShare` | `Cardinality(Holders) = permits` in some run |
 *
 * @param permits - the number of permits, as passed to the system.
 * @category Shared locks
 */
export const permitsHeld = (system: Semaphore, permits: number): Properties => {
  validateLimits({ permits })
  const Client = lockClientsOf(system)
  const holders = (s: Observed) => Client.filter((client) => believes(s, client)).length
  return {
    atMost: system.always((s) => holders(s) <= permits),
    mayShare: system.reachable((s) => holders(s) === permits),
  }
}

/**
 * The properties of a reader–writer lock. `Readers` and `Writers` are the sets of clients that believe that they hold
 * it.
 *
 * | property | formula |
 * |---|---|
 * | `oneWriter` | `Cardinality(Writers) ≤ 1` |
 * | `noReaderWithWriter` | `Writers = ∅ ∨ Readers = ∅` |
 * | `mayRead` | `Readers ≠ ∅` in some run |
 * | `mayWrite` | `Writers ≠ ∅` in some run |
 *
 * @category Shared locks
 */
export const readersAndWriters = (system: ReaderWriterLock): Properties => {
  const { always, reachable } = system
  const Client = lockClientsOf(system)
  const readers = (s: Parameters<typeof believes>[0]) =>
    Client.filter((client) => client.startsWith("r") && believes(s, client)).length
  const writers = (s: Parameters<typeof believes>[0]) =>
    Client.filter((client) => client.startsWith("w") && believes(s, client)).length
  return {
    oneWriter: always((s) => writers(s) <= 1),
    noReaderWithWriter: always((s) => writers(s) === 0 || readers(s) === 0),
    mayRead: reachable((s) => readers(s) > 0),
    mayWrite: reachable((s) => writers(s) > 0),
  }
}

/**
 * A witness of concurrent reads: in some run, two readers believe that they hold the lock.
 *
 * @category Shared locks
 */
export const mayReadTogether = (system: ReaderWriterLock): Reachable => {
  const Reader = lockClientsOf(system).filter((client) => client.startsWith("r"))
  return system.reachable((s) => Reader.filter((reader) => believes(s, reader)).length > 1)
}

/**
 * FIFO order: a queued client is served before those behind it and those not yet queued, so it waits only for its
 * predecessors.
 *
 * In each step, the requests that stay queued are a suffix of the old queue and a prefix of the new one. While any
 * request stays queued, no request from outside the queue is served. A client that restarts and sends a new request
 * withdraws its old one, wherever that is in the queue.
 *
 * @category Shared locks
 */
export const notOvertaken = ({ step }: Pick<Language<QueueVariables>, "step">): Step =>
  step((before, after) => {
    const namesOf = (requests: ReadonlyArray<Request>) => requests.map(({ client, request }) => `${client}.${request}`)
    const current = [...after.state.server.queue, ...after.state.server.held]
    const isReplaced = (old: Request) =>
      current.some(({ client, request }) => client === old.client && request > old.request)
    const oldQueue = namesOf(before.state.server.queue.filter((request) => !isReplaced(request)))
    const newQueue = namesOf(after.state.server.queue)
    const [held, holds] = [namesOf(before.state.server.held), namesOf(after.state.server.held)]
    const stays = oldQueue.filter((one) => newQueue.includes(one))
    const isSuffix = encode(oldQueue.slice(oldQueue.length - stays.length)) === encode(stays)
    const isPrefix = encode(newQueue.slice(0, stays.length)) === encode(stays)
    const isOvertaken = stays.length > 0 && holds.some((one) => !held.includes(one) && !oldQueue.includes(one))
    return isSuffix && isPrefix && !isOvertaken
  })
