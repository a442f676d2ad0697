/**
 * Reports the calls that the audits of a check have left out.
 *
 * @module
 */
import { type Findings, sampledAuditsOf } from "../engine/memo/audit-findings.ts"
import { withRemarks } from "../engine/remarks.ts"
import type { Report } from "../engine/report.ts"

/** Whether a verdict rests on having seen every behaviour. */
export const claimsCompleteness = ({ properties, verdict }: Report): boolean =>
  verdict === "holds" || properties.some((one) => one.verdict !== "incomplete" && one.trace === undefined)

const SUBJECTS = { order: "insertion order", identity: "object identity" }

/** Adds `sampledAudits` to a report, and a remark if a verdict rests on them. */
export const withSampledAudits = (report: Report, audits: Findings): Report => {
  const sampledAudits = sampledAuditsOf(audits)
  if (sampledAudits.length === 0) return report
  // Nearly every large check samples for purity, so a remark on it would teach users to ignore remarks.
  const subjects = sampledAudits.flatMap(({ audit }) => audit === "purity" ? [] : [SUBJECTS[audit]])
  if (subjects.length === 0 || !claimsCompleteness(report)) return { ...report, sampledAudits }
  const text = audits.some(({ auditsAll }) => auditsAll)
    ? `some calls had too many cases to rule out a dependence on ${
      subjects.join(" or ")
    }; use set(…) or record(…) variables`
    : `only a sample of the calls was tested for a dependence on ${
      subjects.join(" or ")
    }; --audit-all (auditAll) tests all`
  return withRemarks({ ...report, sampledAudits }, { kind: "search", text })
}
