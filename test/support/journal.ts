/**
 * The progress of a complete run, in a file of JSON lines to which both shards append.
 *
 * @module
 */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs"

/** The result of a test file, or of the suites. */
export interface PartResult {
  readonly part: string
  readonly passed: boolean
  readonly seconds: number
}

/** The first line has the seed, and each other line a result. */
export class Journal {
  readonly #path: string

  /** @param seed - that of a new run. An unfinished run keeps its own. */
  constructor(path: string, seed: number) {
    this.#path = path
    try {
      writeFileSync(path, `${JSON.stringify({ seed })}\n`, { flag: "wx" })
    } catch (error) {
      if (!existsSync(path)) throw error
    }
  }

  get seed(): number {
    return JSON.parse(this.#lines[0]).seed
  }

  /** The latest result of each part. */
  get results(): ReadonlyMap<string, PartResult> {
    const results = this.#lines.slice(1).map((line): PartResult => JSON.parse(line))
    return new Map(results.map((result) => [result.part, result]))
  }

  get #lines(): ReadonlyArray<string> {
    return readFileSync(this.#path, "utf8").trimEnd().split("\n")
  }

  /** The parts that have failed, or have not ended. */
  remaining(parts: ReadonlyArray<string>): ReadonlyArray<string> {
    const { results } = this
    return parts.filter((part) => results.get(part)?.passed !== true)
  }

  record(result: PartResult): void {
    appendFileSync(this.#path, `${JSON.stringify(result)}\n`)
  }
}
