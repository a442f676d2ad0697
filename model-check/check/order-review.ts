/**
 * The review of the calls that a check made before an insertion order first varied.
 *
 * Until an order varies, the order audit tries only a sample of the calls that read it. The others cannot be listed
 * afterwards: their trees may be abandoned, or belong to another thread or process. So the review repeats the search as
 * far as the last new variation, with all variations known from the start.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import type { Search } from "../engine/explore/search.ts"
import { sampledAuditsOf } from "../engine/memo/audit-findings.ts"
import { unauditedRemark, withRemarks } from "../engine/remarks.ts"
import type { Progress, Report } from "../engine/report.ts"
import { nameOfPath } from "../engine/state/location.ts"
import { isSignPath } from "../engine/state/negative-zeros.ts"
import { type MissedCalls, VaryingLocations } from "../engine/state/varying-locations.ts"
import { REVIEWED_STATES, REVIEWED_WALK_CALLS } from "../engine/thresholds.ts"
import type { Budget } from "./budget.ts"
import { reviewIdentities, reviewReplacedTraces } from "./identity-review.ts"
import type { CheckOptions } from "./options.ts"
import { searchOf } from "./phase-search.ts"
import { localOptions, type Phase } from "./plan.ts"
import { usedMemory } from "./process-memory.ts"
import { runPlan } from "./run-plan.ts"
import { claimsCompleteness, withSampledAudits } from "./sampled-audits.ts"

/** A point in a search. Neither count suffices alone: one restarts with each round, and trials can raise the other. */
type Position = Pick<Progress, "generated" | "userCalls">

const START: Position = { generated: 0, userCalls: 0 }
const END: Position = { generated: Infinity, userCalls: Infinity }

/** The time slice of a repetition, in milliseconds. Most orders vary within the first few states. */
const SLICE = 2

/** Collects the variations that the searches of one check find, and reviews the calls before them. */
export class OrderReview {
  /** By the reductions of a phase, which write orders that the model itself may never produce. */
  readonly #varying = new Map<string, VaryingLocations>()
  /** The position of the latest search up to which it has missed calls, if it has. */
  #missedUntil: Position | undefined
  #position: () => Position = () => START
  readonly #create: typeof searchOf

  /** @param create - tests pass their own, so that small models reach threads and sampled audits. */
  constructor(create = searchOf) {
    this.#create = create
  }

  /** Like `runPlan`, for a search that takes part in the review. */
  readonly runPlan = (model: AnyModel, options: CheckOptions): Search => {
    this.#missedUntil = undefined
    this.#position = () => START
    const search = runPlan(
      model,
      options,
      (phase, own) => this.#create(phase, { ...own, varying: this.#varyingIn(phase, options) }),
    )
    this.#position = () => options.search === "symbolic" ? END : search.progress()
    return search
  };

  /**
   * Reviews a finished search, and yields after each time slice.
   *
   * @returns its report, which says so if a limit has ended the review.
   * @throws a ModelError.
   */
  *run(model: AnyModel, report: Report, options: CheckOptions, budget: Budget): Generator<void, Report> {
    const reviewed = yield* this.#reviewOrders(model, report, options, budget)
    // The repetitions have audited the earlier calls for the signs of zeros too, so the suspicions are complete now.
    const audits = [...this.#varying.values()]
    const confirmed = yield* reviewIdentities(model, reviewed, audits, budget)
    return withSampledAudits(confirmed, sampledAuditsOf(audits), options.auditAll)
  }

  /** Reviews the traces that a follow-up search has put in place of those of a reviewed report. */
  runOnReplaced(model: AnyModel, reviewed: Report, replaced: Report): Generator<void, Report> {
    return reviewReplacedTraces(model, reviewed, replaced, [...this.#varying.values()])
  }

  *#reviewOrders(model: AnyModel, report: Report, options: CheckOptions, budget: Budget): Generator<void, Report> {
    const isFuzzed = options.search === "walk"
    if (isFuzzed ? report.verdict === "violated" : !claimsCompleteness(report)) return report
    for (let reviewed = 0; this.#missedUntil !== undefined && reviewed < this.#paths.length;) {
      reviewed = this.#paths.length
      if (yield* this.#repeat(model, options, budget, this.#missedUntil)) continue
      // Random walks are a sample anyway, as their verdict says.
      if (isFuzzed) break
      const variables = [...new Set(this.#paths.filter((path) => !isSignPath(path)).map(nameOfPath))].toSorted()
      return withRemarks(
        report,
        ...variables.length > 0 ? [unauditedRemark({ kind: "order", variables })] : [],
        ...this.#paths.some(isSignPath) ? [unauditedRemark({ kind: "negativeZero", functions: [], states: 0 })] : [],
      )
    }
    return report
  }

  /** Repeats the search on one thread, and returns whether it got far enough. */
  *#repeat(model: AnyModel, options: CheckOptions, budget: Budget, until: Position): Generator<void, boolean> {
    const { expectedStates: _, ...same } = localOptions(options)
    const isFuzzed = same.search === "walk"
    const isLimited = same.auditAll !== true
    const isCapped = isLimited && !isFuzzed && same.search !== "symbolic" &&
      (same.maxStates ?? Infinity) > REVIEWED_STATES
    const { size: reductions } = this.#varying
    for (const varying of this.#varying.values()) varying.isReview = true
    const search = this.runPlan(model, {
      ...same,
      memory: Math.max(1, budget.memory - usedMemory()),
      ...isCapped && { maxStates: REVIEWED_STATES },
    })
    try {
      while (budget.run(search, Math.min(SLICE, same.slice ?? SLICE)) !== true) {
        const { generated, userCalls } = search.progress()
        if (isLimited && isFuzzed && userCalls > REVIEWED_WALK_CALLS) return false
        // The earlier search never knew of a new variation. And after a fallback, this is no longer the same search.
        const hasDiverged = this.#missedUntil !== undefined || this.#varying.size > reductions
        if (!hasDiverged && generated > until.generated && userCalls >= until.userCalls) return true
        yield
      }
      const { stopped } = search.report()
      if (stopped === "max-states") return !isCapped
      return stopped !== "max-seconds" && stopped !== "memory" && stopped !== "interrupted"
    } finally {
      search.end()
    }
  }

  get #paths(): VaryingLocations["paths"] {
    return [...this.#varying.values()].flatMap(({ paths }) => paths)
  }

  #varyingIn({ on }: Phase, { auditAll }: CheckOptions): VaryingLocations {
    const key = `${on.has("symmetry")} ${on.has("reduce")}`
    const varying = this.#varying.get(key) ?? new VaryingLocations([], auditAll, (calls) => this.#miss(calls))
    this.#varying.set(key, varying)
    return varying
  }

  #miss(calls: MissedCalls): void {
    if (this.#missedUntil !== END) this.#missedUntil = calls === "all" ? END : this.#position()
  }
}
