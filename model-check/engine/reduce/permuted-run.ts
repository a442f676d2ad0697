/**
 * Runs a function on a permuted state, which is never built: each read is translated to the loaded state and back.
 *
 * @module
 */
import type { CallCache } from "../memo/call-cache.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import type { Recorder, Side, StateOverride } from "../memo/recorder.ts"
import type { Layout } from "../state/layout.ts"
import type { Permutation } from "../state/symmetric-names.ts"
import type { FactPermutation } from "./fact-permutation.ts"
import { Images } from "./images.ts"
import type { LazyPermutation } from "./lazy-permutation.ts"
import { decodeSearch, encodeSearch, isCovered, type ReadSet, sideOf } from "./read-set.ts"
import { READS, RETURNS, type RunMemo, UNKNOWN } from "./run-memo.ts"

/**
 * The label of the memo edge that ends the result of a pattern search. The memo stores such a result as a chain of
 * edges. Each member found adds an edge labelled with its field, which is not negative. A member with `n > 1` copies
 * also adds an edge labelled `-n`. So no other edge of the chain is labelled -1.
 */
const END = -1

/** The offset of the read in an entry of `#trail`. */
const READ = 0
/** In an entry of `#trail`: the offset of the number that the read returned. */
const NUMBER = 1
/**
 * In an entry of `#trail`: the offset of the permutation's depth after the read. The permutation is built lazily, and
 * its depth is the number of choices that it has made.
 */
const DEPTH = 2
/** In an entry of `#trail`: the offset of the memo node that the run had reached after the read. */
const NODE = 3
/** In an entry of `#trail`: the offset of the value of `PermutedRun.items` after the read. */
const ITEMS = 4
/** The length of an entry of `#trail`. */
const STEP = 5

const ascending = (one: number, other: number): number => one - other

/** Evaluates calls on permuted states, using the memo where possible. */
export class PermutedRun implements StateOverride {
  /** The node that the last evaluation reached in the trie of earlier calls (`run-memo.ts`). */
  node = 0
  /**
   * The number of entries of `ReadSet.items` that the last run has read. It is -1 if the run read a field that has no
   * entry of its own, because a pattern search had already examined that field.
   */
  items = 0

  readonly #calls: CallCache
  readonly #recorder: Recorder
  readonly #layout: Layout
  readonly #facts: FactPermutation
  readonly #reads: ReadSet
  readonly #memo: RunMemo
  readonly #searches: Array<Images<number> | undefined> = []
  /** The permutation of the current run. Absent if the run is on the unpermuted states. */
  #permutation: LazyPermutation | undefined
  /**
   * Caches the values that the current run has read. Each possible read has two words: the number of the last run that
   * made the read, and the value that the read returned.
   */
  #shown: Int32Array<ArrayBuffer>
  #run = 0
  /** The pattern searches of sets and bags that this evaluation has made, each encoded by `encodeSearch`. */
  readonly #searched: Array<number> = []
  /**
   * The *trail*: the reads of this run, up to its first search. The run for the next permutation usually starts with
   * the same reads, and copies them from the trail instead of repeating them.
   */
  readonly #trail: Array<number> = []
  #trailLength = 0
  /** An error thrown by a permuted read. It is stored because the function may catch it. */
  #failure: unknown
  /**
   * The reads that this run has written to the recorder's log. Absent unless that log is needed, by an `onReads`
   * listener or to find class instances that were modified.
   */
  #logged: Set<number> | undefined

  constructor(calls: CallCache, facts: FactPermutation, reads: ReadSet, memo: RunMemo) {
    this.#calls = calls
    this.#recorder = calls.recorder
    this.#layout = calls.layout
    this.#facts = facts
    this.#reads = reads
    this.#memo = memo
    this.#shown = this.#layout.memory.words(256)
  }

