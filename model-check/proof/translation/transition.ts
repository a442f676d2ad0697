/**
 * Transitions: one handler of one role as formulas. Each path through the handler has a condition, and new values for
 * the cells that it changes.
 *
 * @module
 */
import { cases, FALSE, type Formula, type Variable } from "../logic/formula.ts"
import type { Environment, Tuple } from "../logic/structure.ts"
import type { Occurrence } from "../result.ts"
import { alternatives } from "../symbolic/nondeterminism.ts"
import { assumed, attempt, DIVERGENCE, explore, Failure, withFacts } from "../symbolic/paths.ts"
import type { Template } from "../symbolic/template.ts"
import type { Cell } from "./layout.ts"
import type { Role } from "./role.ts"

/** The effect of one path. All formulas speak of the state before the step. */
export interface Outcome {
  /** The new values of the stepping process's cells. */
  readonly writes: ReadonlyMap<Cell, Formula>
  /** The tuples that it adds to its message relations. */
  readonly sends: ReadonlyMap<Cell, Formula>
  /** Whether the handler returned `ignore` or `defer`. */
  readonly isIgnored: boolean
  /** Whether it takes its message out of the network. */
  readonly consumes: boolean
  readonly failure?: Failure
}

export interface Path extends Outcome {
  readonly when: Formula
}

/** The concrete value of a template with these values in its holes. */
export type Load = (template: Template, holes: Tuple) => unknown

export interface Transition {
  /** The handler, as reports name it: `coordinator receives Yes`. */
  readonly handler: string
  readonly role: Role
  /** The process that steps, and the contents of its event. */
  readonly parameters: ReadonlyArray<Variable>
  /** The event can occur: the message was sent, or the timer is set. */
  readonly guard: Formula
  /** True statements about the uninterpreted arithmetic that the paths use. */
  readonly facts: ReadonlyArray<Formula>
  /** Their conditions cover every execution that ends. Without a focus they exclude each other. */
  readonly paths: ReadonlyArray<Path>
  /** The step for some values of the parameters. */
  readonly occurrence: (parameters: Environment, load: Load) => Occurrence
}

export const NO_EFFECT: Outcome = { writes: new Map(), sends: new Map(), isIgnored: true, consumes: false }

const signatureOf = ({ consumes, failure, isIgnored, sends, writes }: Outcome): string =>
  JSON.stringify([
    ...[writes, sends].map((values) => Array.from(values, ([cell, { text }]) => `${cell.name} ${text}`).toSorted()),
    isIgnored,
    consumes,
    failure?.message,
    failure?.place,
  ])

/** Explores a handler. Paths with the same outcome are merged. */
export const pathsOf = (run: () => Outcome): Pick<Transition, "facts" | "paths"> => {
  const [paths, facts] = withFacts(() =>
    explore<ReadonlyMap<string, Path>>(
      () => {
        // The alternatives share one run. Each may assume what the others do, since an assumption holds on its whole
        // path.
        const outcomes = alternatives(() => attempt(run)).filter((result) => result !== DIVERGENCE)
          .map((result) => result instanceof Failure ? { ...NO_EFFECT, failure: result } : result)
        return new Map(outcomes.map((outcome) => [signatureOf(outcome), { ...outcome, when: assumed() }]))
      },
      (condition, yes, no) =>
        new Map([...yes, ...no].map(([signature, path]) => [
          signature,
          { ...path, when: cases(condition, yes.get(signature)?.when ?? FALSE, no.get(signature)?.when ?? FALSE) },
        ])),
    )
  )
  return { facts, paths: [...paths.values()].filter(({ when }) => when.text !== FALSE.text) }
}
