/**
 * The clients of a replicated store, whose results must be linearizable.
 *
 * @module
 */
import { invalid } from "../../simulation/base/simulation-error.ts"
import type { SimulatedNode, World } from "../../simulation/index.ts"
import { type Async, attempt, described, type Outcome } from "../kit/outcome.ts"
import { sleep, within } from "../nodes/nodes.ts"
import type { PowerCut } from "../nodes/power-cut.ts"
import { RegisterHistory } from "./register-history.ts"

/** The methods of a node that clients call. */
export interface Replica {
  read(key: string): Async<string | null | undefined>
  write(key: string, value: string): unknown
}

/** The workloads contend for `x` and `y`. Each other key is written once. */
export type Key = "x" | "y" | `k${number}`

/** A read or a write. */
export type Method = keyof Replica

/** Two round trips, in milliseconds. */
export const MIN_ELECTION = 20

/** The longest wait for a failover that is not required, in milliseconds. */
export const MAX_FAILOVER = 5_000

/** Some nodes of the store. */
export type Nodes = ReadonlyArray<SimulatedNode<Replica>>

/** A store in one execution. */
export interface RunningStore {
  readonly world: World
  readonly nodes: Nodes
  readonly clients: Clients
  readonly power: PowerCut
}

/** Calls the nodes, and checks their results. */
export class Clients {
  /** The node that completed the last write, or before that the first node. */
  leader: SimulatedNode<Replica>
  /** The estimated length of an election, in milliseconds. It is 0 until the first write has completed. */
  election = 0
  /** The keys that were written once, and successfully. */
  readonly ownKeys: Array<Key> = []
  lastFailure: Outcome<unknown> | undefined
  /** Whether two successful calls have overlapped. */
  hadContention = false
  /** Is called when a write succeeds that has been pending for longer than an election. */
  onSlowWrite: ((node: SimulatedNode<Replica>, key: Key) => void) | undefined
  readonly #world: World
  readonly #histories = new Map<Key, RegisterHistory>([["x", new RegisterHistory()], ["y", new RegisterHistory()]])
  #calls = 0
  #successes = 0

  constructor(world: World, nodes: Nodes) {
    this.leader = nodes[0]
    this.#world = world
  }

  /** Returns whether the call succeeds. */
  async call(node: SimulatedNode<Replica>, method: Method, key: Key): Promise<boolean> {
    const { local, name } = node
    const history = this.#histories.get(key) ?? new RegisterHistory()
    this.#histories.set(key, history)
    const serial = ++this.#calls
    const successes = this.#successes
    const start = this.#world.now
    const written = method === "write" ? `v${serial}` : null
    const succeed = history.invoke(`${name}#${serial}`, written)
    const outcome = await attempt(() => written === null ? local.read(key) : local.write(key, written))
    if (!outcome.ok) {
      this.lastFailure = outcome
      return false
    }
    const value = written ?? outcome.value ?? null
    if (typeof value !== "string" && value !== null) {
      throw invalid(
        `read of checkReplicatedStore ${described(outcome)}; return the string that was written, or nothing`,
      )
    }
    if (this.#successes++ > successes) this.hadContention = true
    const isSurprising = value !== history.latest
    succeed(value)
    if (written !== null) this.leader = node
    // The final check would find the same violation, but with a longer schedule.
    else if (isSurprising) this.#check(key)
    if (written !== null && this.#world.now - start > this.election) this.onSlowWrite?.(node, key)
    return true
  }

  /** Tries the nodes in turn, with exponentially growing timeouts. Returns whether a call succeeds in time. */
  async retry(nodes: Nodes, method: Method, key: Key, timeout: number): Promise<boolean> {
    const deadline = this.#world.now + timeout
    this.lastFailure = undefined
    for (let round = 1; this.#world.now < deadline; round++) {
      for (const node of nodes) {
        if (await within(250 * 2 ** Math.min(round, 6), this.call(node, method, key))) return true
      }
      await sleep(Math.min(40 * round, 1_000))
    }
    return false
  }

  /** Calls nodes that need not respond, but must not respond wrongly. */
  async probe(nodes: Nodes): Promise<void> {
    if (!await this.retry(nodes, "read", "x", MAX_FAILOVER)) return
    await this.retry(nodes, "write", "x", MIN_ELECTION)
    for (const node of nodes) await within(MIN_ELECTION, this.call(node, "read", "x"))
  }

  checkAll(): void {
    for (const key of this.#histories.keys()) this.#check(key)
  }

  #check(key: Key): void {
    const problem = this.#histories.get(key)!.problem()
    if (problem !== undefined) this.#world.fail("linearizability", `key ${key}: ${problem}`)
  }
}
