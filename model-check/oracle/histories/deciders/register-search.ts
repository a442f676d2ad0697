/**
 * Linearizes the history of one read/write register, whose values may repeat, in a few words per operation.
 *
 * The search is *just in time* (Lowe, *Testing for linearizability*, 2017): it visits the responses in order, and linearizes
 * a write only when it returns, or when a read returns whose value the register has not held since its invocation. Such a
 * read takes the pending write of its value that returns first. Then there are two choices:
 *
 * - *expose* the write: it takes effect now, and becomes the current write;
 * - *hide* it: it took effect just before the current write, which overwrote it immediately.
 *
 * A choice is pruned if it *strands* a read: it overwrites a value that is read later, and no write can restore it in time.
 * If all written values are distinct, at most one choice remains worth trying, so the time is linear. Otherwise the problem is
 * NP-complete (Gibbons and Korach, *Testing shared memories*, 1997), and the search backtracks within a budget.
 *
 * @module
 */

/**
 * The operations on a register, numbered in invocation order. Times are the distinct positions of events, from 0. Values are
 * numbered, and the initial value is 0.
 */
export interface RegisterHistory {
  readonly isWrite: Uint8Array
  /** The value that each operation wrote or read. */
  readonly value: Int32Array
  /** The number of different values. */
  readonly values: number
  readonly invoked: Int32Array
  /** {@link NEVER} for an operation with an unknown outcome. Such a read is ignored. */
  readonly returned: Int32Array
  /** The operations that returned, in that order. */
  readonly responses: Int32Array
}

/** The time of an event that does not happen. */
export const NEVER = 2 ** 30 - 1

/** No operation. As a write, it stands for the initial value. */
const NONE = -1

/** Each response that is reached for the first time earns this many steps of backtracking, up to a maximum. */
const CREDIT = 64
const MAX_CREDIT = 1 << 18
/** The number of responses between two checks of the time limit. */
const TIME_CHECK_INTERVAL = 1 << 14

/**
 * Operations grouped by value, with two times each. A group is sorted by the *key* time, and knows the minimum of the *other*
 * time from each member onwards.
 */
class ByValue {
  readonly operations: Int32Array
  /** Per value: the index of its first member, which is also the end of the previous group. */
  readonly starts: Int32Array
  readonly minima: Int32Array
  readonly #key: Int32Array

  /** @param sorted - operations in the order of their keys; all of them, if it is absent. */
  constructor(
    { value, values }: RegisterHistory,
    sorted: Int32Array | undefined,
    isMember: (operation: number) => boolean,
    key: Int32Array,
    other: Int32Array,
  ) {
    this.#key = key
    // A counting sort, backwards, so that the end of each group turns into its start.
    const starts = this.starts = new Int32Array(values + 1)
    for (let operation = 0; operation < value.length; operation++) if (isMember(operation)) starts[value[operation]]++
    // Without members the array stays untouched, and takes no memory.
    for (let group = 1; group <= values; group++) if (starts[group - 1] > 0) starts[group] += starts[group - 1]
    const operations = this.operations = new Int32Array(starts[values])
    const minima = this.minima = new Int32Array(operations.length)
    for (let at = (sorted ?? value).length - 1; at >= 0; at--) {
      const operation = sorted === undefined ? at : sorted[at]
      if (isMember(operation)) operations[--starts[value[operation]]] = operation
    }
    for (let group = 0; group < values; group++) {
      for (let at = starts[group + 1] - 1, time = NEVER; at >= starts[group]; at--) {
        minima[at] = time = Math.min(time, other[operations[at]])
      }
    }
  }

