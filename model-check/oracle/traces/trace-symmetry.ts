/**
 * The symmetric names that trace validation may use: those that the model declares, and those that are inferred.
 *
 * Neither kind is trusted: the model is compiled so that symmetry is verified for every result. If that fails, the
 * names are treated as distinct from then on, and the search restarts.
 *
 * @module
 */
import { NotSymmetric } from "../../../src/model/errors.ts"
import { isAsymmetry, SymmetricModel } from "../../engine/reduce/symmetric-model.ts"
import { inferSymmetry, SAMPLED } from "../../engine/reduce/symmetry-inference.ts"
import type { PermutationBudget } from "../../engine/state/symmetric-names.ts"
import type { VaryingLocations } from "../../engine/state/varying-locations.ts"
import type { CompiledModel, CompiledState, CompiledStep } from "../../engine/step/compiled-model.ts"

/** The budget for verifying symmetry exhaustively. A larger one would delay the verdict too long. */
const EXHAUSTIVE = { limit: 10_000, isExhaustive: true }

type Lists = ReadonlyArray<ReadonlyArray<string>>

/** Tracks the declared, inferred and refuted symmetries across traces. */
export class TraceSymmetry {
  /** The findings of the audits, for the model and each of its compilations for symmetry. */
  findings: Array<VaryingLocations>
  #compiled: CompiledModel
  readonly #declared: Lists
  #inferred: Lists = []
  /** Names that proved to be asymmetric. */
  readonly #different = new Set<string>()
  #proving: SymmetricModel | undefined
  #guessing: SymmetricModel | undefined
  /** The names that had to be treated as distinct although they are declared or appear symmetric, and why. */
  asymmetry: string | undefined

  constructor(compiled: CompiledModel) {
    const { alike = [], symmetric = [] } = compiled.model
    this.#compiled = compiled
    this.findings = [compiled.layout.orders.findings]
    this.#declared = [...symmetric, ...alike]
  }

  /** Continues with another compilation of the model, which has taken over the findings. */
  moveTo(compiled: CompiledModel): void {
    this.#compiled = compiled
    this.findings = [compiled.layout.orders.findings]
    this.#proving = this.#guessing = undefined
  }

  get #lists(): Lists {
    return [...this.#declared, ...this.#inferred].map((list) => list.filter((name) => !this.#different.has(name)))
      .filter(({ length }) => length > 1)
  }

  /** Infers undeclared symmetries from a few states. */
  infer(states: ReadonlyArray<CompiledState>): void {
    if (this.#inferred.length > 0) return
    this.#inferred = inferSymmetry(this.#compiled, states, this.#different.union(new Set(this.#declared.flat())))
    if (this.#inferred.length > 0) this.#proving = this.#guessing = undefined
  }

  /**
   * The model compiled for symmetry, which throws on an asymmetry; undefined if no names are symmetric.
   *
   * @param isProof - whether symmetry must be verified for every result. If that is too slow, the model can still guide
   *   a search.
   */
  model(isProof: boolean): SymmetricModel | undefined {
    const lists = this.#lists
    if (lists.length === 0) return undefined
    try {
      return isProof ? this.#proving ??= this.#make(lists, EXHAUSTIVE) : this.#guessing ??= this.#make(lists, SAMPLED)
    } catch (error) {
      // Compiling already checks that the instances are closed under permutation.
      if (!isAsymmetry(error)) throw error
      this.exclude(error)
      return this.model(isProof)
    }
  }

  #make(lists: Lists, budget: PermutationBudget): SymmetricModel {
    const { layout: { memory, orders }, model, transitions } = this.#compiled
    const made = new SymmetricModel(model, lists, budget, memory, orders.auditsAll)
    this.findings.push(made.compiled.layout.orders.findings)
    for (const { call: { callee } } of transitions.instances) made.compiled.admit(callee.name, callee.parameters)
    return made
  }

  /** Adds logged arguments that are not among the model's samples. */
  admit(action: string, parameters: CompiledStep["parameters"]): void {
    this.#compiled.admit(action, parameters)
    try {
      for (const made of [this.#proving, this.#guessing]) made?.compiled.admit(action, parameters)
    } catch (error) {
      if (!isAsymmetry(error)) throw error
      this.exclude(error)
    }
  }

  /** Records why symmetry cannot be used. */
  recordAsymmetry(error: Error): void {
    this.asymmetry ??= error instanceof NotSymmetric
      ? `${error.names.join(", ")} (${error.asked.kind} ${error.asked.name}: ${error.reason})`
      : error.message
  }

  /** Stops using the names that broke symmetry. Returns false if no names were in use. */
  exclude(error: Error): boolean {
    const names = this.#lists.flat()
    const different = error instanceof NotSymmetric ? error.names : names
    if (different.some((name) => this.#declared.flat().includes(name))) this.recordAsymmetry(error)
    for (const name of different) this.#different.add(name)
    this.#inferred = this.#inferred.filter((list) => list.filter((name) => !this.#different.has(name)).length > 1)
    this.#proving = this.#guessing = undefined
    return names.length > 0
  }
}
