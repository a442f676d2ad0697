/**
 * The frontier of one thread in a parallel search. It holds the states that the thread has found, gives some to idle
 * threads, and ends a level together with the others.
 *
 * @module
 */
import type { Page } from "../state/frontier.ts"
import type { Layout } from "../state/layout.ts"
import { LevelFrontier } from "../transfer/level-frontier.ts"
import type { PartitionedTraceStore } from "../transfer/partitioned-trace-store.ts"
import { NotPortable } from "../transfer/portable.ts"
import { pack, type StateTransfer, type StateVisitor } from "../transfer/state-transfer.ts"
import type { LevelBarrier } from "./level-barrier.ts"
import type { Sizes } from "./shared-memory.ts"

/** The services that a frontier needs from its thread. */
export interface Host {
  readonly thread: number
  readonly barrier: LevelBarrier
  readonly traces: PartitionedTraceStore
  /** Called before the frontier takes each page of states. */
  readonly beforePage: () => void
  /** Called when the search is over. */
  readonly finish: () => void
  /** Whether this thread has found a counterexample that ends the search. */
  readonly isViolated: () => boolean
  /** Writes a batch of states to another thread's buffer. Returns false if `transfer` is undefined or too large. */
  readonly send: (thread: number, transfer: StateTransfer | undefined) => boolean
  /** Reads the states that another thread has sent to this one, if any. */
  readonly receive: () => StateTransfer | undefined
  readonly onReceived: StateVisitor
}

/** The unexpanded states of one thread. */
export class SharedFrontier extends LevelFrontier {
  readonly #host: Host
  readonly #minTransferPages: number
  readonly #transfer: number
  #canSend = true

  constructor(layout: Layout, host: Host, { transferSize, page, transfer }: Sizes) {
    super(layout, page, host.onReceived)
    this.#minTransferPages = transferSize
    this.#transfer = transfer
    this.#host = host
  }

  /** @throws Paused while this thread waits for other threads. */
  take(): boolean {
    if (this.#take()) return true
    this.#host.finish()
    return false
  }

  #take(): boolean {
    const { barrier, isViolated, beforePage } = this.#host
    for (;;) {
      beforePage()
      if (barrier.ending !== "") return false
      if (barrier.suspension === undefined && this.now.take()) {
        this.#share()
        return true
      }
      switch (barrier.idle(isViolated())) {
        case "over":
          return false
        case "fed":
          this.#receive()
          break
        case "next":
          this.nextLevel()
      }
    }
  }

  /**
   * Work sharing: gives half of the remaining pages to an idle thread, and repeats that while there are idle threads.
   */
  #share(): void {
    const { barrier, send } = this.#host
    while (this.#canSend) {
      const { half } = this.now
      if (half.length < this.#minTransferPages) return
      const other = barrier.claim()
      if (other < 0) return
      // Let the states fill only about half of the transfer buffer. The rest is for the interned values that they use.
      const fitting = half.slice(-Math.ceil(this.#transfer / 2 / this.current.words.byteLength))
      const sent = [fitting, half.slice(-1)].find((pages) => send(other, this.#packed(pages))) ?? []
      this.now.remove(sent.length)
      barrier.feed(other)
    }
  }

  /**
   * Packs pages of states to send to another thread. Returns `undefined` if a state holds a class instance without a
   * Schema. Such a state cannot be sent, so this thread then stops sharing work.
   */
  #packed(pages: ReadonlyArray<Page>): StateTransfer | undefined {
    try {
      return pack(this.layout, pages, this.#host.thread)
    } catch (error) {
      if (!(error instanceof NotPortable)) throw error
      this.#canSend = false
      return undefined
    }
  }

  #receive(): void {
    const { receive, traces } = this.#host
    const transfer = receive()
    if (transfer !== undefined) this.unpack(transfer, this.now, (thread, state) => traces.addRemote(thread, state))
  }
}
