/**
 * A limit on the work of a search, without a clock. A claim about all pairs of a growing list makes each state dearer
 * than the last, so limits on the number and the size of the states do not bound the time.
 *
 * The search runs the real code, whose work cannot be counted. So a sample of its states gets a dry run of the rewritten
 * statement and handlers, and the search is charged at the prices of the latest sample.
 *
 * @module
 */
import { Predicate } from "effect"
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { PlainState } from "../../../src/model/trace.ts"
import type { ProofInstance } from "../../../src/system/proof/instance.ts"
import { statementTest } from "../../../src/system/proof/model.ts"
import { Random } from "../../engine/walk/random.ts"
import type { Snapshot } from "../result.ts"
import { dryRun } from "../symbolic/meter.ts"
import { snapshotOf } from "./engine-states.ts"
import { eventsIn } from "./random-runs.ts"
import { advance, concreteOf } from "./snapshot.ts"

/** The budget under the default `maxStates`, which takes a second or two. */
const MIN_OPERATIONS = 100_000_000

/** The budget grows with `maxStates`, as reports advise. */
const OPERATIONS_PER_STATE = 10_000

/** A dry run is several times slower than the real code, so one state may take only this share of the budget. */
const MAX_SHARE = 1 / 20

/** The number of states grows by this factor between two samples. */
const SAMPLE_GROWTH = 9 / 8

/** The number of events whose handlers a sample runs. */
const EVENTS = 4

/** The engine validates, copies and hashes each value of a state, which takes at least as long as this many operations. */
const OPERATIONS_PER_VALUE = 20

const valuesIn = (value: unknown): number =>
  Predicate.isObjectKeyword(value) ? Object.values(value).reduce<number>((sum, one) => sum + valuesIn(one), 1) : 1

/** The work of one search for a violation of one statement. */
export class WorkBudget {
  readonly #instance: ProofInstance
  readonly #holds: ReturnType<typeof statementTest>
  readonly #random = new Random(0)
  readonly #total: number
  #spent = 0
  #states = 0
  #nextSample = 0
  #perState = 0
  #perEvaluation = 0

  /** @param rewritten - the instance that is searched, in the rewritten code. */
  constructor(rewritten: ProofInstance, statement: string, maxStates: number) {
    this.#instance = rewritten
    this.#holds = statementTest(statement, rewritten)
    this.#total = Math.max(MIN_OPERATIONS, OPERATIONS_PER_STATE * maxStates)
  }

  get isSpent(): boolean {
    return this.#spent > this.#total
  }

  /** Charges one evaluation of the statement. The engine's cache spares most states theirs. */
  chargeEvaluation(): void {
    this.#spent += this.#perEvaluation
  }

  /**
   * Charges the other work on a state.
   *
   * @throws an Error once the budget is spent. The engine would reject a property whose result changed instead.
   */
  chargeState(s: AnyState): void {
    // The engine also rejects a property whose reads change, so a state is read even if it is no sample.
    const state = this.#copyOf(s)
    if (++this.#states >= this.#nextSample && !this.isSpent) {
      this.#nextSample = SAMPLE_GROWTH * this.#states
      this.#sample(snapshotOf(this.#instance, state))
    }
    this.#spent += this.#perState
    if (this.isSpent) throw new Error("the search has spent its budget")
  }

  #copyOf(s: AnyState): PlainState {
    const { clock, ghosts = {}, processes } = this.#instance.system
    const byName = (names: ReadonlyArray<string>, value: (name: string) => unknown) =>
      Object.fromEntries(names.map((name) => [name, value(name)]))
    return {
      ...byName(Object.keys(ghosts), (ghost) => byName(ghosts[ghost].of, (owner) => s[ghost][owner])),
      state: byName(processes.map(({ name }) => name), (name) => ({ ...s.state[name] })),
      network: Array.from(s.network),
      timers: Array.from(s.timers),
      ...(clock === true && { clock: s.clock }),
    }
  }

  #sample(snapshot: Snapshot): void {
    const events = eventsIn(this.#instance, snapshot, this.#random)
    this.#perEvaluation = this.#operationsOf(() => this.#holds([concreteOf(snapshot)]))
    this.#perState = OPERATIONS_PER_VALUE * valuesIn([snapshot.state, snapshot.ghosts])
    for (let left = Math.min(EVENTS, events.length); left > 0; left--) {
      const [event] = events.splice(this.#random.below(events.length), 1)
      this.#perState += this.#operationsOf(() => advance(this.#instance, snapshot, event))
    }
  }

  #operationsOf(body: () => unknown): number {
    const { isCutOff, operations } = dryRun(body, [], MAX_SHARE * this.#total)
    return isCutOff ? Infinity : operations
  }
}
