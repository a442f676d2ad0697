/**
 * Orders {@link Versions} in program order, by a depth-first topological sort that learns from its cycles.
 *
 * An operation waits for the previous one of its process, and for the lower ranks of its block. A blind write also waits
 * for the blocks that are known to precede its own, and for the rest of its partition's *open* block. Only that last wait
 * is a choice. A cycle without a choice refutes the history. In a cycle with one, the opposite order of the two blocks is
 * forced. With several, the sort reverses one as a guess. The problem is NP-complete (Gibbons and Korach, *Testing shared
 * memories*, 1997), so it may give up, but one partition needs no guess.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import { digraph, shortCycles } from "../cycle.ts"
import type { VersionBlock, Versions } from "./versions.ts"
import type { ZoneVerdict } from "./zones.ts"

/** Each operation by which the longest order grows earns this many steps, up to a maximum. */
const CREDIT = 1_024
const MAX_CREDIT = 2 ** 22
/** The arcs that the search for a short cycle of blocks may scan. */
const MAX_ARCS = 2 ** 20

/** One block precedes another of its partition. */
interface Precedence {
  readonly earlier: VersionBlock
  readonly later: VersionBlock
  /** Whether it is `forced`, a `guess`, or only how the present order has `opened` the blocks. */
  readonly kind: "forced" | "guess" | "opened"
  /** The entries and the other precedences that force it. */
  readonly entries: ReadonlyArray<number>
  readonly premises: ReadonlyArray<Precedence>
}

/** Why an entry waits for another. */
type Wait = "program" | "rank" | Precedence

/** The entries from which some precedences follow. */
const reasonsOf = (entries: ReadonlyArray<number>, premises: ReadonlyArray<Precedence>): ReadonlyArray<number> => {
  const all = new Set(premises)
  for (const one of all) for (const premise of one.premises) all.add(premise)
  return [...entries, ...all.values().flatMap((one) => one.entries)]
}

/** By entry, its predecessor in program order; and the precedences of the blocks that a process has used in turn. */
const programOrderOf = ({ blockOf }: Versions, threads: ReadonlyArray<ReadonlyArray<Entry>>) => {
  const previous = new Int32Array(blockOf.length).fill(-1)
  const precedences: Array<Precedence> = []
  let end = 0
  for (const { length } of threads) {
    /** By the initial block of a partition: the last entry on it. */
    const lastOn = new Map<VersionBlock, number>()
    end += length
    for (let entry = end - length, last = -1; entry < end; entry++) {
      const later = blockOf[entry]
      if (later === undefined) continue
      const before = lastOn.get(later.initial ?? later) ?? entry
      const earlier = blockOf[before]!
      if (earlier !== later) {
        precedences.push({ earlier, later, kind: "forced", entries: [before, entry], premises: [] })
      }
      lastOn.set(later.initial ?? later, entry)
      previous[entry] = last
      last = entry
    }
  }
  return { precedences, previous }
}

/** An order of entries that can be extended and undone. */
class Sort {
  readonly order: Array<number> = []
  /** By entry: its index in the order, or -1. */
  readonly places: Int32Array
  /** Why the entry that was last given to {@link awaitedBy} waits. */
  wait: Wait = "program"
  readonly #versions: Versions
  readonly #previous: Int32Array
  /** By entry: its index in `#members`. */
  readonly #index: Int32Array

  // By block.
  readonly #members: ReadonlyArray<ReadonlyArray<number>>
  /** All members before this index are in the order. */
  readonly #taken: Int32Array
  readonly #after: ReadonlyArray<Array<Precedence>>
  /** For an initial block: the blocks of its partition that have been opened. */
  readonly #opened: ReadonlyArray<Array<VersionBlock> | undefined>

  constructor(versions: Versions, previous: Int32Array) {
    const { blocks } = versions
    this.#versions = versions
    this.#previous = previous
    this.places = new Int32Array(previous.length).fill(-1)
    this.#index = new Int32Array(previous.length)
    this.#members = blocks.map((block) => versions.byHighRank(block))
    for (const members of this.#members) members.forEach((entry, index) => this.#index[entry] = index)
    this.#taken = new Int32Array(blocks.length)
    this.#after = blocks.map(() => [])
    this.#opened = blocks.map((block) => block.initial === undefined ? [block] : undefined)
  }

  /** An entry that must be taken before this one, or -1. */
  awaitedBy(entry: number): number {
    const { blockOf, high, low } = this.#versions
    const previous = this.#previous[entry]
    if (previous >= 0 && this.places[previous] < 0) return this.#waitFor(previous, "program")
    const later = blockOf[entry]!
    if (later.write !== entry) {
      const first = this.#firstLeftIn(later)
      return high[first] < low[entry] ? this.#waitFor(first, "rank") : -1
    }
    for (const precedence of this.#after[later.number]) {
      const first = this.#firstLeftIn(precedence.earlier)
      if (first >= 0) return this.#waitFor(first, precedence)
    }
    const earlier = this.#opened[later.initial!.number]!.at(-1)!
    const first = this.#firstLeftIn(earlier)
    const kind = earlier.initial === undefined ? "forced" : "opened"
    return first < 0 ? -1 : this.#waitFor(first, { earlier, later, kind, entries: [], premises: [] })
  }

  take(entry: number): void {
    const block = this.#versions.blockOf[entry]!
    this.places[entry] = this.order.push(entry) - 1
    if (block.write === entry) this.#opened[block.initial!.number]!.push(block)
  }

  /** Adds a precedence, and undoes the order from the start of its later block. Returns the entries that it has removed. */
  add(precedence: Precedence): ReadonlyArray<number> {
    const { number, write } = precedence.later
    this.#after[number].push(precedence)
    const removed = this.places[write!] < 0 ? [] : this.order.splice(this.places[write!])
    for (const entry of removed) {
      const block = this.#versions.blockOf[entry]!
      this.places[entry] = -1
      this.#taken[block.number] = Math.min(this.#taken[block.number], this.#index[entry])
      if (block.write === entry) this.#opened[block.initial!.number]!.pop()
    }
    return removed
  }

  remove(guess: Precedence): void {
    const after = this.#after[guess.later.number]
    after.splice(after.indexOf(guess), 1)
  }

  #waitFor(entry: number, wait: Wait): number {
    this.wait = wait
    return entry
  }

