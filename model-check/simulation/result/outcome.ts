/**
 * Combines the findings of the main search with the outcomes of later passes, and with the state of the databases.
 *
 * @module
 */
import { legible } from "../../report/text/string.ts"
import { shown } from "../base/payload.ts"
import { isError } from "../base/reflection.ts"
import { SimulationError } from "../base/simulation-error.ts"
import type { SplitWrites } from "../base/split-writes.ts"
import type { Fixture } from "../scheduling/fixture.ts"
import type { Doubt, Findings, Note } from "./result.ts"

/** What a pass returns. Its own limits are no outcome, since they must not change the verdict. */
export type Outcome =
  & { readonly splitWrites?: SplitWrites }
  & (
    | Doubt
    | { readonly kind: "nothingFound"; readonly notes?: ReadonlyArray<Note> }
    /** An error has ended it, so it has not tested all that it would. */
    | { readonly kind: "unfinished"; readonly title: string; readonly error: unknown }
    /** It has a verdict of its own, such as a violation, which replaces the earlier one. */
    | { readonly kind: "verdict"; readonly findings: Findings }
  )

/** The headline of an error. */
export const firstLineOf = (error: unknown): string => isError(error) ? error.message.split("\n", 1)[0] : shown(error)

/** Changes some fields of the result. */
export const withResult = (findings: Findings, change: Partial<Findings["result"]>): Findings => ({
  ...findings,
  result: { ...findings.result, ...change },
})

/** Adds notes. Those that are warnings become part of the result too. */
export const withNotes = (findings: Findings, added: ReadonlyArray<Note> = []): Findings => {
  const { notes = [], result } = findings
  const warnings = [...result.warnings ?? [], ...added.filter((note) => "message" in note)]
  return withResult({ ...findings, notes: [...notes, ...added] }, warnings.length > 0 ? { warnings } : {})
}

/** The report then shows only the failure. A token of the main search would name another execution. */
const suspect = (findings: Findings, basis: Doubt, reason: string): Findings => {
  const { replay: _, ...result } = findings.result
  const open = { ...result, verdict: "incomplete", reason } as const
  return { ...findings, result: open, passed: 0, isSuspect: true, basis, notes: [] }
}

const withVerdict = (findings: Findings, outcome: Outcome): Findings => {
  switch (outcome.kind) {
    case "nothingFound":
      return withNotes(findings, outcome.notes)
    case "unfinished": {
      const message = `${outcome.title} has ended with an error: ${firstLineOf(outcome.error)}`
      const limits = [...findings.result.limits ?? [], message]
      return withNotes(withResult(findings, { limits }), [{ kind: "unfinishedSearch", message }])
    }
    case "verdict":
      return outcome.findings
    case "question":
      return suspect(findings, outcome, `the verdict depends on whether ${outcome.condition}`)
    case "unconfirmed": {
      const reason = "an execution of the second search had a violation that could not be repeated"
      return suspect(findings, outcome, `${reason}: ${outcome.violation.message}`)
    }
    case "holdsIfIsolated": {
      const reason = "the code holds if its processes share no variables. If so, add { isolated: true }"
      return withResult({ ...findings, basis: outcome }, { reason })
    }
  }
}

/** Adds the outcome of a pass to the findings so far. */
export const combined = (findings: Findings, outcome: Outcome): Findings => {
  const { splitWrites } = outcome
  return withResult(withVerdict(findings, outcome), splitWrites ? { splitWrites } : {})
}

/** Throws if the state of a database rules out a pass, unless that would hide a failed execution. */
const requireSoundData = (findings: Findings, all: ReadonlyArray<Fixture>): Findings => {
  const error = all.find(({ dataError }) => dataError !== undefined)?.dataError
  if (error === undefined || findings.isSuspect || findings.result.verdict === "violated") return findings
  throw error
}

/**
 * Adds what the fixtures have to say about the user's database: the definitions that were edited, and the warnings
 * about its data. An error loses no warning, since one may say where data is.
 */
export const withFixtures = async (outcome: Promise<Findings>, all: ReadonlyArray<Fixture>): Promise<Findings> => {
  await outcome.catch(() => {})
  const edited = [...new Map(all.flatMap((fixture) => [...fixture.edited])).values()]
  const added = [...new Map(all.flatMap(({ warnings }) => warnings).map((one) => [one.message, one])).values()]
  const findings = await outcome.then((found) => requireSoundData(found, all)).catch((error: unknown) => {
    // A skipped clean-up is then the likely cause.
    const isUnrepeatable = error instanceof SimulationError && error.reason === "unrepeatable"
    for (const { kind, message } of added) {
      if (isUnrepeatable && kind === "abandonedTeardown") {
        Object.assign(error, { message: `${error.message}\n${message}` })
      } else process.emitWarning(legible(message), "SimulationWarning")
    }
    throw error
  })
  if (edited.length === 0) return withNotes(findings, added)
  return withNotes(withResult(findings, { edited }), [{ kind: "edited", definitions: edited.length }, ...added])
}
