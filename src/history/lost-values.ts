/**
 * Finds the dead ends of a register's search early. A value is *lost* if the register does not hold it, and no remaining
 * operation can write it. No order from there on passes through that value, so there is no witness if a remaining result
 * needs it: that of a read, or of a compare-and-set that succeeded. An operation without a result needs nothing, since it
 * may be left out, but it counts as a writer.
 *
 * @module
 */
import type { RegisterTransitions } from "./register-transitions.ts"
import { NONE } from "./transitions.ts"

/** The times of a search's entries, and the entries in the order of each. Without a result, one returns at `Infinity`. */
interface Times {
  readonly invoked: Float64Array
  readonly returned: Float64Array
  readonly byInvocation: ReadonlyArray<number>
  readonly byReturn: ReadonlyArray<number>
}

/**
 * By entry: the value that its result needs, unless that is plainly stale, which means that one operation has shown the value
 * after its last write began, and a later one has shown another. Counting such a result would be sound, but the search
 * would stall where the value is overwritten. It should stall at the stale result, which a window can refute.
 */
const timelyNeeds = ({ initial, leaves, needs, states }: RegisterTransitions, times: Times): Int32Array => {
  const { byInvocation, byReturn, invoked, returned } = times
  const lastWritten = new Float64Array(states).fill(-Infinity)
  for (const entry of byInvocation) if (leaves[entry] !== NONE) lastWritten[leaves[entry]] = invoked[entry]
  const shownAt = new Float64Array(states).fill(Infinity)
  if (lastWritten[initial] === -Infinity) shownAt[initial] = -Infinity
  // Of the entries that have returned: the value and the time of the last invoked, and the last time of any other value.
  let [latest, latestAt, otherAt] = [NONE, -Infinity, -Infinity]
  const timely = new Int32Array(needs.length).fill(NONE)
  let rank = 0
  for (const entry of byInvocation) {
    for (; returned[byReturn[rank]] < invoked[entry]; rank++) {
      const past = byReturn[rank]
      const value = leaves[past] === NONE ? needs[past] : leaves[past]
      if (value === NONE) continue
      if (returned[past] >= lastWritten[value]) shownAt[value] = Math.min(shownAt[value], returned[past])
      if (value !== latest) otherAt = Math.max(otherAt, Math.min(latestAt, invoked[past]))
      if (invoked[past] <= latestAt) continue
      latest = value
      latestAt = invoked[past]
    }
    const value = needs[entry]
    if (value === NONE || returned[entry] === Infinity) continue
    if ((value === latest ? otherAt : latestAt) <= shownAt[value]) timely[entry] = value
  }
  return timely
}

/** Counts, for each value, the remaining entries that need it and those that may write it. */
export class LostValues {
  readonly #register: RegisterTransitions
  readonly #needs: Int32Array
  readonly #readers: Int32Array
  readonly #writers: Int32Array

  constructor(register: RegisterTransitions, times: Times) {
    this.#register = register
    this.#needs = timelyNeeds(register, times)
    this.#readers = new Int32Array(register.states)
    this.#writers = new Int32Array(register.states)
    for (const entry of times.byInvocation) this.count(entry, 1)
  }

  /** Adds an entry to the remaining ones, or removes it. */
  count(entry: number, change: 1 | -1): void {
    const needed = this.#needs[entry]
    const left = this.#register.leaves[entry]
    if (needed !== NONE) this.#readers[needed] += change
    if (left !== NONE) this.#writers[left] += change
  }

  /** Whether a value is lost in this state, although a remaining result needs it. */
  isMissed(value: number, state: number): boolean {
    return value !== state && this.#writers[value] === 0 && this.#readers[value] > 0
  }

  /** Whether an entry needs a value that is lost in this state. */
  isStranded(entry: number, state: number): boolean {
    const value = this.#register.needs[entry]
    return value !== NONE && value !== state && this.#writers[value] === 0
  }
}
