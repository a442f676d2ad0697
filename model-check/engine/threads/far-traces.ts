/**
 * The trace store of one thread or runner, in which a path may start at a state that another one found.
 *
 * @module
 */
import { ChunkedTraceStore } from "../state/trace-store.ts"

/** From here on, numbers of states stand for those that other threads have found. */
export const FAR = 2 ** 30

/** A path to a state: the instances that are taken, from an initial state or from one that another thread knows. */
export interface TraceSegment {
  readonly start: { readonly initial: number } | { readonly thread: number; readonly state: number }
  readonly instances: ReadonlyArray<number>
}

/** Where the states of one thread come from. */
export class FarTraces extends ChunkedTraceStore {
  /** Per state that came from another thread: that one, and the number there. */
  readonly origins: Array<number> = []

  /** The number by which a state of another thread is known here. */
  far(thread: number, state: number): number {
    return FAR + this.origins.push(thread, state) / 2 - 1
  }

  /** The path to a state, as far as this thread knows it. */
  segment(state: number): TraceSegment {
    const instances: Array<number> = []
    for (let at = state;;) {
      if (at >= FAR) {
        const place = 2 * (at - FAR)
        const start = { thread: this.origins[place] as number, state: this.origins[place + 1] as number }
        return { start, instances: instances.toReversed() }
      }
      const [parent, instance] = this.step(at)
      if (parent < 0) return { start: { initial: instance }, instances: instances.toReversed() }
      instances.push(instance)
      at = parent
    }
  }

  /** Enters a path from an initial state that is known whole, and gives the number of the state to which it leads. */
  enter(initial: number, instances: ReadonlyArray<number>): number {
    this.push(-1, initial)
    for (const instance of instances) this.push(this.count - 1, instance)
    return this.count - 1
  }

  /** While threads search, nobody is asked for the beginning of a path. */
  override path(state: number): { readonly initial: number; readonly instances: ReadonlyArray<number> } {
    const { instances, start } = this.segment(state)
    return "initial" in start ? { initial: start.initial, instances } : { initial: 0, instances: [] }
  }
}
