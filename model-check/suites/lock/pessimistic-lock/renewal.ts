/**
 * A holder of the pessimistic lock that extends its lease periodically, as an application's watchdog does.
 *
 * @module
 */
import { andThen, type AnyNetwork, type Faults, ignore, type Properties } from "../../../../src/index.ts"
import { minLease, pessimisticLock } from "../../../../src/lock/index.ts"
import { changed, next, sabotaged, setTimer } from "../../sabotage.ts"

/** The ticks between renewals: more than a round trip, if a message takes at most one. */
const PERIOD = 3

/** A lock whose holder never releases it, and takes the input `extend` periodically. */
export const renewingLock = ({ term, ...options }: {
  readonly clients: number
  readonly term: number
  readonly requests: number
  readonly extensions: number
  readonly resendsExtend?: boolean
  readonly network: AnyNetwork
  readonly faults?: Faults
}) =>
  sabotaged(
    pessimisticLock({ ...options, lease: { term, lease: minLease(term, {}) }, clock: {} }),
    "extended periodically",
    (process, name) => {
      if (name === "server") return process
      const { acquire, extend } = process.inputs
      const scheduleRenewal = (state: any) =>
        state.phase === "holding" ? next(state, setTimer("renew", PERIOD)) : ignore
      return {
        ...changed(process, { receive: { Granted: (original) => andThen(original(), scheduleRenewal) } }),
        inputs: { acquire },
        timers: {
          ...process.timers,
          renew: (state, context) => andThen(scheduleRenewal(state), (same) => extend.on(same, {}, context)),
        },
      }
    },
  )

/** A live holder keeps the lock until it has had all its `extensions`. */
export const keepsLock = ({ step }: ReturnType<typeof renewingLock>, extensions: number): Properties => ({
  keepsLock: step((before, after) =>
    before.phase.c1 !== "holding" || after.phase.c1 === "holding" || after.status.c1 !== "up" ||
    before.state.c1.extension === extensions
  ),
})
