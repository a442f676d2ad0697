/**
 * Adds what only the line protocol knows to the schedule in a report: the names of timers and syncs, and the writes.
 *
 * @module
 */
import type { Actor } from "../../simulation/base/actor.ts"
import { shown } from "../../simulation/base/payload.ts"
import type { Trace } from "../../simulation/reporting/trace.ts"
import type { Entry } from "../nodes/page-cache.ts"

/** The line of an event that a program handles. It is the last line of the trace when the event starts. */
export class ProgramStep {
  readonly #trace: Trace
  readonly #actor: Actor
  /** Absent for the first start of a node, which needs a line only if it saves. */
  #index: number | undefined

  constructor(trace: Trace, actor: Actor, { name, type }: { readonly type: string; readonly name?: unknown }) {
    this.#trace = trace
    this.#actor = actor
    if (type !== "start" || actor.restarts > 0) this.#index = trace.steps.length - 1
    if (type === "timer") this.#rewrite(() => `${actor.name}: timer ${shown(name)} fires`)
    if (type === "synced") this.#rewrite((text) => `${text}; ${shown(name)} is synced`)
  }

  stored(verb: "saves" | "writes", entries: ReadonlyArray<Entry>): void {
    this.#rewrite((text) => `${text}; ${verb} ${entries.map(([key, value]) => `${key} = ${shown(value)}`).join(", ")}`)
  }

  #rewrite(change: (text: string) => string): void {
    const { steps } = this.#trace
    this.#index ??= steps.indexOf(this.#trace.note(this.#actor, `${this.#actor.name} starts`, "call"))
    steps[this.#index] = { ...steps[this.#index], text: change(steps[this.#index].text) }
  }
}
