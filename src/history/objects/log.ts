/**
 * The specification of an append-only log.
 *
 * @module
 */
import { Schema } from "effect"
import { ChildTable } from "../../model/values/child-table.ts"
import { encode } from "../../model/values/encoding.ts"
import { withCompactForm } from "../compact-form.ts"
import { withOperationSchemas } from "../operation-schemas.ts"
import type { SequentialObject } from "../sequential-object.ts"
import { ValueInterner } from "../value-interner.ts"

/**
 * The operations of an {@link appendLog}.
 *
 * @category Data types
 */
export const LogOperation = Schema.TaggedUnion({
  Append: { value: Schema.Unknown },
  /** Reads the entries from this offset on. */
  Read: { from: Schema.Int },
})
/**
 * The type of {@link LogOperation}.
 *
 * @category Data types
 */
export type LogOperation = typeof LogOperation.Type

/**
 * The results of an {@link appendLog}.
 *
 * @category Data types
 */
export const LogResult = Schema.TaggedUnion({
  /** The 0-based offset of the new entry. */
  AppendOk: { offset: Schema.Int },
  ReadOk: { values: Schema.Array(Schema.Unknown) },
})
/**
 * The type of {@link LogResult}.
 *
 * @category Data types
 */
export type LogResult = typeof LogResult.Type

/** A representation of the states of a log. */
interface LogStates<S> {
  readonly empty: S
  readonly lengthOf: (log: S) => number
  readonly appended: (log: S, value: unknown) => S
  /** As `Array.prototype.slice`. */
  readonly entries: (log: S, from: number) => ReadonlyArray<unknown>
}

const logOver = <S>(
  { appended, empty, entries, lengthOf }: LogStates<S>,
): SequentialObject<S, LogOperation, LogResult> =>
  withOperationSchemas(
    { operations: LogOperation.cases, results: LogResult.cases },
    {
      initial: empty,
      isQuery: ({ _tag }) => _tag === "Read",
      isTooLate: (log, operation, result) =>
        operation._tag === "Append"
          ? result?._tag === "AppendOk" && result.offset < lengthOf(log)
          // A negative offset counts from the end, so later appends change what it reads.
          : result?._tag === "ReadOk" && operation.from >= 0 &&
            entries(log, operation.from).some((value, index) => encode(value) !== encode(result.values[index])),
      apply: (log, operation) =>
        operation._tag === "Append"
          ? [appended(log, operation.value), { _tag: "AppendOk", offset: lengthOf(log) }]
          : [log, { _tag: "ReadOk", values: entries(log, operation.from) }],
    },
  )

/** A log whose state is the number of a node in a trie of the entries, so that an append copies nothing. */
const logInTrie = (): SequentialObject<number, LogOperation, LogResult> => {
  const nodes = [{ length: 0, parent: 0, value: undefined as unknown }]
  const values = new ValueInterner()
  const children = new ChildTable(values.store)
  return logOver({
    empty: 0,
    lengthOf: (log) => nodes[log].length,
    appended: (parent, value) => {
      const id = values.of(value)
      const known = children.get(parent + 1, id)
      if (known > 0) return known
      children.set(parent + 1, id, nodes.length)
      return nodes.push({ length: nodes[parent].length + 1, parent, value }) - 1
    },
    entries: (log, from) => {
      const start = Math.trunc(from < 0 ? nodes[log].length + from : from) || 0
      const entries: Array<unknown> = []
      for (let at = log; at > 0 && nodes[at].length > start; at = nodes[at].parent) entries.push(nodes[at].value)
      return entries.toReversed()
    },
  })
}

/**
 * The specification of an append-only log that starts empty, such as a Kafka partition.
 *
 * @example
 * ```ts
 * import { appendLog } from "touchstone/oracle"
 *
 * const { apply } = appendLog()
 * apply(["a"], { _tag: "Append", value: "b" }) // => [["a", "b"], { _tag: "AppendOk", offset: 1 }]
 * apply(["a", "b"], { _tag: "Read", from: 1 })[1] // => { _tag: "ReadOk", values: ["b"] }
 * ```
 *
 * @category Data types
 */
export const appendLog = (): SequentialObject<ReadonlyArray<unknown>, LogOperation, LogResult> =>
  withCompactForm(
    logInTrie,
    logOver<ReadonlyArray<unknown>>({
      empty: [],
      lengthOf: ({ length }) => length,
      appended: (log, value) => [...log, value],
      entries: (log, from) => log.slice(from),
    }),
  )
