/**
 * Skips to the next due timer, as a discrete-event simulation does, so that a long lease costs a walk one step.
 *
 * @module
 */
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { byName } from "../../../src/model/variables/domain.ts"
import type { Clock, Timer } from "../../../src/system/environment/clock.ts"
import { ageOf, type InFlight } from "../../../src/system/environment/in-flight.ts"
import type { AnyNetwork } from "../../../src/system/environment/network.ts"

/** The name of the action. It stands for many ticks, in which each clock runs at its slowest rate. */
export const SKIP = "skip"

/** The global ticks until the next timer is due, or until the horizon, if each local clock runs at this rate. */
export const ticksToTimer = (s: AnyState, { horizon, rate: rates }: Clock, rate = rates?.min ?? 1): number =>
  Math.min(
    horizon === undefined ? Infinity : horizon - s.clock,
    ...Array.from<Timer>(s.timers).flatMap(({ at, process }) => {
      const left = at! - (horizon === undefined ? 0 : s.clock + s.offset[process])
      // Time does not wait for the timer of a paused process.
      return left > 0 || s.status[process] === "up" ? [Math.ceil(left / rate)] : []
    }),
  )

/** Whether a tick would age some message, which may then become due before the timer. */
const hasAgingMessage = (s: AnyState, { delay, order }: AnyNetwork): boolean =>
  delay !== undefined &&
  (order === "unordered" ? Array.from<InFlight>(s.network) : Object.values<Array<InFlight>>(s.channels).flat())
    .some((message) => ageOf(message) < delay.max)

/** Adds the action {@link SKIP} to the model of a system with a clock. */
export const withTimeSkip = (model: AnyModel, clock: Clock, network: AnyNetwork): AnyModel => {
  const rate = clock.rate?.min ?? 1
  const run = (s: AnyState) => {
    const ticks = ticksToTimer(s, clock)
    if (ticks < 1 || ticks === Infinity || hasAgingMessage(s, network)) return false
    // With a horizon, a tick moves the global clock by 1, and adds the rest of a local advance to the offset.
    const elapsed = clock.horizon === undefined ? ticks * rate : ticks * (rate - 1) + 1
    const update = model.actions["tick"].run(s, { by: byName(model.processes!, () => elapsed) })
    return update && clock.horizon !== undefined ? { ...update, clock: s.clock + ticks } : update
  }
  return { ...model, actions: { ...model.actions, [SKIP]: { parameters: {}, run } } }
}
