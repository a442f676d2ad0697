/**
 * A model of which every answer is looked at, whether it treats some names alike, for who explores it by himself.
 *
 * @module
 */
import { NotSymmetric } from "../../../src/model/errors.ts"
import type { Model } from "../../../src/model/model.ts"
import type { Memory } from "../memory.ts"
import { OutsideDomain } from "../state/layout.ts"
import { OrderMatters, SymmetricNames, type Trials } from "../state/symmetric-names.ts"
import { CompiledModel, type CompiledState } from "../step/compiled-model.ts"
import { Facts } from "./fact-permutation.ts"
import { Orbits } from "./orbits.ts"

/** Whether an error says that names are not alike. Whatever is asked of a {@link SymmetricModel} may throw one. */
export const isAsymmetry = (error: unknown): error is Error =>
  error instanceof NotSymmetric || error instanceof OrderMatters || error instanceof OutsideDomain

/** A compiled model, and the names that it treats alike. */
export class SymmetricModel {
  readonly names: SymmetricNames
  readonly compiled: CompiledModel
  readonly facts: Facts
  /** They take some memory, and who only asks what is alike needs none. */
  #orbits: Orbits | undefined
  readonly #fingerprint = new Int32Array(2)

  /**
   * @param lists - the names that are alike: those of each list among each other.
   * @param memory - where all that is learned is entered.
   * @throws a ModelError.
   */
  constructor(model: Model<any>, lists: ReadonlyArray<ReadonlyArray<string>>, trials: Trials, memory?: Memory) {
    this.names = new SymmetricNames(lists, trials)
    this.compiled = new CompiledModel(model, memory, this.names)
    this.facts = new Facts(this.compiled.layout, this.names)
  }

  /**
   * 64 bits that are the same for states that differ only in who is who.
   *
   * @param apart - per name, a number that it shares with those for which it may be exchanged.
   */
  orbit(state: CompiledState, apart: Int32Array): string {
    const words = this.compiled.pack(state)
    this.compiled.layout.fingerprint(words, 0, this.#fingerprint)
    const [lo = 0, hi = 0] = this.#fingerprint
    const orbits = this.#orbits ??= new Orbits(this.facts)
    orbits.find(words, lo, hi, apart)
    return `${orbits.lo},${orbits.hi}`
  }
}
