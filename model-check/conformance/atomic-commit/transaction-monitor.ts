/**
 * Follows one transaction of the commit kit, and checks its properties.
 *
 * @module
 */
import { invalid } from "../../simulation/base/simulation-error.ts"
import type { World } from "../../simulation/index.ts"
import { described, type Outcome } from "../kit/outcome.ts"
import { checkOneOf } from "../kit/validation.ts"

/**
 * The state of a participant. One that is `prepared` has voted yes, and waits for the decision.
 *
 * @category Nodes
 */
export type CommitState = "working" | "prepared" | "committed" | "aborted"

type Decision = "committed" | "aborted"

const STATES: ReadonlyArray<CommitState> = ["working", "prepared", "committed", "aborted"]

interface Transaction {
  /** Absent unless the subject has `transactions`. */
  readonly name: string | undefined
  readonly votes: ReadonlyArray<boolean>
  /** Whether no other transaction runs. Otherwise a conflict is a good reason to abort. */
  readonly isAlone: boolean
}

/** The states of the participants in one transaction, and the result of its coordinator. */
export class TransactionMonitor {
  /** The arguments that identify the transaction to the subject. */
  readonly args: ReadonlyArray<string>
  readonly states: Array<CommitState>
  readonly #world: World
  readonly #label: string
  /** The first participant that votes no, or -1. */
  readonly #veto: number
  /** Whether only a fault justifies an abort. */
  readonly #mustCommit: boolean
  /** The nodes that have taken each decision, in order. */
  readonly #deciders = { committed: new Set<string>(), aborted: new Set<string>() }
  /** The participants that have lost writes, and have not been observed since. */
  readonly #withdrawn = new Set<number>()
  #result: Outcome<unknown> | undefined

  constructor(world: World, { isAlone, name, votes }: Transaction) {
    this.args = name === undefined ? [] : [name]
    this.states = votes.map(() => "working")
    this.#world = world
    this.#label = name === undefined ? "" : `${name}: `
    this.#veto = votes.indexOf(false)
    this.#mustCommit = isAlone && this.#veto < 0
  }

  /** Whether any node has committed. */
  get isCommitted(): boolean {
    return this.#deciders.committed.size > 0
  }

  /** A participant that was never asked to prepare need not learn of an abort. */
  get hasEnded(): boolean {
    return this.#result !== undefined &&
      this.states.every((state) => this.isCommitted ? state === "committed" : state !== "prepared")
  }

  /** Records the current state of a participant. */
  observe(id: number, state: CommitState): void {
    if (!this.#withdrawn.delete(id) && state === this.states[id]) return
    checkOneOf(`state of checkAtomicCommit for p${id}`, state, STATES)
    if (state !== this.states[id]) this.#world.note(`${this.#label}p${id} is ${state}`)
    this.states[id] = state
    if (state === "committed" || state === "aborted") this.#decide(`p${id}`, state)
  }

  /**
   * Forgets the decision of a participant whose crash has lost writes, unless it still has it after its restart. A
   * decision is not final before it is synced. If the participant has told another node, that node's decision remains.
   */
  withdraw(id: number): void {
    for (const nodes of Object.values(this.#deciders)) nodes.delete(`p${id}`)
    this.#withdrawn.add(id)
  }

  /** Records the outcome of the coordinator's `run`. */
  complete(result: Outcome<unknown>): void {
    this.#result = result
    if (typeof result.value === "boolean") this.#decide("the coordinator", result.value ? "committed" : "aborted")
    // After a fault, a missing result says that the outcome is unknown.
    else if (result.ok && (result.value !== undefined || this.#world.faults.length === 0)) {
      throw invalid(`run of checkAtomicCommit ${described(result)}; return true for a commit, and false for an abort`)
    }
  }

  /** Checks `progress`, given whether the transaction has ended within the timeout. */
  checkProgress(isOver: boolean, timeout: number): void {
    const result = this.#result
    const isFaultFree = this.#world.faults.length === 0
    // `run` may throw for an abort, or after a fault.
    const mustReturn = isFaultFree && (this.#mustCommit || this.isCommitted)
    if (isOver && (result?.ok || !mustReturn)) return
    const when = isFaultFree ? "without any fault" : `${timeout} ms after the faults`
    const summary = this.states.map((state, id) => `p${id} is ${state}`).join(", ")
    this.#fail("progress", `${when}, run ${result ? described(result) : "is pending"}, and ${summary}`)
  }

  #decide(node: string, decision: Decision): void {
    this.#deciders[decision].add(node)
    const { aborted: [aborted], committed: [committed] } = this.#deciders
    const veto = this.#veto
    if (committed && veto >= 0) this.#fail("validity", `${node} has committed, but the vote of p${veto} is no`)
    if (committed && aborted) this.#fail("agreement", `${committed} has committed, and ${aborted} has aborted`)
    if (aborted && this.#mustCommit && this.#world.faults.length === 0) {
      this.#fail("nonTriviality", `${node} has aborted, although all votes are yes and nothing has failed`)
    }
  }

  #fail(property: string, message: string): void {
    this.#world.fail(property, this.#label + message)
  }
}