  /** The member of a block with the lowest rank that is not in the order, or -1. */
  #firstLeftIn({ number }: VersionBlock): number {
    const members = this.#members[number]
    while (this.#taken[number] < members.length && this.places[members[this.#taken[number]]] >= 0) this.#taken[number]++
    return this.#taken[number] < members.length ? members[this.#taken[number]] : -1
  }
}

/** The entries of a short cycle among these precedences, if they have one. */
const cycleIn = ({ blocks }: Versions, precedences: ReadonlyArray<Precedence>): ReadonlyArray<number> | undefined => {
  const toInitial = precedences.find(({ later }) => later.initial === undefined)
  if (toInitial !== undefined) return toInitial.entries
  const arcs: Array<number> = []
  precedences.forEach(({ earlier, later }, label) => arcs.push(earlier.number, later.number, label))
  return shortCycles(digraph(blocks.length, arcs), () => false, MAX_ARCS).at(0)
    ?.flatMap((label) => precedences[label].entries)
}

/**
 * Looks for an order that respects program order and the versions.
 *
 * @param threads - the entries of each process. One without a result takes effect at its place, or never.
 * @param guide - by entry: the time at which it has probably taken effect.
 * @returns `undefined` if it gives up.
 */
export const orderVersions = (
  versions: Versions,
  threads: ReadonlyArray<ReadonlyArray<Entry>>,
  guide: ArrayLike<number>,
  hasTime: () => boolean,
): ZoneVerdict | undefined => {
  const { precedences, previous } = programOrderOf(versions, threads)
  const cycle = cycleIn(versions, precedences)
  if (cycle !== undefined) return { wrong: versions.withEvidence(cycle) }
  const sort = new Sort(versions, previous)
  for (const precedence of precedences) sort.add(precedence)
  const roots = [...previous.keys()].filter((entry) => versions.blockOf[entry] !== undefined)
    .toSorted((one, other) => guide[one] - guide[other] || 0)
  const rootIndex = new Int32Array(previous.length)
  roots.forEach((entry, index) => rootIndex[entry] = index)

  /** The entries that wait, each for the next; why they do; and by entry its index among them, or -1. */
  const [path, waits, depthOf] = [Array<number>(), Array<Wait>(), new Int32Array(previous.length).fill(-1)]
  let [root, longest, seed] = [0, 0, 1]
  for (let credit = Math.min(MAX_CREDIT, CREDIT * roots.length); credit > 0; credit--) {
    if (path.length === 0) {
      while (root < roots.length && sort.places[roots[root]] >= 0) root++
      if (root === roots.length) return { order: sort.order }
      depthOf[roots[root]] = path.push(roots[root]) - 1
    }
    const entry = path.at(-1)!
    const awaited = sort.awaitedBy(entry)
    if (awaited < 0) {
      depthOf[path.pop()!] = -1
      sort.take(entry)
      if (sort.order.length > longest) credit = Math.min(MAX_CREDIT, credit + CREDIT)
      longest = Math.max(longest, sort.order.length)
      continue
    }
    waits[path.length - 1] = sort.wait
    if (depthOf[awaited] < 0) {
      depthOf[awaited] = path.push(awaited) - 1
      continue
    }

    const steps = waits.slice(depthOf[awaited], path.length)
    // Program order is transitive, so the entries within a run of it are not needed.
    const entries = path.slice(depthOf[awaited]).filter((_, at) =>
      steps[at] !== "program" || steps.at(at - 1) !== "program"
    )
    const between = steps.filter((step) => typeof step === "object")
    const choices = between.filter(({ kind }) => kind !== "forced")
    const premises = between.filter(({ kind }) => kind === "forced")
    if (choices.length === 0) return { wrong: versions.withEvidence(reasonsOf(entries, premises)) }
    if (!hasTime()) return undefined
    for (const waiting of path.splice(0)) depthOf[waiting] = -1
    // A fixed seed keeps the sort deterministic (Park and Miller, 1988).
    const choice = choices[(seed = seed * 48_271 % 2_147_483_647) % choices.length]
    if (choice.kind === "guess") sort.remove(choice)
    if (choice.kind === "guess" && choices.length > 1) continue
    const kind = choices.length === 1 ? "forced" : "guess"
    for (const removed of sort.add({ earlier: choice.later, later: choice.earlier, kind, entries, premises })) {
      root = Math.min(root, rootIndex[removed])
    }
  }
  return undefined
}
