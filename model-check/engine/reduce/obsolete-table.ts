/**
 * Records which messages are obsolete in each local state of one receiver, and checks that they really are.
 *
 * The explored states are not enough for this check. The search skips a state that differs from a visited one only in
 * obsolete messages, so it never sees what becomes of those messages. The check therefore follows each dropped message
 * through the receiver's *local state graph*. This graph has an edge for every step of the search that changes the
 * local state.
 *
 * Invariant: if a message is marked obsolete in a local state, then the receiver ignores it there, and it is also
 * marked obsolete at the target of every known edge from that local state.
 *
 * @module
 */
import { type ModelCall, NotBoolean, NotObsolete } from "../../../src/model/errors.ts"
import type { Receiver } from "../../../src/model/reduction/obsolescence.ts"
import { abandonIfPromise } from "../../../src/model/user-code.ts"
import type { CallCache } from "../memo/call-cache.ts"
import { HypotheticalCall } from "../memo/hypothetical-call.ts"

/** It is not known yet whether the message is obsolete in this local state. */
export const UNKNOWN = 0
/** The message is not obsolete in this local state. */
const LIVE = 1
/** The message is obsolete in this local state. */
export const OBSOLETE = 2

/** The estimated overhead per local state, in bytes. Each message adds one byte to that. */
const ROW = 250
/** The estimated size of an edge, in bytes. */
const EDGE = 40

const NO_CELLS = new Uint8Array(0)

/** Receives the table's findings. */
export interface TableListener {
  /** Reports that the message in this field is obsolete in some state. It may be called repeatedly for one field. */
  dropped(field: number): void
  /** Reports that the messages which the receiver declares obsolete cannot be checked, and why. */
  obstruct(reason: string): void
}

/** A change of the receiver's local state to `after`. `state` and `instance` identify the first step that made it. */
interface Edge {
  readonly after: number
  readonly state: number
  readonly instance: number
}

/** Records which messages are obsolete for one receiver. It has a row per local state, and a column per message. */
export class ObsoleteTable {
  readonly receiver: Receiver
  /** The field that holds the receiver's local state. */
  readonly field: number

  readonly #calls: CallCache
  readonly #listener: TableListener
  /** The field of the message in each column. */
  readonly #messages: Array<number> = []
  /** For each local state, the status of each message: `UNKNOWN`, `LIVE` or `OBSOLETE`. */
  readonly #rows: Array<Uint8Array> = []
  /** The outgoing edges of each local state. */
  readonly #edges: Array<Array<Edge>> = []

  constructor(calls: CallCache, receiver: Receiver, field: number, listener: TableListener) {
    this.#calls = calls
    this.receiver = receiver
    this.field = field
    this.#listener = listener
  }

  /** Adds the message in this field to the table, and returns the message's column index. */
  add(field: number): number {
    return this.#messages.push(field) - 1
  }

  /** The cached status of a message in a local state. */
  cell(local: number, column: number): number {
    const row = local < this.#rows.length ? this.#rows[local] : NO_CELLS
    return column < row.length ? row[column] : UNKNOWN
  }

  /**
   * Decides whether a message is obsolete in a local state, and caches the answer. The message must be in flight in the
   * current state.
   *
   * @throws a ModelError.
   */
  learn(local: number, column: number): number {
    if (!this.#isDeclared(local, column)) return this.#set(local, column, LIVE)
    this.#listener.dropped(this.#messages[column])
    this.#accept(local, column)
    this.#spread(local, column)
    return OBSOLETE
  }

  /**
   * Records that a step changes the receiver's local state from `before` to `after`. The step is that of the action
   * instance `instance`, taken in the global state `state`.
   *
   * @throws a ModelError.
   */
  step(before: number, after: number, state: number, instance: number): void {
    this.#reserve(before)
    const edges = this.#edges[before]
    for (const edge of edges) if (edge.after === after) return
    this.#calls.layout.memory.take(EDGE)
    const edge = { after, state, instance }
    edges.push(edge)
    const row = this.#rows[before]
    for (let column = row.indexOf(OBSOLETE); column >= 0; column = row.indexOf(OBSOLETE, column + 1)) {
      if (this.#carry(before, edge, column)) this.#spread(after, column)
    }
  }

  /** Checks that a message stays obsolete in every local state reachable from `start`, and marks it so in each. */
  #spread(start: number, column: number): void {
    const stack = [start]
    for (let local = stack.pop(); local !== undefined; local = stack.pop()) {
      for (const edge of this.#edges[local]) if (this.#carry(local, edge, column)) stack.push(edge.after)
    }
  }

  /**
   * Checks that a message stays obsolete when the receiver moves to the local state `after`. Returns false if that was
   * already known.
   */
  #carry(before: number, { after, instance, state }: Edge, column: number): boolean {
    const cell = this.cell(after, column)
    if (cell === OBSOLETE) return false
    this.#calls.about(state, instance)
    if (cell === LIVE || !this.#isDeclared(after, column)) throw this.#notObsolete(before, column, "revived")
    this.#accept(after, column)
    return true
  }

  /** Marks a message as obsolete in a local state, after checking that the receiver ignores it there. */
  #accept(local: number, column: number): void {
    const { name, reception } = this.receiver
    const result = this.#call(local, column, reception)
    if (result === "handled" || result === "deferred") throw this.#notObsolete(local, column, result)
    if (result === "unknown") this.#listener.obstruct(`${name} reads the clock when it receives an obsolete message`)
    this.#set(local, column, OBSOLETE)
  }

  #isDeclared(local: number, column: number): boolean {
    const value = this.#call(local, column, this.receiver.isObsolete)
    if (typeof value === "boolean") return value
    abandonIfPromise(value)
    throw new NotBoolean({ asked: this.#modelCall(column), value, trace: this.#calls.trace() })
  }

  #call<A>(local: number, column: number, of: (state: unknown, message: unknown) => A): A {
    const fields = [this.field, this.#messages[column]]
    const call = new HypotheticalCall(this.#calls, this.#modelCall(column), fields, [local, 1])
    const invoke = ([state, envelope]: ReadonlyArray<unknown>): A => of(state, envelope)
    const result = call.run(invoke)
    call.auditOrder(() => result, invoke)
    return result
  }

  #modelCall(column: number): ModelCall {
    const envelope = this.#calls.layout.elementOf(this.#messages[column])
    return { kind: "declaration", name: `${this.receiver.name}.obsolete`, parameters: { envelope } }
  }

  #notObsolete(local: number, column: number, reason: NotObsolete["reason"]): NotObsolete {
    const { layout } = this.#calls
    return new NotObsolete({
      process: this.receiver.name,
      state: layout.value(this.field, local),
      envelope: layout.elementOf(this.#messages[column]),
      reason,
      trace: this.#calls.trace(),
    })
  }

  #set(local: number, column: number, cell: number): number {
    this.#reserve(local)
    const row = this.#rows[local]
    if (column >= row.length) {
      // New messages keep appearing, so allocate some spare columns.
      const length = Math.ceil(1.25 * this.#messages.length)
      this.#calls.layout.memory.take(length - row.length)
      this.#rows[local] = new Uint8Array(length)
      this.#rows[local].set(row)
    }
    return this.#rows[local][column] = cell
  }

  #reserve(local: number): void {
    while (this.#rows.length <= local) {
      this.#calls.layout.memory.take(ROW)
      this.#rows.push(NO_CELLS)
      this.#edges.push([])
    }
  }
}
