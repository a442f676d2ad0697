/**
 * The child process that checks mutants, one request at a time. Its parent may kill it at any time, since a mutant may
 * hang.
 *
 * @module
 */
import { Effect, Result } from "effect"
// Speeds up schemas.
import "effect/schema/SchemaJITCompiler/enable"
import { check } from "../../model-check/check/check.ts"
import type { Report } from "../../model-check/engine/report.ts"
import { differences } from "../../model-check/report/judgement.ts"
import type { Tested } from "../../model-check/report/untested.ts"
import { isSuite, type Suite } from "../../model-check/suite-definition/suite.ts"
import { differing, forget } from "./beside.ts"
import { load } from "./changed-modules.ts"
import type { Observed } from "./kill.ts"
import { shortened } from "./mutant.ts"
import type { Answer, Effort, Question } from "./question.ts"
import { ROOT } from "./root.ts"

const answer = (said: Answer): void => {
  process.send?.(said)
}

/** Formats a thrown value on one line, without machine-specific paths. */
const said = (thrown: unknown): string =>
  shortened((thrown instanceof Error ? thrown.message : String(thrown)).replaceAll(ROOT, ""), 200)

const observe = async (
  { constants, expected, model }: Suite["configurations"][number],
  effort: Effort,
): Promise<Observed> => {
  let heard = Date.now()
  const onProgress = (): void => {
    if (Date.now() - heard < 1000) return
    heard = Date.now()
    answer({ _tag: "Alive" })
  }
  const result = await Effect.runPromise(Effect.result(check(model(constants), { ...effort, onProgress })))
  const report = Result.isSuccess(result) ? result.success : result.failure.report
  if (Result.isFailure(result) && report.verdict !== "violated") {
    return { _tag: "Failed", reason: said(result.failure) }
  }
  return {
    _tag: "Reported",
    verdict: report.verdict,
    distinct: report.distinct,
    violated: report.properties.filter(({ verdict }) => verdict === "violated"),
    reached: report.properties.filter(({ kind, trace }) => kind === "reachable" && trace !== undefined)
      .map(({ name }) => name),
    tested: report.verdict === "holds" ? testedIn(report) : undefined,
    differences: differences(report, expected),
  }
}

/** Only the fields that {@link untested} needs, since the result is transmitted and cached. */
const testedIn = ({ coverage, properties, reached, vacuous }: Report): Tested => ({
  coverage,
  properties: properties.map(({ name }) => ({ name })),
  ...(reached !== undefined && { reached }),
  ...(vacuous !== undefined && { vacuous }),
})

const reply = async (question: Question): Promise<Answer> => {
  if (question._tag === "Test") {
    // Imported lazily: the test runner is slow to load, and many mutants do not need it.
    const { failingTest } = await import("./unit-tests.ts")
    return {
      _tag: "Tested",
      failing: await failingTest(question.tests, question.change, () => answer({ _tag: "Alive" })),
    }
  }
  const changes = question._tag === "Check" ? question.changes : []
  forget()
  const configurations = async () =>
    Object.values(await load(question.suite, changes)).filter(isSuite).flatMap((suite) =>
      suite.configurations.map((configuration) => ({
        ...configuration,
        name: `${suite.name}/${configuration.name}`,
        unreachable: suite.unreachable,
      }))
    )
  if (question._tag === "List") {
    const listed = await configurations()
    return {
      _tag: "Listed",
      configurations: listed.map(({ expected, name, unreachable }) => ({ name, expected, unreachable })),
    }
  }
  let observed: Observed
  try {
    const asked = (await configurations()).find(({ name }) => name === question.configuration)
    observed = asked === undefined
      ? { _tag: "Failed", reason: `there is no configuration ${question.configuration}` }
      : await observe(asked, question.effort)
  } catch (error) {
    observed = { _tag: "Failed", reason: said(error) }
  }
  return { _tag: "Checked", observed, differing: differing() }
}

process.on("message", async (question: Question) => answer(await reply(question)))
answer({ _tag: "Alive" })
