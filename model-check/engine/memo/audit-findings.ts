/**
 * Summarises what the audits of one or more searches have found and left out, for a result.
 *
 * @module
 */
import type { SampledAudit, Unaudited } from "../report.ts"
import { AUDITS, type SkippedCalls, type Suspicion, type VaryingLocations } from "../state/varying-locations.ts"

/** The findings of the audits of several searches. */
export type Findings = ReadonlyArray<VaryingLocations>

/** The functions whose result a trial of the identity audit has changed. */
export const suspicionsIn = (findings: Findings): ReadonlyArray<Suspicion> =>
  findings.flatMap(({ suspicions }) => [...suspicions.values()])

/** Groups suspicions by their cause. A search on plain objects has checked `states` states. */
export const unauditedOf = (suspicions: ReadonlyArray<Suspicion>, states: number): ReadonlyArray<Unaudited> =>
  Array.from(Map.groupBy(suspicions, ({ cause }) => cause), ([kind, some]) => {
    const functions = [...new Set(some.map(({ kind, name }) => `${kind} ${name}`))].toSorted()
    return { kind, functions, states }
  })

/** The counts of skipped calls, for each function of each search. */
export const skippedIn = (findings: Findings): ReadonlyArray<readonly [name: string, SkippedCalls]> =>
  findings.flatMap(({ skipped }) => skipped.flatMap((byFunction) => [...byFunction]))

/** Sums the entries of each audit, and drops an audit that has left nothing out. */
export const mergedAudits = (samples: ReadonlyArray<SampledAudit>): ReadonlyArray<SampledAudit> =>
  AUDITS.flatMap((audit) => {
    const some = samples.filter((one) => one.audit === audit && one.skipped > 0)
    const functions = [...new Set(some.flatMap((one) => one.functions))].toSorted()
    return some.length === 0 ? [] : [{ audit, skipped: some.reduce((sum, one) => sum + one.skipped, 0), functions }]
  })

/** The calls that each audit has left out. */
export const sampledAuditsOf = (findings: Findings): ReadonlyArray<SampledAudit> =>
  mergedAudits(
    skippedIn(findings).flatMap(([name, counts]) =>
      AUDITS.map((audit) => ({ audit, skipped: counts[audit], functions: [name] }))
    ),
  )
