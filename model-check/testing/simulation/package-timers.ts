/**
 * Decides which timers of packages an execution with a declared server waits for.
 *
 * Node waits for all of them. But a pool reaps its connections and a worker sends heartbeats for as long as the program
 * lives, and the final check must not run an hour late because of them. A debounced write looks the same when its timer
 * is set. So `look-ahead.ts` fires the remaining timers after the check, and each turns out to be one of three kinds:
 *
 * - quiet: it leads to no request, and is ignored;
 * - work: it leads to requests, which end. The search restarts, and waits for such timers;
 * - endless: it leads to requests, and keeps firing. It is ignored.
 *
 * The result names each package whose timers were ignored.
 *
 * @module
 */
import type { PendingEvent, PendingTimer } from "./actor.ts"
import type { PackageSite } from "./source-place.ts"

/** A timer that may only do a package's housekeeping. */
export type PackageTimer = PendingTimer & { readonly housekeeper: PackageSite }

/** Whether an event is such a timer, and would keep Node alive. */
export const isPackageTimer = (event: PendingEvent): event is PackageTimer =>
  event.housekeeper !== undefined && !event.isBackground && !event.actor.isDaemon

/** Ends a search whose executions have ended too early. */
class Restart extends Error {}

const keyOf = ({ housekeeper, timer }: PackageTimer): string => `${housekeeper.place} ${timer.delay}`

/** What the executions of a simulation have learnt about the timers of packages. */
export class PackageTimers {
  /** The longest delay of work at each place. A debouncer sets its timer again for the time that remains. */
  readonly #work = new Map<string, number>()
  readonly #endless = new Set<string>()

  readonly isAwaited = (event: PendingEvent): boolean =>
    isPackageTimer(event) && event.timer.delay <= (this.#work.get(event.housekeeper.place) ?? 0) &&
    !this.isEndless(event)

  isEndless(timer: PackageTimer): boolean {
    return this.#endless.has(keyOf(timer))
  }

  addEndless(timer: PackageTimer): void {
    this.#endless.add(keyOf(timer))
  }

  /** Restarts the search, which then waits for timers like these. */
  restartWith(timers: ReadonlyArray<PackageTimer>): never {
    for (const { housekeeper: { place }, timer } of timers) {
      this.#work.set(place, Math.max(timer.delay, this.#work.get(place) ?? 0))
    }
    throw new Restart()
  }
}

/** Runs a search until it has found all timers that do work. */
export const withRestarts = <A>(search: () => Promise<A>): Promise<A> =>
  search().catch((error) => error instanceof Restart ? withRestarts(search) : Promise.reject(error))
