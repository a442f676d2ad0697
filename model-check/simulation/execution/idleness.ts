/**
 * Recognises a deadlock behind unreferenced intervals, such as the reaper of a pool.
 *
 * Node would exit as soon as only unreferenced timers are left. In a real program a socket keeps it alive, and one of
 * them may yet end the wait, so they get until `maxSteps`.
 *
 * @module
 */
import type { Trace } from "../reporting/trace.ts"
import type { Agenda } from "../scheduling/agenda.ts"

/** Tracks how long an execution has had only unreferenced timers. */
export class Idleness {
  #since: { readonly step: number; readonly time: number; readonly lines: number } | undefined

  /** The length of the trace before the execution became idle. */
  get lines(): number {
    return this.#since!.lines
  }

  /** Called before each step. The timers of a remote stand for a server's, which nothing needs to keep alive. */
  observe(step: number, { events, now }: Agenda, trace: Trace | undefined): void {
    const isIdle = events.every(({ actor, packageSite, isBackground }) =>
      (isBackground || packageSite) && actor.kind !== "remote"
    )
    this.#since = isIdle ? this.#since ?? { step, time: now, lines: trace?.steps.length ?? 0 } : undefined
  }

  /** Whether at least half of all steps were idle, and no timer from before them is still to fire. */
  isDeadlock(step: number, { events }: Agenda): boolean {
    const since = this.#since
    return since !== undefined && since.step <= step / 2 &&
      events.every(({ timer }) => timer === undefined || timer.due - timer.delay > since.time)
  }
}
