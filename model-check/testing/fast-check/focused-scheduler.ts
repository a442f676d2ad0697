/**
 * Schedules a direct walk that aims its disturbances at one process, the *role*.
 *
 * A port usually differs from its reference only in a rare event: a restart, a duplicate, a stale message, or a timer
 * that beats a response. So the role gets many of these, while the other processes mostly make progress. As in swarm
 * testing, a walk is a series of phases, each with its own rates. Users' seeds depend on all of these numbers.
 *
 * @module
 */
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { DirectStep, DirectWalker } from "../../engine/walk/direct-walker.ts"
import { RECOVERIES } from "../../engine/walk/fault-mix-scheduler.ts"
import { linkOf, OFFSETS } from "../../engine/walk/faulty-network.ts"
import type { Random } from "../../engine/walk/random.ts"
import { SKIP } from "./time-skip.ts"

/** The probabilities of a phase. One that is not disturbed has no faults, and no early timeouts. */
const randomRates = (random: Random, isDisturbed: boolean) => {
  const disturbance = (...rates: ReadonlyArray<number>): number => isDisturbed ? random.oneOf(rates) : 0
  return {
    /** That a step is a crash of the role. */
    crash: disturbance(0, 0, 0.03, 0.15),
    /** That a step is any fault of any process. */
    fault: disturbance(0, 0, 0.02, 0.1),
    /** That a step ends a fault. */
    recovery: 1 - disturbance(0, 0.1, 0.8),
    /** That a timer, or an input, goes before the messages in flight. */
    timeout: disturbance(0, 0.03, 0.1, 0.3),
    input: random.oneOf([0.03, 0.1, 0.3]),
    /** That a timer goes before the inputs, when no message is due. */
    patience: isDisturbed ? random.oneOf([0, 0.3, 0.7]) : 0.15,
    /** That a message or a timer is picked at random, instead of the oldest. */
    reordering: random.oneOf([0.1, 0.5, 1]),
    /** That a message to the role is delayed, or duplicated. */
    delay: disturbance(0, 0, 0.1, 0.3),
    duplication: disturbance(0, 0.2, 0.6),
    /** That the role receives any message in flight, even a delayed one. */
    stale: disturbance(0, 0.05, 0.2),
    /** That a delayed message to the role arrives just before a new one with the same tag. */
    decoy: random.oneOf([0, 0.3, 0.6]),
    /** That one process can neither send nor receive during the phase. */
    isolation: disturbance(0.4),
  }
}

/** The tag of the message that a step delivers; `undefined` in an ordered network. */
const tagOf = ({ parameters }: DirectStep): string | undefined => Object(parameters["envelope"]).message?._tag

const always = (): boolean => true

