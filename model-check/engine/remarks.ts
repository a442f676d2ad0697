/**
 * Writes the remarks of a report. Users read the sentences; code goes by their kinds, never by their wording.
 *
 * @module
 */
import type { Remark, Report } from "./report.ts"

/** The fields of a report that hold these remarks, each once. */
export const remarkFields = (remarks: ReadonlyArray<Remark>): Pick<Report, "remarks" | "typedRemarks"> => {
  const byText = new Map(remarks.map((remark) => [remark.text, remark]))
  return byText.size === 0 ? {} : { remarks: [...byText.keys()], typedRemarks: [...byText.values()] }
}

/** Appends remarks to a report. */
export const withRemarks = (report: Report, ...remarks: ReadonlyArray<Remark>): Report => ({
  ...report,
  ...remarkFields([...report.typedRemarks ?? [], ...remarks]),
})
