/**
 * Anomalies that are visible on a single key, without a dependency cycle.
 *
 * They include Adya's G1a and G1b and, for lists, the dirty update, incompatible orders and internal inconsistency of
 * Kingsbury and Alvaro, *Elle* (VLDB 2020), sections 4.1.5, 4.3.1 and 6. The lost update is P4 of Berenson et al., *A
 * Critique of ANSI SQL Isolation Levels* (SIGMOD 1995), and the non-repeatable read is its P2.
 *
 * @module
 */
import { InvalidHistory } from "../histories/recorded-operation.ts"
import type { Anomaly, AnomalyName, Phenomenon } from "./anomaly.ts"
import { guarantees, type IsolationLevel } from "./isolation-level.ts"
import type { RecordedTransaction, TransactionValue } from "./recorded-transaction.ts"
import { NO_WRITER, type Version, type VersionedKey, type VersionRead } from "./version.ts"

/** The findings of examining each key separately. */
export interface Observed {
  /** At most one anomaly of each name. */
  readonly anomalies: ReadonlyArray<Anomaly>
  /** The committed transactions: those reported as committed, and those whose writes were read. */
  readonly committed: Uint8Array
}

const phenomena: { readonly [name in AnomalyName]?: Phenomenon } = {
  "aborted read": "G1a",
  "intermediate read": "G1b",
  "non-repeatable read": "G-single",
  "lost update": "G-single",
}

const show = (value: unknown): string => JSON.stringify(value)

/** Formats the few values of a list that end at an index, since the list may be long. */
const excerpt = (values: ReadonlyArray<TransactionValue>, place: number): string => {
  const around = values.slice(Math.max(0, place - 2), place + 1).map(show)
  return `[${[...place > 2 ? ["…"] : [], ...around, ...place + 1 < values.length ? ["…"] : []].join(", ")}]`
}

/** Formats the result of a read. */
const readText = ({ values, version: { key } }: VersionRead): string =>
  key.isList ? excerpt(values, values.length - 1) : show(values[0] ?? null)

const wrote = ({ key }: Version): string => key.isList ? "appended" : "wrote"

