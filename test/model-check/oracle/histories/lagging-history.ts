/**
 * Histories of a store with one primary and lagging replicas. They are sequentially consistent, and rarely linearizable.
 *
 * @module
 */
import type { RecordedOperation } from "../../../../model-check/oracle/index.ts"
import type { SequentialObject } from "../../../../src/index.ts"

/** The workload, and how the store behaves. */
export interface Lagging {
  readonly object: SequentialObject<any, any, any>
  readonly operationOf: (below: (limit: number) => number, index: number, client: number) => unknown
  readonly count: number
  readonly clients: number
  /** A query misses at most this many updates, but none that its client has made or seen. */
  readonly lag: number
  /** About one in this many operations times out, and as many fail. After a timeout, most clients get a new name. */
  readonly faults?: number
  readonly seed?: number
}

interface Client {
  name: string
  seen: number
  call?: { readonly index: number; answer?: { readonly result: unknown } } | undefined
}

/** The operations of concurrent clients, in invocation order. */
export const laggingHistory = (
  { clients, count, faults, lag, object, operationOf, seed = 7_919 }: Lagging,
): Array<RecordedOperation<any, any>> => {
  const below = (limit: number): number => (seed = seed * 48_271 % 2_147_483_647) % limit
  const logs = new Map<string | undefined, Array<{ readonly version: number; readonly state: unknown }>>()
  let newest = 0
  const perform = (client: Client, operation: unknown): unknown => {
    const log = logs.getOrInsertComputed(object.part?.(operation), () => [{ version: 0, state: object.initial }])
    const isQuery = object.isQuery?.(operation) === true
    client.seen = isQuery ? Math.max(client.seen, newest - below(lag + 1)) : ++newest
    const [state, result] = object.apply(log.findLast(({ version }) => version <= client.seen)!.state, operation)
    if (!isQuery) log.push({ version: newest, state })
    return result
  }
  const all = Array.from({ length: clients }, (_, number): Client => ({ name: `p${number}`, seen: 0 }))
  const history: Array<RecordedOperation<any, any>> = []
  for (let at = 0; history.length < count || all.some(({ call }) => call !== undefined); at++) {
    const number = below(clients)
    const client = all[number]
    const { call } = client
    const end = (outcome: RecordedOperation["outcome"]): void => {
      history[call!.index] = { ...history[call!.index], outcome }
      client.call = undefined
    }
    if (call === undefined) {
      if (history.length === count) continue
      const operation = operationOf(below, history.length, number)
      client.call = { index: history.length }
      history.push({ process: client.name, operation, invoked: at, outcome: { _tag: "Unknown" } })
    } else if (faults !== undefined && below(2 * faults) === 0) {
      end({ _tag: "Unknown" })
      if (below(4) > 0) client.name = `p${number}-${at}`
    } else if (call.answer !== undefined) end({ _tag: "Ok", ...call.answer, at })
    else if (faults !== undefined && below(faults) === 0) end({ _tag: "Failed", at })
    else call.answer = { result: perform(client, history[call.index].operation) }
  }
  return history
}
