/**
 * A frontier that finishes each level before it starts the next. Parallel and checkpointed searches need that.
 *
 * @module
 */
import { DEPTH } from "../abi.ts"
import { type Frontier, type Page, PagedFrontier } from "../state/frontier.ts"
import type { Layout } from "../state/layout.ts"
import { type StateNumbering, type StateTransfer, type StateVisitor, unpack } from "./state-transfer.ts"

/** The states of the current level and of the next one. A subclass's `take` decides when a level ends. */
export abstract class LevelFrontier implements Frontier {
  protected readonly layout: Layout
  protected now: PagedFrontier
  protected next: PagedFrontier
  readonly #onReceived: StateVisitor

  /** @param pageSize - the number of states per page. */
  constructor(layout: Layout, pageSize: number, onReceived: StateVisitor) {
    this.layout = layout
    this.#onReceived = onReceived
    this.now = new PagedFrontier(layout, "bfs", pageSize)
    this.next = new PagedFrontier(layout, "bfs", pageSize, this.now)
  }

  get size(): number {
    return this.now.size + this.next.size
  }

  get current(): Page {
    return this.now.current
  }

  get stride(): number {
    return this.now.stride
  }

  push(): Page {
    return this.next.push()
  }

  pushAll(records: Int32Array, count: number): void {
    this.next.pushAll(records, count)
  }

  abstract take(): boolean

  /** Starts the next level. */
  nextLevel(): void {
    this.now.current.count = 0
    ;[this.now, this.next] = [this.next, this.now]
  }

  /**
   * The unexpanded pages of the current level. They are valid until the next `layout.settle()`, which may move states.
   */
  get waiting(): ReadonlyArray<Page> {
    return this.now.waiting
  }

  /** The pages of the next level. They are valid until the next `layout.settle()`, which may move states. */
  get coming(): ReadonlyArray<Page> {
    return this.next.waiting
  }

  /** The minimum depth of the unexpanded states; infinite if there are none. */
  get depth(): number {
    return (this.now.size > 0 ? this.now : this.next).waiting[0]?.words[DEPTH] ?? Infinity
  }

  /** Whether the states of this level lie at the depth bound, or beyond it. */
  isAtBound(maxDepth = Infinity): boolean {
    return maxDepth < Infinity && this.now.size > 0 && this.depth >= maxDepth
  }

  /** Forgets the states of the next level. */
  clear(): void {
    this.next.remove(this.next.waiting.length)
  }

  /** Adds received states to a level. `numbered` assigns each state its local ID. */
  refill(transfer: StateTransfer, numbered: StateNumbering, level: "now" | "next" = "next"): void {
    this.unpack(transfer, this[level], numbered)
  }

  protected unpack(transfer: StateTransfer, to: PagedFrontier, numbered: StateNumbering): void {
    unpack(this.layout, transfer, to, numbered, this.#onReceived)
  }
}
