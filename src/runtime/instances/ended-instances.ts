/**
 * The instances that the application has ended. They never start again, so their names are kept for good.
 *
 * @module
 */

/** The name of each ended instance, with its outcome: see `Ending`. */
export class EndedInstances {
  /** There are few outcomes, and an element of a set takes less memory than an entry of a map. */
  readonly #byOutcome = new Map<string, Set<string>>()

  constructor(stored: ReadonlyArray<readonly [instance: string, outcome: string]>) {
    for (const [instance, outcome] of stored) this.add(instance, outcome)
  }

  get isEmpty(): boolean {
    return this.#byOutcome.size === 0
  }

  add(instance: string, outcome: string): void {
    this.#byOutcome.set(outcome, (this.#byOutcome.get(outcome) ?? new Set<string>()).add(instance))
  }

  has(instance: string): boolean {
    return this.outcomeOf(instance) !== undefined
  }

  /** The outcome of an instance, if it has ended. */
  outcomeOf(instance: string): string | undefined {
    for (const [outcome, instances] of this.#byOutcome) if (instances.has(instance)) return outcome
    return undefined
  }
}
