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

/** Sums the skipped calls of each audit. */
export const sampledAuditsOf = (findings: Findings): ReadonlyArray<SampledAudit> =>
  AUDITS.flatMap((audit) => {
    const some = skippedIn(findings).filter(([, counts]) => counts[audit] > 0)
    const skipped = some.reduce((sum, [, counts]) => sum + counts[audit], 0)
    return skipped === 0 ? [] : [{ audit, skipped, functions: [...new Set(some.map(([name]) => name))].toSorted() }]
  })
