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
import type { Tested } from "../../model-check/report/outcome/coverage-gaps.ts"
import { differences } from "../../model-check/report/outcome/judgement.ts"
import { withBindingCounts } from "../../model-check/suite-definition/expected.ts"
import { isSuite, type Suite } from "../../model-check/suite-definition/suite.ts"
import { load } from "./changed-modules.ts"
import type { CheckerRequest, CheckerResponse, Effort } from "./checker-protocol.ts"
import type { Observed } from "./kill.ts"
import { shortened } from "./mutant.ts"
import { ROOT } from "./root.ts"
import { differing, forget } from "./weak-mutation-runtime.ts"

const respond = (response: CheckerResponse): void => {
  process.send?.(response)
}

/** Formats a thrown value on one line, without machine-specific paths. */
const errorLine = (thrown: unknown): string =>
  shortened((thrown instanceof Error ? thrown.message : String(thrown)).replaceAll(ROOT, ""), 200)

const observe = async (
  { constants, expected, model }: Suite["configurations"][number],
  effort: Effort,
): Promise<Observed> => {
  let lastHeartbeat = Date.now()
  const onProgress = (): void => {
    if (Date.now() - lastHeartbeat < 1000) return
    lastHeartbeat = Date.now()
    respond({ _tag: "Alive" })
  }
  const result = await Effect.runPromise(Effect.result(check(model(constants), { ...effort, onProgress })))
  const report = Result.isSuccess(result) ? result.success : result.failure.report
  if (Result.isFailure(result) && report.verdict !== "violated") {
    return { _tag: "Failed", reason: errorLine(result.failure) }
  }
  return {
    _tag: "Reported",
    verdict: report.verdict,
    distinct: report.distinct,
    violated: report.properties.filter(({ verdict }) => verdict === "violated"),
    reached: report.properties.filter(({ kind, trace }) => kind === "reachable" && trace !== undefined)
      .map(({ name }) => name),
    tested: report.verdict === "holds" ? testedIn(report) : undefined,
    differences: differences(report, withBindingCounts(expected)),
  }
}

/** Only the fields that {@link untested} needs, since the result is transmitted and cached. */
const testedIn = ({ coverage, properties, reached, vacuous }: Report): Tested => ({
  coverage,
  properties: properties.map(({ name }) => ({ name })),
  ...(reached !== undefined && { reached }),
  ...(vacuous !== undefined && { vacuous }),
})

const reply = async (request: CheckerRequest): Promise<CheckerResponse> => {
  if (request._tag === "Test") {
    // Imported lazily: the test runner is slow to load, and many mutants do not need it.
    const { failingTest } = await import("./unit-tests.ts")
    return {
      _tag: "Tested",
      failing: await failingTest(request.tests, request.change, () => respond({ _tag: "Alive" })),
    }
  }
  const changes = request._tag === "Check" ? request.changes : []
  forget()
  const configurations = async () =>
    Object.values(await load(request.suite, changes)).filter(isSuite).flatMap((suite) =>
      // The counts under `reduceAll` say nothing about the cost of an unreduced search.
      suite.configurations.filter(({ expected }) => !expected.reduceAll).map((configuration) => ({
        ...configuration,
        name: `${suite.name}/${configuration.name}`,
        unreachable: suite.unreachable,
      }))
    )
  if (request._tag === "List") {
    const listed = await configurations()
    return {
      _tag: "Listed",
      configurations: listed.map(({ expected, name, unreachable }) => ({ name, expected, unreachable })),
    }
  }
  let observed: Observed
  try {
    const requested = (await configurations()).find(({ name }) => name === request.configuration)
    observed = requested === undefined
      ? { _tag: "Failed", reason: `there is no configuration ${request.configuration}` }
      : await observe(requested, request.effort)
  } catch (error) {
    observed = { _tag: "Failed", reason: errorLine(error) }
  }
  return { _tag: "Checked", observed, differing: differing() }
}

process.on("message", (request: CheckerRequest) => void reply(request).then(respond))
respond({ _tag: "Alive" })
