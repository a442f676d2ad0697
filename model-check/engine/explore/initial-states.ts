/**
 * The initial states of a model, packed as vectors.
 *
 * @module
 */
import { NoInitialState } from "../../../src/model/errors.ts"
import type { Model } from "../../../src/model/model.ts"
import type { PlainState, Trace } from "../../../src/model/trace.ts"
import type { Checks } from "../check/checks.ts"
import type { FactPermutation } from "../reduce/fact-permutation.ts"
import { assertSymmetric } from "../reduce/symmetry.ts"
import type { Transitions } from "../step/transitions.ts"

/** Packs the initial states of a model. */
export class InitialStates {
  readonly #model: Model<any>
  readonly #transitions: Transitions
  readonly #vectors: Array<Int32Array> = []
  /** How many are known to be as they should be. */
  #packed = 0

  /** @throws NoInitialState */
  constructor(model: Model<any>, transitions: Transitions) {
    if (model.initial.length === 0) throw new NoInitialState({ model: model.name })
    this.#model = model
    this.#transitions = transitions
    const { layout } = transitions
    layout.onRelocate((relocate) => {
      this.#vectors.forEach((vector, index) => {
        const moved = new Int32Array(layout.stride)
        relocate(vector, 0, moved, 0)
        this.#vectors[index] = moved
      })
    })
  }

  /**
   * Packs those that are not packed yet.
   *
   * @throws a ModelError, also if one is not within the constraint; `Paused`, and then the next call goes on.
   */
  pack(checks: Pick<Checks, "refuseOutside">): void {
    const { layout, questions } = this.#transitions
    for (; this.#packed < this.#model.initial.length; questions.slice.done(layout.fieldCount)) {
      const index = this.#packed
      questions.about(-1, index)
      checks.refuseOutside(this.#vectors[index] ??= this.#transitions.initial(this.#model, index), index)
      this.#packed++
    }
  }

  /** One of them. It is valid until the layout settles. */
  vector(index: number): Int32Array {
    return this.#vectors[index] as Int32Array
  }

  /**
   * Refuses them if they treat one of some names otherwise than the others.
   *
   * @throws NotSymmetric
   */
  assertSymmetric(facts: FactPermutation): void {
    assertSymmetric(facts, this.#vectors, this.#model.name)
  }

  /** All of them, as plain data. */
  get plain(): ReadonlyArray<PlainState> {
    return this.#vectors.map((words) => this.#transitions.layout.plain(words, 0))
  }

  /** The path from one of them by these instances, each of which was taken from there before. */
  path(index: number, taken: ReadonlyArray<number>): Trace {
    const start = this.#vectors[index]
    return start === undefined ? { steps: [] } : this.#transitions.trace(start, taken)
  }
}
