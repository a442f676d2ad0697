/**
 * A brute-force isolation checker. It enumerates executions, and avoids dependency graphs wherever possible.
 *
 * - Serializable: all orders of the transactions.
 * - Snapshot isolation: all orders of their commits, and for each transaction all earlier snapshots.
 * - Read committed and read uncommitted, which are defined by dependencies (Adya 1999): all orders of the versions of
 *   each key.
 *
 * @module
 */
import type { IsolationLevel, RecordedTransaction, TransactionValue } from "../../../../model-check/oracle/index.ts"
import type { KeyStep, RangeRead } from "../../../../model-check/oracle/transactions/recorded-transaction.ts"

type State = ReadonlyMap<string, ReadonlyArray<TransactionValue>>
type History = ReadonlyArray<RecordedTransaction>

const isOk = ({ outcome }: RecordedTransaction): boolean => outcome._tag === "Ok"
const same = (one: ReadonlyArray<unknown>, other: ReadonlyArray<unknown>): boolean =>
  one.length === other.length && one.every((value, at) => value === other[at])

const covers = ({ from, to }: RangeRead, key: string): boolean =>
  (from === undefined || from <= key) && (to === undefined || key < to)

/** The steps of a transaction as they concern one key. */
const stepsOn = (key: string, transaction: RecordedTransaction): ReadonlyArray<KeyStep> =>
  transaction.steps.flatMap((step): ReadonlyArray<KeyStep> => {
    if (step._tag !== "ReadRange") return step.key === key ? [step] : []
    const value = step.entries.find((entry) => entry.key === key)?.value ?? null
    return covers(step, key) && isOk(transaction) ? [{ _tag: "Read", key, value }] : []
  })

const writtenBy = ({ steps }: RecordedTransaction): ReadonlySet<string> =>
  new Set(steps.flatMap((step) => step._tag === "Append" || step._tag === "Write" ? [step.key] : []))

/** The keys that a history names. */
const keysIn = (history: History): ReadonlyArray<string> => [
  ...new Set(
    history.flatMap(({ steps }) => steps)
      .flatMap((step) => step._tag === "ReadRange" ? step.entries.map(({ key }) => key) : step.key),
  ),
]

/** The state after a transaction, or undefined if its reads do not match `state`. */
const after = (state: State, transaction: RecordedTransaction): State | undefined => {
  const next = new Map(state)
  for (const step of transaction.steps) {
    if (step._tag === "ReadRange") {
      const found = [...next].filter(([key]) => covers(step, key)).map(([key, [value]]) => `${key}=${value}`)
      const read = step.entries.map(({ key, value }) => `${key}=${value}`)
      if (isOk(transaction) && !same(read.toSorted(), found.toSorted())) return undefined
      continue
    }
    const values = next.get(step.key) ?? []
    if (step._tag === "Append") next.set(step.key, [...values, step.value])
    else if (step._tag === "Write") next.set(step.key, [step.value])
    else if (isOk(transaction)) {
      const read = step._tag === "ReadList" ? step.values : step.value === null ? [] : [step.value]
      if (!same(read, values)) return undefined
    }
  }
  return next
}

const haveCommonKey = (history: History) => (...pair: History): boolean =>
  keysIn(history).some((key) => {
    // A range stands only for the keys that are written.
    const isWritten = history.some((one) => writtenBy(one).has(key))
    return pair.every((one) =>
      isWritten ? stepsOn(key, one).length > 0 : one.steps.some((step) => "key" in step && step.key === key)
    )
  })

/** @param isOrdered - whether two transactions must respect real-time order. */
const isSerializable = (
  history: History,
  isOrdered: (one: RecordedTransaction, other: RecordedTransaction) => boolean,
): boolean => {
  const search = (state: State, left: History): boolean =>
    !left.some(isOk) || left.some((next) => {
      const rest = left.filter((other) => other !== next)
      const isTooEarly = rest.some((other) =>
        other.outcome._tag === "Ok" && isOrdered(other, next) &&
        (other.outcome.at < next.invoked || (other.process === next.process &&
          (other.invoked - next.invoked || history.indexOf(other) - history.indexOf(next)) < 0))
      )
      const reached = isTooEarly ? undefined : after(state, next)
      return reached !== undefined && search(reached, rest)
    })
  return search(new Map(), history)
}

