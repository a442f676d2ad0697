/**
 * The store behind a {@link HandlerMemo}. It is cleared when it is full.
 *
 * @module
 */
import type { HandlerCall, HandlerMemo } from "../../../src/model/reduction/handler-memo.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import type { Memory } from "../memory.ts"
import { holdsInstance, snapshot } from "../state/snapshot.ts"
import { MEMOISED_HANDLERS, MEMOISED_SHARE } from "../thresholds.ts"

/**
 * The estimated size of an entry, in bytes. It assumes that a handler's result shares most of its objects with
 * interned values.
 */
const ENTRY_BYTES = 800

/** A memoised handler call. The entries with the same local state and event form a linked list. */
interface Entry extends Pick<HandlerCall, "process" | "from"> {
  readonly result: object
  readonly next: Entry | undefined
}

/** The handler results of one search. */
export class HandlerCache implements HandlerMemo {
  readonly #memory: Memory
  readonly #entries = new Map<HandlerCall["state"], Map<HandlerCall["event"], Entry>>()
  #size = 0

  constructor(memory: Memory) {
    this.#memory = memory
  }

  get({ event, from, process, state }: HandlerCall): object | undefined {
    let entry = this.#entries.get(state)?.get(event)
    while (entry !== undefined && (entry.process !== process || entry.from !== from)) entry = entry.next
    return entry?.result
  }

  set({ event, from, process, state }: HandlerCall, returned: object): void {
    const result = immutableCopy(returned)
    if (result === undefined) return
    if (this.#size >= Math.min(MEMOISED_HANDLERS, MEMOISED_SHARE * this.#memory.limit / ENTRY_BYTES)) this.#clear()
    // This cache only saves time, so skip the entry rather than let it exceed the memory limit.
    if (!this.#memory.fits(ENTRY_BYTES)) return
    this.#memory.take(ENTRY_BYTES)
    this.#size++
    const events = this.#entries.get(state) ?? new Map<HandlerCall["event"], Entry>()
    this.#entries.set(state, events.set(event, { process, from, result, next: events.get(event) }))
  }

  #clear(): void {
    this.#memory.give(ENTRY_BYTES * this.#size)
    this.#entries.clear()
    this.#size = 0
  }
}

/**
 * Copies a handler's result, since the handler may later reuse the objects in it.
 *
 * Returns undefined if the result holds a class instance, which cannot be frozen, or is not plain data, which the
 * caller must report as an error. Such a result must not be memoised.
 */
const immutableCopy = (result: object): object | undefined => {
  try {
    encode(result)
    const copy = snapshot(result)
    return holdsInstance(copy) ? undefined : copy
  } catch {
    return undefined
  }
}
