/**
 * A check in two phases, for a model with liveness properties whose safety properties can use symmetry reduction or
 * threads. Liveness can use neither, because it needs every state under one numbering.
 *
 * The *liveness search* checks all properties, exactly as it would alone. It starts first, so a small model needs no
 * other search. The *safety search* then runs to its end with the reductions, and its verdicts stand whatever stops the
 * liveness search later. In case it never ends, the liveness search gets a turn whenever the safety search has doubled.
 *
 * The turns depend only on numbers of states, so the report does not depend on time slices.
 *
 * @module
 */
import { NotSymmetric } from "../../../src/model/errors.ts"
import type { Model } from "../../../src/model/model.ts"
import { isLiveness } from "../../../src/model/properties/liveness.ts"
import type { Progress, PropertyResult, Report, Stopped } from "../report.ts"
import { LIVENESS_LAG, PHASE_SIZES } from "../thresholds.ts"
import type { Sample } from "./depth-samples.ts"
import type { Faults } from "./minimal-faults.ts"
import type { Search } from "./search.ts"

/** A search in this process. */
export interface LocalSearch extends Search {
  run(milliseconds: number): boolean
  readonly stopped: Stopped | undefined
  /** The seconds that it took to load a checkpoint, which do not count towards the time limit. */
  readonly loading?: number
}

/** The reported results of a safety search. Checkpoints store them without the traces, so the field names are fixed. */
export type SafetyResults = Pick<Report, "distinct" | "outside" | "properties" | "reached" | "symmetric" | "vacuous">

/** A search with liveness properties. */
export interface LivenessSearch extends LocalSearch {
  /** @param states - also return after the page that reaches this state count, and after each cycle check. */
  run(milliseconds: number, states?: number): boolean
  /** The number of states after the last whole page. */
  readonly reached: number
  /** The number of states at which the next cycle check is due. */
  readonly nextCheck: number
  /** Stores the results of a complete safety search in later checkpoints. */
  store?(safety: SafetyResults): void
  /** The stored safety results, possibly from an earlier process. */
  readonly safety?: SafetyResults | undefined
}

/** The thresholds for changing phase. Tests lower them so that random models reach both phases. */
export interface PhaseSizes {
  /** With symmetry reduction, the safety search starts once the liveness search has this many states. */
  readonly headStart: number
  /**
   * With threads but no symmetry, it starts after the first cycle check with this many states and `width` of them
   * queued.
   */
  readonly alone: number
  readonly width: number
  /** The first cycle check of the liveness search. */
  readonly firstCheck: number
}

/** The searches of a check in two phases. */
export interface Phases {
  readonly liveness: LivenessSearch
  /** Creates the safety search, which has no time limit of its own. Absent if only stored results can stand in for it. */
  readonly safety: (() => LocalSearch) | undefined
  readonly isSymmetric: boolean
  readonly maxSeconds?: number | undefined
  readonly sizes?: PhaseSizes
}

/** The results of a finished safety search. */
interface Finished {
  readonly report: Report
  readonly samples: ReadonlyArray<Sample>
  readonly faults: ReadonlyMap<string, Faults>
}

/** Whether a limit applies to one search only, so that the other may continue. */
const isOwnLimit = (stopped: Stopped | undefined): boolean => stopped === "max-states" || stopped === "max-depth"

/** One check of a model, by a safety search and a liveness search. */
export class PhasedSearch implements Search {
  readonly #model: Model<any>
  readonly #phases: Phases
  readonly #sizes: PhaseSizes
  readonly #liveness: LivenessSearch
  #stage: "head start" | "safety" | "liveness" = "head start"
  #safety: LocalSearch | undefined
  #finished: Finished | undefined
  #isSafetyOver = false
  #isLivenessOver = false
  /** The last value of `nextCheck` seen during the head start, to detect that a cycle check has run. */
  #check: number
  /** Why both searches stop. */
  #stopped: Stopped | undefined
  #remark: string | undefined
  #seconds = 0
  #loading = 0

  constructor(model: Model<any>, phases: Phases) {
    this.#model = model
    this.#phases = phases
    this.#sizes = phases.sizes ?? PHASE_SIZES
    this.#liveness = phases.liveness
    this.#check = this.#sizes.firstCheck
  }

