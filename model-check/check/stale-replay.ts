/**
 * A replay that no longer fails is no pass. Its numbers select among the enabled steps, so after an edit of the model or
 * a typo they describe another walk, which may miss a bug that is still there.
 *
 * @module
 */
import { Effect } from "effect"
import type { AnyModel } from "../../src/model/model.ts"
import { withRemarks } from "../engine/remarks.ts"
import type { Report } from "../engine/report.ts"
import type { CheckFailed } from "../report/outcome/check-failed.ts"
import { check, type CheckOptions } from "./check.ts"

/** Says why a search has followed a replay. */
export const STALE_REPLAY =
  "the replayed walk does not fail: the walk has changed, or the bug is fixed; this is the result of a new search"

/** Like `check`, but if a replayed walk has no violation, the search that the options describe without it follows. */
export const checkOrSearchAgain = Effect.fnUntraced(
  function*(model: AnyModel, given: CheckOptions): Effect.fn.Return<Report, CheckFailed> {
    const first = yield* check(model, given)
    const { replay, ...options } = given
    if (replay === undefined || first.stopped !== "max-walks") return first
    const report = yield* check(model, options)
    // The numbers may be those of a witness, whose trace the user wants to see.
    const properties = report.properties.map((found, index) => {
      const replayed = first.properties[index]
      return replayed.verdict === "holds" ? { ...replayed, reachedBy: found.reachedBy! + 1 } : found
    })
    return withRemarks({ ...report, properties }, { kind: "replay", text: STALE_REPLAY })
  },
)