const hasSnapshots = (history: History): boolean => {
  /** @param states - the initial state and the state after each commit; `written` has each commit's write set. */
  const search = (states: ReadonlyArray<State>, written: ReadonlyArray<ReadonlySet<string>>, left: History): boolean =>
    !left.some(isOk) || left.some((next) => {
      const own = writtenBy(next)
      const hasSnapshot = states.some((state, at) =>
        after(state, next) !== undefined && written.slice(at).every((keys) => keys.isDisjointFrom(own))
      )
      if (!hasSnapshot) return false
      const state = after(states.at(-1) as State, { ...next, outcome: { _tag: "Unknown" } }) as State
      return search([...states, state], [...written, own], left.filter((other) => other !== next))
    })
  return search([new Map()], [], history)
}

interface Written {
  readonly writer: RecordedTransaction
  readonly value: TransactionValue
}

/** All orders of some versions that respect each transaction's program order. */
const orders = (versions: ReadonlyArray<Written>): ReadonlyArray<ReadonlyArray<Written>> =>
  versions.length === 0
    ? [[]]
    : versions.flatMap((first, at) =>
      versions.slice(0, at).some(({ writer }) => writer === first.writer)
        ? []
        : orders(versions.filter((other) => other !== first)).map((rest) => [first, ...rest])
    )

const hasCycle = (edges: ReadonlyArray<readonly [unknown, unknown]>): boolean => {
  let left = edges.filter(([from, to]) => from !== to)
  for (let before = -1; before !== left.length;) {
    before = left.length
    // A node without predecessors is not on a cycle.
    left = left.filter(([from]) => left.some(([, to]) => to === from))
  }
  return left.length > 0
}

const isReadCommitted = (history: History, isDirty: boolean): boolean => {
  const versionsOf = (among: History, key: string): ReadonlyArray<Written> =>
    among.flatMap((writer) =>
      writer.steps.flatMap((step) =>
        (step._tag === "Append" || step._tag === "Write") && step.key === key ? [{ writer, value: step.value }] : []
      )
    )
  /** The dependency edges for a version order of a key, or undefined if the reads contradict it. */
  const dependencies = (committed: History, key: string, order: ReadonlyArray<Written>) => {
    const edges = order.slice(1).map(({ writer }, at) => [order[at]?.writer, writer] as const)
    const all = versionsOf(history, key)
    for (const reader of history.filter(isOk)) {
      const own: Array<TransactionValue> = []
      for (const step of stepsOn(key, reader)) {
        if (step._tag === "Append" || step._tag === "Write") {
          own.push(step.value)
          continue
        }
        const read = step._tag === "ReadList" ? step.values : step.value === null ? [] : [step.value]
        const versions = read.map((value) => all.find((version) => version.value === value))
        if (versions.includes(undefined)) return undefined
        const seen = (versions as ReadonlyArray<Written>).filter(({ writer }) =>
          !isDirty || step._tag === "Read" || isOk(writer)
        )
        const last = seen.at(-1)
        if (seen.some(({ value, writer }) => writer === reader && !own.includes(value))) return undefined
        if (own.length > 0 && last?.value !== own.at(-1)) return undefined
        if (step._tag === "ReadList" && seen.some(({ value }, at) => value !== order[at]?.value)) return undefined
        if (isDirty || last === undefined || last.writer === reader) continue
        if (!committed.includes(last.writer)) return undefined
        if (versionsOf([last.writer], key).at(-1)?.value !== last.value) return undefined
        edges.push([last.writer, reader])
      }
    }
    return edges
  }
  const keys = keysIn(history)
  const explains = (committed: History): boolean => {
    const search = (left: ReadonlyArray<string>, edges: ReadonlyArray<readonly [unknown, unknown]>): boolean => {
      const [key, ...rest] = left
      if (key === undefined) return !hasCycle(edges)
      return orders(versionsOf(committed, key)).some((order) => {
        const more = dependencies(committed, key, order)
        return more !== undefined && search(rest, [...edges, ...more])
      })
    }
    return search(keys, [])
  }
  const known = history.filter(isOk)
  if (isDirty) return explains(known)
  const unknown = history.filter(({ outcome }) => outcome._tag === "Unknown")
  return Array.from({ length: 2 ** unknown.length }, (_, chosen) => unknown.filter((_, at) => (chosen >> at) & 1))
    .some((chosen) => explains([...known, ...chosen]))
}

/** Whether a database with this isolation level could have produced the history. */
export const bruteForce = (level: IsolationLevel, history: History): boolean => {
  const happened = history.filter(({ outcome }) => outcome._tag !== "Failed")
  switch (level) {
    case "read-uncommitted":
      return isReadCommitted(history, true)
    case "read-committed":
      return isReadCommitted(history, false)
    case "snapshot-isolation":
      return hasSnapshots(happened)
    case "serializable":
      return isSerializable(happened, () => false)
    case "strict-serializable-per-key":
      return isSerializable(happened, haveCommonKey(history))
    case "strict-serializable":
      return isSerializable(happened, () => true)
  }
}
