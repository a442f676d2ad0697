/**
 * A search with the reduction of obsolete messages, which starts over without it if the model turns out to observe one.
 *
 * @module
 */
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { ModelCall } from "../../../src/model/errors.ts"
import type { Model, Property } from "../../../src/model/model.ts"
import type { StateProperty, StepProperty } from "../../../src/model/properties/property.ts"
import type { Obsolescence } from "../../../src/model/reduction/obsolescence.ts"
import { slotAt } from "../reduce/obsolete-messages.ts"
import { ObsoleteReaders } from "../reduce/obsolete-readers.ts"
import { symmetricNamesOf } from "../reduce/symmetry.ts"
import type { Progress, Report, Stopped } from "../report.ts"
import { WORTH_THREADS } from "../thresholds.ts"
import type { Sample } from "./depth-samples.ts"
import { ExplicitSearch } from "./explicit-search.ts"
import type { Faults } from "./minimal-faults.ts"
import { ObsoleteReduction } from "./obsolete-reduction.ts"
import type { Parts } from "./parts.ts"
import type { SearchOptions } from "./search-options.ts"
import type { Search } from "./search.ts"

/** How to search, with the reduction and without it. */
export interface ObsoletePlan {
  readonly options: SearchOptions
  /** Creates the search without the reduction, within these limits. */
  readonly unreduced: (limits: Pick<SearchOptions, "maxSeconds">) => Search
  /** Why the caller's choice of search rules out the reduction, if it does. */
  readonly obstacle?: string | undefined
  /** Whether the caller has asked for several threads. */
  readonly wantsThreads?: boolean
  readonly parts?: Parts
}

/** Ends the reduced search. */
class Obstructed extends Error {}

const needsGraph = (property: Property): boolean =>
  property.about === "cycles" || property.about === "graph" ||
  (property.about === "behaviours" && property.liveness === true)

/** The obstacles that are known before the search starts. */
const obstacleTo = (model: Model<any>, { maxDepth, search, symmetry }: SearchOptions): string | undefined => {
  const [temporal] = Object.entries(model.properties).find(([, property]) => needsGraph(property)) ?? []
  if (temporal !== undefined) return `${temporal} needs the whole state graph`
  if (model.numbers !== undefined) return "the model has a view"
  if (search === "dfs" && maxDepth !== undefined) return "the search needs concrete states"
  const { names } = symmetricNamesOf(model, { symmetry, isByState: false })
  return names === undefined ? model.obsolete?.obstacle : "symmetry reduction is on"
}

/**
 * The invariant that a step property is not decided by a step that changes nothing that it reads. The removal of an
 * obsolete message is such a step, and the reduced search takes none.
 */
const onStutter = ({ holds, parameters, sought }: StepProperty): StateProperty => ({
  kind: "always",
  about: "states",
  sought: "counterexample",
  parameters,
  holds: (s: AnyState, args) => {
    try {
      return holds(s, s, args) === (sought === "counterexample")
    } catch {
      // The full search reports the error, if such a step exists.
      return false
    }
  },
})

/** One search of a model that declares obsolete messages. */
export class ObsoleteSearch implements Search {
  readonly #model: Model<any>
  readonly #plan: ObsoletePlan
  /** The step properties, by the names of their invariants: see `onStutter`. */
  readonly #stutters = new Map<string, string>()
  #search: Search
  /** Absent once the reduction is off. */
  #reduced: { readonly search: ExplicitSearch; readonly readers: ObsoleteReaders } | undefined
  #obstacle: string | undefined
  /** The cost of the reduced search, if it was abandoned. */
  #wasted = { seconds: 0, userCalls: 0 }

  /** @throws a ModelError. */
  constructor(model: Model<any>, obsolescence: Obsolescence, plan: ObsoletePlan) {
    this.#model = model
    this.#plan = plan
    this.#obstacle = plan.obstacle ?? obstacleTo(model, plan.options)
    this.#search = this.#obstacle === undefined ? this.#reduce(obsolescence) : plan.unreduced({})
  }

