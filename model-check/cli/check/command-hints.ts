/**
 * The hints that only the command gives: while a large search runs, and on the flags and commands that take it further.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { LARGE_SEARCH } from "../../check/check.ts"
import type { CheckOptions } from "../../check/options.ts"
import { uses } from "../../check/plan.ts"
import type { Report, Stopped } from "../../engine/report.ts"
import type { Hint } from "../../report/diagnosis/hint.ts"
import { retryHints } from "../../report/diagnosis/limit-hints.ts"
import type { Selected } from "../load/selection.ts"
import { shellWord } from "../shell-word.ts"

const LIMITS: ReadonlySet<Stopped | undefined> = new Set(["max-states", "max-depth", "max-seconds", "memory"])

/** Whether `--reduce` is not given, and would apply to some phase of this check. */
const couldReduce = (model: AnyModel, options: CheckOptions): boolean =>
  options.reduce !== true && uses(model, { ...options, reduce: true }, "reduce")

/** Returns the function that gives the hints for a search while it runs. */
export const runningHints = (model: AnyModel, options: CheckOptions): (report: Report) => ReadonlyArray<Hint> => {
  // A configuration with pinned counts is known to end.
  const mayBeEndless = options.expectedStates === undefined
  let isReducible: boolean | undefined
  return (report) => {
    const { bottleneck: profile, distinct } = report
    if (mayBeEndless && distinct >= LARGE_SEARCH.distinct) isReducible ??= couldReduce(model, options)
    const retries = mayBeEndless ? retryHints(model, report) : []
    // Neither a faster model nor a reduction ends an endless retry.
    return retries.length > 0 ? retries : [
      ...profile === undefined ? [] : [{ kind: "bottleneck", profile } as const],
      ...isReducible ? [{ kind: "reduce" } as const] : [],
    ]
  }
}

/**
 * The hints for an exhaustive search that has ended at a limit without a verdict; otherwise none.
 *
 * @param settings - the values of `--set`.
 */
export const commandHints = (
  { constants, model, target }: Pick<Selected, "constants" | "model" | "target">,
  settings: { readonly [name: string]: string },
  options: CheckOptions,
  report: Report,
): ReadonlyArray<Hint> => {
  const { checkpoint, cluster, search } = options
  if (report.verdict !== "incomplete" || !LIMITS.has(report.stopped) || search === "walk") return []
  const own = Object.entries(settings).filter(([name]) => Object.hasOwn(constants, name))
  const words = [target, ...own.flatMap(([name, value]) => ["--set", `${name}=${value}`])]
  const hints: ReadonlyArray<Hint | false> = [
    checkpoint !== undefined && cluster === undefined && { kind: "resume", folder: shellWord(checkpoint.folder) },
    retryHints(model, report).length === 0 && couldReduce(model, options) && { kind: "reduce" },
    { kind: "fuzz", target: words.map((word) => shellWord(word)).join(" ") },
  ]
  return hints.filter((hint) => hint !== false)
}