/** Returns a function that continues the walker's walk up to a length. The walker must take stuttering steps. */
export const focusedScheduler = ({ actions, processes = [] }: AnyModel, walker: DirectWalker, role: string) => {
  const names = Object.keys(actions)
  const faults = names.filter((name) => actions[name].fault !== undefined)
  const inputs = names.filter((name) => name.includes(".") && actions[name].fault === undefined)
  // A broken connection stays unusable until its ends have noticed.
  const recoveries = "closed" in actions ? [...RECOVERIES, "closed"] : RECOVERIES
  const [deliveries, duplicates, losses] = ["deliver", "redeliver", "lose"].map((name) => walker.candidatesOf(name))
  const state: AnyState = walker.state.view
  const hitsRole = ({ parameters }: DirectStep): boolean => parameters["process"] === role
  const firesAtRole = ({ parameters }: DirectStep): boolean => Object(parameters["timer"]).process === role
  const reachesRole = (step: DirectStep): boolean => linkOf(step).to === role
  const isBroadcast = (step: DirectStep): boolean =>
    Array.from({ length: deliveries.count() }, (_, index) => deliveries.at(index)!)
      .some((other) => other !== step && tagOf(other) === tagOf(step) && linkOf(other).from === linkOf(step).from)

  return (random: Random, length: number): void => {
    let rates = randomRates(random, false)
    let phaseEnd = random.below(random.oneOf([1, 16, 32]))
    /** The process that can neither send nor receive in this phase. */
    let isolated: string | undefined
    /** The length of the walk before which each delayed delivery is not due. */
    const delayedUntil = new Map<DirectStep, number>()
    // In half of the walks, all inputs prefer the same arguments, so that all participants vote yes, for example.
    const habit = random.chance(0.5) ? random.below(OFFSETS) : undefined
    /** The probability that a phase is disturbed. */
    const hostility = random.oneOf([0.3, 0.6, 1])
    /** Per tag, whether its broadcasts are torn in this walk. The protocol then stalls in the same round repeatedly. */
    const torn = new Map<string, boolean>()

    const isTorn = (step: DirectStep): boolean => {
      const tag = tagOf(step)
      if (tag !== undefined && !torn.has(tag)) torn.set(tag, isBroadcast(step) && random.chance(0.3))
      return torn.get(tag!) === true
    }
    const attempt = (step: DirectStep | undefined): boolean => step !== undefined && walker.attempt(step)
    const offset = (): number => random.chance(rates.reordering) ? random.below(OFFSETS) : 0
    const scan = (count: number, start: number, take: (index: number) => boolean): boolean => {
      for (let tried = 0; tried < count; tried++) if (take((start + tried) % count)) return true
      return false
    }
    /** Takes the first possible step of an action, from a position on. */
    const first = (action: string, start = random.below(OFFSETS), isWanted: typeof hitsRole = always): boolean => {
      const { at, count } = walker.candidatesOf(action)
      return scan(count(), start, (index) => isWanted(at(index)!) && attempt(at(index)))
    }
    const any = (some: ReadonlyArray<string>, start?: number): boolean =>
      scan(some.length, random.below(OFFSETS), (index) => first(some[index], start))
    const input = (): boolean => any(inputs, habit)
    const time = (): boolean => first("timeout", offset()) || (random.chance(0.5) && first(SKIP)) || first("tick")
    const anyDelivery = (): boolean => first("deliver")

    /** Delivers, delays, duplicates or loses the message at this index, and returns whether that took a step. */
    const deliver = (index: number): boolean => {
      const [step, now] = [deliveries.at(index)!, walker.path.length]
      const until = delayedUntil.get(step)
      if (until !== undefined && until > now) return false
      const { from, to } = linkOf(step)
      const delay = (start: number) => delayedUntil.set(step, start + random.below(random.oneOf([4, 16, 64, 256])))
      if (until === undefined && (from === isolated || to === isolated || (isTorn(step) && random.chance(0.8)))) {
        delay(phaseEnd)
        return to !== role && random.chance(0.7) && index < losses.count() && attempt(losses.at(index))
      }
      if (until === undefined && to === role) {
        // A stale message does most harm while the role awaits one of its kind.
        const isDecoy = (other: DirectStep) =>
          delayedUntil.has(other) && reachesRole(other) && tagOf(other) === tagOf(step)
        if (random.chance(rates.decoy) && first("deliver", undefined, isDecoy)) return true
        const isDuplicated = random.chance(rates.duplication)
        if (isDuplicated || random.chance(rates.delay)) {
          delay(now)
          return isDuplicated && index < duplicates.count() && attempt(duplicates.at(index))
        }
      }
      if (!attempt(step)) return false
      // The next quorum then overlooks the only process that knows of this round.
      if (isTorn(step)) isolated = to
      // Unbounded duplication leaves a delivered message in flight. An ordered channel has one step for all messages.
      if ("envelope" in step.parameters) delayedUntil.set(step, Infinity)
      else delayedUntil.delete(step)
      return true
    }

    const takeStep = (): boolean =>
      (random.chance(rates.recovery) && any(recoveries)) ||
      (random.chance(rates.crash) && first("crash", 0, hitsRole)) ||
      (random.chance(rates.fault) && any(faults)) ||
      (random.chance(rates.stale) && first("deliver", undefined, reachesRole)) ||
      (random.chance(rates.timeout) && (random.chance(0.5) && first("timeout", undefined, firesAtRole) || time())) ||
      (random.chance(rates.input) && input()) ||
      scan(deliveries.count(), offset(), deliver) ||
      (random.chance(rates.stale) && anyDelivery()) ||
      (random.chance(rates.patience) && time()) ||
      input() || time() || anyDelivery() || any(recoveries) || any(faults)

    while (walker.path.length < length && state.status[role] !== "stopped") {
      if (walker.path.length >= phaseEnd) {
        rates = randomRates(random, random.chance(hostility))
        phaseEnd += 1 + random.below(random.oneOf([12, 24, 64]))
        isolated = random.chance(rates.isolation) ? random.oneOf(processes) : undefined
      }
      if (!takeStep()) return
    }
  }
}