  /**
   * Evaluates a call on the loaded states as they would be after a permutation.
   *
   * @param root - the call's node in the memo.
   * @param permutation - a partial permutation, which is extended whenever the function reads a name that it does not
   * map yet. If it is absent, the states are not permuted.
   */
  evaluate(call: MemoizedCall, root: number, permutation?: LazyPermutation): number {
    const memo = this.#memo
    // Run numbers are stored in 32-bit words, so they start over before they overflow.
    if (++this.#run === 2 ** 30) {
      this.#shown.fill(0)
      this.#run = 1
    }
    this.#permutation = permutation
    if (this.#searched.length > 0) this.#searched.length = 0
    this.items = 0
    this.node = root
    this.#resume(permutation)
    // Look up the reads in the trie of earlier calls for as long as they match, without calling the function.
    while (memo.kind(this.node) === READS) {
      const read = memo.datum(this.node)
      if (read >= 0) this.#read(read)
      else this.#search(read)
    }
    if (memo.kind(this.node) !== UNKNOWN) return memo.datum(this.node)
    // No earlier call has made these reads, so the function must run. Its first reads are answered from `#shown`, and
    // its further reads extend the trie.
    let result = 0
    this.#failure = undefined
    this.#logged = this.#layout.holdsInstances || this.#calls.onReads !== undefined ? new Set() : undefined
    this.#recorder.shown = this
    try {
      result = this.#calls.call(call)
    } catch (cause) {
      this.#failure ??= cause
    }
    this.#recorder.shown = undefined
    if (this.#failure !== undefined) throw this.#failure
    memo.set(this.node, RETURNS, result)
    return result
  }

  /** Reads a field of the permuted state. */
  read(side: Side, field: number): number {
    const read = 2 * field + side
    let number = 0
    if (2 * read < this.#shown.length && this.#shown[2 * read] === this.#run) {
      number = this.#shown[2 * read + 1]
    } else if (!isCovered(this.#recorder, this.#layout, this.#searched, read)) {
      // The read is skipped if an earlier pattern search has examined this field. That search put all present elements
      // into `#shown`, so this element is absent.
      try {
        number = this.#read(read)
      } catch (cause) {
        throw this.#failure ??= cause
      }
    }
    if (this.#logged?.has(read) === false) {
      this.#logged.add(read)
      this.#recorder.log.push(read, number)
    }
    return number
  }

  /** Runs a pattern search of a set or bag in the permuted state, and caches the count of each matching element. */
  search(side: Side, search: number): void {
    try {
      if (!this.#searched.includes(encodeSearch(side, search))) this.#search(encodeSearch(side, search))
      // The search has put all present elements into `#shown`. Record the other matching elements as absent.
      for (const field of this.#recorder.searches[search].fields) {
        if (this.#shown[2 * (2 * field + side)] !== this.#run) this.#show(2 * field + side, 0)
      }
    } catch (cause) {
      throw this.#failure ??= cause
    }
  }

  /** The symmetric names that occur in the pattern of a search, or in the path of the set or bag that is searched. */
  namesIn(search: number): ReadonlyArray<number> {
    return this.#imagesOf(search).names
  }

  /**
   * Applies a permutation to the pattern and the slot of a pattern search. Returns the number of the resulting search.
   */
  searchUnder(search: number, permutation: Permutation): number {
    const images = this.#imagesOf(search)
    const known = images.names.length === 0 ? search : images.get(permutation)
    if (known !== undefined) return known
    const facts = this.#facts
    const slot = facts.slotOf(this.#recorder.searches[search].slot, permutation)
    const image = this.#recorder.searchLike(search, slot, (pattern) => facts.names.permuted(pattern, permutation, ""))
    return images.set(permutation, image, this.#layout.memory)
  }

  #imagesOf(search: number): Images<number> {
    const { pattern, slot } = this.#recorder.searches[search]
    return this.#searches[search] ??= new Images(
      this.#facts.names.occurringIn([this.#layout.slots[slot]?.path, pattern]),
    )
  }

  /**
   * Saves work by copying the first reads of this run from `#trail`, where the previous run has recorded them. A read
   * can be copied if the permutations of both runs agree on all choices up to that read.
   */
  #resume(permutation: LazyPermutation | undefined): void {
    const trail = this.#trail
    const shared = permutation?.shared ?? -1
    let end = 0
    for (; end < this.#trailLength && trail[end + DEPTH] <= shared; end += STEP) {
      this.#show(trail[end + READ], trail[end + NUMBER])
    }
    this.#trailLength = end
    if (end === 0) return
    permutation?.replayTo(trail[end - STEP + DEPTH])
    this.node = trail[end - STEP + NODE]!
    this.items = trail[end - STEP + ITEMS]!
  }

  /** Reads a field of the permuted state: it reads the field's preimage, and permutes the value found there. */
  #read(read: number): number {
    const facts = this.#facts
    const permutation = this.#permutation
    const side = sideOf(read)
    let field = read >> 1
    if (permutation !== undefined) {
      permutation.choosePreimages(facts.namesInField(field))
      field = facts.field(field, permutation.preimages)
    }
    let number = this.#reads.read(side, field)
    if (this.items >= 0) this.items = this.#reads.lists(side, field) ? this.items + 1 : -1
    if (permutation !== undefined) {
      permutation.chooseImagesOfRead(facts.namesInValue(field, number))
      number = facts.number(field, number, permutation.images)
    }
    this.#show(read, number)
    this.#memo.set(this.node, READS, read)
    this.node = this.#memo.next(this.node, number)
    // Record the read in `#trail`, for the next run to copy. Pattern searches cannot be copied, so recording stops at
    // the run's first search.
    if (permutation !== undefined && this.#searched.length === 0) {
      const trail = this.#trail
      const at = this.#trailLength
      trail[at + READ] = read
      trail[at + NUMBER] = number
      trail[at + DEPTH] = permutation.depth
      trail[at + NODE] = this.node
      trail[at + ITEMS] = this.items
      this.#trailLength += STEP
    }
    return number
  }

  #search(encoded: number): void {
    const [facts, memo, permutation, side] = [this.#facts, this.#memo, this.#permutation, sideOf(encoded)]
    let search = decodeSearch(encoded)
    if (permutation !== undefined) {
      permutation.choosePreimages(this.namesIn(search))
      search = this.searchUnder(search, permutation.preimages)
    }
    const found = this.#reads.members(side, search)
    // Choose images for the names of all members together, so that members of one class are not tried in every order.
    if (found.length > 0) permutation?.chooseImagesOfRead(this.#namesInAll(found))
    const members = found.map((field) => {
      const image = permutation === undefined ? field : facts.field(field, permutation.images)
      this.#show(2 * image + side, this.#recorder.loaded(side, field))
      return image
    })
    if (this.items >= 0) this.items++
    this.#searched.push(encoded)
    memo.set(this.node, READS, encoded)
    let { node } = this
    // Sorted, so that equal sets of members lead to the same node, whatever their preimages are.
    for (const field of members.length > 1 ? members.toSorted(ascending) : members) {
      const copies = this.#shown[2 * (2 * field + side) + 1]
      node = memo.next(node, field)
      if (copies > 1) node = memo.next(node, -copies)
    }
    this.node = memo.next(node, END)
  }

  #namesInAll(fields: ReadonlyArray<number>): ReadonlyArray<number> {
    const names: Array<number> = []
    for (const field of fields) {
      for (const name of this.#facts.namesInField(field)) if (!names.includes(name)) names.push(name)
    }
    return names
  }

  #show(read: number, number: number): void {
    if (2 * read >= this.#shown.length) this.#shown = this.#layout.memory.grown(this.#shown, 2 * read + 2)
    this.#shown[2 * read] = this.#run
    this.#shown[2 * read + 1] = number
  }
}
