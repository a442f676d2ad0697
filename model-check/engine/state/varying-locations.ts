/**
 * The locations whose insertion order is known to vary, shared by the searches of one check. A search that knows them
 * from the start audits every call that reads them.
 *
 * @module
 */
import type { Location } from "./location.ts"

/**
 * The calls that were audited without knowing that a location varies: the `earlier` calls of this search, or possibly
 * `all` calls.
 */
export type MissedCalls = "earlier" | "all"

/** A growing set of locations, by their paths. */
export class VaryingLocations {
  readonly paths: Array<Location["path"]>
  readonly onMissed: (calls: MissedCalls) => void
  readonly #keys: Set<string>

  constructor(paths: ReadonlyArray<Location["path"]> = [], onMissed: (calls: MissedCalls) => void = () => {}) {
    this.paths = [...paths]
    this.onMissed = onMissed
    this.#keys = new Set(paths.map((path) => JSON.stringify(path)))
  }

  /** Adds a location that a search has just seen vary. */
  add({ path }: Location): void {
    if (this.#keys.add(JSON.stringify(path)).size > this.paths.length) this.paths.push(path)
    this.onMissed("earlier")
  }
}
