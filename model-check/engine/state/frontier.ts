/**
 * The frontier: states found but not yet expanded. Breadth-first search takes the oldest and depth-first the newest.
 * Both take a batch, because successors are looked up faster together.
 *
 * A record is `[lo, hi, number, depth, word₀, word₁, …]`; `abi.ts` names the offsets. Records are stored in pages,
 * which are recycled.
 *
 * @module
 */
import { HEADER } from "../abi.ts"
import { DFS_PAGE, FRONTIER_PAGE, SPARE_PAGES } from "../thresholds.ts"
import type { Layout, Relocate } from "./layout.ts"

/** A block of queued states. Each state takes one record of consecutive `words`. */
export interface Page {
  words: Int32Array<ArrayBuffer>
  count: number
}

/** A queue or a stack of states. Implementations must relocate their vectors when the layout changes. */
export interface Frontier {
  /** The number of queued states, excluding those on the current page. */
  readonly size: number
  /** The page being expanded. */
  readonly current: Page
  /** Words per record. */
  readonly stride: number
  /** Appends an uninitialised record for one state. Returns the page on which that record is now the last. */
  push(): Page
  /** Appends the first `count` states of `records`, an array in the same format as a page's `words`. */
  pushAll(records: Int32Array, count: number): void
  /** Moves the next states to expand onto the current page. Returns false if the frontier is empty. */
  take(): boolean
}

/** A frontier in memory. */
export class PagedFrontier implements Frontier {
  size = 0
  readonly current: Page

  readonly #layout: Layout
  readonly #order: "bfs" | "dfs"
  readonly #capacity: number
  readonly #pages: Array<Page> = []
  #front = 0
  readonly #spare: Array<Page>

  /**
   * @param capacity - the states per page.
   * @param twin - another frontier with the same page size. The two share their spare pages, because one drains while
   * the other fills.
   */
  constructor(layout: Layout, order: "bfs" | "dfs", capacity = FRONTIER_PAGE, twin?: PagedFrontier) {
    this.#spare = twin === undefined ? [] : twin.#spare
    this.#layout = layout
    this.#order = order
    this.#capacity = capacity
    this.current = this.#page()
    layout.onRelocate((relocate) => {
      for (const { words } of this.#spare.splice(0)) layout.memory.free(words)
      this.#move(this.current, relocate)
      for (let page = this.#front; page < this.#pages.length; page++) this.#move(this.#pages[page], relocate)
    }, (stride) => {
      const pages = this.#pages.length - this.#front + 1
      return this.#capacity * 4 * (pages * (stride - layout.stride) + HEADER + stride)
    })
  }

  get stride(): number {
    return HEADER + this.#layout.stride
  }

  push(): Page {
    let page = this.#pages.length > this.#front ? this.#pages.at(-1) as Page : undefined
    if (page === undefined || page.count === this.#capacity) {
      page = this.#spare.pop() ?? this.#page()
      page.count = 0
      this.#pages.push(page)
    }
    page.count++
    this.size++
    return page
  }

  pushAll(records: Int32Array, count: number): void {
    const { stride } = this
    for (let done = 0; done < count;) {
      const page = this.push()
      const first = page.count - 1
      const taken = Math.min(count - done, this.#capacity - first)
      page.words.set(records.subarray(done * stride, (done + taken) * stride), first * stride)
      page.count = first + taken
      this.size += taken - 1
      done += taken
    }
  }

  take(): boolean {
    if (this.size === 0) return false
    const page = (this.#order === "bfs" ? this.#pages[this.#front] : this.#pages.at(-1)) as Page
    if (this.#order === "dfs" && page.count > DFS_PAGE) {
      page.count -= DFS_PAGE
      this.current.words.set(page.words.subarray(page.count * this.stride, (page.count + DFS_PAGE) * this.stride))
      this.current.count = DFS_PAGE
      this.size -= DFS_PAGE
      return true
    }
    if (this.#order === "bfs") this.#front++
    else this.#pages.pop()
    this.size -= page.count
    const { words } = this.current
    this.current.words = page.words
    this.current.count = page.count
    page.words = words
    this.#recycle(page)
    if (this.#front > 1_024 && 2 * this.#front > this.#pages.length) {
      this.#pages.splice(0, this.#front)
      this.#front = 0
    }
    return true
  }

  /** The queued pages. They are valid only until the next call of {@link Layout.settle}. */
  get waiting(): ReadonlyArray<Page> {
    return this.#pages.slice(this.#front)
  }

  /** The newer half of the queued pages. A breadth-first search would expand them last. */
  get half(): ReadonlyArray<Page> {
    const waiting = this.#pages.length - this.#front
    return waiting < 2 ? [] : this.#pages.slice(-(waiting >> 1))
  }

  /** Removes the newest pages of the frontier, so that other workers can expand their states. */
  remove(pages: number): void {
    for (const page of this.#pages.splice(this.#pages.length - pages)) {
      this.size -= page.count
      this.#recycle(page)
    }
  }

  /** Removes states from the end, and returns them on new pages. */
  pop(states: number): ReadonlyArray<Page> {
    const popped: Array<Page> = []
    for (let left = states; left > 0;) {
      const page = this.#pages.at(-1) as Page
      const count = Math.min(left, page.count)
      popped.push({ count, words: page.words.slice((page.count - count) * this.stride, page.count * this.stride) })
      page.count -= count
      this.size -= count
      left -= count
      if (page.count === 0) this.remove(1)
    }
    return popped
  }

  #page(): Page {
    return { words: this.#layout.memory.words(this.#capacity * this.stride), count: 0 }
  }

  #recycle(page: Page): void {
    if (this.#spare.length < SPARE_PAGES) this.#spare.push(page)
    else this.#layout.memory.free(page.words)
  }

  #move(page: Page, relocate: Relocate): void {
    const before = page.words.length / this.#capacity
    const moved = this.#layout.memory.words(this.#capacity * this.stride)
    for (let record = 0; record < page.count; record++) {
      const from = record * before
      const to = record * this.stride
      for (let word = 0; word < HEADER; word++) moved[to + word] = page.words[from + word]
      relocate(page.words, from + HEADER, moved, to + HEADER)
    }
    this.#layout.memory.free(page.words)
    page.words = moved
  }
}
