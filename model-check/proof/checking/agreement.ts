/**
 * Checks the formulas against concrete states and steps, without a solver. Any difference is a bug in the translation,
 * or an impure handler.
 *
 * @module
 */
import { encode } from "../../../src/model/values/encoding.ts"
import { range } from "../../../src/model/variables/domain.ts"
import type { ProofInstance } from "../../../src/system/proof/instance.ts"
import { candidates, type Environment, evaluate, type Structure } from "../logic/structure.ts"
import type { Occurrence, Snapshot } from "../result.ts"
import { initialStep, PATH, type Step, stepAlong } from "../translation/step.ts"
import type { Path, Transition } from "../translation/transition.ts"
import type { Translation } from "../translation/translation.ts"
import { decodeSnapshot, encodeSnapshot, Mismatch, structureAfter, structureOf } from "./interpretation.ts"
import { judgeOf } from "./snapshot.ts"
import { abstracted, loaderOf, Tables } from "./tables.ts"

/** The largest integer that `any.below` is evaluated for. Short walks through small instances stay below it. */
const MOST_INTEGERS = 200

const comparable = ({ ghosts, messages, state, timers }: Snapshot) =>
  abstracted({ state, ghosts, messages, timers: timers.map(({ process, timer }) => ({ process, timer })) }) as object

export class Agreement {
  readonly #translation: Translation
  readonly #instance: ProofInstance
  readonly #judge: ReturnType<typeof judgeOf>

  constructor(translation: Translation, instance: ProofInstance) {
    this.#translation = translation
    this.#instance = instance
    this.#judge = judgeOf(instance)
  }

  /**
   * The structure of a pair of states.
   *
   * @param isDense - whether to include the integers between those that occur, as `any.below` needs.
   */
  #structure(before: Snapshot, after: Snapshot, isDense: boolean): Structure {
    const tables = new Tables()
    encodeSnapshot(this.#translation, before, tables, false)
    encodeSnapshot(this.#translation, after, tables, true)
    const numbers = [0, ...tables.numbers()]
    const limits = [...numbers, ...Object.values(this.#instance.values).filter((value) => typeof value === "number")]
    const [low, high] = [
      Math.max(Math.min(...limits), -MOST_INTEGERS),
      Math.min(Math.max(...limits) + 1, MOST_INTEGERS),
    ]
    const between = isDense ? [...range(low, high), ...limits.flatMap((limit) => [limit - 1, limit])] : []
    return structureOf(this.#translation, this.#instance.values, tables, [...new Set([...numbers, ...between])])
  }

  #requireResult(expected: Snapshot, step: Step, before: Structure, constants: Environment, when: string): void {
    const unmet = step.given.find((formula) => !evaluate(formula, before, constants))
    if (unmet !== undefined) throw new Mismatch(`${when}, the condition ${unmet.text} is false`)
    const after = structureAfter(this.#translation, step, before, constants)
    const computed = comparable(decodeSnapshot(this.#translation, after))
    for (const [part, real] of Object.entries(comparable(expected))) {
      const other = Reflect.get(computed, part)
      if (encode(real) === encode(other)) continue
      throw new Mismatch(`${when}, ${part} is ${JSON.stringify(real)}, but the formulas give ${JSON.stringify(other)}`)
    }
  }

  /** The axioms hold in the instance, and the formulas give its initial state. */
  checkStart(initial: Snapshot): void {
    // The old values must not matter, so they are not those of the initial state.
    const tables = new Tables()
    encodeSnapshot(this.#translation, initial, tables, true)
    const blank = structureOf(this.#translation, this.#instance.values, tables, [...new Set([0, ...tables.numbers()])])
    for (const axiom of this.#translation.rigid.flatMap(({ axioms }) => axioms)) {
      if (!evaluate(axiom, blank)) throw new Mismatch(`the axiom ${axiom.text} is false`)
    }
    this.#requireResult(initial, initialStep(this.#translation.starts), blank, {}, "at the start")
  }

  /** A real step is a step of the formulas, with the same result. Returns the transition and the path that it takes. */
  checkStep(before: Snapshot, occurrence: Occurrence, after: Snapshot): readonly [Transition, Path] {
    try {
      return this.#checkStep(before, occurrence, after, false)
    } catch (error) {
      // More integers are slower, and only a handler that quantifies over a range of them needs them.
      if (error instanceof Mismatch) return this.#checkStep(before, occurrence, after, true)
      throw error
    }
  }

  #checkStep(before: Snapshot, occurrence: Occurrence, after: Snapshot, isDense: boolean): readonly [Transition, Path] {
    const structure = this.#structure(before, after, isDense)
    const when = `after ${JSON.stringify(occurrence)} in the state ${JSON.stringify(before.state[occurrence.process])}`
    const [text, load] = [encode(abstracted(occurrence)), loaderOf(structure)]
    for (const transition of this.#translation.transitions) {
      const { guard, parameters, paths } = transition
      const values = candidates(parameters, guard, structure)
        .find((values) =>
          encode(abstracted(transition.occurrence(values, load))) === text && evaluate(guard, structure, values)
        )
      if (values === undefined) continue
      const [path, ...others] = paths.filter(({ when }) => evaluate(when, structure, values))
      if (path === undefined || others.length > 0) throw new Mismatch(`${when}, the formulas do not select one path`)
      const constants = { ...values, [PATH.text]: paths.indexOf(path) }
      if (path.failure === undefined) {
        this.#requireResult(after, stepAlong(transition, paths), structure, constants, when)
      }
      return [transition, path]
    }
    throw new Mismatch(`${when}: no transition has this event`)
  }

  /** Each statement and its formula agree on a pair of states. Returns the names of the statements that are false. */
  checkStatements(before: Snapshot, after: Snapshot): ReadonlyArray<string> {
    const structure = this.#structure(before, after, true)
    return this.#translation.goals.filter(({ after: formula, before: invariant, name }) => {
      const verdicts = invariant === undefined
        ? [[formula, this.#judge(name, before, after)] as const]
        : [[invariant, this.#judge(name, before)], [formula, this.#judge(name, after)]] as const
      for (const [translated, holds] of verdicts) {
        if (evaluate(translated, structure) === holds) continue
        throw new Mismatch(`${name} is ${holds} and its formula is not, for ${JSON.stringify([before, after])}`)
      }
      return verdicts.some(([, holds]) => !holds)
    }).map(({ name }) => name)
  }
}
