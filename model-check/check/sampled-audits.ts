/**
 * Reports the calls that the audits of a check have left out.
 *
 * @module
 */
import { mergedAudits } from "../engine/memo/audit-findings.ts"
import { withRemarks } from "../engine/remarks.ts"
import type { Report, SampledAudit } from "../engine/report.ts"

/** Whether a verdict rests on having seen every behaviour. */
export const claimsCompleteness = ({ properties, verdict }: Report): boolean =>
  verdict === "holds" || properties.some((one) => one.verdict !== "incomplete" && one.trace === undefined)

/** The remark on these samples, if they need one. */
const remarkOn = (samples: ReadonlyArray<SampledAudit>, auditAll: boolean): string | undefined => {
  const has = (audit: SampledAudit["audit"]) => samples.some((one) => one.audit === audit)
  // Nearly every check samples for purity or aliasing, so a remark on them would teach users to ignore remarks.
  const subjects = [
    ...has("order") ? ["insertion order"] : [],
    ...has("identity") || (auditAll && has("aliasing")) ? ["object identity"] : [],
  ].join(" or ")
  if (subjects === "") return undefined
  return auditAll
    ? `some calls had too many cases to rule out a dependence on ${subjects}; use set(…) or record(…) variables`
    : `only a sample of the calls was tested for a dependence on ${subjects}; a new check with --audit-all ` +
      "(auditAll) tests every call, in up to 720 ways each"
}

/** Adds samples to a report's `sampledAudits`, and a remark if a verdict rests on them. */
export const withSampledAudits = (report: Report, samples: ReadonlyArray<SampledAudit>, auditAll = false): Report => {
  if (samples.length === 0) return report
  const sampled = { ...report, sampledAudits: mergedAudits([...report.sampledAudits ?? [], ...samples]) }
  const text = claimsCompleteness(report) ? remarkOn(samples, auditAll) : undefined
  return text === undefined ? sampled : withRemarks(sampled, { kind: "search", text })
}