  run(milliseconds: number): boolean | Promise<boolean> {
    if (this.#reduced === undefined) return this.#search.run(milliseconds)
    const startedAt = performance.now()
    try {
      const isOver = this.#reduced.search.run(milliseconds)
      this.#verify()
      return isOver
    } catch (error) {
      if (!(error instanceof Obstructed)) throw error
      this.#startOver(error.message)
      return this.run(Math.max(0, milliseconds - (performance.now() - startedAt)))
    }
  }

  stop(reason: Stopped): void {
    this.#search.stop(reason)
  }

  end(): void {
    this.#search.end()
  }

  progress(): Progress {
    return this.#withWaste(this.#search.progress())
  }

  report(): Report {
    const report = this.#withWaste(this.#search.report())
    const isOwn = ({ name }: { readonly name: string }) => !this.#stutters.has(name)
    return {
      ...report,
      properties: report.properties.filter(isOwn),
      ...(report.vacuous !== undefined && { vacuous: report.vacuous.filter(isOwn) }),
      remarks: [...report.remarks ?? [], ...this.#remarks(report)],
    }
  }

  samples(): ReadonlyArray<Sample> {
    return this.#search.samples()
  }

  faults(property: string): Faults {
    return this.#search.faults(property)
  }

  #reduce(obsolescence: Obsolescence): Search {
    const properties = { ...this.#model.properties }
    for (const [name, property] of Object.entries(this.#model.properties)) {
      if (property.about !== "steps") continue
      let unused = name
      while (Object.hasOwn(properties, unused)) unused += "'"
      properties[unused] = onStutter(property)
      this.#stutters.set(unused, name)
    }
    const nameOf = ({ kind, name }: Pick<ModelCall, "kind" | "name">) =>
      kind === "constraint" ? "the constraint" : `the ${kind} ${this.#stutters.get(name) ?? name}`
    let readers!: ObsoleteReaders
    const search = new ExplicitSearch({ ...this.#model, properties }, this.#plan.options, {
      ...this.#plan.parts,
      reduction: (reducible) => {
        const { layout, questions } = reducible.transitions
        const slot = slotAt(layout, [obsolescence.variable])
        readers = new ObsoleteReaders(questions, this.#model, obsolescence, slot, nameOf)
        return new ObsoleteReduction(reducible, obsolescence, readers, () => this.#verify())
      },
    })
    this.#reduced = { search, readers }
    return search
  }

  /** @throws Obstructed if a verdict or the length of a trace may depend on the reduction. */
  #verify(): void {
    const { readers, search } = this.#reduced!
    if (readers.obstacle !== undefined) throw new Obstructed(readers.obstacle)
    for (const name of search.found.keys()) {
      const step = this.#stutters.get(name)
      if (step !== undefined) throw new Obstructed(`${step} can observe a step that only removes an obsolete message`)
      if (this.#model.properties[name]?.about !== "ends") continue
      throw new Obstructed(`${name} may be violated, and the length of a deadlock's trace depends on obsolete messages`)
    }
  }

  #startOver(obstacle: string): void {
    const { options: { maxSeconds }, unreduced } = this.#plan
    const { seconds, userCalls } = this.#search.progress()
    const limits = maxSeconds === undefined ? {} : { maxSeconds: Math.max(0, maxSeconds - seconds) }
    this.#search.end()
    this.#search = unreduced(limits)
    this.#wasted = { seconds, userCalls }
    this.#obstacle = obstacle
    this.#reduced = undefined
  }

  #withWaste<P extends Progress>(progress: P): P {
    const { seconds, userCalls } = this.#wasted
    return { ...progress, seconds: progress.seconds + seconds, userCalls: progress.userCalls + userCalls }
  }

  #remarks({ distinct }: Report): ReadonlyArray<string> {
    if (this.#reduced === undefined) return [`obsolete messages are not dropped: ${this.#obstacle}`]
    const { size } = this.#reduced.readers.droppedFields
    const messages = size === 1 ? "1 distinct message" : `${size} distinct messages`
    return [
      `states that differ only in obsolete messages count as one; ${messages} became obsolete`,
      ...this.#plan.wantsThreads === true && distinct > WORTH_THREADS
        ? ["one thread searched, because obsolete messages are checked against all steps of their receivers"]
        : [],
    ]
  }
}
