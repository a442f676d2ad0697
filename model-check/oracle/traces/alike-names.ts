/**
 * Alike names: whom a judge of traces may take for one another, since the model declares it, or seems to treat them so.
 *
 * Neither is trusted: the model is compiled so that each of its answers is proved. Where that fails, these names are told apart from then on, and the search begins
 * anew.
 *
 * @module
 */
import { NotSymmetric } from "../../../src/model/errors.ts"
import { isAsymmetry, SymmetricModel } from "../../engine/reduce/symmetric-model.ts"
import { inferSymmetry, SAMPLED } from "../../engine/reduce/symmetry-inference.ts"
import type { PermutationBudget } from "../../engine/state/symmetric-names.ts"
import type { CompiledModel, CompiledState, CompiledStep } from "../../engine/step/compiled-model.ts"

/** A proof that takes longer is none for who waits for a verdict. */
const ALL = { most: 10_000, isExhaustive: true }

type Lists = ReadonlyArray<ReadonlyArray<string>>

/** What several traces have taught of that. */
export class AlikeNames {
  readonly #compiled: CompiledModel
  readonly #declared: Lists
  #guessed: Lists = []
  /** Names that have turned out to differ from others. */
  readonly #different = new Set<string>()
  #proving: SymmetricModel | undefined
  #guessing: SymmetricModel | undefined
  /** Names that are told apart though they are declared to be alike, or may well be; and why. */
  refusal: string | undefined

  constructor(compiled: CompiledModel) {
    const { alike = [], symmetric = [] } = compiled.model
    this.#compiled = compiled
    this.#declared = [...symmetric, ...alike]
  }

  get #lists(): Lists {
    return [...this.#declared, ...this.#guessed].map((list) => list.filter((name) => !this.#different.has(name)))
      .filter(({ length }) => length > 1)
  }

  /** Looks by a few states for others than those that are declared. */
  look(states: ReadonlyArray<CompiledState>): void {
    if (this.#guessed.length > 0) return
    this.#guessed = inferSymmetry(this.#compiled, states, this.#different.union(new Set(this.#declared.flat())))
    if (this.#guessed.length > 0) this.#proving = this.#guessing = undefined
  }

  /**
   * The model that treats them alike, or refuses to answer; nothing where there are none.
   *
   * @param isProof - whether each answer must be proved. Where that takes too long, the model can still guide a search.
   */
  model(isProof: boolean): SymmetricModel | undefined {
    const lists = this.#lists
    if (lists.length === 0) return undefined
    try {
      return isProof ? this.#proving ??= this.#make(lists, ALL) : this.#guessing ??= this.#make(lists, SAMPLED)
    } catch (error) {
      // Compiling already checks that the instances are closed under permutation.
      if (!isAsymmetry(error)) throw error
      this.refuse(error)
      return this.model(isProof)
    }
  }

  #make(lists: Lists, budget: PermutationBudget): SymmetricModel {
    const { layout: { memory }, model, transitions } = this.#compiled
    const made = new SymmetricModel(model, lists, budget, memory)
    for (const { question: { asked } } of transitions.instances) made.compiled.admit(asked.name, asked.parameters)
    return made
  }

  /** A log has other values than the few that the model tries. */
  admit(action: string, parameters: CompiledStep["parameters"]): void {
    this.#compiled.admit(action, parameters)
    try {
      for (const made of [this.#proving, this.#guessing]) made?.compiled.admit(action, parameters)
    } catch (error) {
      if (!isAsymmetry(error)) throw error
      this.refuse(error)
    }
  }

  /** Notes why names cannot be taken for one another. */
  doubt(error: Error): void {
    this.refusal ??= error instanceof NotSymmetric
      ? `${error.names.join(", ")} (${error.asked.kind} ${error.asked.name}: ${error.reason})`
      : error.message
  }

  /** The model has not treated them alike; false if there were none. */
  refuse(error: Error): boolean {
    const names = this.#lists.flat()
    const different = error instanceof NotSymmetric ? error.names : names
    if (different.some((name) => this.#declared.flat().includes(name))) this.doubt(error)
    for (const name of different) this.#different.add(name)
    this.#guessed = this.#guessed.filter((list) => list.filter((name) => !this.#different.has(name)).length > 1)
    this.#proving = this.#guessing = undefined
    return names.length > 0
  }
}
