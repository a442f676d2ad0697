import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { SymmetricModel } from "../../../../model-check/engine/reduce/symmetric-model.ts"
import { inferSymmetry } from "../../../../model-check/engine/reduce/symmetry-inference.ts"
import { CompiledModel, type CompiledState } from "../../../../model-check/engine/step/compiled-model.ts"
import { Expected } from "../../../../model-check/oracle/traces/expected-event.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import { Symmetry } from "../../../../model-check/oracle/traces/symmetry.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { TCommit } from "../../../../spec/tla/transaction-commit.ts"
import { TwoPhase } from "../../../../spec/tla/two-phase.ts"
import { add, type AnyModel, bag, record, symmetric, variables } from "../../../../src/index.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { nearlySymmetricDescription, symmetricDescription, symmetricModel } from "../../../support/random-symmetry.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowRows } from "../../../support/slow.ts"
import { lower } from "../../../support/thresholds.ts"
import { choices, chooser, corrupted, naivelyExplained, naivelyLogged } from "./naive-judge.ts"

// Infer symmetry immediately, even in small searches.
lower({ STATES: 1 })

/** Strips the arguments and states from most or half of the events, so that many explanations are equivalent. */
const bare = (events: ReadonlyArray<TraceEvent>, { choose }: ReturnType<typeof chooser>): ReadonlyArray<TraceEvent> => {
  const kept = choose(2) === 0 ? 20 : 2
  return events.filter(({ action }) => action !== undefined)
    .map((event) => choose(kept) === 0 ? event : { action: event.action as string })
}

/** A ring whose nodes look symmetric, except that each acts on its neighbour. */
const ring = (size: number): AnyModel => {
  const names = Array.from({ length: size }, (_, place) => `n${place}`)
  const { action, model } = variables({ on: record(names, Schema.Boolean) })
  return model({
    name: "ring",
    initial: { on: () => false },
    actions: {
      light: action({ n: names }, (s, { n }) => !s.on[n] && { on: { [n]: true } }),
      pass: action({ n: names }, (s, { n }) => {
        const next = names[(names.indexOf(n) + 1) % size]
        return s.on[n] === true && !s.on[next] && { on: { [n]: false, [next]: true } }
      }),
    },
  })
}

const undeclared = (model: AnyModel): AnyModel => ({ ...model, symmetric: [] })

