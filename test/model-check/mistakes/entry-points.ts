/**
 * The columns of the table of mistakes: the ways in which Touchstone runs a user's function.
 *
 * @module
 */
import { Effect } from "effect"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Budget } from "../../../model-check/check/budget.ts"
import { check } from "../../../model-check/check/check.ts"
import { type CheckOptions, engineOptions } from "../../../model-check/check/options.ts"
import { OrderReview } from "../../../model-check/check/order-review.ts"
import { searchOf } from "../../../model-check/check/phase-search.ts"
import type { Report } from "../../../model-check/engine/report.ts"
import { ParallelSearch } from "../../../model-check/engine/threads/parallel-search.ts"
import type { Threads } from "../../../model-check/engine/threads/threads.ts"
import { THREAD_SIZES } from "../../../model-check/engine/thresholds.ts"
import {
  independentObjects,
  judge,
  type JudgeOptions,
  OnlineJudge,
  operationsOf,
} from "../../../model-check/oracle/index.ts"
import { Oracle } from "../../../model-check/oracle/traces/oracle.ts"
import { objectOf } from "../../../model-check/testing/model-object.ts"
import { type AnyModel, emptyHistory, invoked, isLinearizable, returned } from "../../../src/index.ts"
import { runToEnd } from "../engine/threads/report-summary.ts"
import { asInputs, inModel, inSystem } from "./hosted.ts"
import { type Mistake, plainResults } from "./mistakes.ts"

/** Returns the verdict on the claim that no operation raises the alarm, or throws. */
export type EntryPoint = (mistake: Mistake, name: string) => string | Promise<string>

/** The report of a check. It throws the reason of a failure. */
export const checked = (model: AnyModel, options: CheckOptions = {}): Report =>
  Effect.runSync(Effect.mapError(check(model, options), ({ reason }) => reason))

const searching = (options: CheckOptions, host = inSystem): EntryPoint => (mistake) =>
  checked(host(mistake), options).verdict

/** A fuzzer passes a model if it makes all its walks. */
const fuzzing = (scheduler: NonNullable<CheckOptions["scheduler"]>): EntryPoint => (mistake) => {
  const { stopped, verdict } = checked(inSystem(mistake), { search: "walk", scheduler, walks: 20, depth: 300 })
  return stopped === "max-walks" && verdict === "incomplete" ? "holds" : verdict
}

/** Stops once before the first operation, and once among the operations. Each run builds the system anew. */
const resuming: EntryPoint = (mistake) => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-mistakes-"))
  const resume = (limit: CheckOptions) => checked(inSystem(mistake), { ...limit, checkpoint: { folder } }).verdict
  try {
    if (resume({ maxDepth: 2 }) !== "incomplete") return "not suspended"
    resume({ maxDepth: 2 + Math.ceil(mistake.run.length / 3) })
    return resume({})
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** Runs a check as `check` does, except that a worker joins at the first state. */
export const inThreads = (threads: Threads): EntryPoint => (mistake, given) => {
  const [model, module] = [inSystem(mistake), new URL("hosted.ts", import.meta.url).href]
  const options = { threads: { count: 2, module } }
  const sizes = { ...THREAD_SIZES, alone: 0, page: 1, transferSize: 1, maxLog2: 16, transfer: 2 ** 16, probe: 1 }
  const review = new OrderReview((phase, own) => {
    if (!phase.on.has("threads")) return searchOf(phase, own)
    const source = { module, model: model.name, given }
    // The next cell uses the same worker.
    return Object.assign(new ParallelSearch(model, engineOptions(own), { threads, source, sizes }), { end: () => {} })
  })
  const report = runToEnd(review.runPlan(model, options))
  Array.from(review.run(model, report, options, new Budget({})))
  return report.verdict
}

/** An oracle must accept what plain JavaScript returns, and reject another last result. It then has the same verdict. */
const judging = (accepts: (mistake: Mistake, results: ReadonlyArray<string>) => boolean): EntryPoint => (mistake) => {
  const results = plainResults(mistake) ?? mistake.run.map(() => "ok")
  if (!accepts(mistake, results)) return "rejects the true results"
  if (accepts(mistake, results.toSpliced(-1, 1, results.at(-1) === "ok" ? "alarm" : "ok"))) {
    return "accepts a false result"
  }
  return results.includes("alarm") ? "violated" : "holds"
}

const eventsOf = <Operation, Result>(run: ReadonlyArray<Operation>, results: ReadonlyArray<Result>) =>
  run.flatMap((operation, at) =>
    [{ process: "p", _tag: "Invoked", operation }, { process: "p", _tag: "Ok", result: results[at] }] as const
  )

const byJudge = (options: JudgeOptions): EntryPoint =>
  judging(({ create, run }, results) =>
    judge(create(), operationsOf(eventsOf(run, results)), options).verdict === "consistent"
  )

/** The entry points that run in this thread, and take any object. */
export const ENTRY_POINTS: { readonly [name: string]: EntryPoint } = {
  "breadth-first search": searching({}),
  "breadth-first search of actions": searching({}, inModel),
  "breadth-first search of inputs": searching({}, asInputs),
  "depth-first search": searching({ search: "dfs" }),
  "iterative deepening": searching({ search: "dfid" }),
  "symbolic search": searching({ search: "symbolic" }),
  exact: searching({ exact: true }),
  reduce: searching({ reduce: true }),
  symmetry: searching({ symmetry: true }),
  "reduce with symmetry": searching({ reduce: true, symmetry: true }),
  resume: resuming,
  "the scheduler swarm": fuzzing("swarm"),
  "the scheduler uniform": fuzzing("uniform"),
  "the scheduler profiles": fuzzing("profiles"),
  "trace validation": judging((mistake, results) =>
    new Oracle(inModel(mistake)).judge(mistake.run.map((action, at) => ({ action, state: { result: results[at] } })))
      .verdict === "consistent"
  ),
  judge: byJudge({}),
  "judge, sequential": byJudge({ consistency: "sequential" }),
  "judge, causal": byJudge({ consistency: "causal" }),
  "judge with stale reads": byJudge({ staleness: { versions: 2 } }),
  "judge of independentObjects": judging(({ create, run }, results) => {
    const { apply, initial } = create()
    const lifted = independentObjects({ initial, apply: (state, { word }: { word: string }) => apply(state, word) })
    const events = ["x", "y"].flatMap((object) => eventsOf(run.map((word) => ({ object, word })), results))
    return judge(lifted, operationsOf(events)).verdict === "consistent"
  }),
  "judge of a model": judging((mistake, results) => {
    const events = eventsOf(mistake.run.map((_tag) => ({ _tag })), results.map((result) => ({ result })))
    return judge<any, any>(objectOf(inModel(mistake)), operationsOf(events)).verdict === "consistent"
  }),
  OnlineJudge: judging(({ create, run }, results) => {
    const online = new OnlineJudge(create())
    // A pending operation makes it try several orders, so that it reuses and merges states.
    online.record({ process: "q", _tag: "Invoked", operation: run.at(-2) ?? run[0] })
    for (const event of eventsOf(run, results)) online.record(event)
    return online.record({ process: "q", _tag: "Failed" }).verdict === "consistent"
  }),
  isLinearizable: judging(({ create, run }, results) =>
    isLinearizable(
      create(),
      run.reduce(
        (history, operation, at) => returned(invoked(history, "p", operation), "p", results[at]),
        emptyHistory,
      ),
    )
  ),
}
