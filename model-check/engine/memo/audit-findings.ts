/**
 * Summarises the audits for the result of a check: what they found, and how many calls they skipped.
 *
 * @module
 */
import type { SampledAudit, Unaudited } from "../report.ts"
import { AUDITS, type SkippedCalls, type Suspicion, VaryingLocations } from "../state/varying-locations.ts"

/** The findings of the audits of several searches. */
export type Findings = ReadonlyArray<VaryingLocations>

/** Lists the suspicions of the identity audit. Each names a function that failed a trial, or cannot be tested. */
export const suspicionsIn = (findings: Findings): ReadonlyArray<Suspicion> =>
  findings.flatMap(({ suspicions }) => [...suspicions.values()])

/** Groups suspicions by their cause. `states` is how many states the follow-up search on plain objects has checked. */
export const unauditedOf = (suspicions: ReadonlyArray<Suspicion>, states: number): ReadonlyArray<Unaudited> =>
  Array.from(
    Map.groupBy(suspicions, ({ cause, opacity }) => opacity === undefined ? cause : "opaque"),
    ([key, some]) => {
      const functions = [...new Set(some.map(({ kind, name }) => `${kind} ${name}`))].toSorted()
      if (key !== "opaque") return { kind: key, functions, states }
      const opaque = [...new Set(some.flatMap(({ variables }) => variables))].toSorted()
      return { kind: "identity", functions, states, opaque }
    },
  )

/** The counts of skipped calls, for each function of each search. */
export const skippedIn = (findings: Findings): ReadonlyArray<readonly [name: string, SkippedCalls]> =>
  findings.flatMap(({ skipped }) => skipped.flatMap((byFunction) => [...byFunction]))

/** Combines the findings of compilations that are no longer used, so that their size does not grow with their number. */
export const mergedFindings = (findings: Findings): VaryingLocations => {
  const paths = new Map(findings.flatMap(({ paths }) => paths.map((path) => [JSON.stringify(path), path] as const)))
  const merged = new VaryingLocations([...paths.values()], findings[0].auditsAll)
  for (const [key, suspicion] of findings.flatMap(({ suspicions }) => [...suspicions])) {
    merged.suspicions.set(key, suspicion)
  }
  const skipped = new Map<string, SkippedCalls>()
  for (const [name, counts] of skippedIn(findings)) {
    const sums = { ...counts }
    for (const audit of AUDITS) sums[audit] += skipped.get(name)?.[audit] ?? 0
    skipped.set(name, sums)
  }
  merged.skipped.push(skipped)
  return merged
}

/** Adds up the skipped calls per kind of audit. An audit that skipped no call is omitted. */
export const mergedAudits = (samples: ReadonlyArray<SampledAudit>): ReadonlyArray<SampledAudit> =>
  AUDITS.flatMap((audit) => {
    const some = samples.filter((one) => one.audit === audit && one.skipped > 0)
    const functions = [...new Set(some.flatMap((one) => one.functions))].toSorted()
    return some.length === 0 ? [] : [{ audit, skipped: some.reduce((sum, one) => sum + one.skipped, 0), functions }]
  })

/** Reports, per kind of audit, how many calls it skipped and of which functions. */
export const sampledAuditsOf = (findings: Findings): ReadonlyArray<SampledAudit> =>
  mergedAudits(
    skippedIn(findings).flatMap(([name, counts]) =>
      AUDITS.map((audit) => ({ audit, skipped: counts[audit], functions: [name] }))
    ),
  )
