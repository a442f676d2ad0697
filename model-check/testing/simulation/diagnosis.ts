/**
 * Explains why an execution stopped. Source lines are known only if it is traced.
 *
 * @module
 */
import { type Actor, keepsAlive } from "./actor.ts"
import type { Agenda } from "./agenda.ts"
import { declaredIn } from "./control/addresses.ts"
import type { OpenCall } from "./remote/connection.ts"
import { shown } from "./remote/payload.ts"
import { isError } from "./remote/reflection.ts"
import { members } from "./seam/load.ts"
import { atPlace } from "./source-place.ts"
import type { Trace } from "./trace.ts"
import type { Population } from "./world.ts"

interface Stopped {
  readonly agenda: Agenda
  readonly population: Population
  readonly openCalls: ReadonlySet<OpenCall>
  readonly trace: Trace | undefined
  readonly step: number
  readonly isIsolated: boolean
}

interface Waiting {
  readonly actor: Actor
  readonly text: string
  readonly stack: string | undefined
}

/** Formats an error's source location and message. */
export const thrown = ({ trace }: Stopped, error: unknown): string =>
  isError(error)
    ? `${atPlace(trace && error.stack)}: ${error.name}: ${error.message.trimEnd() || shown({ ...error })}`
    : `: ${shown(error)}`

/** How to bring the I/O with this stack under control. */
export const remedyForIo = (stack: string): string => {
  if (/node_modules[\\/]pg(?:-pool)?[\\/]/.test(stack)) {
    return "Give the pool to world.postgres, so that its statements are scheduled."
  }
  return /node_modules[\\/](?:ioredis|@redis)[\\/]/.test(stack)
    ? "Give the client to world.redis, so that its commands are scheduled."
    : "Put the client behind world.remote, so that its calls are scheduled."
}

/** The call or `await` on which each unfinished process is blocked, with its stack. */
export const waitingIn = ({ openCalls, population, trace }: Stopped): ReadonlyArray<Waiting> =>
  population.processes.filter(({ isDaemon, status }) => status === "running" && !isDaemon).map((actor) => {
    const call = [...openCalls].findLast(({ request }) => request.actor === actor)
    return call === undefined
      ? { actor, text: `${actor.name} waits`, stack: trace?.awaitOf(actor) }
      : { actor, text: `${actor.name} waits for ${call.subject}`, stack: call.request.stack }
  })

/**
 * Explains a deadlock that a real crash might not cause, if this is one: a request waits inside a handler whose memory
 * has survived a crash, perhaps for a mutex or a shared promise of a request that has died.
 */
export const whyStale = ({ openCalls, population }: Stopped): string | undefined => {
  const calls = [...openCalls]
  const stale = calls.find(({ remote }) =>
    remote.service !== undefined && remote.restarts > 0 && !population.services.get(remote.service)!.traits.restarts &&
    !calls.some(({ request }) => request.actor === remote)
  )
  return stale && `${stale.remote.name} kept its memory in a crash, and then never responded to ` +
      `${stale.request.message.label()}; reset that memory with the option restart of world.fetch`
}

/** Likewise for a process without a connection, whose pool may have lent its last one to a process that has crashed. */
export const whyStarved = (execution: Stopped): string | undefined => {
  const lines = [...declaredIn.get(execution)?.values() ?? []].flatMap((server) => server.lines)
  const crashed = lines.find(({ holder, isFrozen }) => isFrozen && !members.has(holder))?.holder
  if (crashed === undefined) return undefined
  const starved = waitingIn(execution).find(({ actor }) =>
    (!execution.isIsolated || actor.history === crashed.history) &&
    !lines.some(({ holder, isOpen }) => isOpen && holder === actor)
  )
  return starved && `${starved.actor.label} may wait for a connection that ${crashed.name} held when it crashed; ` +
      "create the pool in a module, and load that with world.load"
}

/** Explains why an execution was still alive at `maxSteps`. */
export const whyCut = (execution: Stopped): string => {
  const cut = `an execution was cut off after ${execution.step} steps (maxSteps)`
  const unfinished = waitingIn(execution).map(({ actor, stack }) => `${actor.name} has not returned${atPlace(stack)}`)
  if (unfinished.length > 0) return `${cut}: ${unfinished.join(", ")}`
  // The timer of a long poll belongs to the remote, but it is the daemon that keeps calling.
  const polls = [...execution.openCalls].map(({ request }) => request).filter(({ actor }) => actor.isDaemon)
  const alive = execution.agenda.events.find(keepsAlive)
  const pending = polls.find(({ message }) => message.remote === alive?.actor) ?? alive
  if (pending === undefined) return cut
  const { actor, kind, stack } = pending
  const text = `${cut}: all processes have returned, but ${actor.name} still has a ${kind}${atPlace(stack)}`
  if (kind === "timer") return `${text}; clear it or unref it`
  return actor.isDaemon ? `${text}; call world.stop()` : text
}
