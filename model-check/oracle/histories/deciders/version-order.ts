/**
 * Orders {@link Versions} in program order, by a depth-first topological sort that learns from its cycles.
 *
 * An operation waits for the previous one of its process, for those that returned before it if real time counts, and for the
 * lower ranks of its block. A blind write also waits for the blocks that are known to precede its own, and for the rest of
 * its partition's *open* block. Only that last wait is a choice. A cycle without a choice refutes the history. In a cycle
 * with one, the opposite order of the two blocks is forced. With several, the sort reverses one as a guess. The problem is
 * NP-complete (Gibbons and Korach, *Testing shared memories*, 1997), so it may give up, but one partition needs no guess.
 *
 * @module
 */
import { type Entry, predecessorsIn } from "../../../../src/history/entry-table.ts"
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
type Wait = "program" | "time" | "rank" | Precedence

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

/** Lists of entries that are each taken from the front. No entry is in two of them. */
class Queues {
  readonly #lists: ReadonlyArray<ReadonlyArray<number>>
  readonly #places: Int32Array
  /** By list: all entries before this index are in the order. */
  readonly #taken: Int32Array
  /** By entry: its index in its list, or the greatest integer. */
  readonly #index: Int32Array

  /** @param places - by entry: its index in the order, or -1. */
  constructor(lists: ReadonlyArray<ReadonlyArray<number>>, places: Int32Array) {
    this.#lists = lists
    this.#places = places
    this.#taken = new Int32Array(lists.length)
    this.#index = new Int32Array(places.length).fill(2 ** 31 - 1)
    for (const entries of lists) entries.forEach((entry, index) => this.#index[entry] = index)
  }

  /** The first entry of a list that is not in the order, or -1. */
  first(list: number): number {
    const entries = this.#lists[list]
    while (this.#taken[list] < entries.length && this.#places[entries[this.#taken[list]]] >= 0) this.#taken[list]++
    return this.#taken[list] < entries.length ? entries[this.#taken[list]] : -1
  }

  putBack(list: number, entry: number): void {
    this.#taken[list] = Math.min(this.#taken[list], this.#index[entry])
  }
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
  readonly #predecessors: ReturnType<typeof predecessorsIn>
  /** One list each: the entries in the order in which they are tried, and the completed ones in response order. */
  readonly #roots: Queues
  readonly #responses: Queues

  // By block.
  readonly #members: Queues
  readonly #after: ReadonlyArray<Array<Precedence>>
  /** For an initial block: the blocks of its partition that have been opened. */
  readonly #opened: ReadonlyArray<Array<VersionBlock> | undefined>

  constructor(versions: Versions, previous: Int32Array, guide: ArrayLike<number>) {
    const { blockOf, blocks, entries } = versions
    const places = this.places = new Int32Array(previous.length).fill(-1)
    const placed = [...entries.keys()].filter((entry) => blockOf[entry] !== undefined)
    const completed = placed.filter((entry) => entries[entry].answer !== undefined)
    this.#versions = versions
    this.#previous = previous
    this.#predecessors = predecessorsIn(entries)
    // The difference of two infinite times is NaN.
    this.#roots = new Queues([placed.toSorted((one, other) => guide[one] - guide[other] || 0)], places)
    this.#responses = new Queues([
      completed.toSorted((one, other) => entries[one].returned - entries[other].returned || 0),
    ], places)
    this.#members = new Queues(blocks.map((block) => versions.byHighRank(block)), places)
    this.#after = blocks.map(() => [])
    this.#opened = blocks.map((block) => block.initial === undefined ? [block] : undefined)
  }

  /** The entry to try next, or -1 if the order is complete. */
  get root(): number {
    return this.#roots.first(0)
  }

  /** An entry that must be taken before this one, or -1. */
  awaitedBy(entry: number): number {
    const { blockOf, entries, high, low } = this.#versions
    const previous = this.#previous[entry]
    if (previous >= 0 && this.places[previous] < 0) return this.#waitFor(previous, "program")
    const due = this.#responses.first(0)
    if (due >= 0 && entries[due].returned < entries[entry].invoked) return this.#waitFor(due, "time")
    const tied = this.#predecessors.get(entry)?.find((earlier) => this.places[earlier] < 0)
    if (tied !== undefined) return this.#waitFor(tied, "time")
    const later = blockOf[entry]!
    if (later.write !== entry) {
      const first = this.#members.first(later.number)
      return high[first] < low[entry] ? this.#waitFor(first, "rank") : -1
    }
    for (const precedence of this.#after[later.number]) {
      const first = this.#members.first(precedence.earlier.number)
      if (first >= 0) return this.#waitFor(first, precedence)
    }
    const earlier = this.#opened[later.initial!.number]!.at(-1)!
    const first = this.#members.first(earlier.number)
    const kind = earlier.initial === undefined ? "forced" : "opened"
    return first < 0 ? -1 : this.#waitFor(first, { earlier, later, kind, entries: [], premises: [] })
  }

  take(entry: number): void {
    const block = this.#versions.blockOf[entry]!
    this.places[entry] = this.order.push(entry) - 1
    if (block.write === entry) this.#opened[block.initial!.number]!.push(block)
  }

  /** Adds a precedence, and undoes the order from the start of its later block. */
  add(precedence: Precedence): void {
    const { number, write } = precedence.later
    this.#after[number].push(precedence)
    const removed = this.places[write!] < 0 ? [] : this.order.splice(this.places[write!])
    for (const entry of removed) {
      const block = this.#versions.blockOf[entry]!
      this.places[entry] = -1
      this.#roots.putBack(0, entry)
      this.#responses.putBack(0, entry)
      this.#members.putBack(block.number, entry)
      if (block.write === entry) this.#opened[block.initial!.number]!.pop()
    }
  }

  remove(guess: Precedence): void {
    const after = this.#after[guess.later.number]
    after.splice(after.indexOf(guess), 1)
  }

  #waitFor(entry: number, wait: Wait): number {
    this.wait = wait
    return entry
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
 * Looks for an order that respects program order, the times of the entries, and the versions.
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
  const sort = new Sort(versions, previous, guide)
  for (const precedence of precedences) sort.add(precedence)

  /** The entries that wait, each for the next; why they do; and by entry its index among them, or -1. */
  const [path, waits, depthOf] = [Array<number>(), Array<Wait>(), new Int32Array(previous.length).fill(-1)]
  let [longest, seed] = [0, 1]
  for (let credit = Math.min(MAX_CREDIT, CREDIT * (previous.length + 1)); credit > 0; credit--) {
    if (path.length === 0) {
      const { root } = sort
      if (root < 0) return { order: sort.order }
      depthOf[root] = path.push(root) - 1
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
    sort.add({ earlier: choice.later, later: choice.earlier, kind, entries, premises })
  }
  return undefined
}
