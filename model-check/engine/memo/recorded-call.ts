/**
 * Repeats a memoised call on equal copies of its inputs, for the order audit and the identity audit.
 *
 * With another insertion order, a function may read other fields. For example, a loop over a `Set` may stop later. The
 * trial's result depends on those fields too, so they are added to the call's path in the decision tree.
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import type { Layout } from "../state/layout.ts"
import type { Location } from "../state/location.ts"
import type { MemoizedCall } from "./memoized-call.ts"
import type { Recorder } from "./recorder.ts"
import type { AuditedCall, Reads } from "./trial.ts"

/**
 * Identifies an input of a call. It is a read of the state (`2 · field + side`), the key of a value in
 * `Recorder.intermediates`, or the name of a parameter.
 */
export type Input = number | string

/** The parts of a call cache that are needed to repeat a call. */
export interface Caller {
  readonly layout: Layout
  readonly recorder: Recorder
  call(memoized: MemoizedCall): number
}

/** The call that a recorder has just logged. */
export class RecordedCall implements AuditedCall<Input> {
  readonly callee: ModelCall
  readonly result: number
  /** The result of a trial that was aborted before the function returned (see `MemoizedCall.isPartial`), if any. */
  partial: number | undefined
  /** The reads that trials made but the original call did not, as log keys. {@link restoreLog} adds to this list. */
  readonly further: Array<number> = []
  readonly #memoized: MemoizedCall
  readonly #caller: Caller
  /** A copy of the original call's log, saved before the first trial overwrites it. */
  #log: ReadonlyArray<number> | undefined
  /** The reads at which a trial deviated from the original call. The two logs are compared position by position. */
  #deviating: Set<number> | undefined
  #trials = 0
  #agreeing = 0

  constructor(caller: Caller, memoized: MemoizedCall, result: number) {
    this.#caller = caller
    this.#memoized = memoized
    this.callee = memoized.callee
    this.result = result
  }

  /** Whether there have been trials, and all have returned the original result. */
  get isReproduced(): boolean {
    return this.#trials > 0 && this.#agreeing === this.#trials
  }

  get reads(): Reads | undefined {
    if (this.#deviating !== undefined || this.partial !== undefined) return undefined
    // Return nothing if the log is incomplete. That happens if the call returned a sequence of updates, and a later
    // update read an object that an earlier one wrote.
    const { intermediates, log } = this.#caller.recorder
    if (intermediates.length > 0) return undefined
    return { tree: this.#memoized.tree, log: this.#log ?? log }
  }

  inputs(add: (key: Input, value: unknown, location: Location) => void): void {
    const { layout, recorder: { intermediates, log } } = this.#caller
    // There are no new inputs to add if the trials have read only what the original call read.
    if (this.#log !== undefined && this.#deviating === undefined) return
    for (let at = 0; at < log.length; at += 2) {
      const [read, number] = [log[at], log[at + 1]]
      const value = read < 0 ? undefined : layout.content(read >> 1, number)
      const mayVary = typeof value === "object" ? value !== null : value === 0 && layout.orders.hasNegativeZero
      if (mayVary) add(read, value, layout.location(layout.slotOf[read >> 1]))
    }
    for (const { field, key, value } of intermediates) add(key, value, layout.location(layout.slotOf[field]))
    if (layout.orders.parameters.size === 0) return
    for (const [name, value] of Object.entries(this.callee.parameters)) {
      const location = layout.orders.parameters.get(value)
      if (location !== undefined) add(name, value, location)
    }
  }

  repeat(substitutes: ReadonlyMap<Input, unknown>): number {
    const { recorder } = this.#caller
    const { log } = recorder
    const original = this.#log ??= [...log]
    recorder.substitutes = substitutes
    this.#trials++
    try {
      const again = this.#caller.call(this.#memoized)
      if (again === this.result) this.#agreeing++
      if (this.#memoized.isPartial?.(again) !== true) return again
      // This call stands for a group of action instances (`step/instance-groups.ts`). The trial was aborted, because it
      // read an argument on which these instances differ. That does not show a dependence on order or identity. But the
      // group must be split, and each subgroup needs its own trials.
      this.partial = again
      return this.result
    } finally {
      recorder.substitutes = undefined
      for (let at = 0; at < log.length; at += 2) {
        if (log[at] !== original[at]) (this.#deviating ??= new Set()).add(log[at])
      }
    }
  }

  /**
   * Whether a trial's result has the same effect as the original result. Writes that leave a field unchanged are
   * ignored, because models often use `!==` only to skip such a write.
   */
  hasSameEffect(again: unknown): boolean {
    const { decoder } = this.#memoized
    if (typeof again !== "number" || decoder?.layout !== this.#caller.layout) return false
    const { log } = this.#caller.recorder
    // The result is memoised for all states that agree on the fields that were read. So a write is known to change
    // nothing only if the call has read the same value from that field.
    const isIdle = (field: number, number: number) =>
      log.some((read, at) => at % 2 === 0 && read === 2 * field && log[at + 1] === number)
    const effectOf = (result: number): string =>
      decoder.writes(result).filter((_, at, writes) => !isIdle(writes[at & ~1], writes[at | 1])).join()
    const effect = effectOf(this.result)
    if (effectOf(again) !== effect) return false
    return decoder.kind(again) === decoder.kind(this.result) || (effect === "" && decoder.ignoresStutters === true)
  }

  /** Ends the trials of one audit, and restores the log of the original call. */
  restoreLog(): void {
    if (this.#log === undefined) return
    const { log } = this.#caller.recorder
    while (log.length > this.#log.length) log.pop()
    for (let at = 0; at < this.#log.length; at++) log[at] = this.#log[at]
    for (let at = 0; at < log.length; at += 2) this.#deviating?.delete(log[at])
    for (const read of this.#deviating ?? []) this.further.push(read)
    this.#log = this.#deviating = undefined
  }
}
