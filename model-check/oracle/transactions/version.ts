/**
 * The versions of each key, with their writers, readers and neighbours.
 *
 * @module
 */
import { InvalidHistory } from "../histories/recorded-operation.ts"
import type { KeyedTransaction, TransactionStep, TransactionValue } from "./recorded-transaction.ts"

/** The writer of each key's initial version. */
export const NO_WRITER = -1

/** The state of a key after one write. */
export interface Version {
  readonly key: VersionedKey
  /** The index of the transaction in the history. */
  readonly writer: number
  readonly value: TransactionValue | null
  /** The number that the database gave it, if that is known. */
  revision: number | undefined
  /** The previous write of the same transaction to this key; `ownAfter` is the next. */
  readonly ownBefore: Version | undefined
  ownAfter: Version | undefined
  /** The number of reads of the key recorded before it. The last of them may be its writer's. */
  readonly reads: number
  /** The transactions that read it, other than its writer. */
  readonly readers: Array<number>
  /** Its index in the list, if a read showed it. */
  place: number
  /** Its direct predecessor, if known; `after` is its direct successor. */
  before: Version | undefined
  after: Version | undefined
  /** Whether `before` is known only because the writer read it, which proves nothing below snapshot isolation. */
  followsRead: boolean
}

/** A read by a committed transaction. */
export interface VersionRead {
  readonly reader: number
  /** The reader's own latest write to the key at that point. */
  readonly own: Version | undefined
  /** All values of a list; for a register, one value or none. */
  values: ReadonlyArray<TransactionValue>
  readonly revision: number | undefined
  /** The version that was read: the one that the last value created. */
  version: Version
}

/** The versions and reads of one key. */
export interface VersionedKey {
  readonly name: string
  readonly isList: boolean
  readonly initial: Version
  readonly versions: ReadonlyMap<TransactionValue, Version>
  readonly reads: ReadonlyArray<VersionRead>
}

const versionOf = (
  key: VersionedKey,
  writer: number,
  value: Version["value"],
  revision?: number,
  ownBefore?: Version,
): Version => ({
  key,
  writer,
  value,
  revision,
  ownBefore,
  ownAfter: undefined,
  reads: key.reads.length,
  readers: [],
  place: -1,
  before: undefined,
  after: undefined,
  followsRead: false,
})

const versionedKey = (name: string, isList: boolean) => {
  const key = { name, isList, versions: new Map<TransactionValue, Version>(), reads: new Array<VersionRead>() }
  const initial = versionOf(key as unknown as VersionedKey, NO_WRITER, null)
  return Object.assign(key, { initial, latest: initial })
}

const valuesOf = (read: Extract<TransactionStep, { _tag: "Read" | "ReadList" }>): VersionRead["values"] => {
  if (read._tag === "ReadList") return read.values
  return read.value === null ? [] : [read.value]
}

/**
 * Groups the writes and reads by key.
 *
 * @throws {@link InvalidHistory} if a value is written to a key twice, which would make its reads ambiguous.
 */
export const versionedKeys = (transactions: ReadonlyArray<KeyedTransaction>): ReadonlyArray<VersionedKey> => {
  const keys = new Map<string, ReturnType<typeof versionedKey>>()
  transactions.forEach(({ outcome, steps }, index) => {
    for (const step of steps) {
      const key = keys.getOrInsertComputed(
        step.key,
        () => versionedKey(step.key, step._tag === "Append" || step._tag === "ReadList"),
      )
      const own = key.latest.writer === index ? key.latest : undefined
      if (step._tag === "Append" || step._tag === "Write") {
        const { value } = step
        const other = key.versions.get(value)
        if (other !== undefined) {
          const reason =
            `${JSON.stringify(value)} is written to ${step.key}, and operation ${other.writer} also writes it; ` +
            "write each value only once, so that a read identifies its writer"
          throw new InvalidHistory({ what: "operation", index, reason })
        }
        const version = versionOf(key, index, value, step._tag === "Write" ? step.revision : undefined, own)
        if (own !== undefined) own.ownAfter = version
        key.latest = version
        key.versions.set(value, version)
      } else if (outcome._tag === "Ok") {
        const values = valuesOf(step)
        const revision = step._tag === "Read" ? step.revision : undefined
        key.reads.push({ reader: index, own, values, revision, version: key.initial })
      }
    }
  })
  return [...keys.values()]
}
