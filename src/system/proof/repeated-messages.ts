/**
 * Tests that a claim does not depend on `s.sent` listing equal messages once. A finite instance cannot count
 * repetitions, so "at most one is sent" would hold of a process that sends on every retry.
 *
 * @module
 */
import { invalid } from "../../model/validation/definition.ts"
import type { ConcreteState } from "./view.ts"

/** How often each message is listed in a test. The larger number exceeds every constant to which the prover counts. */
const COPIES = [2, 6]

const repeating = (state: ConcreteState, repeated: string, length: number): ConcreteState => ({
  ...state,
  envelopes: (tag) =>
    tag === repeated ? Array.from({ length }, () => state.envelopes(tag)).flat() : state.envelopes(tag),
})

/**
 * Evaluates a claim on one state, or on the two of a step.
 *
 * @throws InvalidDefinition if it is true, but false with repetitions of the messages that it reads.
 */
export const holdsDespiteRepeats = (
  name: string,
  holds: (states: ReadonlyArray<ConcreteState>) => boolean,
  states: ReadonlyArray<ConcreteState>,
): boolean => {
  const tags = new Set<string>()
  const observed = states.map((state): ConcreteState => ({
    ...state,
    envelopes: (tag) => {
      const envelopes = state.envelopes(tag)
      if (envelopes.length > 0) tags.add(tag)
      return envelopes
    },
  }))
  if (!holds(observed)) return false
  for (const tag of tags) {
    // The messages are repeated either before a step or in it.
    const holdsFrom = (first: number): boolean =>
      COPIES.every((copies) => holds(states.map((state, at) => at < first ? state : repeating(state, tag, copies))))
    if (states.keys().every(holdsFrom)) continue
    throw invalid(
      `the claim ${name} is false if ${tag} is sent again, but s.sent lists equal messages once; count the ` +
        "sends in a ghost, or count distinct messages in a lemma (see docs/proofs.md#counting-messages)",
    )
  }
  // The checker skips a step that only repeats a message, since it changes no state.
  const [before, after = before] = states
  if (before !== after) holdsDespiteRepeats(name, holds, [after, after])
  return true
}
