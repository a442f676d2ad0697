/**
 * The sliding window in which a growing log's duplicates are recognised.
 *
 * The search takes each delivery for the last of its message, which lets it discard the past. A later copy proves it wrong,
 * and it then starts again from a checkpoint before the first one.
 *
 * @module
 */
import { isSameValue } from "../../../src/model/values/encoding.ts"
import { channelWithId, isAnonymous } from "./duplicates.ts"
import type { Expected } from "./expected-event.ts"
import { CHECKPOINT_EVENTS } from "./retention.ts"
import type { Checkpoint, TraceSearch } from "./trace-search.ts"

/** An event, without the caches that refer to a compilation. */
export type RecentEvent = Pick<Expected, "event" | "contradiction">

interface Entry extends RecentEvent {
  readonly index: number
  /** Whether the next delivery on its ordered channel has the same ID. */
  isRepeated: boolean
  /** Whether the current explanation takes it for a `redeliver`. */
  leavesCopy: boolean
}

/** Whether the current explanation may be wrong about the copy of a message, without having been rejected for it. */
const isGuessed = ({ event, isRepeated, leavesCopy }: Entry): boolean =>
  isAnonymous(event) || (isRepeated && !leavesCopy)

/** The number of latest checkpoints that are all kept. Older ones are thinned out. */
const DENSE_CHECKPOINTS = 64
/** The approximate number of older checkpoints in a window. */
const SPARSE_CHECKPOINTS = 256

/** At least the last `size` events of a log, with checkpoints among them. */
export class RecentEvents {
  /** The number of events that have been dropped. */
  dropped = 0
  readonly #size: number
  readonly #events: Array<Entry> = []
  /** By ordered channel, its last delivery with an ID. */
  readonly #lastDelivery = new Map<string, Entry>()
  #hasDroppedGuess = false
  /** The number of events beyond the size at which the next ones are dropped. */
  #slack = 0
  /** The number of events after which the next checkpoint is due. */
  #interval = CHECKPOINT_EVENTS
  #checkpoints: Array<Checkpoint> = [{ done: 0 }]

  constructor(size: number) {
    this.#size = size
  }

  add(events: ReadonlyArray<RecentEvent>): void {
    for (const { contradiction, event } of events) {
      const index = this.dropped + this.#events.length
      const entry = { event, contradiction, index, isRepeated: false, leavesCopy: false }
      this.#events.push(entry)
      const channel = channelWithId(event)
      if (channel === undefined) continue
      const last = this.#lastDelivery.get(channel)
      this.#lastDelivery.set(channel, entry)
      if (last === undefined || !isSameValue(last.event.receives, event.receives)) continue
      last.isRepeated = true
      this.#hasDroppedGuess ||= last.index < this.dropped
    }
  }

  /** Whether a delivery before this index may have been explained wrongly. Any later event may then be rejected. */
  hasGuessBefore(index: number): boolean {
    return this.#hasDroppedGuess || this.#events.slice(0, index - this.dropped).some(isGuessed)
  }

  /** Whether the event at this index is impossible in every state. */
  isImpossible(index: number): boolean {
    return this.#events[index - this.dropped]?.contradiction !== undefined
  }

  /** Takes a checkpoint if one is due, and drops the events that have left the window. */
  advance(search: TraceSearch): void {
    const checkpoints = this.#checkpoints
    const checkpoint = search.checkpoint(Math.max(this.dropped, (checkpoints.at(-1)?.done ?? 0) + this.#interval))
    this.#interval = CHECKPOINT_EVENTS
    const gap = Math.max(CHECKPOINT_EVENTS, this.#size / SPARSE_CHECKPOINTS)
    const aged = checkpoint === undefined ? 0 : checkpoints.push(checkpoint) - DENSE_CHECKPOINTS
    if (aged > 0 && checkpoints[aged].done - checkpoints[aged - 1].done < gap) checkpoints.splice(aged, 1)
    // Drop events in batches, because each drop takes time linear in the size of the window.
    if (this.#events.length <= this.#size + this.#slack) return
    const oldest = this.dropped + this.#events.length - this.#size
    // The window must start at a checkpoint, unless the search has not settled for a long time.
    const start = checkpoints.findLast(({ done }) => done <= oldest && done > oldest - this.#size)?.done ?? oldest
    this.#checkpoints = checkpoints.filter(({ done }) => done >= start)
    this.#hasDroppedGuess = this.hasGuessBefore(start)
    this.#events.splice(0, start - this.dropped)
    this.dropped = start
    this.#slack = this.#events.length - this.#size + gap
  }

  /** The checkpoints to try for a log that is rejected at this index: ever further back, and finally the oldest. */
  *checkpointsBefore(index: number): Generator<Checkpoint> {
    let distance = 1
    for (const checkpoint of this.#checkpoints.toReversed()) {
      if (index - checkpoint.done < distance && checkpoint !== this.#checkpoints[0]) continue
      distance = 4 * (index - checkpoint.done)
      yield checkpoint
    }
  }

  /** The events after a checkpoint. */
  after({ done }: Checkpoint): ReadonlyArray<RecentEvent> {
    return this.#events.slice(done - this.dropped)
  }

  /**
   * Discards the checkpoints after this one, since they lack a copy of a message.
   *
   * @param copies - the indices of the later deliveries that have left one.
   */
  rewind({ done }: Checkpoint, copies: ReadonlySet<number>): void {
    for (const entry of this.#events.slice(done - this.dropped)) entry.leavesCopy = copies.has(entry.index)
    this.#checkpoints = this.#checkpoints.filter((checkpoint) => checkpoint.done <= done)
    // Otherwise frequent duplicates would each repeat the same events.
    this.#interval = 1
  }
}
