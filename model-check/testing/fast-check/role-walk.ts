/**
 * Walks that keep one process busy.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Clock } from "../../../src/system/environment/clock.ts"
import { Random } from "../../engine/walk/random.ts"
import { hashOf } from "../../engine/walk/rendezvous.ts"
import { perWalker } from "../../engine/walk/renewing-walker.ts"
import { type ChoicePoint, NO_STEP } from "../../engine/walk/scheduler.ts"
import { StepTraits } from "../../engine/walk/step-traits.ts"
import { swarm } from "../../engine/walk/swarm.ts"
import type { Walk } from "../../engine/walk/walk.ts"
import type { Walker } from "../../engine/walk/walker.ts"
import { SKIP, ticksToTimer } from "./time-skip.ts"
import { tornRounds } from "./torn-rounds.ts"

/** The share of the walks that start with torn rounds, if the system has broadcasts. */
const IN_ROUNDS = 0.2

/**
 * A walk may take this many single ticks per unit of its depth while it waits for timers. They do not count as steps.
 * It skips to a timer that is further away. Users' seeds depend on this number.
 */
const TICKS_PER_STEP = 10

/** Makes a walk that depends only on the seed. The walker must take steps that change nothing. */
export const roleWalks = (model: AnyModel, role: string, clock: Clock = {}) => {
  const traitsOf = perWalker(({ transitions }) => new StepTraits(model, transitions))
  const skipOf = perWalker(({ transitions }) =>
    transitions.instances.findIndex(({ call }) => call.callee.name === SKIP)
  )
  const actor = hashOf("actor", role)
  const [tick, timeout] = ["tick", "timeout"].map((name) => Object.keys(model.actions).indexOf(name))
  return (walker: Walker, seed: number, depth: number): Walk => {
    const [traits, random] = [traitsOf(walker), new Random(seed)]
    const skip = skipOf(walker)
    const ticksAtLeast = ({ base, words }: ChoicePoint): number =>
      ticksToTimer(walker.transitions.layout.plain(words, base), clock, clock.rate?.max)
    const isOwn = (instance: number) => traits.of(instance).actor === actor
    const anyOf = (point: ChoicePoint, isWanted: (instance: number) => boolean): number | undefined => {
      const wanted = [...point.open].filter(isWanted).toSorted((one, other) => point.hashOf(one) - point.hashOf(other))
      return wanted.length > 0 ? random.oneOf(wanted) : undefined
    }
    /** Whether timers are set, and none can fire yet. */
    const awaitsTimer = ({ isEnabled, open }: ChoicePoint): boolean => {
      const timers = open.filter((one) => traits.of(one).action === timeout)
      return timers.length > 0 && !timers.some(isEnabled)
    }
    const waits = tick >= 0 && random.chance(0.75)
    const isSlow = random.chance(0.25)
    // A generator of their own leaves the other walks of a seed as they are.
    const forRounds = new Random(~seed >>> 0)
    const hasRounds = forRounds.chance(IN_ROUNDS)
    // Once a timer has been too far away for single ticks, no stored seed depends on them.
    let skips = false
    const candidate = () => {
      const round = hasRounds ? tornRounds(traits, forRounds) : undefined
      const [next, repeats] = [swarm(traits, random), random.oneOf([0.05, 0.2, 0.4])]
      const seen = new Set<number>()
      let [steps, ticks, last] = [0, depth * TICKS_PER_STEP, NO_STEP]
      let isWaiting = false
      // A slow role lets the others finish, and then takes its backlog in any order, so its timers race its messages.
      const slowStep = (point: ChoicePoint): number | undefined => {
        const isFirst = (one: number) =>
          !isOwn(one) && !traits.of(one).isTimeout && !traits.of(one).isFault && point.changes(one) &&
          !point.isFault(one)
        return point.open.some(isFirst)
          ? next({ ...point, isEnabled: isFirst })
          : anyOf(point, (one) => isOwn(one) && !seen.has(one) && point.isEnabled(one) && !point.isFault(one))
      }
      // Steps that change nothing would crowd out all others, so only the role takes them, at a rate of their own.
      const idleStep = (point: ChoicePoint): number | undefined =>
        random.chance(repeats)
          ? anyOf(point, (one) => isOwn(one) && point.isEnabled(one) && !point.changes(one))
          : undefined
      walker.steered(0, (given) => {
        if (steps >= depth) return NO_STEP
        const hasTicked = last !== NO_STEP && traits.of(last).action === tick
        if (waits && hasTicked && awaitsTimer(given) && given.changes(last)) {
          skips ||= ticks <= 0 || (!isWaiting && ticksAtLeast(given) > ticks)
          isWaiting = true
          if (skips && given.changes(skip)) return last = skip
          if (ticks-- > 0) return last
        }
        isWaiting = false
        const point = skip < 0 ? given : { ...given, open: given.open.filter((one) => one !== skip) }
        last = idleStep(point) ?? round?.(point) ?? (isSlow && steps < depth / 2 ? slowStep(point) : undefined) ??
          next({ ...point, isEnabled: point.changes })
        steps++
        if (last !== NO_STEP && isOwn(last)) seen.add(last)
        return last
      })
      // Numbered requests are all distinct, and would outweigh the one timer for which a walk has waited.
      const kinds = waits ? new Set(seen.values().map((one) => traits.of(one).kind)).size : 0
      return { path: walker.lastPath, variety: kinds * depth + seen.size }
    }
    // Of several walks, take the one in which the role has the most distinct events.
    const candidates = Array.from({ length: random.oneOf([1, 4, 8]) }, candidate)
    return walker.follow(candidates.reduce((best, one) => one.variety > best.variety ? one : best).path)
  }
}
