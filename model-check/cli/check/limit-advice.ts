/**
 * Advice for a search that is too large: remove dead messages, or fuzz.
 *
 * @module
 */
import { Option } from "effect"
import type { AnyModel } from "../../../src/model/model.ts"
import type { CheckOptions } from "../../check/options.ts"
import { plan } from "../../check/plan.ts"
import type { Report, Stopped } from "../../engine/report.ts"
import type { Selected } from "../load/selection.ts"
import { shellWord } from "../shell-word.ts"

const LIMITS: ReadonlySet<Stopped | undefined> = new Set(["max-states", "max-depth", "max-seconds", "memory"])

/** Whether `--reduce` is not given, and would apply to some phase of this check. */
export const couldReduce = (model: AnyModel, options: CheckOptions): boolean =>
  options.reduce !== true && Option.exists(
    Option.liftThrowable(plan)(model, { ...options, reduce: true }),
    ({ full, safety = full }) => safety.on.has("reduce"),
  )

/** The suggestion of `--reduce`. */
export const REDUCE_ADVICE = "add --reduce to remove dead messages, which often leaves far fewer states"

/**
 * The lines of advice for an exhaustive search that has ended at a limit without a verdict; otherwise none.
 *
 * @param settings - the values of `--set`.
 */
export const limitAdvice = (
  { constants, model, target }: Selected,
  settings: { readonly [name: string]: string },
  options: CheckOptions,
  { stopped, verdict }: Report,
): ReadonlyArray<string> => {
  if (verdict !== "incomplete" || !LIMITS.has(stopped) || options.search === "walk") return []
  const own = Object.entries(settings).filter(([name]) => Object.hasOwn(constants, name))
  const words = [target, ...own.flatMap(([name, value]) => ["--set", `${name}=${value}`]), "--search", "walk"]
    .map((word) => shellWord(word))
  return [
    ...options.checkpoint === undefined || options.cluster !== undefined
      ? []
      : [`to continue, run: touchstone resume ${shellWord(options.checkpoint.folder)}`],
    ...couldReduce(model, options) ? [REDUCE_ADVICE] : [],
    `to look for deeper violations by fuzzing, run: touchstone check ${words.join(" ")}`,
  ]
}
