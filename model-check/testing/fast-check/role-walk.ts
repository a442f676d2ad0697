/**
 * Walks that keep one process busy.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { Random } from "../../engine/walk/random.ts"
import { hashOf } from "../../engine/walk/rendezvous.ts"
import { perWalker } from "../../engine/walk/renewing-walker.ts"
import { NO_STEP } from "../../engine/walk/scheduler.ts"
import { StepTraits } from "../../engine/walk/step-traits.ts"
import { swarm } from "../../engine/walk/swarm.ts"
import type { Walk } from "../../engine/walk/walk.ts"
import type { Walker } from "../../engine/walk/walker.ts"

/** Makes a walk that depends only on the seed. The walker must take steps that change nothing. */
export const roleWalks = (model: AnyModel, role: string) => {
  const traitsOf = perWalker(({ transitions }) => new StepTraits(model, transitions))
  const actor = hashOf("actor", role)
  return (walker: Walker, seed: number, depth: number): Walk => {
    const [traits, random] = [traitsOf(walker), new Random(seed)]
    const isOwn = (instance: number) => traits.of(instance).actor === actor
    const candidate = () => {
      const [next, repeats] = [swarm(traits, random), random.oneOf([0.05, 0.2, 0.4])]
      let steps = 0
      walker.steered(0, (point) => {
        if (steps++ >= depth) return NO_STEP
        // Steps that change nothing would crowd out all others, so only the role takes them, at a rate of their own.
        const idle = random.chance(repeats)
          ? [...point.open].filter((one) => isOwn(one) && point.isEnabled(one) && !point.changes(one))
          : []
        return idle.length > 0
          ? random.oneOf(idle.toSorted((one, other) => point.hashOf(one) - point.hashOf(other)))
          : next({ ...point, isEnabled: point.changes })
      })
      return { path: walker.lastPath, variety: new Set(walker.lastPath.taken.filter(isOwn)).size }
    }
    // Of several walks, take the one in which the role has the most distinct events.
    const candidates = Array.from({ length: random.oneOf([1, 4, 8]) }, candidate)
    return walker.follow(candidates.reduce((best, one) => one.variety > best.variety ? one : best).path)
  }
}
