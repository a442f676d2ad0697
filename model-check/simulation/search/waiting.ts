/**
 * Recognises a process that waits in memory, as for a connection or a lock, by its lack of pending events.
 *
 * @module
 */
import { type Actor, keepsAlive, type PendingEvent } from "../base/actor.ts"
import type { Execution } from "../execution/execution.ts"
import type { Choice } from "../scheduling/agenda.ts"

/** Whether a process has no next step but those of these events, and no statement that waits for a lock. */
const isIdle = (
  { hasEnded, history }: Actor,
  { agenda, openCalls }: Execution,
  isIgnored: (event: PendingEvent) => boolean,
): boolean =>
  !hasEnded && agenda.events.every((event) => event.actor.history !== history || isIgnored(event)) &&
  !openCalls.values().some(({ remote, request }) => remote.isReal && request.actor.history === history)

/** Whether a step has left its process waiting in memory. Any timer may be the timeout of such a wait. */
export const leavesWaiting = ({ actor }: Choice, execution: Execution): boolean => {
  const process = actor && execution.population.processes[actor.order]
  return process !== undefined && isIdle(process, execution, ({ timer }) => timer !== undefined)
}

/** The processes that wait for nothing but memory or a fake. A pool may serve them in the step and name of another. */
export const waitersIn = (execution: Execution): ReadonlyArray<Actor> =>
  execution.population.processes.filter((process) =>
    !process.isDaemon && isIdle(process, execution, (event) => event.timer !== undefined && !keepsAlive(event))
  )
