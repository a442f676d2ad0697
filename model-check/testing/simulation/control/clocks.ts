/**
 * Virtual clocks: `Date`, `performance.now`, `process.hrtime` and `process.uptime`.
 *
 * @module
 */
import { type Actor, currentActor } from "../actor.ts"
import type { Interception } from "./interception.ts"

/** Fixed, so that executions repeat; in the future, so that a real server does not take a deadline for expired. */
const EPOCH = Date.UTC(2035, 0, 1)

/** Monotonic clocks do not start at 0, which libraries take for "no timestamp". */
const UPTIME = 1_000

/** The virtual `Date.now()` of an actor. */
export const wallClock = (actor: Actor): number => EPOCH + actor.environment.readClock(actor)

/** The virtual `performance.now()` of an actor. */
export const monotonicClock = (actor: Actor): number => UPTIME + actor.environment.readClock(actor)

/** Gives actors the virtual clocks. */
export const interceptClocks = (interception: Interception): void => {
  const RealDate = Date
  // On the original too, for modules that hold a reference to it.
  interception.substitute(RealDate, "now", wallClock)
  const VirtualDate = new Proxy(RealDate, {
    construct: (target, args, newTarget) => {
      const actor = args.length === 0 ? currentActor() : undefined
      return Reflect.construct(target, actor === undefined ? args : [wallClock(actor)], newTarget)
    },
    apply: (): string => String(new VirtualDate()),
  })
  interception.replace(globalThis, "Date", VirtualDate)
  interception.replace(RealDate.prototype, "constructor", VirtualDate)

  interception.substitute(performance, "now", monotonicClock)
  interception.substitute(process, "uptime", (actor) => monotonicClock(actor) / 1_000)
  interception.substitute(process.hrtime, "bigint", (actor) => BigInt(monotonicClock(actor)) * 1_000_000n)
  interception.substitute(process, "hrtime", (actor, [[seconds, nanoseconds] = [0, 0]]) => {
    const elapsed = monotonicClock(actor) - seconds * 1_000 - nanoseconds / 1e6
    return [Math.floor(elapsed / 1_000), Math.round(elapsed % 1_000 * 1e6)]
  })
}
