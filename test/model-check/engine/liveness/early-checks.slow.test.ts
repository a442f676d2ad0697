import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { isDeepStrictEqual } from "node:util"
import { afterEach, describe, expect, it, vi } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { Findings } from "../../../../model-check/engine/explore/findings.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { type AnyModel, fair, names, range, record, variables } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { finished, lengths, paintedGraphs, timeless } from "./live-models.ts"

afterEach(() => void vi.restoreAllMocks())

const files = names("f", 11)
const { action, always, eventually, model, reachable } = variables({
  isOnline: Schema.Boolean,
  isSent: record(files, Schema.Boolean),
})
const ALL_STATES = 2 ** (files.length + 1)

type Upload = { readonly isSent: { readonly [file: string]: boolean } }
const isComplete = (s: Upload): boolean => files.every((file) => s.isSent[file])

/** An upload, which hangs if the link fails. The link may fail in the first step. */
const upload = (others: AnyModel["properties"] = {}): AnyModel =>
  model({
    name: "upload",
    initial: { isOnline: true, isSent: () => false },
    actions: {
      send: fair(action({ file: files }, (s, { file }) => s.isOnline && { isSent: { [file]: true } }), "weak"),
      disconnect: action(() => ({ isOnline: false })),
    },
    properties: { completes: eventually(isComplete), ...others },
  })

const checked = (model: AnyModel): Report => Effect.runSync(check(model))

const countsOf = ({ coverage, distinct, generated, stopped }: Report): object => ({
  enabled: coverage.map(({ enabled }) => enabled),
  distinct,
  generated,
  stopped,
})

const HANGS = ["violated", 3]

describe("a hang after one step", () => {
  it.each([
    ["is the only property", {}],
    ["stands beside a witness that is found", { starts: reachable((s) => s.isSent.f1) }],
  ])("ends the search early if it %s", (_, others) => {
    const report = checked(upload(others))
    expect([report.stopped, lengths(report)["completes"]]).toEqual(["violation", HANGS])
    expect(report.distinct).toBeLessThan(ALL_STATES * 2 / 3)
  })

  it.each([
    ["an invariant that holds", always(() => true), "holds"],
    ["an invariant that fails in the last level", always((s) => !isComplete(s)), "violated"],
    ["a witness in the last level", reachable(isComplete), "holds"],
    ["a liveness property that holds", eventually((s) => !s.isOnline || isComplete(s)), "holds"],
  ])("leaves %s its verdict", (_, other, verdict) => {
    const { completes, other: [found] } = lengths(checked(upload({ other })))
    expect([completes, found]).toEqual([HANGS, verdict])
  })

  it("still ends the search at the first periodic check, if another property is open", () => {
    const [early, late] = [8, Infinity].map((early) =>
      finished(new ExplicitSearch(upload({ other: always(() => true) }), {}, { cycles: { early, first: 500 } }))
    )
    expect([early.stopped, early.distinct]).toEqual(["violation", late.distinct])
  })
})

it("an early check does not settle for a long cycle in the first levels, if a shorter lasso lies deeper", () => {
  const { action, eventually, model } = variables({ round: range(0, 20), depth: range(0, 12), noise: range(0, 99) })
  const either = model({
    name: "either",
    initial: { round: 0, depth: 0, noise: 0 },
    actions: {
      join: action({ round: range(1, 20) }, (s, { round }) => s.round + s.depth === 0 && { round }),
      turn: fair(action((s) => s.round > 0 && { round: s.round % 20 + 1 }), "weak"),
      descend: fair(
        action(
          { noise: range(0, 99) },
          (s, { noise }) => s.round === 0 && s.depth < 12 && { depth: s.depth + 1, noise },
        ),
        "weak",
        [],
      ),
    },
    properties: { never: eventually(() => false) },
  })
  const [{ trace }] = checked(either).properties
  expect([trace?.loop, trace?.steps.length]).toEqual([12, 13])
})

describe("an error in the fairness rules", () => {
  const { action, always, eventually, model, step } = variables({ n: range(0, 1_500) })
  const noRule = (): never => {
    throw new Error("no rule")
  }
  const counter = (limit: number): AnyModel => ({
    ...model({
      name: "counter",
      initial: { n: 0 },
      actions: { count: action((s) => s.n < 1_500 && { n: s.n + 1 }) },
      properties: {
        ends: eventually((s) => s.n === 1_500),
        // A step that the failed check has left behind would seem to start in a later state, and violate this.
        grows: step((before, after) => after.n > before.n),
        isSmall: always((s) => s.n < limit),
      },
    }),
    fairnessRules: () => ({ refine: (declared) => [declared], step: noRule, described: [], descriptions: [] }),
  })

  it("does not hide the violation of an invariant in a deeper level", () => {
    const early = vi.spyOn(Findings.prototype, "findShortLassos")
    const report = checked(counter(1_200))
    expect(early).toHaveBeenCalledOnce()
    expect(lengths(report))
      .toEqual({ ends: ["incomplete", undefined], grows: ["incomplete", undefined], isSmall: ["violated", 1_201] })
    expect(countsOf(report)).toEqual(countsOf(finished(new ExplicitSearch(counter(1_200), {}, { cycles: {} }))))
  })

  it("still fails a check that reaches its end", () => {
    expect(() => checked(counter(Infinity))).toThrow("no rule")
  })
})

it("early checks change no verdict, trace or count of a random model, except that they may end its search", async () => {
  const seen = { ended: 0, continued: 0 }
  const selections = fc.subarray(["happens", "follows", "recurs", "settles", "lasts", "avoids", "visits"], {
    minLength: 1,
    maxLength: 2,
  })
  await fc.assert(
    fc.property(paintedGraphs, selections, fc.constantFrom(0, Infinity), (graph, selected, slice) => {
      const model = { ...graph, properties: Object.fromEntries(selected.map((name) => [name, graph.properties[name]])) }
      const [early, late] = [1, Infinity].map((early) =>
        timeless(finished(new ExplicitSearch(model, {}, { cycles: { early } }), slice))
      )
      // If an invariant ends the search, only an early check can have found a lasso.
      const isDecided = (_: unknown, index: number): boolean => late.properties[index].verdict !== "incomplete"
      expect(early.properties.filter(isDecided)).toEqual(late.properties.filter(isDecided))
      const hasEnded = early.stopped === "violation" && early.properties.every(({ trace }) => trace !== undefined)
      const isSame = isDeepStrictEqual(countsOf(early), countsOf(late))
      expect(isSame || hasEnded, "the search is the same, unless every property has its trace").toBe(true)
      seen[isSame ? "continued" : "ended"]++
    }),
    reaching(40, { ended: 3, continued: 3 }, () => seen),
  )
})
