/**
 * A search with the reduction of obsolete messages. It throws a `Fallback` if the model turns out to observe an
 * obsolete message.
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { asIndependentAs } from "../../../src/model/reduction/order-independent.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"
import { ObsoleteReaders } from "../reduce/obsolete-readers.ts"
import { type Stutters, withoutStutterInvariants, withStutterInvariants } from "../reduce/stutter-invariants.ts"
import { withRemarks } from "../remarks.ts"
import type { Progress, Report, Stopped } from "../report.ts"
import type { Sample } from "./depth-samples.ts"
import { ExplicitSearch } from "./explicit-search.ts"
import { Fallback } from "./fallback.ts"
import type { Faults } from "./minimal-faults.ts"
import { ObsoleteReduction } from "./obsolete-reduction.ts"
import type { Parts } from "./parts.ts"
import type { SearchOptions } from "./search-options.ts"
import type { Search } from "./search.ts"

/** One search of a model that declares obsolete messages. */
export class ObsoleteSearch implements Search {
  readonly #model: AnyModel
  readonly #stutters: Stutters
  readonly #search: ExplicitSearch
  readonly #readers: ObsoleteReaders

  /** @throws a ModelError. */
  constructor(model: AnyModel, options: SearchOptions, parts: Parts = {}) {
    this.#model = model
    const obsolescence = systemPartsOf(model).obsolete!
    const { model: searched, stutters } = withStutterInvariants(model)
    this.#stutters = stutters
    const nameOf = ({ kind, name }: Pick<ModelCall, "kind" | "name">) =>
      kind === "constraint" ? "the constraint" : `the ${kind} ${this.#stutters.get(name) ?? name}`
    let readers!: ObsoleteReaders
    this.#search = new ExplicitSearch(asIndependentAs(model, searched), options, {
      ...parts,
      reduction: (reducible) => {
        const { layout, calls } = reducible.transitions
        const slot = layout.slotAt([obsolescence.variable])
        readers = new ObsoleteReaders(calls, model, obsolescence, slot, nameOf)
        return new ObsoleteReduction(reducible, obsolescence, readers, () => this.#verify())
      },
    })
    this.#readers = readers
  }

  run(milliseconds: number): boolean {
    const isOver = this.#search.run(milliseconds)
    this.#verify()
    return isOver
  }

  stop(reason: Stopped): void {
    this.#search.stop(reason)
  }

  end(): void {
    this.#search.end()
  }

  progress(): Progress {
    return this.#search.progress()
  }

  report(): Report {
    const { size } = this.#readers.droppedFields
    const messages = size === 1 ? "1 distinct message" : `${size} distinct messages`
    const text = `states that differ only in obsolete messages count as one; ${messages} became obsolete`
    return withRemarks(withoutStutterInvariants(this.#search.report(), this.#stutters), { kind: "reduction", text })
  }

  samples(): ReadonlyArray<Sample> {
    return this.#search.samples()
  }

  faults(property: string): Faults {
    return this.#search.faults(property)
  }

  /** @throws Fallback if a verdict or the length of a trace may depend on the reduction. */
  #verify(): void {
    const fallback = (text: string) => new Fallback({ feature: "obsolete", text })
    const { obstacle } = this.#readers
    if (obstacle !== undefined) throw fallback(obstacle)
    for (const name of this.#search.found.keys()) {
      const step = this.#stutters.get(name)
      if (step !== undefined) throw fallback(`${step} can observe a step that only removes an obsolete message`)
      if (this.#model.properties[name]?.about !== "ends") continue
      throw fallback(`${name} may be violated, and the length of a deadlock's trace depends on obsolete messages`)
    }
  }
}