describe("interchangeable names", () => {
  it.each<{
    readonly what: string
    readonly described: fc.Arbitrary<() => AnyModel>
    readonly runs: number
    readonly length: number
    /** The maximum number of random events to append. */
    readonly more?: number
    /** The minimum number of rejections that must use symmetry reduction, for models that have a symmetry. */
    readonly least?: number
  }>(slowRows([
    {
      what: "random models",
      described: soundDescription.map((of) => () => randomModel(of)),
      runs: 30,
      length: 5,
    },
    {
      what: "random systems",
      described: systemDescription.map((of) => () => randomSystem(of)),
      runs: 5,
      length: 4,
    },
    {
      what: "highly symmetric models",
      described: fc.constantFrom(
        () => TwoPhase({ rms: 3 }),
        () => TCommit({ rms: 4 }),
        () => ring(4),
      ),
      runs: 50,
      length: 9,
      least: 5,
    },
    {
      what: "models that declare their symmetry",
      described: symmetricDescription.map((of) => () => symmetricModel(of)),
      runs: 40,
      length: 4,
      more: 2,
      least: 8,
    },
    {
      what: "models that declare it, and do not quite do so",
      described: nearlySymmetricDescription.map((of) => () => symmetricModel(of)),
      runs: 40,
      length: 4,
      more: 2,
      least: 8,
    },
    {
      what: "nearly symmetric models without a declaration",
      described: nearlySymmetricDescription.map((of) => () => undeclared(symmetricModel(of))),
      runs: 40,
      length: 4,
      more: 2,
      least: 8,
    },
  ]))("change no verdict on traces of $what", async ({ described, least, length, more = 0, runs }) => {
    let [rejected, used] = [0, 0]
    await fc.assert(
      fc.property(described, choices, fc.nat(1), (modelOf, choices, unlogged) => {
        const model = modelOf()
        const choose = chooser(choices)
        const events = naivelyLogged(model, choose, length, unlogged)
        fc.pre(events.length > 0)
        const oracle = new Oracle(model, { unlogged })
        const actions = Object.keys(model.actions)
        const others = Array.from({ length: choose.choose(more + 1) }, () => ({ action: choose.one(actions) }))
        const wrong = bare(corrupted(model, [...events, ...others], choose), choose)
        const verdict = oracle.judge(wrong)
        const explained = verdict.verdict === "inconsistent" ? verdict.explained : wrong.length
        expect(explained).toBe(naivelyExplained(model, [wrong], unlogged))
        if (verdict.verdict === "inconsistent") rejected++
        if (verdict.verdict === "inconsistent" && verdict.interchangeable.length > 0) used++
        oracle.begin()
        const online = wrong.findIndex((event) => oracle.record(event).verdict !== "consistent")
        expect(online < 0 ? wrong.length : online).toBe(explained)
      }),
      reaching(runs, least === undefined ? { rejected: 1 } : { used: least }, () => ({ rejected, used })),
    )
  }, 7_200_000)

  slow("are distinguished if one behaves differently in a few states", async () => {
    const names = ["a", "b", "c", "d"] as const
    const { action, model } = variables({ phase: record(names, [0, 1, 2, 3]) })
    const uneven = fc.record({
      odd: fc.constantFrom(...names),
      at: fc.nat(2),
      besides: fc.constantFrom(...names),
      seen: fc.nat(3),
      least: fc.nat(9),
      jumps: fc.boolean(),
    })
    let [used, wrong] = [0, 0]
    await fc.assert(
      fc.property(uneven, choices, ({ at, besides, jumps, least, odd, seen }, choices) => {
        const cells = model({
          name: "cells",
          initial: { phase: () => 0 },
          actions: {
            advance: action({ n: names }, (s, { n }) => {
              const sum = names.reduce((sum, name) => sum + s.phase[name], 0)
              const isOdd = n === odd && s.phase[n] === at && s.phase[besides] === seen && sum >= least
              return s.phase[n] < 3 && (!isOdd || jumps) && { phase: { [n]: isOdd ? 3 : s.phase[n] + 1 } } as never
            }),
            finish: action((s) => names.every((name) => s.phase[name] === 3) && { phase: { a: 0 } }),
          },
        })
        const { choose, one } = chooser(choices)
        // Reuse the oracle: the first trace must not affect the second.
        const oracle = new Oracle(cells)
        for (const isBare of [true, false]) {
          const events = Array.from({ length: isBare ? 13 : 10 }, (_, index): TraceEvent =>
            index > 6 && choose(4) === 0
              ? { action: "finish" }
              : { action: "advance", ...(!isBare && choose(4) === 0 && { parameters: { n: one(names) } }) })
          const verdict = oracle.judge(events)
          const explained = verdict.verdict === "inconsistent" ? verdict.explained : events.length
          if (verdict.verdict === "inconsistent" && verdict.interchangeable.length > 0) used++
          if (explained !== naivelyExplained(cells, [events], 0)) wrong++
        }
      }),
      reaching(30, { used: 1 }, () => ({ used })),
    )
    expect(wrong).toBe(0)
  })

  slow(
    "are distinguished if a guard singles out one assignment, even if they are declared symmetric",
    async () => {
      const names = ["a", "b", "c", "d"] as const
      const levels = [0, 1, 2] as const
      const wanted = fc.tuple(...names.map(() => fc.constantFrom(...levels)))
      let [used, special] = [0, 0]
      await fc.assert(
        fc.property(wanted, fc.boolean(), fc.boolean(), fc.nat(2), (wanted, isDeclared, isFair, more) => {
          const lamps = isDeclared ? symmetric(names) : names
          const { action, model } = variables({ on: record(lamps, levels), rung: [0, 1] })
          const bell = model({
            name: "bell",
            initial: { on: () => 0, rung: 0 },
            actions: {
              turn: action(
                { lamp: lamps },
                (s, { lamp }) => s.on[lamp] < 2 && { on: { [lamp]: s.on[lamp] + 1 } } as never,
              ),
              ring: action((s) => {
                const on = lamps.map((lamp) => s.on[lamp])
                const matches = isFair
                  ? levels.every((level) =>
                    lamps.filter((lamp) => s.on[lamp] === level).length === wanted.filter((one) => one === level).length
                  )
                  : wanted.every((level, lamp) => on[lamp] === level)
                return matches && { rung: 1 }
              }),
            },
          })
          const turns = wanted.reduce<number>((sum, level) => sum + level, 0) + (more === 2 ? 1 : 0)
          const events = [...Array<string>(turns).fill("turn"), "ring", "turn"].map((action) => ({ action }))
          const verdict = new Oracle(bell).judge(events)
          if (verdict.verdict === "inconsistent" && verdict.interchangeable.length > 0) used++
          if (verdict.verdict === "consistent" && !isFair) special++
          expect(verdict.verdict === "inconsistent" ? verdict.explained : events.length)
            .toBe(naivelyExplained(bell, [events], 0))
        }),
        reaching(100, { used: 5, special: 5 }, () => ({ used, special })),
      )
    },
  )

  it("are inferred even if permuting a bag overflows a count's current width", () => {
    const names = ["a", "b"] as const
    const { action, model } = variables({ heap: bag(names), isOpen: record(names, Schema.Boolean) })
    const compiled = new CompiledModel(model({
      name: "heap",
      initial: { heap: [], isOpen: () => true },
      actions: { put: action({ n: names }, (s, { n }) => s.isOpen[n] && s.heap.count(n) < 5 && { heap: add(n) }) },
    }))
    const put = (state: CompiledState) => compiled.step(state, "put", { n: "a" }) as CompiledState
    const five = put(put(put(put(put(compiled.initial())))))
    expect(inferSymmetry(compiled, [five])).toEqual([names])
  })

  slow("make the logs of machines that behave identically interchangeable", () => {
    const rms = Array.from({ length: 9 }, (_, index) => `rm${index + 1}`)
    const oracle = new Oracle(TwoPhase({ rms: 9 }))
    const logs = rms.map((rm) => ["rmPrepare", "rmRcvCommit"].map((action) => ({ action, parameters: { rm } })))
    const manager = [...Array.from({ length: 9 }, () => ({ action: "tmRcvPrepared" })), { action: "tmCommit" }]
    expect(oracle.judge(manager, ...logs).verdict).toBe("consistent")
    const verdict = oracle.judge(manager.with(8, { action: "tmAbort" }), ...logs)
    expect(verdict).toMatchObject({ verdict: "inconsistent", interchangeable: [rms] })
  })

  it("give permuted states the same key", () => {
    const model = TwoPhase({ rms: 4 })
    const rms = ["rm1", "rm2", "rm3", "rm4"]
    const reduced = new SymmetricModel(model, [rms], { limit: 100, isExhaustive: true })
    const { compiled } = reduced
    const start = compiled.initial()
    const after = (...steps: ReadonlyArray<readonly [string, string]>) =>
      steps.reduce((state, [action, rm]) => compiled.step(state, action, { rm }) as typeof state, start)
    const one = after(["rmPrepare", "rm1"], ["rmChooseToAbort", "rm2"], ["tmRcvPrepared", "rm1"])
    const other = after(["rmPrepare", "rm4"], ["tmRcvPrepared", "rm4"], ["rmChooseToAbort", "rm3"])
    const different = after(["rmPrepare", "rm4"], ["rmPrepare", "rm3"], ["tmRcvPrepared", "rm4"])
    expect(inferSymmetry(compiled, [one])).toEqual([rms])
    const keys = (log: ReadonlyArray<TraceEvent>, done: number) => {
      const symmetry = new Symmetry(reduced, [log.map((event) => new Expected(model, event))], [])
      return [one, other, different].map((state) => symmetry.key(state, [done]))
    }
    const [first, second, third] = keys([], 0)
    expect([first === second, first === third]).toEqual([true, false])
    // A name stays distinct while a remaining event mentions it.
    const online = ["rmPrepare", "rmRcvCommit"].map((action) => ({ action, parameters: { rm: "rm1" } }))
    const same = [0, 1, 2].map((done) => {
      const [one, other] = keys(online, done)
      return one === other
    })
    expect(same).toEqual([false, false, true])
  })

  it("are distinguished if only some of them may take unlogged steps", () => {
    const names = Array.from({ length: 5 }, (_, place) => `n${place}`)
    const { action, model } = variables({ phase: record(names, [0, 1, 2]) })
    const cells = model({
      name: "cells",
      initial: { phase: () => 0 },
      actions: {
        ...Object.fromEntries(names.map((name) => [
          `${name}.wake`,
          action((s) => {
            const idle = names.filter((name) => s.phase[name] === 2)
            return s.phase[name] === 0 && idle.length === 3 && { phase: { [name]: 1 } }
          }),
        ])),
        work: action({ name: names }, (s, { name }) => s.phase[name] === 1 && { phase: { [name]: 2 } }),
        idle: action({ name: names }, (s, { name }) => s.phase[name] === 0 && { phase: { [name]: 2 } }),
      },
    })
    // The node that works must be the one that may wake up unlogged, so it cannot be among the three idle ones.
    const events = ["idle", "idle", "idle", "work"].map((action) => ({ action }))
    const verdicts = names.map((name) =>
      new Oracle(cells, { unlogged: 1, unloggedActions: [`${name}.wake`] }).judge(events).verdict
    )
    expect(new Set(verdicts)).toEqual(new Set(["consistent"]))
  })
})
