/**
 * Gates: the points at which a client waits until a fault has been injected.
 *
 * @module
 */
import type { Trigger } from "./fault-plan.ts"

/** The fault triggers of one client. */
export class Gates {
  readonly #due: Set<Trigger>
  readonly #notify: (fault: number) => void
  /** The callbacks that resume the client, by awaited fault. */
  readonly #waiting = new Map<number, () => void>()
  /** The operations that have completed in this turn. */
  readonly #completed = new Set<string>()

  /** @param notify - reports that the client has reached the trigger of a fault. */
  constructor(due: ReadonlyArray<Trigger>, notify: (fault: number) => void) {
    this.#due = new Set(due)
    this.#notify = notify
  }

  /** Resolves when all faults that are due at this point have been injected. */
  async reach(turn: number, where: Trigger["where"], step?: string): Promise<void> {
    if (where === "begin") this.#completed.clear()
    if (where === "after") this.#completed.add(step as string)
    for (const due of this.#due) {
      const isNow = turn >= due.turn && where === due.where && step === due.step
      if (!isNow || (due.since !== undefined && !this.#completed.has(due.since))) continue
      this.#due.delete(due)
      const { promise, resolve } = Promise.withResolvers<void>()
      this.#waiting.set(due.fault, resolve)
      this.#notify(due.fault)
      await promise
    }
  }

  /** Whether the client is waiting for a fault. */
  get isClosed(): boolean {
    return this.#waiting.size > 0
  }

  /** Resumes the client after a fault has been injected. */
  open(fault: number): void {
    this.#waiting.get(fault)?.()
    this.#waiting.delete(fault)
  }
}
