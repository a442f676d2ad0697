/**
 * The initial states of a model, packed as vectors.
 *
 * @module
 */
import { NoInitialState } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { PlainState, Trace } from "../../../src/model/trace.ts"
import type { Predicates } from "../check/predicates.ts"
import type { FactPermutation } from "../reduce/fact-permutation.ts"
import { assertSymmetric } from "../reduce/symmetry.ts"
import type { Transitions } from "../step/transitions.ts"

/** Packs the initial states of a model. */
export class InitialStates {
  readonly #model: AnyModel
  readonly #transitions: Transitions
  /** Holds all vectors in one array, because a typed array per vector would need many times as much memory. */
  #words: Int32Array<ArrayBuffer>
  #stride: number
  #count = 0
  /** The number of states packed and validated. */
  #packed = 0

  /** @throws NoInitialState */
  constructor(model: AnyModel, transitions: Transitions) {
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
   * Packs the remaining initial states.
   *
   * @throws a ModelError, including for a state outside the constraint; `Paused`, after which the next call resumes.
   */
  pack(predicates: Pick<Predicates, "validateInitial">): void {
    const { layout, calls } = this.#transitions
    for (; this.#packed < this.#model.initial.length; calls.slice.done(layout.fieldCount)) {
      const index = this.#packed
      calls.about(-1, index)
      if (index === this.#count) {
        const vector = this.#transitions.initial(this.#model, index)
        this.#words.set(vector, this.#count++ * this.#stride)
      }
      predicates.validateInitial(this.vector(index), index)
      this.#packed++
    }
  }

  /**
   * The vector of an initial state. It is valid until the next call of `layout.settle`, which may repack the vectors.
   */
  vector(index: number): Int32Array {
    return this.#words.subarray(index * this.#stride, (index + 1) * this.#stride)
  }

  get #vectors(): ReadonlyArray<Int32Array> {
    return Array.from({ length: this.#count }, (_, index) => this.vector(index))
  }

  /**
   * Asserts that the set of initial states is closed under permutation of the symmetric names.
   *
   * @throws NotSymmetric
   */
  assertSymmetric(facts: FactPermutation): void {
    assertSymmetric(facts, this.#vectors, this.#model.name)
  }

  /** All initial states, as plain data. */
  get plain(): ReadonlyArray<PlainState> {
    return this.#vectors.map((words) => this.#transitions.layout.plain(words, 0))
  }

  /**
   * Replays a path from an initial state, and returns its last state. The path may have values that this thread has not
   * seen, for example after resuming from a checkpoint. Fields may then be widened, which repacks all stored vectors.
   */
  after(index: number, taken: ReadonlyArray<number>): Int32Array {
    const { layout } = this.#transitions
    // A replay stops at the first value that does not fit its field. So widen the fields and retry, until all values
    // fit.
    for (;;) {
      layout.settle()
      const words = this.#transitions.after(this.vector(index), taken)
      if (layout.isSettled) return words
    }
  }

  /** Replays previously taken action instances from an initial state, and returns the trace. */
  path(index: number, taken: ReadonlyArray<number>): Trace {
    return index >= 0 && index < this.#count ? this.#transitions.trace(this.vector(index), taken) : { steps: [] }
  }
}
