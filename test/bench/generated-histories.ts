/**
 * Random consistent histories for benchmarks, the same in every run.
 *
 * @module
 */
import { appendFileSync, writeFileSync } from "node:fs"
import { type HistoryEvent, HistoryRecorder, type RecordedOperation } from "../../model-check/oracle/index.ts"
import type { SequentialObject } from "../../src/index.ts"

let seed = 1

/** Starts the pseudo-random numbers again. */
export const restartRandom = (): void => void (seed = 1)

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

/** A read or a write of a register. */
export const readOrWrite = (value: number) => below(2) === 0 ? { _tag: "Read" } : { _tag: "Write", value }

/** An operation on a compare-and-set register with five values, as in Jepsen's tests. */
export const withFewValues = (): unknown =>
  below(4) === 0 ? { _tag: "CompareAndSet", expected: below(5), value: below(5) } : readOrWrite(below(5))

/** An operation on a compare-and-set register that writes a new value, and expects the last that its process has seen. */
export const withNewValues = (value: number, seen: unknown): unknown =>
  below(3) === 0 ? { _tag: "CompareAndSet", expected: seen ?? 0, value } : readOrWrite(value)

/** Writes a file with a line for each event. */
export const writeEvents = (
  file: string,
  events: Iterable<HistoryEvent>,
  lineOf: (event: HistoryEvent) => string = JSON.stringify,
): void => {
  writeFileSync(file, "")
  const lines: Array<string> = []
  for (const event of events) {
    if (lines.push(`${lineOf(event)}\n`) === 10_000) appendFileSync(file, lines.splice(0).join(""))
  }
  appendFileSync(file, lines.join(""))
}

/** Operations that one process runs alone, in the middle of a history. */
export interface Interlude {
  /** The number of operations before it. */
  readonly after: number
  readonly operations: ReadonlyArray<unknown>
  /** Whether the last operation misses the effect of the one before it, which makes the history inconsistent. */
  readonly isStale: boolean
}

/**
 * The events of concurrent processes that use an object. Each operation takes effect at a random time while it is pending.
 *
 * @param operationOf - also receives the last `value` that the process has read or written.
 * @param timeouts - the share of operations whose outcome is unknown. Half of them take effect.
 */
export function* concurrentEvents(
  object: SequentialObject<any, any, any>,
  count: number,
  processes: number,
  operationOf: (index: number, seen: unknown) => unknown,
  interlude?: Interlude,
  timeouts = 0,
): Generator<HistoryEvent> {
  restartRandom()
  const open = new Map<string, { readonly operation: any; answer?: { readonly result: any } }>()
  const seen = new Map<string, unknown>()
  /** Each partition has its own state, so that a write does not copy all keys. */
  const states = new Map<string | undefined, unknown>()
  const stateOf = (operation: unknown): unknown => {
    const part = object.part?.(operation)
    return states.has(part) ? states.get(part) : object.initial
  }
  const apply = (operation: unknown): unknown => {
    const [next, result] = object.apply(stateOf(operation), operation)
    states.set(object.part?.(operation), next)
    return result
  }
  let invoked = 0
  function* until(end: number): Generator<HistoryEvent> {
    while (invoked < end || open.size > 0) {
      const process = `p${below(processes)}`
      const own = open.get(process)
      if (own === undefined) {
        if (invoked === end) continue
        const operation = operationOf(invoked++, seen.get(process))
        open.set(process, { operation })
        yield { process, _tag: "Invoked", operation }
      } else if (timeouts > 0 && below(2 / timeouts) === 0) {
        open.delete(process)
        yield { process, _tag: "Unknown" }
      } else if (own.answer === undefined) own.answer = { result: apply(own.operation) }
      else {
        open.delete(process)
        const { result } = own.answer
        if (result?.written !== false) seen.set(process, result?.value ?? own.operation?.value)
        yield { process, _tag: "Ok", ...own.answer }
      }
    }
  }
  if (interlude !== undefined) {
    const { after, isStale, operations } = interlude
    yield* until(after)
    const before: Array<unknown> = []
    for (const operation of operations) {
      const isWrong = before.push(stateOf(operation)) === operations.length && isStale
      const result = apply(operation)
      yield { process: "p0", _tag: "Invoked", operation }
      yield { process: "p0", _tag: "Ok", result: isWrong ? object.apply(before.at(-2), operation)[1] : result }
    }
  }
  yield* until(count)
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
