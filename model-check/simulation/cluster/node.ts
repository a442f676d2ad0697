/**
 * Nodes as a scenario sees them: servers that call each other, crash, and restart from a disk.
 *
 * @module
 */
import type { Effect } from "effect"

type Reply<A> = A extends Effect.Effect<infer Success, unknown, unknown> ? Success : A

/**
 * The methods of a node as its callers see them. Arguments and results are copied, and an Effect that a method returns
 * is run. A call rejects with an error whose `code` is `"ECONNRESET"` if a message is lost, or the node is down or
 * crashes; it may have taken effect all the same, or do so later.
 *
 * @category Nodes
 */
export type Peer<Methods> = 0 extends 1 & Methods ? any : {
  readonly [Key in keyof Methods as Methods[Key] extends (...args: never) => unknown ? Key : never]:
    Methods[Key] extends (...args: infer Args) => infer Result ? (...args: Args) => Promise<Reply<Awaited<Result>>> :
      never
}

/**
 * The storage of a node, which survives its crashes. It copies values, and a write is durable immediately.
 *
 * @category Nodes
 */
export interface Disk {
  /** Returns a copy of the stored value. */
  readonly get: <Value = any>(key: string) => Value | undefined
  /** Stores a copy of the value, durably and atomically. */
  readonly set: (key: string, value: unknown) => void
  /** Removes a key. */
  readonly delete: (key: string) => void
}

/**
 * The context in which a member of a cluster starts.
 *
 * @category Nodes
 */
export interface NodeContext<Methods, Storage extends Disk = Disk> {
  /** Counts from 0. */
  readonly id: number
  /** All members by id. A node reaches even itself through the network. */
  readonly peers: Array<Peer<Methods>>
  readonly disk: Storage
}

/**
 * A node, across its restarts.
 *
 * @category Nodes
 */
export interface SimulatedNode<Methods> {
  readonly name: string
  /** Calls the node over the network, from any process or node. */
  readonly remote: Peer<Methods>
  /** Calls the node as a client on the same machine would: there is no message to lose or delay. */
  readonly local: Peer<Methods>
  /** The running object, for invariants and the final check. Absent while the node is down. */
  readonly instance: Methods | undefined
  /** Ends the node's timers and calls. It stays down until `restart` is called. */
  readonly crash: () => void
  /** Starts the node again, if it is down. */
  readonly restart: () => void
}
