/**
 * Selects a report's remarks. The command's supervisor needs this, and must not load Effect, as `engine/remarks.ts` does.
 *
 * @module
 */
import type { Remark, Report } from "../../engine/report.ts"

/** The texts of a report's remarks of one kind. */
export const remarksOfKind = (
  { typedRemarks = [] }: Pick<Report, "typedRemarks">,
  kind: Remark["kind"],
): ReadonlyArray<string> => typedRemarks.filter((remark) => remark.kind === kind).map(({ text }) => text)
