/**
 * The states of a reduced graph, one for each orbit, and the action of permutations on fairness obligations.
 *
 * An orbit is stored as the first of its states that was found. The quotient is *annotated*: each look-up also gives the
 * permutation that leads to the stored state, so that `waiting-graph.ts` can follow a process along a path.
 *
 * @module
 */
import { NotSymmetric } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { FRESH } from "../abi.ts"
import { LimitReached, type Memory } from "../memory.ts"
import { FactPermutation } from "../reduce/fact-permutation.ts"
import { Orbits } from "../reduce/orbits.ts"
import type { Layout } from "../state/layout.ts"
import type { SymmetricNames } from "../state/symmetric-names.ts"
import { allocateBatch, FingerprintSet, FULL } from "../state/visited-set.ts"
import { ORBIT_CACHE } from "../thresholds.ts"
import type { Obligations } from "./obligations.ts"
import { IDENTITY, PermutationTable } from "./permutation-table.ts"

/** The offsets within a bucket of the cache of orbits, and its length. An empty bucket has the state -1. */
const [KEY_LO, KEY_HI, STATE, PERMUTATION, BUCKET] = [0, 1, 2, 3, 4]

/** The error for an asymmetry that lies in the definition of a model, and not in a result of its functions. */
export const asymmetry = ({ name }: AnyModel, names: ReadonlyArray<string>, reason: string): NotSymmetric =>
  new NotSymmetric({ asked: { kind: "constraint", name, parameters: {} }, names, reason, trace: { steps: [] } })

/** The check of equivariance covers the steps of a model, but not their fairness or its view. */
const assertFairnessSymmetric = (model: AnyModel, names: SymmetricNames): void => {
  const { actions, fairness = {}, numbers } = model
  for (const { pair, transposition } of names.generators) {
    const rename = (text: string): string => names.permuted(text, transposition, "") as string
    for (const [name, action] of Object.entries(actions)) {
      if (encode(action.fairness ?? null) === encode(actions[rename(name)]?.fairness ?? null)) continue
      throw asymmetry(model, pair, `${name} and ${rename(name)} differ in their fairness`)
    }
    for (const [name, group] of Object.entries(fairness)) {
      const other = fairness[rename(name)]
      const image = encode({ ...group, actions: group.actions.map(rename).toSorted() })
      if (other !== undefined && image === encode({ ...other, actions: other.actions.toSorted() })) continue
      throw asymmetry(model, pair, `the fair group ${name} has no counterpart`)
    }
  }
  const viewed = names.occurringIn(numbers).map((name) => names.names[name])
  if (viewed.length > 0) throw asymmetry(model, viewed, "the view names them")
}

/** Numbers the orbits of a search. Without symmetric names, each state is an orbit. */
export class Quotient {
  readonly names: SymmetricNames | undefined
  readonly permutations: PermutationTable
  /** The IDs of permutations that generate all others. */
  readonly generators: ReadonlyArray<number>
  /** The permutation that turns the state of the last {@link lookUp} into the stored one. */
  permutation = IDENTITY

  readonly #model: AnyModel
  readonly #memory: Memory
  readonly #obligations: Obligations
  readonly #orbits: Orbits | undefined
  readonly #visited: FingerprintSet
  readonly #batch = allocateBatch(1)
  /** For each stored state, the permutation that makes it canonical. */
  #canonical: Int32Array<ArrayBuffer>
  /** The results of recent look-ups, by the state's own fingerprint. */
  readonly #cache: Int32Array
  /** The images of obligations, by permutation. */
  readonly #images: Array<Array<number> | undefined> = []

  /** @throws NotSymmetric */
  constructor(model: AnyModel, layout: Layout, obligations: Obligations, names: SymmetricNames | undefined) {
    const memory = this.#memory = layout.memory
    if (names !== undefined) assertFairnessSymmetric(model, names)
    this.#model = model
    this.#obligations = obligations
    this.names = names
    this.permutations = new PermutationTable(names?.names.length ?? 0, memory)
    this.generators = names?.generators.map(({ transposition }) => this.permutations.id(transposition)) ?? []
    this.#orbits = names && new Orbits(FactPermutation.of(layout, names))
    this.#visited = new FingerprintSet(memory, true)
    this.#canonical = memory.words(0)
    this.#cache = memory.words(names === undefined ? 0 : BUCKET * ORBIT_CACHE).fill(-1)
  }

  /** The number of orbits. */
  get count(): number {
    return this.#visited.count
  }

  /** Forgets all states. */
  clear(): void {
    this.#visited.clear()
    this.#cache.fill(-1)
  }

  /**
   * Returns the ID of a state's orbit. A new orbit gets the next ID.
   *
   * @throws LimitReached
   */
  lookUp(lo: number, hi: number, vector: () => Int32Array): number {
    const orbits = this.#orbits
    if (orbits === undefined) return this.#insert(lo, hi)
    const cache = this.#cache
    const at = BUCKET * (lo & (ORBIT_CACHE - 1))
    if (cache[at + KEY_LO] !== lo || cache[at + KEY_HI] !== hi || cache[at + STATE] < 0) {
      const { count, permutations } = this
      orbits.find(vector(), lo, hi)
      const state = this.#insert(orbits.lo, orbits.hi)
      const canonical = permutations.id(orbits.canonical)
      if (state === count) (this.#canonical = this.#memory.grown(this.#canonical, state + 1))[state] = canonical
      cache[at + KEY_LO] = lo
      cache[at + KEY_HI] = hi
      cache[at + STATE] = state
      cache[at + PERMUTATION] = permutations.chain(canonical, permutations.inverse(this.#canonical[state]))
    }
    this.permutation = cache[at + PERMUTATION]
    return cache[at + STATE]
  }

  /** The image of an obligation under a permutation. */
  permuted(obligation: number, id: number): number {
    if (id === IDENTITY) return obligation
    return (this.#images[id] ??= [])[obligation] ??= this.#obligations.changed(obligation, (one) => {
      const [names, permutation] = [this.names!, this.permutations.all[id]]
      const action = names.permuted(one.action, permutation, "") as string
      return {
        ...one,
        action,
        parameters: names.permutedArguments(one.action, one.parameters, permutation),
        ...one.actions && { actions: this.#model.fairness![action].actions },
      }
    })
  }

  /** Numbers the images of all obligations. A view can fulfil only the obligations that have a number. */
  closeObligations(): void {
    for (const one of this.#obligations.all.keys()) for (const id of this.generators) this.permuted(one, id)
  }

  #insert(lo: number, hi: number): number {
    const batch = this.#batch
    batch.lo[0] = lo
    batch.hi[0] = hi
    this.#visited.insert(batch)
    if (batch.found[0] === FULL) throw new LimitReached()
    return batch.found[0] === FRESH ? this.count - 1 : batch.found[0]
  }
}
