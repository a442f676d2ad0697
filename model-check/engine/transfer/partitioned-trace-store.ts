/**
 * The trace store of one thread or runner. A path in it may start at a state that another thread or runner found.
 *
 * @module
 */
import { ChunkedTraceStore } from "../state/trace-store.ts"

/** State IDs from this value upwards refer to states that other threads found. */
export const REMOTE_BASE = 2 ** 30

/** A path to a state: the action instances taken, starting from an initial state or from a state of another thread. */
export interface TraceSegment {
  readonly start: { readonly initial: number } | { readonly thread: number; readonly state: number }
  readonly instances: ReadonlyArray<number>
}

/** The parent pointers of one thread's states. */
export class PartitionedTraceStore extends ChunkedTraceStore {
  /** Says where each received state came from, as a pair: the sending thread, and the state's ID in that thread. */
  readonly origins: Array<number> = []

  /** Allocates a local ID for a state of another thread. */
  addRemote(thread: number, state: number): number {
    return REMOTE_BASE + this.origins.push(thread, state) / 2 - 1
  }

  /** The path to a state, as far as this thread knows it. */
  segment(state: number): TraceSegment {
    const instances: Array<number> = []
    for (let at = state;;) {
      if (at >= REMOTE_BASE) {
        const place = 2 * (at - REMOTE_BASE)
        const start = { thread: this.origins[place], state: this.origins[place + 1] }
        return { start, instances: instances.toReversed() }
      }
      const [parent, instance] = this.step(at)
      if (parent < 0) return { start: { initial: instance }, instances: instances.toReversed() }
      instances.push(instance)
      at = parent
    }
  }

  /** Appends a complete path from an initial state, and returns the ID of its last state. */
  addPath(initial: number, instances: ReadonlyArray<number>): number {
    this.push(-1, initial)
    for (const instance of instances) this.push(this.count - 1, instance)
    return this.count - 1
  }

  /**
   * Returns the path to a state, or an empty path if another thread holds part of it. Other threads are not queried
   * during the search.
   */
  override path(state: number): { readonly initial: number; readonly instances: ReadonlyArray<number> } {
    const { instances, start } = this.segment(state)
    return "initial" in start ? { initial: start.initial, instances } : { initial: 0, instances: [] }
  }
}
