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

const writeText = (version: Version): string =>
  `T${version.writer} ${wrote(version)} ${show(version.value)} to ${version.key.name}`

/** Collects the findings of all keys. */
class Findings {
  readonly anomalies = new Map<AnomalyName, Anomaly>()
  readonly committed: Uint8Array
  /** Whether the level forbids dirty reads. */
  readonly isClean: boolean
  readonly hasSnapshots: boolean
  readonly #transactions: ReadonlyArray<RecordedTransaction>

  constructor(transactions: ReadonlyArray<RecordedTransaction>, level: IsolationLevel) {
    this.#transactions = transactions
    this.committed = Uint8Array.from(transactions, ({ outcome }) => outcome._tag === "Ok" ? 1 : 0)
    this.isClean = guarantees(level, "read-committed")
    this.hasSnapshots = guarantees(level, "snapshot-isolation")
  }

  hasFailed(writer: number): boolean {
    return this.#transactions[writer]?.outcome._tag === "Failed"
  }

  report(name: AnomalyName, involved: ReadonlyArray<number>, explanation: string): void {
    if (this.anomalies.has(name)) return
    const transactions = involved.map((index) => this.#transactions[index])
    this.anomalies.set(name, { name, phenomenon: phenomena[name], transactions, indices: involved, explanation })
  }
}

/** Resolves a value to its version, and reports garbage reads and aborted reads. */
const resolve = (found: Findings, key: VersionedKey, reader: number, value: TransactionValue): Version | undefined => {
  const version = key.versions.get(value)
  if (version === undefined) {
    found.report(
      "garbage read",
      [reader],
      `T${reader} read ${show(value)} from ${key.name}, which no transaction wrote`,
    )
  } else if (found.isClean && found.hasFailed(version.writer)) {
    found.report(
      "aborted read",
      [version.writer, reader],
      `${writeText(version)} and was aborted, and T${reader} read it`,
    )
  } else if (found.isClean) {
    // Without dirty reads, a writer whose outcome is unknown has committed if its value was read.
    found.committed[version.writer] = 1
  }
  return version
}

/** Gives each version in a read of a list its position. */
const observeAppends = (found: Findings, key: VersionedKey, { reader, values }: VersionRead): void => {
  let before: Version | undefined
  for (const [place, value] of values.entries()) {
    const version = resolve(found, key, reader, value)
    if (version === undefined) continue
    const { ownBefore, writer } = version
    if (version.place >= 0) {
      found.report("duplicate write", [writer, reader], `${writeText(version)} once, and T${reader} read it twice`)
      continue
    }
    version.place = place
    // The writer's previous append is missing, or comes later.
    if (ownBefore !== undefined && ownBefore.place < 0) {
      const text = `${writeText(ownBefore)} before ${show(value)}, and T${reader} read ${excerpt(values, place)}`
      found.report("incompatible orders", [writer, reader], text)
    }
    if (found.isClean && before !== undefined && found.hasFailed(before.writer) && !found.hasFailed(writer)) {
      const text = `${writeText(before)} and was aborted, and T${writer} appended ${show(value)} after it`
      found.report("dirty update", [before.writer, writer], text)
    }
    before = version
  }
}

/** Infers the order of appends from the longest read, of which all other reads must be prefixes. */
const observeList = (found: Findings, key: VersionedKey): void => {
  if (key.reads.length === 0) return
  // Dirty reads may include values that were rolled back, which reveal nothing about the committed order.
  for (const read of found.isClean ? [] : key.reads) {
    read.values = read.values.filter((value) => found.committed[key.versions.get(value)?.writer ?? NO_WRITER] !== 0)
  }
  const longest = key.reads.reduce((best, read) => read.values.length > best.values.length ? read : best)
  observeAppends(found, key, longest)
  for (const read of key.reads) {
    const { reader, values } = read
    read.version = key.versions.get(values.at(-1)!) ?? key.initial
    const place = values.findIndex((value, place) => value !== longest.values[place])
    if (place < 0) continue
    // The values of a prefix have been resolved with the longest read, but these have not.
    for (const value of values) resolve(found, key, reader, value)
    const text = `T${reader} read ${excerpt(values, place)} from ${key.name}, and T${longest.reader} read ` +
      `${excerpt(longest.values, place)}: neither is a prefix of the other`
    found.report("incompatible orders", [reader, longest.reader], text)
  }
}

const observeRegister = (found: Findings, key: VersionedKey): void => {
  for (const read of key.reads) {
    const { reader, revision, values: [value] } = read
    const version = value === undefined ? undefined : resolve(found, key, reader, value)
    if (version === undefined) continue
    read.version = version
    version.revision ??= revision
    if (revision === undefined || revision === version.revision) continue
    const reason = `${
      show(value)
    } was read from ${key.name} with the revision ${revision}, but its revision is ${version.revision}`
    throw new InvalidHistory({ what: "operation", index: reader, reason })
  }
}

/** Checks a read for internal inconsistency, and for intermediate and non-repeatable reads. */
const observeReader = (found: Findings, read: VersionRead, previous: VersionRead | undefined): void => {
  const { own, reader, version } = read
  const { key, ownAfter, writer } = version
  // A read after the reader's own write depends on no other transaction.
  if (own === undefined) version.readers.push(reader)
  if (own !== undefined && version !== own) {
    found.report("internal inconsistency", [reader], `${writeText(own)}, and then read ${readText(read)}`)
  } else if (found.isClean && writer !== reader && ownAfter !== undefined) {
    const text = `T${writer} ${wrote(version)} ${show(version.value)} and later ${show(ownAfter.value)} to ${key.name}`
    found.report("intermediate read", [writer, reader], `${text}, and T${reader} read ${readText(read)} in between`)
  }
  if (found.hasSnapshots && own === undefined && previous?.reader === reader && previous.version !== version) {
    const text = `T${reader} read ${readText(previous)} from ${key.name}, and then ${readText(read)}`
    found.report("non-repeatable read", [reader], `${text}, without writing to it in between`)
  }
}

/**
 * Checks a write against its transaction's earlier reads, for reads of its own future writes and for lost updates.
 *
 * @param updates - for each version, the first write of a transaction that had read it.
 */
const observeWriter = (found: Findings, version: Version, updates: Map<Version, Version>): void => {
  const { key, ownBefore, reads, value, writer } = version
  // The reads of one transaction are adjacent.
  for (let at = reads - 1; key.reads[at]?.reader === writer; at--) {
    const read = key.reads[at]
    const isSeen = key.isList ? version.place >= 0 && version.place < read.values.length : read.version === version
    if (!isSeen) continue
    const text = `T${writer} read ${readText(read)} from ${key.name} before it ${wrote(version)} ${show(value)} to it`
    found.report("internal inconsistency", [writer], text)
  }
  const read = key.reads[reads - 1]
  // Only a transaction's first write replaces what it read, and only a snapshot forbids two to replace one version.
  if (!found.hasSnapshots || ownBefore !== undefined || read?.reader !== writer) return
  const other = updates.getOrInsertComputed(read.version, () => version)
  if (other === version) return
  const text = `T${other.writer} and T${writer} both read ${readText(read)} from ${key.name}; then T${other.writer} ` +
    `${wrote(other)} ${show(other.value)} to it and T${writer} ${show(value)}, neither seeing the other's write`
  found.report("lost update", [other.writer, writer], text)
}

/** Examines each key, and resolves the version that each read saw and each version's position in its list. */
export const observe = (
  transactions: ReadonlyArray<RecordedTransaction>,
  keys: ReadonlyArray<VersionedKey>,
  level: IsolationLevel,
): Observed => {
  const found = new Findings(transactions, level)
  for (const key of keys) {
    if (key.isList) observeList(found, key)
    else observeRegister(found, key)
    key.reads.forEach((read, at) => observeReader(found, read, key.reads[at - 1]))
    const updates = new Map<Version, Version>()
    for (const version of key.versions.values()) observeWriter(found, version, updates)
  }
  return { anomalies: [...found.anomalies.values()], committed: found.committed }
}
