/**
 * A compiled model that checks every result of a model function for symmetry. It is for callers that run their own
 * search.
 *
 * @module
 */
import { NotSymmetric } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { assertInvariant } from "../assert-invariant.ts"
import type { Memory } from "../memory.ts"
import { OutsideDomain } from "../state/layout.ts"
import { OrderMatters, type PermutationBudget, SymmetricNames } from "../state/symmetric-names.ts"
import { CompiledModel, type CompiledState } from "../step/compiled-model.ts"
import { equivarianceProver } from "./equivariance.ts"
import { FactPermutation } from "./fact-permutation.ts"
import { Orbits } from "./orbits.ts"

/** Whether an error reports an asymmetry. Any query of a {@link SymmetricModel} may throw one. */
export const isAsymmetry = (error: unknown): error is Error =>
  error instanceof NotSymmetric || error instanceof OrderMatters || error instanceof OutsideDomain

/** A compiled model and its symmetric names. */
export class SymmetricModel {
  readonly names: SymmetricNames
  readonly compiled: CompiledModel
  readonly facts: FactPermutation
  /** Built on demand: its caches are large, and a caller that only checks symmetry does not need them. */
  #orbits: Orbits | undefined
  readonly #fingerprint = new Int32Array(2)

  /**
   * @param lists - the groups of names; each is permuted within itself.
   * @param memory - accounts for the caches.
   * @throws a ModelError.
   */
  constructor(
    model: AnyModel,
    lists: ReadonlyArray<ReadonlyArray<string>>,
    budget: PermutationBudget,
    memory?: Memory,
    auditAll?: boolean,
  ) {
    this.names = new SymmetricNames(lists, budget)
    this.compiled = new CompiledModel(model, memory, equivarianceProver(this.names), auditAll)
    this.facts = FactPermutation.of(this.compiled.layout, this.names)
  }

  /**
   * The 64-bit fingerprint of a state's orbit.
   *
   * @param colours - an integer label for each name. Only names with the same label are permuted with each other.
   */
  orbit(state: CompiledState, colours: Int32Array): string {
    assertInvariant(colours.length === this.names.names.length, "every name has a colour")
    const words = this.compiled.pack(state)
    this.compiled.layout.fingerprint(words, 0, this.#fingerprint)
    const [lo = 0, hi = 0] = this.#fingerprint
    const orbits = this.#orbits ??= new Orbits(this.facts)
    orbits.find(words, lo, hi, colours)
    return `${orbits.lo},${orbits.hi}`
  }
}
