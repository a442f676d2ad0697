/**
 * The state that outlives the restarts of a search: its facts, its clocks, and its changes to real servers.
 *
 * @module
 */
import type { SimulationWarning } from "../base/simulation-warning.ts"
import { Knowledge } from "./facts.ts"
import { Timeline } from "./timeline.ts"

/**
 * A definition in PostgreSQL that a simulation has edited, so that it read the virtual clock.
 *
 * @category Running simulations
 */
export interface EditedDefinition {
  /** The default of a column, a function or procedure, or a view. */
  readonly kind: "default" | "function" | "view"
  /** The schema that contains it. */
  readonly schema: string
  /** The name of the table, function or view. */
  readonly name: string
  /** The column of a default. */
  readonly column?: string
}

/** The fixture of a simulation, or of all searches of a kit. */
export class Fixture {
  readonly knowledge: Knowledge = new Knowledge()
  readonly timeline: Timeline = new Timeline(this.knowledge)
  /** By a key that is unique to each. */
  readonly edited = new Map<string, EditedDefinition>()
  /** They run before each execution. */
  readonly resets: Array<() => Promise<void>> = []
  /** They run in `close`, and must not reject. */
  readonly cleanups: Array<() => Promise<void>> = []
  /** What the cleanups have to say about the user's data. */
  readonly warnings: Array<SimulationWarning> = []
  /** Why the state of a database rules out a pass, such as a last restoration that has failed. */
  dataError: Error | undefined
  /** Whether a setup has run to its end. */
  hasSetUp = false
  readonly #parts = new Map<unknown, unknown>()

  /** Whether executions with the same choices must have the same payloads. */
  get comparesValues(): boolean {
    return this.timeline.isRepeatable && !this.knowledge.facts.isVolatile
  }

  /** The state that a higher layer keeps in the fixture, as one instance of a class. */
  part<A>(Part: new(fixture: Fixture) => A): A {
    return this.#parts.getOrInsertComputed(Part, () => new Part(this)) as A
  }

  /** Adds a warning, unless it has that one already. */
  warn(warning: SimulationWarning): void {
    if (!this.warnings.some(({ message }) => message === warning.message)) this.warnings.push(warning)
  }

  /** Undoes the changes of the servers. */
  async close(): Promise<void> {
    for (const cleanup of this.cleanups.splice(0)) await cleanup()
  }
}