/** Examines each key, and resolves the version that each read saw and each version's position in its list. */
export const observe = (
  transactions: ReadonlyArray<RecordedTransaction>,
  keys: ReadonlyArray<VersionedKey>,
  level: IsolationLevel,
): Observed => {
  const isClean = guarantees(level, "read-committed")
  const hasSnapshots = guarantees(level, "snapshot-isolation")
  const committed = Uint8Array.from(transactions, ({ outcome }) => outcome._tag === "Ok" ? 1 : 0)
  const hasFailed = (writer: number): boolean => transactions[writer]?.outcome._tag === "Failed"
  const anomalies = new Map<AnomalyName, Anomaly>()
  const report = (name: AnomalyName, involved: ReadonlyArray<number>, explanation: string): void => {
    if (anomalies.has(name)) return
    anomalies.set(name, {
      name,
      phenomenon: phenomena[name],
      transactions: involved.map((index) => transactions[index]),
      explanation,
    })
  }

  /** Resolves a value to its version, and reports garbage reads and aborted reads. */
  const resolve = (key: VersionedKey, read: VersionRead, value: TransactionValue): Version | undefined => {
    const version = key.versions.get(value)
    const { reader } = read
    if (version === undefined) {
      report(
        "garbage read",
        [reader],
        `T${reader} read ${show(value)} from ${key.name}, which no transaction wrote`,
      )
    } else if (isClean) {
      const { writer } = version
      if (hasFailed(writer)) {
        report(
          "aborted read",
          [writer, reader],
          `T${writer} ${wrote(version)} ${show(value)} to ${key.name} and was aborted, and T${reader} read it`,
        )
      } else committed[writer] = 1
    }
    return version
  }

  /** Infers the order of appends from the longest read, of which all other reads must be prefixes. */
  const observeList = (key: VersionedKey): void => {
    if (!isClean) {
      // Dirty reads may include values that were rolled back, which reveal nothing about the committed order.
      for (const read of key.reads) {
        read.values = read.values.filter((value) => committed[key.versions.get(value)?.writer ?? NO_WRITER] !== 0)
      }
    }
    let [longest] = key.reads
    if (longest === undefined) return
    for (const read of key.reads) if (read.values.length > longest.values.length) longest = read
    let before: Version | undefined
    for (const [place, value] of longest.values.entries()) {
      const version = resolve(key, longest, value)
      if (version === undefined) continue
      const { ownBefore, writer } = version
      if (version.place >= 0) {
        report(
          "duplicate write",
          [writer, longest.reader],
          `T${writer} appended ${show(value)} to ${key.name} once, and T${longest.reader} read it twice`,
        )
        continue
      }
      version.place = place
      if (ownBefore !== undefined && ownBefore.place < 0) {
        report(
          "incompatible orders",
          [writer, longest.reader],
          `T${writer} appended ${show(ownBefore.value)} to ${key.name} before ${show(value)}, and ` +
            `T${longest.reader} read ${excerpt(longest.values, place)}`,
        )
      }
      if (isClean && before !== undefined && hasFailed(before.writer) && !hasFailed(writer)) {
        report(
          "dirty update",
          [before.writer, writer],
          `T${before.writer} appended ${show(before.value)} to ${key.name} and was aborted, and T${writer} appended ` +
            `${show(value)} after it`,
        )
      }
      before = version
    }
    for (const read of key.reads) {
      const last = read.values.at(-1)
      read.version = (last === undefined ? undefined : key.versions.get(last)) ?? key.initial
      const place = read.values.findIndex((value, place) => value !== longest.values[place])
      if (place < 0) continue
      for (const value of read.values) resolve(key, read, value)
      report(
        "incompatible orders",
        [read.reader, longest.reader],
        `T${read.reader} read ${excerpt(read.values, place)} from ${key.name}, and T${longest.reader} read ` +
          `${excerpt(longest.values, place)}: neither is a prefix of the other`,
      )
    }
  }

  const observeRegister = (key: VersionedKey): void => {
    for (const read of key.reads) {
      const [value] = read.values
      if (value === undefined) continue
      const version = resolve(key, read, value)
      if (version === undefined) continue
      read.version = version
      if (read.revision === undefined) continue
      version.revision ??= read.revision
      if (version.revision !== read.revision) {
        const reason =
          `${show(value)} was read from ${key.name} with the revision ${read.revision}, but its revision is ` +
          `${version.revision}`
        throw new InvalidHistory({ what: "operation", index: read.reader, reason })
      }
    }
  }

  /** Checks a read for internal inconsistency, and for intermediate and non-repeatable reads. */
  const observeReader = (read: VersionRead, previous: VersionRead | undefined): void => {
    const { own, reader, version } = read
    const { key, ownAfter, writer } = version
    if (own === undefined) version.readers.push(reader)
    if (own !== undefined && version !== own) {
      report(
        "internal inconsistency",
        [reader],
        `T${reader} ${wrote(own)} ${show(own.value)} to ${key.name}, and then read ${readText(read)}`,
      )
    } else if (isClean && writer !== reader && ownAfter !== undefined) {
      report(
        "intermediate read",
        [writer, reader],
        `T${writer} ${wrote(version)} ${show(version.value)} and later ${show(ownAfter.value)} to ${key.name}, and ` +
          `T${reader} read ${readText(read)} in between`,
      )
    }
    if (!hasSnapshots || own !== undefined || previous === undefined || previous.reader !== reader) return
    if (previous.version !== version) {
      report(
        "non-repeatable read",
        [reader],
        `T${reader} read ${readText(previous)} from ${key.name}, and then ${
          readText(read)
        }, without writing to it in between`,
      )
    }
  }

  /**
   * Checks a write against its transaction's earlier reads, for reads of its own future writes and for lost updates.
   */
  const observeWriter = (version: Version, updates: Map<Version, Version>): void => {
    const { key, ownBefore, reads, value, writer } = version
    for (let at = reads - 1; key.reads[at]?.reader === writer; at--) {
      const read = key.reads[at]
      const isSeen = key.isList ? version.place >= 0 && version.place < read.values.length : read.version === version
      if (!isSeen) continue
      report(
        "internal inconsistency",
        [writer],
        `T${writer} read ${readText(read)} from ${key.name} before it ${wrote(version)} ${show(value)} to it`,
      )
    }
    const read = key.reads[reads - 1]
    if (!hasSnapshots || ownBefore !== undefined || read?.reader !== writer) return
    const other = updates.get(read.version)
    if (other === undefined) updates.set(read.version, version)
    else {
      report(
        "lost update",
        [other.writer, writer],
        `T${other.writer} and T${writer} both read ${readText(read)} from ${key.name}; then T${other.writer} ${
          wrote(other)
        } ` +
          `${show(other.value)} to it and T${writer} ${show(value)}, neither seeing the other's write`,
      )
    }
  }

  for (const key of keys) {
    if (key.isList) observeList(key)
    else observeRegister(key)
    key.reads.forEach((read, at) => observeReader(read, key.reads[at - 1]))
    const updates = new Map<Version, Version>()
    for (const version of key.versions.values()) observeWriter(version, updates)
  }
  return { anomalies: [...anomalies.values()], committed }
}
