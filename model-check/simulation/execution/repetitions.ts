/**
 * Tells the events that only repeat earlier ones from *news*. An event is a repetition if an earlier one had the same
 * actor, kind and payload. A delayed event is always news, and so is the end of a loop of timers.
 *
 * @module
 */
import type { PendingEvent } from "../base/actor.ts"
import { SHORT_DELAY } from "../base/delay.ts"

/** A kind of step that has had this many payloads contains a time, a counter or jitter. No further one is new. */
const PAYLOADS = 8

const kindOf = ({ actor, kind, message, timer }: PendingEvent): string =>
  `${actor.service ?? actor.name} ${kind} ${timer ? timer.delay < SHORT_DELAY : message?.call?.shape}`

/** The events of one execution, since a delay has been in force. */
export class Repetitions {
  /** The payloads of each kind of step. */
  readonly #seen = new Map<string, Set<number | undefined>>()
  readonly #repeats = new WeakSet<PendingEvent>()
  readonly #endedLoops = new Set<string>()

  /** Is called when an event is scheduled, since an idle timeout is set in each round, but never fires. */
  remember(event: PendingEvent): void {
    const seen = this.#seen.getOrInsertComputed(kindOf(event), () => new Set())
    if (seen.size === PAYLOADS || seen.has(event.content)) this.#repeats.add(event)
    else seen.add(event.content)
  }

  /** Is called while no delay is in force. */
  forget(): void {
    this.#seen.clear()
  }

  isNew(event: PendingEvent): boolean {
    return event.held !== undefined || !this.#repeats.has(event)
  }

  /** The loops that have a pending timer. The timers of one loop have the same key, even if their delays vary. */
  loopsOf(events: ReadonlyArray<PendingEvent>): ReadonlySet<string> {
    return new Set(
      events.filter(({ timer }) => timer !== undefined).map((timer) => {
        const kind = kindOf(timer)
        return this.#seen.get(kind)?.size === PAYLOADS ? kind : `${kind} ${timer.content}`
      }),
    )
  }

  /** Notes the loops that have ended, and returns whether one has never ended before. */
  endLoops(loops: ReadonlySet<string>): boolean {
    const isNews = !loops.isSubsetOf(this.#endedLoops)
    for (const loop of loops) this.#endedLoops.add(loop)
    return isNews
  }
}
