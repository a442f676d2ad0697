/**
 * Recorded histories of databases: transactions, their reads and writes, and their outcomes.
 *
 * @module
 */
import { InvalidHistory, validateHistory } from "../histories/recorded-operation.ts"

/**
 * A value that a transaction writes.
 *
 * @category Transactions
 */
export type TransactionValue = string | number

/**
 * One read or write of a transaction (a *micro-operation* in Elle).
 *
 * A key is either a list, to which values are appended, or a register, which is overwritten. Lists reveal more, because
 * a read shows the order of the writes. For a register, the database may report a `revision` that increases with each
 * version, like etcd's `mod_revision`; if all revisions are known, so is the version order.
 *
 * No step deletes a key. To test deletions, write a unique value that marks the key as deleted, and read it like any other.
 *
 * @category Transactions
 */
export type TransactionStep<Key extends string | number = string> =
  | { readonly _tag: "Append"; readonly key: Key; readonly value: TransactionValue }
  | { readonly _tag: "ReadList"; readonly key: Key; readonly values: ReadonlyArray<TransactionValue> }
  | { readonly _tag: "Write"; readonly key: Key; readonly value: TransactionValue; readonly revision?: number }
  /** The value is `null` if the key had never been written. */
  | { readonly _tag: "Read"; readonly key: Key; readonly value: TransactionValue | null; readonly revision?: number }
  /**
   * Reads all registers whose keys lie in a range. A key in the range that `entries` omits was read as absent. Numeric
   * bounds compare numbers, and strings are compared by code point. If a limit has cut the scan short, end the range at
   * the last key, and leave that entry out.
   */
  | {
    readonly _tag: "ReadRange"
    /** The inclusive lower bound; none by default. */
    readonly from?: string | number
    /** The exclusive upper bound; none by default. */
    readonly to?: string | number
    /** The keys that were found, in any order. */
    readonly entries: ReadonlyArray<{ readonly key: Key; readonly value: TransactionValue }>
  }

/** A step that reads a range of keys. */
export type RangeRead = Extract<TransactionStep, { readonly _tag: "ReadRange" }>

/** A step on one key. */
export type KeyStep = Exclude<TransactionStep, RangeRead>

/**
 * One transaction of a history. A process runs its transactions sequentially. Times are numbers in any unit, from one
 * clock.
 *
 * The outcome is one of:
 *
 * - `Ok`: it committed, and the commit was acknowledged at this time;
 * - `Failed`: it aborted, and none of its writes will ever be visible;
 * - `Unknown`: it may have committed, may commit at any later time, or never.
 *
 * Only the reads of `Ok` transactions are checked; the others may omit theirs.
 *
 * For integer keys, write `RecordedTransaction<number>`. A history that has both `1` and `"1"` as keys is rejected.
 *
 * @category Transactions
 */
export interface RecordedTransaction<Key extends string | number = string> {
  readonly process: string
  readonly steps: ReadonlyArray<TransactionStep<Key>>
  readonly invoked: number
  readonly outcome:
    | { readonly _tag: "Ok"; readonly at: number }
    | { readonly _tag: "Failed"; readonly at: number }
    | { readonly _tag: "Unknown" }
  /** As in {@link RecordedOperation}. */
  readonly unreadableTime?: string
}

/** A transaction without range reads. */
export interface KeyedTransaction extends RecordedTransaction {
  readonly steps: ReadonlyArray<KeyStep>
}

/** The error for a step that deletes a key. */
export const NO_DELETIONS = "deletions are not supported; write a unique value that marks the key as deleted"

/** Whether a step may write this value. */
export const isValue = (value: unknown): boolean =>
  typeof value === "string" || (typeof value === "number" && !Number.isNaN(value))

const reasonAgainst = (step: KeyStep): string | undefined => {
  switch (step._tag) {
    case "Append":
    case "Write":
      if (isValue(step.value)) return undefined
      return `a written value must be a string or a number${step.value === null ? ` (${NO_DELETIONS})` : ""}`
    case "Read":
      return step.value === null || isValue(step.value) ? undefined : "a read must return a string, a number or null"
    case "ReadList":
      return Array.isArray(step.values) && step.values.every(isValue)
        ? undefined
        : "a list read must return an array of strings and numbers"
    default: {
      const { _tag } = step as { readonly _tag: unknown }
      return _tag === "Delete" ? NO_DELETIONS : `${JSON.stringify(_tag)} is not a kind of transaction step`
    }
  }
}

/** @throws {@link InvalidHistory} if the history is malformed, or cannot be checked. */
export const validateTransactions = (transactions: ReadonlyArray<KeyedTransaction>): void => {
  validateHistory(transactions.map(({ invoked, outcome, process }) => ({
    process,
    operation: undefined,
    invoked,
    outcome: outcome._tag === "Ok" ? { ...outcome, result: undefined } : outcome,
  })))
  const lists = new Map<string, boolean>()
  transactions.forEach(({ outcome, steps }, index) => {
    for (const step of steps) {
      const isRead = step._tag === "Read" || step._tag === "ReadList"
      const reason = isRead && outcome._tag !== "Ok" ? undefined : reasonAgainst(step)
      if (reason !== undefined) {
        throw new InvalidHistory({ what: "operation", index, reason: `${reason}, at the key ${step.key}` })
      }
      const isList = step._tag === "Append" || step._tag === "ReadList"
      if ((lists.get(step.key) ?? isList) !== isList) {
        const reason = `${step.key} is used both as a list and as a register; use separate keys`
        throw new InvalidHistory({ what: "operation", index, reason })
      }
      lists.set(step.key, isList)
    }
  })
}
