/**
 * Recognises files that may be the logs of one run. Each such log can pass alone, or fail alone, whatever the verdict on
 * the run is.
 *
 * @module
 */
import type { TimeSpan } from "../../oracle/formats/written-time.ts"

/** The processes and the times of the files that were read so far. */
export class OneRunDetector {
  /** Whether two files share a process. Separate runs reuse the names of their processes; one run's logs do not. */
  areSeparate = false
  readonly #processes = new Set<string>()
  readonly #spans: Array<TimeSpan> = []

  /** Adds a file. */
  add(recorded: ReadonlyArray<{ readonly process: string }>, reader: { readonly span: TimeSpan }): void {
    if (this.areSeparate || recorded.length === 0) return
    this.areSeparate = recorded.some(({ process }) => this.#processes.has(process))
    for (const { process } of recorded) this.#processes.add(process)
    this.#spans.push(reader.span)
  }

  /** The reason to take the files for one run, if there is one. */
  get evidence(): string | undefined {
    if (this.areSeparate || this.#spans.length < 2) return undefined
    if (this.#processes.size === this.#spans.length) return "each has only one process, and no two have the same"
    const overlap = this.#spans.some((one, at) => this.#spans.slice(at + 1).some((other) => one.overlaps(other)))
    return overlap ? "their times overlap, and no two share a process" : undefined
  }
}
