/**
 * The validators in the constructors of sagas, for an unknown number of steps. They are trusted to accept the steps: a
 * process whose constructor throws is never deployed, and the finite instances run the real validators. In a handler or
 * a statement an exception would matter, so there they keep their own code, which is refused.
 *
 * @module
 */
import { replacements, unspread } from "./calls.ts"
import { isEqual } from "./comparison.ts"
import { filter, partsOf } from "./list.ts"
import { symbolicOf } from "./value.ts"

/** The exports of the rewritten copy of `src/service/saga/step.ts`. */
export interface SagaValidators {
  readonly ownSteps: Function
  readonly sagaSteps: Function
}

let isBuilding = false

/** Runs code that builds processes. */
export const whileBuilding = <A>(build: () => A): A => {
  const before = isBuilding
  isBuilding = true
  try {
    return build()
  } finally {
    isBuilding = before
  }
}

const isTrustedFor = (steps: unknown): boolean => isBuilding && symbolicOf(steps)?.kind === "list"

/** Registers the translations. */
export const replaceSagaValidators = ({ ownSteps, sagaSteps }: SagaValidators): void => {
  replacements.set(sagaSteps, (steps) => isTrustedFor(steps) ? steps : sagaSteps(...unspread([steps])))
  // The real one also drops repetitions of a step, which a search by name cannot notice.
  replacements.set(ownSteps, (self, steps) =>
    isTrustedFor(steps)
      ? filter(partsOf(steps), (step: any) => isEqual(step.service, self))
      : ownSteps(...unspread([self, steps])))
}
