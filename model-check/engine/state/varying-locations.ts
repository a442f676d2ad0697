/**
 * Holds the audit findings that all searches of one check share: the locations whose insertion order is known to vary,
 * and the findings of the identity audit.
 *
 * A later search thus knows these locations from its start, and audits every call that reads them.
 *
 * @module
 */
import type { IdentityDependent, ModelCall } from "../../../src/model/errors.ts"
import type { Opacity } from "./layer.ts"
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
  /** Set if no result has changed, but `variables` hold instances whose inner objects the audit cannot replace. */
  readonly opacity?: Opacity
}

/**
 * Says which calls need another audit once an insertion order is found to vary:
 * - `earlier`: the calls so far, because this search has only just discovered the varying order;
 * - `all`: every call, after merging the findings of a search that started without knowing all varying orders.
 */
export type MissedCalls = "earlier" | "all"

/** The audits that test a model function by calling it again. */
export const AUDITS = ["purity", "order", "identity", "aliasing"] as const

/** Counts, per audit, how many calls of one function it skipped. A mistake in those calls may have gone unnoticed. */
export type SkippedCalls = { [audit in (typeof AUDITS)[number]]: number }

/** A growing set of locations, by their paths. */
export class VaryingLocations {
  readonly paths: Array<Location["path"]>
  readonly onMissed: (calls: MissedCalls) => void
  /** The suspects of the identity audit: the first finding per function and cause, and one per opaque variable. */
  readonly suspicions = new Map<string, Suspicion>()
  /**
   * Whether the identity audit found one of the model's constant objects too late. Calls that read an equal value had
   * then already been audited without that constant.
   */
  hasLateConstant = false
  /**
   * Set during a second pass over a search, which audits its calls again (`check/order-review.ts`). That pass tests
   * only the locations whose insertion order varies.
   */
  isReview = false
  /** The option `auditAll`. If it is set, the audits do not limit themselves to a sample of the calls. */
  readonly auditsAll: boolean
  /** Counts the calls that the audits skipped. Each search has one map, keyed by function, such as `action save`. */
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
