/**
 * Hypothetical calls: a reduction calls a user's function outside any step, to learn what a step would do. The
 * reduction may then skip that step, so the call needs the same checks as a real one: for purity, mutation and order
 * dependence.
 *
 * @module
 */
import { ImpureFunction, InputMutated, type ModelCall, UnencodableValue } from "../../../src/model/errors.ts"
import { show, showThrown } from "../../../src/model/values/show.ts"
import { isUnchanged } from "../state/snapshot.ts"
import type { CallCache } from "./call-cache.ts"
import type { AuditedCall } from "./trial.ts"

/** A function that receives the values of the call's state fields, in the order in which the fields were given. */
type OfValues<A> = (values: ReadonlyArray<any>) => A

/** The inputs for calling a user's function outside any step, to learn what a step would do. */
export class HypotheticalCall {
  readonly #calls: CallCache
  readonly #callee: ModelCall
  readonly #slots: ReadonlyArray<number>
  readonly #values: ReadonlyArray<unknown>

  /** @param numbers - the ID of the value in each of `fields`. */
  constructor(calls: CallCache, callee: ModelCall, fields: ReadonlyArray<number>, numbers: ReadonlyArray<number>) {
    this.#calls = calls
    this.#callee = callee
    this.#slots = fields.map((field) => calls.layout.slotOf[field])
    this.#values = fields.map((field, at) => calls.layout.content(field, numbers[at]))
  }

  /**
   * Calls a function.
   *
   * @throws a ModelError. If the function has mutated an interned class instance, the error is always InputMutated.
   */
  run<A>(of: OfValues<A>): A {
    try {
      return this.#calls.run(this.#callee, () => of(this.#values))
    } finally {
      this.#assertUnchanged()
    }
  }

  /**
   * Checks that a function is pure by calling it twice.
   *
   * @throws ImpureFunction; InputMutated.
   */
  assertPure(of: OfValues<unknown>): void {
    const outcomeOf: OfValues<unknown> = (values) => {
      try {
        return of(values)
      } catch (error) {
        return showThrown(error)
      }
    }
    // A handler may reuse the object that it has returned, so encode the first result before making the second call.
    const [first, second] = [1, 2].map(() => {
      const outcome = this.run(outcomeOf)
      return { key: this.#keyOf(outcome), text: show(outcome) }
    })
    if (first.key === second.key) return
    throw new ImpureFunction({ asked: this.#callee, first: first.text, second: second.text, trace: { steps: [] } })
  }

  /**
   * Submits a function to the order audit and the identity audit. Results are compared with `===`.
   *
   * @throws OrderDependent
   */
  auditOrder<A>(result: () => A, of: OfValues<A>): void {
    const { auditor: { identity, order }, layout } = this.#calls
    if (!layout.orders.isOn) return
    const call: AuditedCall<number | string> = {
      callee: this.#callee,
      result: result(),
      inputs: (add) => this.#slots.forEach((slot, at) => add(at, this.#values[at], layout.location(slot))),
      repeat: (substitutes) => of(this.#values.map((value, at) => substitutes.get(at) ?? value)),
    }
    const skipped = this.#calls.skippedCallsOf(this.#callee)
    if (order.isDue() && !order.check(call)) skipped.order++
    const isSampled = identity.samplesHypothetical()
    if (!isSampled) skipped.identity++
    identity.check(call, isSampled, skipped)
  }

  /**
   * Encodes a result, so that two results can be compared. The encoder of a state slot knows only the classes of that
   * slot's Schema, so the encoders of all input slots are tried. Returns undefined if none succeeds. A real step will
   * report that error.
   */
  #keyOf(outcome: unknown): string | undefined {
    for (const slot of this.#slots) {
      try {
        return this.#calls.layout.encode(slot, outcome)
      } catch (error) {
        if (!(error instanceof UnencodableValue)) throw error
      }
    }
    return undefined
  }

  #assertUnchanged(): void {
    const { holdsInstances, slots } = this.#calls.layout
    const changed = holdsInstances ? this.#values.findIndex((value) => !isUnchanged(value)) : -1
    if (changed < 0) return
    const reason = `a class instance in ${slots[this.#slots[changed]].name} was modified`
    throw new InputMutated({ asked: this.#callee, reason, trace: { steps: [] } })
  }
}
