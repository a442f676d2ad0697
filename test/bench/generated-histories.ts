/**
 * Random linearizable histories for benchmarks, the same in every run.
 *
 * @module
 */
import type { HistoryEvent } from "../../model-check/oracle/index.ts"
import type { SequentialObject } from "../../src/index.ts"

let seed = 1

/** A pseudo-random integer below a limit. */
export const below = (limit: number): number => {
  seed = (Math.imul(seed, 1_103_515_245) + 12_345) >>> 0
  return Math.floor(seed / 2 ** 32 * limit)
}

/** The events of concurrent processes that use an object. Each operation takes effect at a random time while it is pending. */
export function* concurrentEvents(
  object: SequentialObject<any, any, any>,
  count: number,
  processes: number,
  operationOf: (index: number) => unknown,
): Generator<HistoryEvent> {
  seed = 1
  const open = new Map<string, { readonly operation: unknown; answer?: { readonly result: unknown } }>()
  /** Each partition has its own state, so that a write does not copy all keys. */
  const states = new Map<string | undefined, unknown>()
  for (let invoked = 0; invoked < count || open.size > 0;) {
    const process = `p${below(processes)}`
    const own = open.get(process)
    if (own === undefined) {
      if (invoked === count) continue
      const operation = operationOf(invoked++)
      open.set(process, { operation })
      yield { process, _tag: "Invoked", operation }
    } else if (own.answer === undefined) {
      const part = object.part?.(own.operation)
      const [next, result] = object.apply(states.has(part) ? states.get(part) : object.initial, own.operation)
      states.set(part, next)
      own.answer = { result }
    } else {
      open.delete(process)
      yield { process, _tag: "Ok", ...own.answer }
    }
  }
}
