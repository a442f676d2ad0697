/**
 * Distrusting the translator: random walks of the model checker through small instances must agree with the formulas.
 *
 * @module
 */
import type { ProofInstance } from "../../../src/system/proof/instance.ts"
import type { Snapshot } from "../result.ts"
import { claimsNeedingMessages } from "../translation/polarity.ts"
import type { Translation } from "../translation/translation.ts"
import { Agreement } from "./agreement.ts"
import { Mismatch } from "./interpretation.ts"
import { evaluatorOf } from "./snapshot.ts"
import { Walker } from "./walker.ts"

/** The coverage of the walks. */
export interface Comparison {
  steps: number
  /** The pairs of states on which every statement agreed with its formula. */
  states: number
  /** The handlers that took a step. */
  readonly handlers: Set<string>
}

/**
 * Walks through an instance of a proof whose obligations all hold, and adds to `comparison`. Returns the states reached.
 *
 * @throws Mismatch; a ModelError if the engine rejects the instance.
 */
export const compareWithEngine = (
  translation: Translation,
  instance: ProofInstance,
  comparison: Comparison,
): ReadonlyArray<Snapshot> => {
  const walker = new Walker(instance, false)
  const agreement = new Agreement(translation, instance)
  const seen: Array<Snapshot> = []
  agreement.checkStart(walker.initial)
  for (const { after, before, occurrence } of walker.steps()) {
    if (occurrence === undefined) continue
    const [{ handler }, { failure, isIgnored }] = agreement.checkStep(before, occurrence, after)
    const [violated] = agreement.checkStatements(before, after)
    if (failure !== undefined) {
      throw new Mismatch(`${handler} takes a path that was proved impossible: ${failure.message}`)
    }
    if (violated !== undefined) {
      throw new Mismatch(`${violated} was proved, but is false for ${JSON.stringify([before, after])}`)
    }
    if (!isIgnored) comparison.handlers.add(handler)
    comparison.steps++
    comparison.states++
    seen.push(after)
  }
  // In reachable states every statement is true. Mixing the parts of two states gives some in which a few are false.
  for (let index = 0; index < seen.length; index += 3) {
    const [one, other] = [seen[index], seen[(index * 7 + 3) % seen.length]]
    const local = Object.entries(one.state).map((
      [name, state],
      at,
    ) => [name, at % 2 === index % 2 ? state : other.state[name]])
    const mixed = { ...one, state: Object.fromEntries(local), ghosts: other.ghosts }
    agreement.checkStatements({ ...other, state: one.state }, mixed)
    comparison.states++
  }
  return [walker.initial, ...seen]
}

/**
 * Tests what the formulas leave out: the claims about states must hold when messages go missing, if their scope says
 * so, and the engine validates each state and message against its Schema.
 *
 * @throws Mismatch; a ModelError if a value fails its Schema.
 */
export const walkWithAllFaults = (translation: Translation, instance: ProofInstance): void => {
  const judge = evaluatorOf(instance)
  const restricted = claimsNeedingMessages(translation)
  const claims = translation.goals.filter(({ kind, name }) => kind === "always" && !restricted.includes(name))
  for (const { after } of new Walker(instance, true).steps()) {
    const violated = claims.find(({ name }) => !judge(name, after))
    if (violated !== undefined) {
      throw new Mismatch(`${violated.name} was proved, but is false for ${JSON.stringify(after)}`)
    }
  }
}