  /** The index of the first member of a group whose key is at least `time`, or the end of the group. */
  from(value: number, time: number): number {
    let low = this.starts[value]
    for (let high = this.starts[value + 1]; low < high;) {
      const middle = (low + high) >> 1
      if (this.#key[this.operations[middle]] < time) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** The word offsets within a decision record. The other choice is tried if `ALTERNATIVE` holds its write. */
const RESPONSE = 0
const ALTERNATIVE = 1
/** Values saved for undo: the old `#since` if the write was exposed, and the overwritten entry of `#heldUntil`. */
const SINCE = 2
const HELD = 3
const DECISION = 4
/** Stored at `SINCE` if the write was hidden. */
const HIDDEN = -2
/** The number of recent decisions that can be undone; a power of two. */
const UNDOABLE = 1 << 12

class RegisterSearch {
  readonly #history: RegisterHistory
  readonly #reads: ByValue
  readonly #writes: ByValue
  /** Writes with an unknown outcome. They never return, so those of a value are used in invocation order. */
  readonly #unknown: ByValue
  readonly #usedUnknown: Int32Array

  /** The linearized writes, in order. The last is the current write, and `#since` the time at which it took effect. */
  readonly #order: Int32Array
  #depth = 0
  #since = -1
  #current = 0
  /** Per value: the last time at which the register held it (unless it is current), and its last write. */
  readonly #heldUntil: Int32Array
  readonly #lastWrite: Int32Array
  /** Per read that has returned: the write that it saw. Per linearized write: the previous `#lastWrite` of its value. */
  readonly #source: Int32Array
  readonly #isLinearized: Uint8Array
  /** A ring of the recent decisions, by depth, and the least depth that it still holds. */
  readonly #decisions: Int32Array
  #floor = 0
  #credit = MAX_CREDIT
  /** The furthest response without a choice, and the response times of the reads that its choices would strand. */
  #deadEnd = { response: NONE, stranded: [NEVER] }

  constructor(history: RegisterHistory) {
    const { invoked, isWrite, responses, returned, values } = this.#history = history
    const are = (write: number, unknown: boolean) => (one: number): boolean =>
      isWrite[one] === write && (returned[one] === NEVER) === unknown
    this.#reads = new ByValue(history, undefined, are(0, false), invoked, returned)
    this.#writes = new ByValue(history, responses, are(1, false), returned, invoked)
    this.#unknown = new ByValue(history, undefined, are(1, true), invoked, returned)
    this.#usedUnknown = new Int32Array(values)
    this.#order = new Int32Array(this.#writes.operations.length + this.#unknown.operations.length)
    this.#heldUntil = new Int32Array(values).fill(-1)
    this.#lastWrite = new Int32Array(values).fill(NONE)
    this.#source = new Int32Array(isWrite.length)
    this.#isLinearized = new Uint8Array(isWrite.length)
    this.#decisions = new Int32Array(DECISION * Math.min(UNDOABLE, this.#order.length))
  }

  /** Returns whether every response is explained. */
  run(hasTime: () => boolean): boolean {
    const { invoked, isWrite, responses, value } = this.#history
    for (let response = 0, furthest = 0, steps = 1; response < responses.length; response++, steps++) {
      if (response > furthest) {
        furthest = response
        this.#credit = Math.min(this.#credit + CREDIT, MAX_CREDIT)
      }
      if (--this.#credit < 0 || (steps % TIME_CHECK_INTERVAL === 0 && !hasTime())) return false
      const operation = responses[response]
      const isExplained = isWrite[operation] === 1
        ? this.#isLinearized[operation] === 1
        : value[operation] === this.#current || this.#heldUntil[value[operation]] > invoked[operation]
      if (!isExplained && !this.#decide(response) && (response = this.#backtrack()) === NONE) return false
      const explained = responses[response]
      if (isWrite[explained] === 0) this.#source[explained] = this.#lastWrite[value[explained]]
    }
    return true
  }

  /** The operations at the furthest dead end. If the history has a violation, it is most likely at one of them. */
  get suspects(): ReadonlyArray<number> {
    const { responses, returned } = this.#history
    const { response, stranded } = this.#deadEnd
    const reads = stranded.filter((time) => time !== NEVER).map((time) => returned.indexOf(time))
    return response === NONE ? [] : [...reads, responses[response]]
  }

  /** The linearization: each write, followed by the reads that saw it in invocation order. It ends the search. */
  linearization(): Int32Array {
    const { isWrite, returned } = this.#history
    const writes = this.#order.subarray(0, this.#depth)
    // `#source` becomes a linked list from each write through its reads.
    const next = this.#source
    let ofInitial = NONE
    for (const write of writes) next[write] = NONE
    for (let read = isWrite.length - 1; read >= 0; read--) {
      if (isWrite[read] === 1 || returned[read] === NEVER) continue
      const write = next[read]
      next[read] = write === NONE ? ofInitial : next[write]
      if (write === NONE) ofInitial = read
      else next[write] = read
    }
    const order = new Int32Array(writes.length + this.#reads.operations.length)
    for (let block = -1, length = 0; block < writes.length; block++) {
      for (let one = block < 0 ? ofInitial : writes[block]; one !== NONE; one = next[one]) order[length++] = one
    }
    return order
  }

  /** Linearizes a write that explains a response. Returns false if there is no choice. */
  #decide(response: number): boolean {
    const { invoked, isWrite, responses, returned, value: valueOf } = this.#history
    const operation = responses[response]
    const now = returned[operation]
    const value = valueOf[operation]
    const since = this.#since
    const own = isWrite[operation] === 1 ? operation : NONE
    let exposed = own !== NONE ? own : this.#available(value, now, now, NONE)
    if (exposed === NONE) return this.#fail(response)
    const currentDue = value === this.#current ? NEVER : this.#due(this.#current, now)
    let hidden = NONE
    // Hiding gains nothing unless the current value is read again.
    if (currentDue !== NEVER) {
      if (this.#available(this.#current, now, currentDue, NONE) === NONE) exposed = NONE
      if (invoked[operation] < since) hidden = own !== NONE ? own : this.#available(value, now, since, NONE)
    }
    const due = hidden === NONE ? NEVER : this.#due(value, since)
    if (due !== NEVER && this.#available(value, now, due, hidden) === NONE) hidden = NONE
    // The value that must be read sooner is the better one to keep.
    if (hidden !== NONE && (exposed === NONE || currentDue < due)) this.#linearize(response, hidden, true, exposed)
    else if (exposed !== NONE) this.#linearize(response, exposed, false, hidden)
    return hidden !== NONE || exposed !== NONE || this.#fail(response, currentDue, due)
  }

  #fail(response: number, ...stranded: Array<number>): false {
    if (response > this.#deadEnd.response) this.#deadEnd = { response, stranded }
    return false
  }

  /** The earliest response time among the reads of `value` invoked after `time`, or {@link NEVER}. */
  #due(value: number, time: number): number {
    const at = this.#reads.from(value, time)
    return at < this.#reads.starts[value + 1] ? this.#reads.minima[at] : NEVER
  }

  /** The write of `value` that returns first, among those invoked before `before` and not yet linearized. */
  #available(value: number, now: number, before: number, except: number): number {
    const { invoked } = this.#history
    const { minima, operations, starts } = this.#writes
    for (let at = this.#writes.from(value, now); at < starts[value + 1] && minima[at] < before; at++) {
      const write = operations[at]
      if (invoked[write] < before && this.#isLinearized[write] === 0 && write !== except) return write
      this.#credit--
    }
    const unknown = this.#unknown
    for (let at = unknown.starts[value] + this.#usedUnknown[value]; at < unknown.starts[value + 1]; at++) {
      const write = unknown.operations[at]
      if (write !== except) return invoked[write] < before ? write : NONE
    }
    return NONE
  }

  #linearize(response: number, write: number, isHidden: boolean, alternative: number): void {
    const { responses, returned, value: valueOf } = this.#history
    const value = valueOf[write]
    const depth = this.#depth++
    const decision = DECISION * (depth % UNDOABLE)
    const ended = isHidden ? value : this.#current
    this.#floor = Math.max(this.#floor, this.#depth - UNDOABLE)
    this.#decisions[decision + RESPONSE] = response
    this.#decisions[decision + ALTERNATIVE] = alternative
    this.#decisions[decision + SINCE] = isHidden ? HIDDEN : this.#since
    this.#decisions[decision + HELD] = this.#heldUntil[ended]
    this.#isLinearized[write] = 1
    if (returned[write] === NEVER) this.#usedUnknown[value]++
    this.#source[write] = this.#lastWrite[value]
    this.#lastWrite[value] = write
    if (isHidden) {
      this.#order[depth] = this.#order[depth - 1]
      this.#order[depth - 1] = write
    } else {
      this.#order[depth] = write
      this.#since = returned[responses[response]]
      this.#current = value
    }
    this.#heldUntil[ended] = this.#since
  }

  /** Undoes decisions until one has another choice, and takes that. Returns its response, or {@link NONE}. */
  #backtrack(): number {
    const { returned, value: valueOf } = this.#history
    const order = this.#order
    while (this.#depth > this.#floor) {
      const depth = --this.#depth
      const decision = DECISION * (depth % UNDOABLE)
      const wasHidden = this.#decisions[decision + SINCE] === HIDDEN
      const write = order[wasHidden ? depth - 1 : depth]
      const value = valueOf[write]
      if (wasHidden) order[depth - 1] = order[depth]
      else {
        this.#since = this.#decisions[decision + SINCE]
        this.#current = depth === 0 ? 0 : valueOf[order[depth - 1]]
      }
      this.#heldUntil[wasHidden ? value : this.#current] = this.#decisions[decision + HELD]
      this.#lastWrite[value] = this.#source[write]
      this.#isLinearized[write] = 0
      if (returned[write] === NEVER) this.#usedUnknown[value]--
      const alternative = this.#decisions[decision + ALTERNATIVE]
      if (alternative === NONE) continue
      const response = this.#decisions[decision + RESPONSE]
      this.#linearize(response, alternative, !wasHidden, NONE)
      return response
    }
    return NONE
  }
}

/** Whether an order has every operation that returned, respects real time, and gives each read its value. */
const isLinearization = (
  { invoked, isWrite, responses, returned, value }: RegisterHistory,
  order: ArrayLike<number>,
): boolean => {
  const isIncluded = new Uint8Array(value.length)
  for (let at = 0, current = 0, latest = -1; at < order.length; at++) {
    const operation = order[at]
    if (isWrite[operation] === 1) current = value[operation]
    if (isIncluded[operation]++ !== 0 || value[operation] !== current || returned[operation] < latest) return false
    latest = Math.max(latest, invoked[operation])
  }
  return responses.every((operation) => isIncluded[operation] === 1)
}

/**
 * A linearization of a register's history. It has a write with an unknown outcome only if a read needs it. The result is
 * validated by the definition, so a verdict does not depend on the search being correct.
 *
 * @returns `suspects` if there is none, or if the budget or the time ran out. They are a hint, and prove nothing.
 */
export const linearizeRegister = (
  history: RegisterHistory,
  hasTime = (): boolean => true,
): { readonly order: Int32Array } | { readonly suspects: ReadonlyArray<number> } => {
  const search = new RegisterSearch(history)
  if (!search.run(hasTime)) return { suspects: search.suspects }
  const order = search.linearization()
  if (!isLinearization(history, order)) throw new Error("internal error: the order of a register is no linearization")
  return { order }
}
