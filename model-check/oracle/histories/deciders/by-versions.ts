/**
 * Decides a history by sorting, if its results name {@link Versions}: that of a register in which each read identifies its
 * write, of a store with appends, of a grow-only set or of a log.
 *
 * @module
 */
import { collectionOf } from "../../../../src/history/collections.ts"
import type { Entry } from "../../../../src/history/entry-table.ts"
import { registersOf } from "../../../../src/history/registers.ts"
import type { SequentialObject } from "../../../../src/history/sequential-object.ts"
import { ANY_RESULT } from "../../../../src/history/transitions.ts"
import { concatenated } from "../../../../src/model/values/lookup.ts"
import type { JudgedObject, Threads } from "../consistency.ts"
import { completedAt } from "../recorded-operation.ts"
import { placeInLog } from "./log-versions.ts"
import { INITIAL_WRITE, readsFrom } from "./reads-from.ts"
import { placeInSet } from "./set-versions.ts"
import { placeInText } from "./text-versions.ts"
import { orderVersions } from "./version-order.ts"
import { type Placing, type Reading, Versions } from "./versions.ts"
import { checkByZones, type ZoneVerdict } from "./zones.ts"

/** Under causal consistency, at most this many processes of a conflict are checked alone. */
const MAX_VIEWS = 4

/** Whether the results of an object may name versions. */
export const hasVersions = (object: JudgedObject): boolean =>
  collectionOf(object) !== undefined || ("apply" in object && object.overwrites !== undefined)

/** Places blind writes and queries of any object. */
const placeInRegister = (object: SequentialObject<any, any, any>): Placing => (versions, own) => {
  const { entries } = versions
  const sources = readsFrom(object, own.map((entry) => entries[entry]))
  if (sources === undefined) return false
  if ("wrong" in sources) return { wrong: sources.wrong.map((at) => own[at]) }
  const initial = versions.initialBlock()
  for (const [at, entry] of own.entries()) {
    if (entries[entry].answer !== undefined && !sources.has(at)) versions.writeBlock(initial, entry)
  }
  for (const [read, write] of sources) {
    versions.place(
      own[read],
      write === INITIAL_WRITE ? initial : versions.writeBlock(initial, own[write], own[read]),
      1,
    )
  }
  return true
}

const placingFor = (object: JudgedObject, entries: ReadonlyArray<Entry>, own: ReadonlyArray<number>): Placing => {
  const collection = collectionOf(object)
  if (collection !== undefined) return collection === "log" ? placeInLog : placeInSet
  const registers = registersOf(object)
  const hasAppends = registers?.append !== undefined &&
    own.some((entry) => Object(entries[entry].operation)._tag === registers.append)
  return hasAppends ? placeInText(registers) : placeInRegister(object as SequentialObject<any, any, any>)
}

/** Sorts the versions of some entries. If that fails after a guess, a conflict without the guess still refutes them. */
const sorted = (
  object: JudgedObject,
  entries: ReadonlyArray<Entry>,
  reading: Reading,
  sort: (versions: Versions) => ZoneVerdict | undefined,
): ZoneVerdict | undefined => {
  const versions = new Versions(entries, reading)
  for (const own of Map.groupBy(entries.keys(), (entry) => object.part?.(entries[entry].operation)).values()) {
    const placed = placingFor(object, entries, own)(versions, own)
    if (placed !== true) return placed || undefined
  }
  const found = sort(versions)
  if (reading === "relaxed") return found && "wrong" in found ? found : undefined
  return versions.isGuessed && !(found && "order" in found) ? sorted(object, entries, "relaxed", sort) : found
}

/** Decides the entries of one partition by their times alone. */
export const byVersionsInTime = (object: JudgedObject, entries: ReadonlyArray<Entry>): ZoneVerdict | undefined =>
  sorted(object, entries, "earliest", checkByZones)

/**
 * Decides the entries of any partitions, in program order and by their times.
 *
 * A sequential witness is also a causal one. A replica must explain the results of
 * its process with all updates in program order, so a conflict refutes causal consistency if it needs only those results.
 */
export const byVersionsInProgramOrder = (
  object: JudgedObject,
  { recorded, threads }: Threads,
  isCausal: boolean,
  hasTime: () => boolean,
): ZoneVerdict | undefined => {
  const entries = concatenated(threads)
  // An update with an unknown outcome is thus left until another operation needs it.
  const guide = recorded.map((one) => one.invoked / 2 + completedAt(one) / 2)
  const check = (some: ReadonlyArray<Entry>) =>
    sorted(object, some, "guess", (versions) => {
      const found = orderVersions(versions, threads, guide, hasTime)
      if (found === undefined || "order" in found || versions.needsOtherResults) return found
      // An update of a register can explain only the reads of its own block.
      const blocks = new Set(found.wrong.map((entry) => versions.blockOf[entry]!))
      const among = collectionOf(object) ? [...entries.keys()] : [...blocks].flatMap(({ members }) => members)
      return { ...found, isComplete: true, among }
    })
  const found = check(entries)
  if (!isCausal || found === undefined || "order" in found) return found
  const isQuery = ({ operation }: Entry): boolean => object.isQuery?.(operation) === true
  const readersFirst = found.wrong.toSorted((one, other) =>
    Number(isQuery(entries[other])) - Number(isQuery(entries[one]))
  )
  for (const process of new Set(readersFirst.map((entry) => recorded[entry].process)).values().take(MAX_VIEWS)) {
    if (!hasTime()) return undefined
    const view = entries.map((entry, at) =>
      recorded[at].process === process
        ? entry
        : { ...entry, answer: isQuery(entry) ? undefined : entry.answer && ANY_RESULT }
    )
    const own = check(view)
    if (own !== undefined && "wrong" in own) return own
  }
  return undefined
}
