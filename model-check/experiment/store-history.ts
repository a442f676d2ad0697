/**
 * Calls a real store, and records the history. Each write has a value of its own, so each read identifies its write.
 *
 * @module
 */
import type { KeyValueOperation, KeyValueResult } from "../../src/history/objects/key-value-store.ts"
import { completedAt, type RecordedOperation } from "../oracle/histories/recorded-operation.ts"
import type { ClusterNode } from "./cluster-options.ts"
import { now } from "./history-file.ts"

/**
 * How a client calls a store. A node may reject a call, for example because it is no leader, and then the function must
 * throw. A call may also hang.
 *
 * @category Clusters
 */
export interface StoreClient<Port extends string = string> {
  /** Reads a key at this node. Returns `null` or `undefined` for a key that was never written. */
  readonly read: (node: ClusterNode<Port>, key: string) => Promise<string | null | undefined>
  /**
   * Writes a key at this node, and resolves only if the store has acknowledged that. It must not retry, since a write
   * that timed out may still take effect. Keys and values consist of ASCII letters and digits.
   */
  readonly write: (node: ClusterNode<Port>, key: string, value: string) => Promise<unknown>
}

/** An operation of a store's history. */
export type StoreOperation = RecordedOperation<KeyValueOperation, KeyValueResult>

type Call = Omit<StoreOperation, "process" | "outcome"> & {
  readonly node: ClusterNode
  outcome: StoreOperation["outcome"]
}

/** The calls to a store. One that has failed or is pending has an unknown outcome. */
export class StoreHistory {
  /** The first result of `read` that no client wrote. It is more likely an error response than corrupted data. */
  alienRead: { readonly node: ClusterNode; readonly key: string; readonly value: unknown } | undefined
  /** The keys to which a write was invoked. */
  readonly keys = new Set<string>()
  readonly #client: StoreClient
  readonly #calls: Array<Call> = []
  readonly #written = new Set<unknown>()
  readonly #read = new Set<unknown>()
  /** The time 0 of the history, from {@link now}. */
  readonly start = now()

  constructor(client: StoreClient) {
    this.#client = client
  }

  /** Whether some `read` has returned a written value. */
  get hasReadValue(): boolean {
    return this.#read.values().some((value) => value !== null)
  }

  /** The number of calls, and of those that have completed. */
  get counts(): { readonly invoked: number; readonly completed: number } {
    const completed = this.#calls.filter(({ outcome }) => outcome._tag === "Ok")
    return { invoked: this.#calls.length, completed: completed.length }
  }

  /**
   * The operations that matter to linearizability. Each is assigned to the first process at its node that is idle.
   *
   * A call with an unknown outcome matters only if it is a write whose value was read. The others may never have taken
   * effect, and each would double the search.
   */
  get operations(): ReadonlyArray<StoreOperation> {
    const matters = ({ operation, outcome }: Call) =>
      outcome._tag === "Ok" || (operation._tag === "Put" && this.#read.has(operation.value))
    const busyUntil = new Map<string, number>()
    return this.#calls.filter(matters).map(({ node, ...call }) => {
      let process = `via ${node.name}`
      for (let count = 2; (busyUntil.get(process) ?? -1) >= call.invoked; count++) {
        process = `via ${node.name} #${count}`
      }
      const recorded = { ...call, process }
      busyUntil.set(process, completedAt(recorded))
      return recorded
    })
  }

  /** Writes a new value. */
  async write(node: ClusterNode, key: string): Promise<void> {
    const value = `v${this.#written.size + 1}`
    this.#written.add(value)
    this.keys.add(key)
    const complete = this.#invoke(node, { _tag: "Put", key, value })
    await this.#client.write(node, key, value)
    complete({ _tag: "PutOk" })
  }

  /** Reads a key. */
  async read(node: ClusterNode, key: string): Promise<void> {
    const complete = this.#invoke(node, { _tag: "Get", key })
    const value = await this.#client.read(node, key) ?? null
    const isAlien = value !== null && !(this.#written.has(value) && this.keys.has(key))
    if (isAlien) return void (this.alienRead ??= { node, key, value })
    this.#read.add(value)
    complete({ _tag: "GetOk", value })
  }

  /** Records an invocation. The returned function records its result. */
  #invoke(node: ClusterNode, operation: KeyValueOperation): (result: KeyValueResult) => void {
    const call: Call = { node, operation, invoked: now() - this.start, outcome: { _tag: "Unknown" } }
    this.#calls.push(call)
    return (result) => call.outcome = { _tag: "Ok", result, at: now() - this.start }
  }
}

/** Adds the writes of the values that some reads have returned, which the reader of a timeline will look for. */
export const withTheirWrites = (
  some: ReadonlyArray<StoreOperation>,
  all: ReadonlyArray<StoreOperation>,
): ReadonlyArray<StoreOperation> => {
  const values = new Set(some.map(({ outcome }) => outcome._tag === "Ok" && Object(outcome.result).value))
  return all.filter((one) => some.includes(one) || (one.operation._tag === "Put" && values.has(one.operation.value)))
}
