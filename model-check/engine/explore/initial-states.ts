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
  /** The vectors, back to back: an array for each would take many times their size. */
  #words: Int32Array<ArrayBuffer>
  #stride: number
  #count = 0
  /** How many are known to be as they should be. */
  #packed = 0

  /** @throws NoInitialState */
  constructor(model: Model<any>, transitions: Transitions) {
    if (model.initial.length === 0) throw new NoInitialState({ model: model.name })
    this.#model = model
    this.#transitions = transitions
    const { layout } = transitions
    const { length } = model.initial
    this.#stride = layout.stride
    this.#words = layout.memory.words(length * layout.stride)
    layout.onRelocate((relocate) => {
      const moved = layout.memory.words(length * layout.stride)
      for (let index = 0; index < this.#count; index++) {
        relocate(this.#words, index * this.#stride, moved, index * layout.stride)
      }
      layout.memory.give(this.#words.byteLength)
      this.#words = moved
      this.#stride = layout.stride
    }, (stride) => 4 * length * stride)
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
      if (index === this.#count) {
        const vector = this.#transitions.initial(this.#model, index)
        this.#words.set(vector, this.#count++ * this.#stride)
      }
      checks.refuseOutside(this.vector(index), index)
      this.#packed++
    }
  }

  /** One of them. It is valid until the layout settles. */
  vector(index: number): Int32Array {
    return this.#words.subarray(index * this.#stride, (index + 1) * this.#stride)
  }

  get #vectors(): ReadonlyArray<Int32Array> {
    return Array.from({ length: this.#count }, (_, index) => this.vector(index))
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
    return index >= 0 && index < this.#count ? this.#transitions.trace(this.vector(index), taken) : { steps: [] }
  }
}
