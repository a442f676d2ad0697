import { Effect, Schema, Stream } from "effect"
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest"
import { checkStream } from "../../../model-check/check/check-stream.ts"
import { check, type CheckOptions } from "../../../model-check/check/check.ts"
import { runningHints } from "../../../model-check/cli/check/command-hints.ts"
import type { Report } from "../../../model-check/engine/report.ts"
import type { Hint } from "../../../model-check/report/diagnosis/hint.ts"
import { limitHints } from "../../../model-check/report/diagnosis/limit-hints.ts"
import { type AnyModel, fair, variables } from "../../../src/index.ts"
import { lower } from "../../support/thresholds.ts"

// Otherwise the unreduced search would finish these small models first.
beforeEach(() => lower({ UNREDUCED_START_BUDGET: 0, UNREDUCED_TURN_BUDGET: 0, FRONTIER_PAGE: 1 }))
afterEach(() => vi.restoreAllMocks())

const { action, eventually, model } = variables({ votes: Schema.Int, beats: Schema.Int })

/** A candidate collects three votes, and then counts its heartbeats. */
const election = ({ beats = Infinity, throwsAt = Infinity }): AnyModel =>
  model({
    name: "election",
    initial: { votes: 0, beats: 0 },
    actions: {
      vote: fair(action((s) => s.votes < 3 && { votes: s.votes + 1 }), "weak"),
      beat: action((s) => {
        if (s.beats === throwsAt) throw new Error("too many heartbeats")
        return s.votes === 3 && s.beats < beats && { beats: s.beats + 1 }
      }),
    },
    properties: { elected: eventually((s) => s.votes === 3) },
  })

const streamed = (model: AnyModel, options: CheckOptions) =>
  Effect.map(Stream.runCollect(checkStream(model, options)), (all) => all.at(-1) as Report)

describe.each([["check", check], ["checkStream", streamed]] as const)("%s with reduceAll", (_, checking) => {
  const checked = (model: AnyModel, options: CheckOptions = {}) =>
    Effect.runPromise(checking(model, { reduceAll: true, ...options }))

  it("passes once it has taken the steps after the goal", async () => {
    const { remarks, vacuous, verdict } = await checked(election({ beats: 50 }))
    expect([verdict, vacuous]).toEqual(["holds", []])
    expect(remarks!.at(-1)).toBe("liveness was decided on a reduced graph of 4 states")
  })

  it("fails if one of them throws", async () => {
    await expect(checked(election({ throwsAt: 50 }))).rejects.toMatchObject({
      reason: { _tag: "FunctionThrew", cause: { message: "too many heartbeats" } },
      report: { properties: [{ name: "elected", kind: "eventually", verdict: "incomplete" }] },
    })
  })

  it("is incomplete if they are endless, and names what grows", async () => {
    const report = await checked(election({}), { maxStates: 50 })
    expect(report).toMatchObject({ verdict: "incomplete", stopped: "max-states", properties: [{ verdict: "holds" }] })
    expect(limitHints(election({}), report)).toEqual([{ kind: "constraint", variables: ["beats"] }])
  })
})

it("a check is incomplete if the steps after the goal exceed its memory", async () => {
  const memory = 2 ** 30
  let used = memory / 8
  vi.spyOn(process.memoryUsage, "rss").mockImplementation(() => used)
  const onProgress = ({ distinct }: { readonly distinct: number }) => void (distinct > 20 && (used = 2 * memory))
  expect(await Effect.runPromise(check(election({}), { reduceAll: true, memory, slice: 0, onProgress })))
    .toMatchObject({ verdict: "incomplete", stopped: "memory" })
})

it("a running check advises a constraint, and never reports a pass", async () => {
  let now = 0
  vi.spyOn(performance, "now").mockImplementation(() => now += 100)
  const [endless, interrupt, verdicts] = [election({}), new AbortController(), new Set<string>()]
  let hints: ReadonlyArray<Hint> = []
  const onProgress: CheckOptions["onProgress"] = (_, partial) => {
    verdicts.add(partial().verdict)
    if (!interrupt.signal.aborted) hints = runningHints(endless, { reduceAll: true }, partial())
    if (hints.length > 0) interrupt.abort()
  }
  const options = { reduceAll: true, maxStates: 2_000, slice: 0, signal: interrupt.signal, onProgress }
  expect(await Effect.runPromise(check(endless, options))).toMatchObject({ stopped: "interrupted" })
  expect([hints, [...verdicts]]).toEqual([[{ kind: "constraint", variables: ["beats"] }], ["incomplete"]])
})
