/**
 * The locations whose insertion order is known to vary, shared by the searches of one check. A search that knows them
 * from the start audits every call that reads them. The findings of the identity audit are collected here too.
 *
 * @module
 */
import type { IdentityDependent, ModelCall } from "../../../src/model/errors.ts"
import type { Location } from "./location.ts"

/**
 * A function that may depend on object identity or on the sign of a zero. Its result changed when the identity audit
 * replaced its inputs with equal values.
 */
export interface Suspicion extends Pick<ModelCall, "kind" | "name"> {
  readonly cause: IdentityDependent["distinction"]
  /** The names of the inputs that the audit replaced with equal values. */
  readonly variables: ReadonlyArray<string>
  /** Whether the function belongs to the abstract model of a refinement. */
  readonly isAbstract: boolean
}

/**
 * The calls that must be audited again after a value is found in a second insertion order. These are the `earlier`
 * calls of this search, or `all` calls if the finding was merged from another search.
 */
export type MissedCalls = "earlier" | "all"

/** The audits that repeat calls. */
export const AUDITS = ["purity", "order", "identity", "aliasing"] as const

/** The number of a function's calls that each audit has left out, although it might have found a mistake in them. */
export type SkippedCalls = { [audit in (typeof AUDITS)[number]]: number }

/** A growing set of locations, by their paths. */
export class VaryingLocations {
  readonly paths: Array<Location["path"]>
  readonly onMissed: (calls: MissedCalls) => void
  /** The first suspicion for each combination of function and cause. */
  readonly suspicions = new Map<string, Suspicion>()
  /**
   * Whether the identity audit found one of the model's constant objects too late. Calls that read an equal value had
   * then already been audited without that constant.
   */
  hasLateConstant = false
  /**
   * Set while an earlier search is repeated to audit its calls (`check/order-review.ts`). Calls are then audited only
   * for the locations whose insertion order varies.
   */
  isReview = false
  /** The option `auditAll`: the audits take no sample. */
  readonly auditsAll: boolean
  /** For each search: the calls that its audits have left out, by function, such as `action save`. */
  readonly skipped: Array<ReadonlyMap<string, SkippedCalls>> = []
  readonly #keys: Set<string>

  constructor(
    paths: ReadonlyArray<Location["path"]> = [],
    auditsAll = false,
    onMissed: (calls: MissedCalls) => void = () => {},
  ) {
    this.paths = [...paths]
    this.auditsAll = auditsAll
    this.onMissed = onMissed
    this.#keys = new Set(paths.map((path) => JSON.stringify(path)))
  }

  /** Adds a location whose insertion order has just been found to vary. */
  add({ path }: Location): void {
    if (this.#keys.add(JSON.stringify(path)).size > this.paths.length) this.paths.push(path)
    this.onMissed("earlier")
  }
}
