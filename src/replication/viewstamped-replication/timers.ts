/**
 * Failure detection: a backup monitors its primary, which sends `Commit` when it is idle.
 *
 * @module
 */
import type { MachineRole } from "../../system/composition/role.ts"
import { primaryOf, type Settings } from "./settings.ts"
import { type Commands, constructors, type Replica } from "./state.ts"

const { broadcast, cancelTimer, next, setTimer } = constructors

/** Restarts the timer for the primary of a view, and cancels those for all other replicas. */
export const monitorPrimary = (settings: Settings, view: number, timeout = settings.heartbeats?.timeout): Commands =>
  settings.others.map((name) => name === primaryOf(settings, view) ? setTimer(name, timeout) : cancelTimer(name))

/** Schedules the primary's next heartbeat, if heartbeats are configured. */
export const beat = ({ heartbeats }: Settings): Commands =>
  heartbeats === undefined ? [] : [setTimer("commit", heartbeats.period)]

/** The rule of an idle primary. */
export const idlePrimary = (settings: Settings): MachineRole<Replica> => {
  const { heartbeats, isAcknowledged, others, viewChangeTimeout } = settings
  return {
    timers: {
      /**
       * Broadcast `Commit`, and with heartbeats set the timer again. If no backup has responded for the duration of a
       * view change, only set the timer.
       */
      commit: (state) => {
        const { committed, status, view } = state
        const commit = broadcast(others, { _tag: "Commit", view, committed })
        if (!isAcknowledged || status._tag !== "Normal") return next(state, commit, beat(settings))
        const { beatsUnanswered = 0 } = status
        // A primary that can send but not receive would otherwise never be suspected.
        if (beatsUnanswered * heartbeats!.period > viewChangeTimeout!) return next(state, beat(settings))
        return next({ ...state, status: { ...status, beatsUnanswered: beatsUnanswered + 1 } }, commit, beat(settings))
      },
    },
  }
}
