/**
 * Scripted losses between one client and its store. The search loses single messages, and would rarely lose every
 * renewal of a lease, or combine the loss of one with a particular second fault.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { currentActor } from "../simulation/actor.ts"
import type { Execution } from "../simulation/execution.ts"
import type { World } from "../simulation/index.ts"

/** After a delay, loses all requests of the current process for some milliseconds. */
export const outage = async (world: World, delay: number, duration: number): Promise<void> => {
  const actor = currentActor()!
  const execution = actor.environment as Execution
  await sleep(delay)
  execution.injected("partition", actor.name)
  world.note(`FAULT ${actor.name} is partitioned from the store`)
  actor.requestsToLose = Infinity
  await sleep(duration)
  actor.requestsToLose = 0
  world.note(`${actor.name} reaches the store again`)
}

/** Loses the next request of the current process. */
export const loseNextRequest = (world: World): void => {
  const actor = currentActor()!
  const execution = actor.environment as Execution
  execution.injected("lost", actor.name)
  world.note(`FAULT the next request of ${actor.name} is lost`)
  actor.requestsToLose = 1
}
