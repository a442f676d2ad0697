/**
 * The translation of a proof into a symbolic transition system and its goals.
 *
 * @module
 */
import type { ProofInstance } from "../../../src/system/proof/instance.ts"
import type { ProofDefinition } from "../../../src/system/proof/language.ts"
import { tagsOf } from "../../../src/system/proof/view.ts"
import { assertInvariant } from "../../engine/assert-invariant.ts"
import { type Formula, symbolsOf } from "../logic/formula.ts"
import { type Rigid, Vocabulary, type Witness } from "../logic/vocabulary.ts"
import { placeOf, Refusals, refuse } from "../symbolic/refusal.ts"
import { Handlers } from "./handlers.ts"
import { rolesOf } from "./role.ts"
import { StateSpace } from "./state-space.ts"
import { type Goal, goalOf } from "./statement.ts"
import type { Transition } from "./transition.ts"
import { evaluateDefinition, type SymbolicDefinition } from "./unknowns.ts"

export interface Translation extends Pick<SymbolicDefinition, "valuesIn"> {
  readonly space: StateSpace
  /** Whether a delivered message stays in the network. */
  readonly mayDuplicate: boolean
  readonly hasClock: boolean
  readonly starts: ReadonlyArray<Transition>
  readonly transitions: ReadonlyArray<Transition>
  readonly goals: ReadonlyArray<Goal>
  /** The rigid symbols whose axioms the solver gets. The axioms of unused symbols would only slow it down. */
  readonly rigid: ReadonlyArray<Rigid>
  /** The witnesses that occur in the transitions. */
  readonly witnesses: ReadonlyArray<Witness>
}

const formulasOf = ({ facts, guard, paths }: Transition): ReadonlyArray<Formula> => [
  guard,
  ...facts,
  ...paths.flatMap(({ sends, when, writes }) => [when, ...writes.values(), ...sends.values()]),
]

/** A handler without paths would have no obligations, and `stepAlong` applies every write to the process `self`. */
const assertWellFormed = ({ handler, paths, role }: Transition): void => {
  const cells = paths.flatMap(({ sends, writes }) => [...sends.keys(), ...writes.keys()])
  assertInvariant(paths.length > 0, `"${handler}" has a path`)
  assertInvariant(cells.every(({ owner }) => owner === role.name), `"${handler}" changes only the cells of its role`)
}

const usedSymbols = (vocabulary: Vocabulary, formulas: ReadonlyArray<Formula>): ReadonlyArray<Rigid> => {
  const unknowns = [...vocabulary.rigid.values()].filter(({ isStructural }) => !isStructural)
  const used = new Set([...symbolsOf(formulas), ...unknowns.map(({ name }) => name)])
  // Iteration includes the elements that it adds.
  for (const name of used) symbolsOf(vocabulary.rigid.get(name)?.axioms ?? [], used)
  return [...vocabulary.rigid.values()].filter(({ name }) => used.has(name))
}

const translateToFixpoint = (define: ProofDefinition, instance: ProofInstance): Translation => {
  const vocabulary = new Vocabulary()
  const { statements, system, valuesIn } = evaluateDefinition(define, vocabulary)
  if (Object.keys(statements).join() !== Object.keys(instance.statements).join()) {
    refuse("a definition whose statements depend on an unknown")
  }
  const tags = tagsOf(instance.system)
  const roles = rolesOf(system)
  let sequences: ReadonlySet<string> = new Set()
  let space = new StateSpace(vocabulary, roles, system.focus, sequences)
  for (;;) {
    // A list that has become a sequence changes the templates that contain it, so all discoveries start again.
    if (space.indexed.size > sequences.size) {
      sequences = space.indexed
      space = new StateSpace(vocabulary, roles, system.focus, sequences)
    }
    // Only the last round counts: in earlier ones, lists and strings lack some of their values.
    const refusals = new Refusals()
    const handlers = new Handlers(space, system, refusals)
    const { version } = space
    const [starts, transitions] = [handlers.starts(), handlers.steps()]
    if (space.version !== version) continue
    // A statement can discover too: if it counts a list, every handler must be shown to add no duplicate.
    const goals = Object.entries(statements).flatMap((entry) =>
      refusals.collect(entry[0], placeOf(entry[1].holds), () => goalOf(space, system, tags, entry)) ?? []
    )
    if (space.version !== version) continue
    if (refusals.all.length > 0) throw refusals
    const all = [...starts, ...transitions]
    all.forEach(assertWellFormed)
    const own = [...all.flatMap(formulasOf), ...goals.map(({ after }) => after)]
    const formulas = [...own, ...vocabulary.abbreviationsIn(own).map(({ body }) => body)]
    const used = symbolsOf(formulas)
    return {
      space,
      mayDuplicate: system.duplication !== false,
      hasClock: system.clock === true,
      starts,
      transitions,
      goals,
      rigid: usedSymbols(vocabulary, formulas),
      witnesses: [...vocabulary.witnesses.values()].filter(({ name }) => used.has(name)),
      valuesIn,
    }
  }
}

/**
 * Translates a definition.
 *
 * @param define - from the rewritten copy of its module.
 * @param instance - an instance of the original definition, which has checked that it is well formed.
 * @throws Refusal, Refusals
 */
export const translate = (define: ProofDefinition, instance: ProofInstance): Translation => {
  const { stackTraceLimit } = Error
  // A refusal finds its source line below many frames of the runtime.
  Error.stackTraceLimit = 50
  try {
    return translateToFixpoint(define, instance)
  } finally {
    Error.stackTraceLimit = stackTraceLimit
  }
}
