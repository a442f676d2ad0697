/**
 * Random consistent histories for benchmarks, the same in every run.
 *
 * @module
 */
import { type HistoryEvent, HistoryRecorder, type RecordedOperation } from "../../model-check/oracle/index.ts"
import type { SequentialObject } from "../../src/index.ts"

let seed = 1

/** A pseudo-random integer below a limit. */
export const below = (limit: number): number => {
  seed = (Math.imul(seed, 1_103_515_245) + 12_345) >>> 0
  return Math.floor(seed / 2 ** 32 * limit)
}

/** A read or a write of one of 100 keys. */
export const getOrPut = (value: number) => {
  const key = `k${below(100)}`
  return below(2) === 0 ? { _tag: "Get", key } : { _tag: "Put", key, value }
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

/** A sequential history of replicas that exchange their updates by causal broadcast. */
export const replicatedHistory = (
  object: SequentialObject<any, any, any>,
  count: number,
  processes: number,
  operationOf: (index: number) => unknown,
): ReadonlyArray<RecordedOperation> => {
  const history = new HistoryRecorder()
  const replicas = Array.from({ length: processes }, () => ({
    state: object.initial as unknown,
    applied: Array.from({ length: processes }, () => 0),
    changes: [] as Array<{ readonly operation: unknown; readonly after: ReadonlyArray<number> }>,
  }))
  for (let index = 0; index < count; index++) {
    const own = below(processes)
    const replica = replicas[own]
    for (const [other, { changes }] of replicas.entries()) {
      const { applied } = replica
      const change = below(2) === 0 ? changes[applied[other]] : undefined
      if (change?.after.every((seen, of) => seen <= applied[of]) !== true) continue
      replica.state = object.apply(replica.state, change.operation)[0]
      applied[other]++
    }
    const operation = operationOf(index)
    const [state, result] = object.apply(replica.state, operation)
    history.record({ process: `p${own}`, _tag: "Invoked", operation })
    history.record({ process: `p${own}`, _tag: "Ok", result })
    if (object.isQuery?.(operation) === true) continue
    replica.state = state
    replica.changes.push({ operation, after: [...replica.applied] })
    replica.applied[own]++
  }
  return history.operations
}
