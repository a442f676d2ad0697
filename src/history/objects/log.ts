/**
 * The specification of an append-only log.
 *
 * @module
 */
import { Schema } from "effect"
import { encode } from "../../model/values/encoding.ts"
import { asCollection } from "../collections.ts"
import { withCompactForm } from "../compact-form.ts"
import { Elements, Fingerprinted, withLast } from "../fingerprinted.ts"
import { withOperationSchemas } from "../operation-schemas.ts"
import type { SequentialObject } from "../sequential-object.ts"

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
  readonly appended: (log: S, append: { readonly value: unknown }) => S
  /** As `Array.prototype.slice`. */
  readonly entries: (log: S, from: number) => ReadonlyArray<unknown>
}

const logOver = <S>(
  { appended, empty, entries, lengthOf }: LogStates<S>,
): SequentialObject<S, LogOperation, LogResult> =>
  withOperationSchemas(
    { operations: LogOperation.cases, results: LogResult.cases },
    asCollection<SequentialObject<S, LogOperation, LogResult>>("log", {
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
          ? [appended(log, operation), { _tag: "AppendOk", offset: lengthOf(log) }]
          : [log, { _tag: "ReadOk", values: entries(log, operation.from) }],
    }),
  )

/** The last entry of a log, which links to the others. */
interface LastEntry {
  readonly value: unknown
  readonly length: number
  readonly previous: LastEntry | undefined
}

/** A log in which an append copies nothing. */
const compactLog = (): SequentialObject<Fingerprinted<LastEntry> | null, LogOperation, LogResult> => {
  const elements = new Elements()
  const lastOf = (log: Fingerprinted<LastEntry> | null): LastEntry | undefined =>
    log === null ? undefined : Fingerprinted.contentsOf(log)
  const lengthOf = (log: Fingerprinted<LastEntry> | null): number => lastOf(log)?.length ?? 0
  return logOver<Fingerprinted<LastEntry> | null>({
    empty: null,
    lengthOf,
    appended: (log, append) =>
      new Fingerprinted(
        withLast(log?.fingerprint ?? 0n, elements.of(append)),
        { value: append.value, length: lengthOf(log) + 1, previous: lastOf(log) },
      ),
    entries: (log, from) => {
      const start = Math.trunc(from < 0 ? lengthOf(log) + from : from) || 0
      const entries: Array<unknown> = []
      for (let at = lastOf(log); at !== undefined && at.length > start; at = at.previous) entries.push(at.value)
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
    compactLog,
    logOver<ReadonlyArray<unknown>>({
      empty: [],
      lengthOf: ({ length }) => length,
      appended: (log, { value }) => [...log, value],
      entries: (log, from) => log.slice(from),
    }),
  )
