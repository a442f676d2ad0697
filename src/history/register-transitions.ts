/**
 * The transitions of one built-in register, on numbers alone. A state is the number of a value, and each operation is
 * reduced to the value that it needs, the one that it excludes, and the one that it leaves.
 *
 * Two reductions keep a search from trying orders that no result can tell apart:
 *
 * - **A compare-and-set that failed is read-only.** It changes nothing wherever a witness has it, so it can move to any
 *   earlier place at which it is ready and fails too. The search therefore takes it as soon as it fails, like a read.
 * - **All unseen values are one state.** A value is *seen* if some read returned it or some compare-and-set expects it,
 *   whatever the outcome of that one. Results depend on the state only through its equality with seen values, and each
 *   unseen value differs from all of those. So an order is valid with the merged state if and only if it is with the real ones.
 *
 * @module
 */
import { type Registers, ValueCodes } from "./registers.ts"
import type { Answer } from "./sequential-object.ts"
import { NONE } from "./transitions.ts"

/** The state of all unseen values. */
const UNSEEN = 0

/** An operation that {@link Registers} describes, and its result if it has one. */
export interface Access {
  readonly operation: any
  readonly answer: Answer<any>
}

/** The transitions of a list of entries. The kind of an entry is the index of the first one that acts like it. */
export class RegisterTransitions {
  // By entry: a state, or `NONE`.
  /** The only state in which it can take effect. */
  readonly needs: Int32Array
  /** The only state in which it cannot. */
  readonly #excludes: Int32Array
  /** The state after it, unless it is read-only. */
  readonly leaves: Int32Array

  readonly kinds: Int32Array
  /** The number of states. */
  readonly states: number
  readonly initial: number
  /** Nothing grows during a search. */
  readonly bytes = 0
  /** A step reads no value. */
  readonly work = 0

  /**
   * @param entries - the reads, writes and compare-and-sets of one register, with well-formed results.
   * @throws UnencodableValue
   */
  constructor({ clear, compareAndSet, initial, read }: Registers, entries: ReadonlyArray<Access>) {
    const needs = this.needs = new Int32Array(entries.length).fill(NONE)
    const excludes = this.#excludes = needs.slice()
    const leaves = this.leaves = needs.slice()
    const codes = new ValueCodes()
    /** The states of the seen values, by code. */
    const states = new Map<number, number>()
    const see = (value: unknown): number => {
      const code = codes.of(value)
      if (!states.has(code)) states.set(code, states.size + 1)
      return states.get(code)!
    }
    entries.forEach(({ answer, operation }, entry) => {
      if (operation._tag === read && answer !== undefined) needs[entry] = see(answer.result.value)
      if (operation._tag !== compareAndSet) return
      // Without a result, it may as well be left out where it would fail.
      if (answer?.result.written === false) excludes[entry] = see(operation.expected)
      else needs[entry] = see(operation.expected)
    })
    const stateOf = (value: unknown): number => states.get(codes.of(value)) ?? UNSEEN
    this.states = states.size + 1
    this.initial = stateOf(initial(entries[0].operation))
    this.kinds = new Int32Array(entries.length)
    // A Map has fewer than 2 ** 24 entries, so the keys are exact.
    const kinds = new Map<number, number>()
    entries.forEach(({ answer, operation }, entry) => {
      const isExcluding = excludes[entry] !== NONE
      if (operation._tag !== read && !isExcluding) {
        leaves[entry] = stateOf(operation._tag === clear?.tag ? clear!.value : operation.value)
      }
      const compared = isExcluding ? excludes[entry] : needs[entry]
      const pair = (compared + 1) * (this.states + 1) + leaves[entry] + 1
      const key = 4 * pair + 2 * Number(isExcluding) + Number(answer === undefined)
      if (!kinds.has(key)) kinds.set(key, entry)
      this.kinds[entry] = kinds.get(key)!
    })
  }

  /** Whether operations of this kind are read-only. */
  isQuery(kind: number): boolean {
    return this.leaves[kind] === NONE
  }

  /** The successor of a state under a kind, or {@link NONE}. There is no other alternative than the first. */
  after(state: number, kind: number, alternative: number): number {
    const needed = this.needs[kind]
    if (alternative > 0 || (needed !== NONE && needed !== state) || this.#excludes[kind] === state) return NONE
    return this.leaves[kind] === NONE ? state : this.leaves[kind]
  }

  /** The first entry whose result needs a value that no sequence of updates can write. */
  impossible(entries: ReadonlyArray<Access>): number | undefined {
    const { initial, leaves, needs, states } = this
    // A linked list of the updates that need each state. Those that need none are listed under the initial one.
    const [first, next] = [new Int32Array(states).fill(NONE), new Int32Array(needs.length)]
    needs.forEach((needed, entry) => {
      if (leaves[entry] === NONE) return
      const state = needed === NONE ? initial : needed
      next[entry] = first[state]
      first[state] = entry
    })
    const isWritten = new Uint8Array(states)
    isWritten[initial] = 1
    for (const pending = [initial]; pending.length > 0;) {
      for (let entry = first[pending.pop()!]; entry !== NONE; entry = next[entry]) {
        if (isWritten[leaves[entry]] === 0) pending.push(leaves[entry])
        isWritten[leaves[entry]] = 1
      }
    }
    const found = needs.findIndex((state, entry) => isWritten[state] === 0 && entries[entry].answer !== undefined)
    return found < 0 ? undefined : found
  }
}
