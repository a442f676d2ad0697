/**
 * Profiling of a search: throughout on request, and otherwise in short windows of a long run, to find a bottleneck.
 *
 * @module
 */
import type { ModelCall } from "../../src/model/errors.ts"
import type { AnyModel } from "../../src/model/model.ts"
import type { Search } from "../engine/explore/search.ts"
import type { CallCache } from "../engine/memo/call-cache.ts"
import { Profiler } from "../engine/memo/profiler.ts"
import type { FunctionProfile, UnsplitVariable } from "../engine/report.ts"
import { handlerOf } from "../report/diagnosis/handler-names.ts"
import { unsplitVariables } from "../report/diagnosis/unsplit-variables.ts"
import type { CheckOptions } from "./options.ts"

/** The first window opens after this many seconds, and each later one after twice as many as the previous one. */
const FIRST_WINDOW = 20
/** The length of a window, in seconds. */
const WINDOW = 1
/** A bottleneck takes at least this share of a window, in at least this many calls: one slow call does not count. */
const DOMINANT_SHARE = 1 / 3
const DOMINANT_CALLS = 20

/** A search that can say why it is slow. */
export interface ProfiledSearch extends Search {
  readonly unsplit: () => ReadonlyArray<UnsplitVariable>
}

/** Creates a search with `searchOf`, and adds `profile` and `bottleneck` to its reports. */
export const profiledSearch = (
  model: AnyModel,
  options: CheckOptions,
  searchOf: (model: AnyModel, options: CheckOptions) => Search,
): ProfiledSearch => {
  const { onCall: given, profile = false } = options
  const newProfiler = () => new Profiler(model.processes === undefined ? undefined : handlerOf)
  let profiler = profile ? newProfiler() : undefined
  let calls: CallCache | undefined
  const onCall = (call: ModelCall, caller?: CallCache): unknown => {
    if (calls === undefined && caller?.isAbstract === false) calls = caller
    const onReturn: unknown = given?.(call)
    if (profiler === undefined) return onReturn
    const exit = profiler.enter(call, caller)
    return typeof onReturn === "function" ? () => (exit(), onReturn() as unknown) : exit
  }
  const startedAt = performance.now()
  const search = searchOf(model, { ...options, onCall })
  /** Some searches call functions while they are constructed, and do not count that time. */
  const setUp = (performance.now() - startedAt) / 1_000

  let windowAt = FIRST_WINDOW
  let bottleneck: FunctionProfile | undefined
  /** Opens or closes a window. The search's own clock excludes the time between slices. */
  const watch = (): void => {
    const { seconds } = search.progress()
    if (profiler === undefined) {
      if (seconds >= windowAt) [profiler, windowAt] = [newProfiler(), seconds]
    } else if (seconds >= windowAt + WINDOW) {
      const [costliest] = profiler.profile(seconds - windowAt)
      if (costliest !== undefined && costliest.share >= DOMINANT_SHARE && costliest.calls >= DOMINANT_CALLS) {
        bottleneck = costliest
      }
      ;[profiler, windowAt] = [undefined, 2 * windowAt]
    }
  }
  return {
    run: (milliseconds) => {
      if (!profile && bottleneck === undefined && performance.now() - startedAt >= 1_000 * windowAt) watch()
      return search.run(milliseconds)
    },
    report: () => {
      const report = search.report()
      if (profile) return { ...report, profile: profiler!.profile(report.seconds + setUp) }
      return bottleneck === undefined ? report : { ...report, bottleneck }
    },
    // The variables of a system are not the user's to declare.
    unsplit: () => calls === undefined || model.processes !== undefined ? [] : unsplitVariables(model, calls.layout),
    get loading() {
      return search.loading ?? 0
    },
    stop: (why) => search.stop(why),
    end: () => search.end(),
    progress: () => search.progress(),
    samples: () => search.samples(),
    faults: (property) => search.faults(property),
  }
}
