/**
 * The profiler: counts and times the calls of a model's functions, and samples their read sets.
 *
 * It is attached through `onCall`, so it sees every search strategy, and the engine pays nothing for it otherwise.
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import type { Slot } from "../../../src/model/variables/slot.ts"
import type { FunctionProfile } from "../report.ts"
import { type Layout, pathInState } from "../state/layout.ts"
import type { CallCache } from "./call-cache.ts"

/** The number of initial calls of each function whose reads are all recorded. Later calls are sampled. */
const SAMPLE_FIRST = 256
/**
 * After a function's first `SAMPLE_FIRST` calls, its reads are recorded once in this many calls. A prime interval is
 * unlikely to fall in step with a repeating sequence of calls.
 */
const SAMPLE_EVERY = 61

/**
 * Names the handler that a call of a system's action runs, if any.
 *
 * @param valueOf - the current value of a slot, by its name. This access is not recorded as a read.
 */
export type HandlerOf = (callee: ModelCall, valueOf: (slot: string) => unknown) => string | undefined

/** The totals of one function. */
interface Totals extends Pick<FunctionProfile, "kind" | "name" | "handler"> {
  calls: number
  milliseconds: number
  samples: number
  /** The number of fields read, summed over the sampled calls. */
  fields: number
  /** The slots of the function's model. */
  readonly slots: ReadonlyArray<Slot>
  /** The number of sampled calls that read each slot, keyed by the slot's name. */
  readonly reads: Map<string, number>
}

/**
 * Returns the names of the variables that a function read, the most frequently read first. If it read all parts of a
 * record, the record's name replaces the names of the parts.
 */
const variablesRead = ({ reads, slots }: Totals): ReadonlyArray<string> => {
  const prefixes = (slot: Slot) => pathInState(slot).map((_, at, path) => path.slice(0, at + 1).join("."))
  const partlyUnread = new Set(
    slots.filter((slot) => !reads.has(slot.name)).flatMap((slot) => prefixes(slot).slice(0, -1)),
  )
  const times = new Map<string, number>()
  for (const slot of slots) {
    if (!reads.has(slot.name)) continue
    const name = prefixes(slot).find((prefix) => !partlyUnread.has(prefix))!
    times.set(name, Math.max(times.get(name) ?? 0, reads.get(slot.name)!))
  }
  return [...times].toSorted(([, one], [, other]) => other - one).map(([name]) => name)
}

/** Profiles the calls of one check. */
export class Profiler {
  readonly #handlerOf: HandlerOf | undefined
  readonly #totals = new Map<string, Totals>()
  readonly #slotNumbers = new WeakMap<Layout, ReadonlyMap<string, number>>()

  constructor(handlerOf?: HandlerOf) {
    this.#handlerOf = handlerOf
  }

  /**
   * Starts timing a call, and returns the function that ends it.
   *
   * @param caller - absent if the call's reads cannot be observed.
   */
  enter(callee: ModelCall, caller: CallCache | undefined): () => void {
    const totals = this.#totalsOf(callee, caller)
    const isSampled = totals.calls < SAMPLE_FIRST || totals.calls % SAMPLE_EVERY === 0
    totals.calls++
    const reads = isSampled ? caller?.recorder.observe() : undefined
    const began = performance.now()
    return () => {
      totals.milliseconds += performance.now() - began
      if (reads === undefined) return
      const { fields, slots } = reads()
      totals.samples++
      totals.fields += fields
      for (const { name } of slots) totals.reads.set(name, (totals.reads.get(name) ?? 0) + 1)
    }
  }

  /**
   * The profiles of all called functions, the costliest first. A profile's `share` is the function's time divided by
   * the total time, `seconds`.
   */
  profile(seconds: number): ReadonlyArray<FunctionProfile> {
    return Array.from(this.#totals.values(), (totals): FunctionProfile => ({
      kind: totals.kind,
      name: totals.name,
      ...(totals.handler !== undefined && { handler: totals.handler }),
      calls: totals.calls,
      seconds: totals.milliseconds / 1_000,
      share: seconds > 0 ? Math.min(1, totals.milliseconds / 1_000 / seconds) : 0,
      reads: variablesRead(totals),
      readsPerCall: totals.fields / Math.max(1, totals.samples),
    })).toSorted((one, other) => other.seconds - one.seconds || other.calls - one.calls)
  }

  #totalsOf(callee: ModelCall, caller: CallCache | undefined): Totals {
    const { name } = callee
    const kind = callee.kind === "action" && caller?.isAbstract === true ? "abstract action" : callee.kind
    const handler = kind === "action" ? this.#handlerOf?.(callee, (slot) => this.#valueOf(caller, slot)) : undefined
    const key = `${kind}\n${name}\n${handler ?? ""}`
    let totals = this.#totals.get(key)
    // Create the function's totals on its first call. Only `caller` knows the model's slots, so rebuild the totals if
    // the earlier calls had no `caller`.
    if (totals === undefined || (totals.slots.length === 0 && caller !== undefined)) {
      const counts = totals ?? { calls: 0, milliseconds: 0, samples: 0, fields: 0, reads: new Map() }
      totals = { ...counts, kind, name, ...(handler !== undefined && { handler }), slots: caller?.layout.slots ?? [] }
      this.#totals.set(key, totals)
    }
    return totals
  }

  #valueOf(caller: CallCache | undefined, name: string): unknown {
    if (caller === undefined) return undefined
    const { layout, recorder } = caller
    const numbers = this.#slotNumbers.get(layout) ?? new Map(layout.slots.map((slot, index) => [slot.name, index]))
    this.#slotNumbers.set(layout, numbers)
    const field = layout.valueField[numbers.get(name) ?? -1] ?? -1
    return field < 0 ? undefined : layout.value(field, recorder.loaded(0, field))
  }
}