  /** As {@link Search.run}. */
  run(milliseconds: number): boolean {
    const startedAt = performance.now()
    try {
      this.#advance(this.#stopped === undefined ? Math.min(milliseconds, this.#left) : milliseconds)
    } catch (error) {
      this.#stopped = "error"
      throw error
    } finally {
      this.#seconds += (performance.now() - startedAt) / 1000
    }
    const isOver = this.#stage === "liveness" && this.#isLivenessOver
    if (!isOver && this.#left <= 0) this.stop("max-seconds")
    return isOver
  }

  /** The milliseconds until the time limit. */
  get #left(): number {
    const loading = this.#loading + (this.#liveness.loading ?? 0) + (this.#safety?.loading ?? 0)
    return Math.max(0, 1000 * ((this.#phases.maxSeconds ?? Infinity) - this.#seconds + loading))
  }

  #advance(milliseconds: number): void {
    if (this.#stage === "liveness") this.#isLivenessOver ||= this.#liveness.run(milliseconds)
    else if (this.#stage === "head start") this.#start(milliseconds)
    else if (this.#isLivenessTurn) this.#turn(milliseconds)
    else if (this.#isSafetyOver) this.#finishSafety()
    else this.#runSafety(milliseconds)
  }

  /** Runs the liveness search until it is clear whether a safety search would help. */
  #start(milliseconds: number): void {
    const liveness = this.#liveness
    const { isSymmetric, safety } = this.#phases
    const { alone, headStart, width } = this.#sizes
    this.#isLivenessOver = liveness.run(milliseconds, isSymmetric ? headStart : Infinity)
    const { distinct, queue } = liveness.progress()
    const isLarge = liveness.nextCheck > this.#check && distinct >= alone && queue >= width
    this.#check = liveness.nextCheck
    if (safety === undefined || liveness.safety !== undefined) this.#stage = "liveness"
    // Threads do not get further within a limit on states or depth, and orbits are as deep as states.
    else if (this.#isLivenessOver) {
      this.#stage = isSymmetric && liveness.stopped === "max-states"
        ? "safety"
        : "liveness"
    } else if (isSymmetric ? liveness.reached >= headStart : isLarge) {
      this.#stage = "safety"
    }
  }

  /** A turn that is due is taken even if the safety search has just ended, since that depends on its slices. */
  get #isLivenessTurn(): boolean {
    if (this.#safety === undefined || this.#isLivenessOver || this.#stopped !== undefined) return false
    const { firstCheck } = this.#sizes
    return this.#safety.progress().distinct >= firstCheck + LIVENESS_LAG * (this.#liveness.nextCheck - firstCheck)
  }

  #turn(milliseconds: number): void {
    this.#isLivenessOver = this.#liveness.run(milliseconds)
    const { stopped } = this.#liveness
    if (!this.#isLivenessOver || (stopped !== undefined && stopped !== "violation")) return
    // The liveness search has ended the check. How far the safety search has come by now depends on its slices.
    this.#dropSafety()
  }

  #runSafety(milliseconds: number): void {
    try {
      this.#safety ??= this.#phases.safety?.()
      this.#isSafetyOver = (this.#safety as LocalSearch).run(milliseconds)
    } catch (error) {
      if (!(error instanceof NotSymmetric)) throw error
      // The liveness search does not rely on the symmetry, and decides the safety properties too.
      this.#remark = `the safety properties were checked without symmetry reduction: ${error.message}`
      this.#dropSafety()
    }
  }

  #finishSafety(): void {
    const safety = this.#safety as LocalSearch
    const report = safety.report()
    const faults = new Map(report.properties.map(({ name }) => [name, safety.faults(name)]))
    this.#finished = { report, samples: safety.samples(), faults }
    if (report.stopped === undefined) {
      const { distinct, outside, reached = [], symmetric, vacuous = [] } = report
      const properties = report.properties.filter(({ trace }) => trace === undefined)
      this.#liveness.store?.({
        ...{ distinct, properties, reached, vacuous },
        ...(outside !== undefined && { outside }),
        ...(symmetric !== undefined && { symmetric }),
      })
    } else if (!isOwnLimit(report.stopped)) this.#stopped ??= report.stopped
    this.#dropSafety()
  }

  #dropSafety(): void {
    this.#loading += this.#safety?.loading ?? 0
    this.#safety?.end()
    this.#safety = undefined
    this.#stage = "liveness"
    if (this.#stopped !== undefined) this.stop(this.#stopped)
  }

  /** As {@link Search.stop}. */
  stop(reason: Stopped): void {
    this.#stopped ??= reason
    if (!this.#isSafetyOver) this.#safety?.stop(reason)
    if (this.#safety === undefined) this.#stage = "liveness"
    // The time for the last cycle check must not run out while the safety search stops.
    if (this.#stage === "liveness" && !this.#isLivenessOver) this.#liveness.stop(reason)
  }

  /** As {@link Search.end}. */
  end(): void {
    this.#safety?.end()
    this.#liveness.end()
  }

  /** As {@link Search.progress}. */
  progress(): Progress {
    const [liveness, safety] = [this.#liveness.progress(), this.#safety?.progress()]
    const isSafety = safety !== undefined && !this.#isLivenessTurn
    return {
      ...isSafety ? { ...safety, phase: "safety" } : liveness,
      ...this.#totals(liveness, safety ?? this.#finished?.report),
    }
  }

  #totals(liveness: Progress, safety: Progress | undefined): Pick<Progress, "memoryBytes" | "seconds" | "userCalls"> {
    return {
      userCalls: liveness.userCalls + (safety?.userCalls ?? 0),
      memoryBytes: liveness.memoryBytes + (this.#safety?.progress().memoryBytes ?? 0),
      seconds: liveness.seconds + (safety?.seconds ?? 0),
    }
  }

  /** Whether the report takes its counts from the safety search, which is running or has ended the whole check. */
  get #usesSafetyCounts(): boolean {
    if (this.#finished === undefined) return this.#safety !== undefined && !this.#isLivenessTurn
    const { stopped } = this.#finished.report
    return stopped !== undefined && !isOwnLimit(stopped)
  }

  /** As {@link Search.report}. */
  report(): Report {
    const liveness = this.#liveness.report()
    const safety = this.#finished?.report ?? this.#safety?.report()
    const results = safety ?? this.#liveness.safety
    if (results === undefined) {
      return this.#remark === undefined ? liveness : { ...liveness, remarks: [...liveness.remarks ?? [], this.#remark] }
    }
    const { phase: _, ...counted } = safety !== undefined && this.#usesSafetyCounts ? safety : liveness
    const { phase } = this.progress()
    const properties = liveness.properties.map((result) => this.#merged(result, results))
    const isViolated = properties.some(({ verdict }) => verdict === "violated")
    const stopped = this.#stopped === "error" ? "error" : counted.stopped
    return {
      // Coverage qualifies the safety verdicts, even if the liveness search does not finish.
      ...(results.vacuous !== undefined && { vacuous: results.vacuous, reached: results.reached ?? [] }),
      ...counted,
      ...(counted.outside === 0 && { outside: results.outside ?? 0 }),
      ...this.#totals(liveness, safety),
      ...(phase !== undefined && { phase }),
      ...(stopped !== undefined && { stopped }),
      ...this.#remarks(liveness, results, safety),
      ...(liveness.assumptions !== undefined && { assumptions: liveness.assumptions }),
      properties,
      verdict: isViolated ? "violated" : liveness.verdict,
      peakMemoryBytes: Math.max(liveness.peakMemoryBytes, safety?.peakMemoryBytes ?? 0),
    }
  }

  /** The result of the liveness search for a property, or that of the safety search if only that has one. */
  #merged(result: PropertyResult, { properties }: SafetyResults): PropertyResult {
    const other = properties.find(({ name }) => name === result.name)
    if (other === undefined || result.verdict !== "incomplete") return result
    const property = this.#model.properties[result.name]
    // The safety search has checked only one half of a refinement with liveness.
    return other.verdict === "holds" && property !== undefined && isLiveness(property) ? result : other
  }

  #remarks(liveness: Report, { distinct, symmetric }: SafetyResults, safety: Report | undefined): Partial<Report> {
    const states = `${distinct.toLocaleString("en-US")} ${distinct === 1 ? "state" : "states"}`
    const reduced = (remark: string): string =>
      symmetric !== undefined && remark.startsWith("symmetry reduction is off")
        ? `symmetry reduction applies only to the safety phase, which found ${states}`
        : remark
    const remarks = [...new Set([...(liveness.remarks ?? []).map(reduced), ...safety?.remarks ?? []])]
    return remarks.length === 0 ? {} : { remarks }
  }

  /** As {@link Search.samples}. */
  samples(): ReadonlyArray<Sample> {
    return this.#usesSafetyCounts ? this.#finished?.samples ?? [] : this.#liveness.samples()
  }

  /** As {@link Search.faults}. */
  faults(property: string): Faults {
    const isOwn = this.#liveness.report().properties.some(({ name, trace }) => name === property && trace !== undefined)
    return (isOwn ? undefined : this.#finished?.faults.get(property)) ?? this.#liveness.faults(property)
  }
}
