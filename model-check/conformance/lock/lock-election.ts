/**
 * The scenario of the lock kit for leader election. Candidates campaign in the background, and the kit only watches
 * their `isHeld`.
 *
 * @module
 */
import { Effect } from "effect"
import { setTimeout as sleep } from "node:timers/promises"
import { type Actor, currentActor } from "../../simulation/base/actor.ts"
import { isThenable } from "../../simulation/base/reflection.ts"
import { invalid } from "../../simulation/base/simulation-error.ts"
import { currentExecution } from "../../simulation/execution/execution.ts"
import type { KitScenario } from "../kit/kit.ts"
import { delayReplica, hasWrongClock } from "../kit/requested-faults.ts"
import { addProbe, clientName } from "../kit/store-clients.ts"
import type { StoreConnector } from "../kit/store-connector.ts"
import { hasCrashed } from "../kit/watchdog.ts"
import type { LockTerms } from "./lock-monitor.ts"
import { type AnyLockSubject, createClient, type LockClient } from "./lock-subject.ts"
import { type LockPlan, OUTAGE, RECOVERY_LEASES } from "./lock-workloads.ts"
import { addCrashingOwner, loseNextRequest, onClockOf, outage } from "./scripted-faults.ts"

const leads = (candidate: LockClient<unknown>): boolean => {
  const result = candidate.isHeld!(undefined)
  if (!isThenable(result) && !Effect.isEffect(result)) return Boolean(result)
  throw invalid("isHeld of a candidate must be synchronous; return its own belief, or add acquire and release")
}

/** Each script has the arrival of a candidate, and the time for which faults may follow. */
export const electionScenario =
  (
    subject: AnyLockSubject,
    connector: StoreConnector,
    { maxDelay, maxSkew, milliseconds, permits }: LockTerms,
    { hasLag, isAbandoned, isPartitioned, losesRenewal, resumesAtTakeover, scripts }: LockPlan,
  ): KitScenario<"contention" | "success"> =>
  async (world, reach) => {
    const { store } = await connector.open(world, () => subject.store())
    const { agenda } = currentExecution()
    if (hasLag) delayReplica()
    const candidates = new Map<string, { readonly actor: Actor; readonly client: LockClient<unknown> }>()
    const campaign = (id: string): void =>
      void candidates.set(id, { actor: currentActor()!, client: createClient(subject, store, id) })
    let watchedAt = -1
    let leaders: ReadonlyArray<string> = []
    /** When the current surplus of leaders began. */
    let surplusSince: number | undefined

    world.invariant("mutualExclusion", () => {
      const live = [...candidates].filter(([id]) => !hasCrashed(world, id))
      const before = leaders
      // A jump at each of these readings would use up the budget, and one for a leader in each instant is enough.
      const isNewInstant = watchedAt < agenda.now
      watchedAt = agenda.now
      leaders = live.filter(([id, { actor, client }]) =>
        onClockOf(actor, isNewInstant && before.includes(id), () => leads(client))
      ).map(([id]) => id)
      if (leaders.join() !== before.join()) world.note(`leader: ${leaders.join(", ") || "none"}`)
      if (resumesAtTakeover && leaders.some((id) => !before.includes(id))) agenda.endDelays()
      if (leaders.length > 0) reach("success")
      if (live.length > 1) reach("contention")
      surplusSince = leaders.length > permits ? surplusSince ?? world.now : undefined
      // A leader may step down at the very instant at which its lease expires, in either order.
      if (surplusSince === undefined || surplusSince === world.now) return
      world.fail("mutualExclusion", `isHeld of ${leaders.join(" and ")} has returned true since ${surplusSince} ms`)
    })
    // A surplus might end before the next timer, so it gets a step of its own.
    world.process("observer", async () => {
      for (;;) await world.until(() => surplusSince !== undefined).then(() => sleep(1))
    }, { daemon: true, reliable: true })

    if (isAbandoned) {
      addCrashingOwner(world, (id) => {
        campaign(id)
        return world.until(() => leaders.includes(id))
      })
    }
    for (const [index, [arrival, [duration]]] of scripts.entries()) {
      world.process(clientName(index), async () => {
        if (arrival > 0) await sleep(milliseconds(arrival))
        campaign(clientName(index))
        if (isPartitioned && index === 0) await outage(world, milliseconds(OUTAGE.delay), milliseconds(OUTAGE.duration))
        if (losesRenewal && index === 0) {
          // Acquisition takes no virtual time, unless it is delayed.
          await sleep(milliseconds(1))
          if (leaders.includes(clientName(index))) loseNextRequest(world)
        }
        await sleep(milliseconds(duration))
      })
    }

    addProbe(world, async (id) => {
      if (candidates.keys().every((name) => hasCrashed(world, name))) campaign(id)
      // A leader that no longer renews its lease must not count.
      if (world.faults.length > 0) await sleep(maxDelay)
      const limit = milliseconds(100 * RECOVERY_LEASES) + (hasWrongClock(world) ? maxSkew : 0)
      const isLed = await Promise.race([world.until(() => leaders.length > 0).then(() => true), sleep(limit, false)])
      if (!isLed) world.fail("progress", `the faults have ended, but no candidate leads within ${limit} ms`)
    })
  }
