/**
 * Scripted faults of a store's client. The search loses single messages. It would rarely lose every renewal of a lease,
 * or follow a lost renewal or a crash with the second fault that a bug needs.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { type Actor, currentActor } from "../../simulation/base/actor.ts"
import { currentExecution } from "../../simulation/execution/execution.ts"
import type { World } from "../../simulation/index.ts"
import { hasCrashed } from "../kit/watchdog.ts"

/** After a delay, loses all requests of the current process for some milliseconds. */
export const outage = async (world: World, delay: number, duration: number): Promise<void> => {
  const actor = currentActor()!
  await sleep(delay)
  currentExecution().injected("partition", actor.name)
  world.note(`FAULT ${actor.name} is partitioned from the store`)
  actor.requestsToLose = Infinity
  await sleep(duration)
  actor.requestsToLose = 0
  world.note(`${actor.name} reaches the store again`)
}

/** Loses the next requests of the current process. */
export const loseNextRequest = (world: World, count = 1): void => {
  const actor = currentActor()!
  currentExecution().injected("lost", actor.name)
  world.note(
    `FAULT the next ${count === 1 ? "request" : `${count} requests`} of ${actor.name} ${
      count === 1 ? "is" : "are"
    } lost`,
  )
  actor.requestsToLose = count
}

/** Holds back the requests of the current process to the last few Redis servers, until a time. */
export const delayRequests = async (world: World, count: number, until: number): Promise<void> => {
  const [actor, execution] = [currentActor()!, currentExecution()]
  const { events, failovers } = execution.agenda
  const servers = failovers.servers.slice(-count).map(({ remote }) => remote)
  execution.injected("late", actor.name)
  world.note(`FAULT the requests of ${actor.name} to ${servers.map(({ name }) => name).join(" and ")} are late`)
  // The condition is evaluated between any two steps, so it sees each request before that can arrive.
  const holdBack = (): boolean => {
    if (world.now >= until) return true
    for (const event of events) {
      const isAffected = event.kind === "request" && event.actor === actor && servers.includes(event.message.remote)
      if (isAffected) event.held ??= { since: world.now, until }
    }
    return false
  }
  await Promise.all([world.until(holdBack), sleep(until - world.now)])
}

/** Fails the first Redis server over, with the loss of all its unconfirmed writes, unless the search has used the fault. */
export const failOver = (): void => {
  const execution = currentExecution()
  const { budgets, failovers: { servers: [server] } } = execution.agenda
  if (budgets.failover === 0 || server === undefined) return
  budgets.failover--
  execution.injected("failover", server.remote.name)
  server.failOver(server.unconfirmed)
}

/**
 * Calls a synchronous method of a client outside its process, but on its clock.
 *
 * @param mayFail - whether that clock may go wrong during the call.
 */
export const onClockOf = <A>(actor: Actor, mayFail: boolean, call: () => A): A => {
  const { clocks } = currentExecution()
  return clocks === undefined ? call() : clocks.reading({ actor, mayFail }, call)
}

/** Adds the client `owner`, which crashes as soon as `acquire` resolves. Only a node can be crashed on demand. */
export const addCrashingOwner = (world: World, acquire: (id: string) => Promise<unknown>): void => {
  const owner = world.node("owner", (): object => {
    if (!hasCrashed(world, "owner")) void acquire("owner").then(() => owner.crash())
    return {}
  })
}
