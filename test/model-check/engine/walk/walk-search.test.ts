import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Report } from "../../../../model-check/engine/report.ts"
import { type WalkOptions, WalkSearch } from "../../../../model-check/engine/walk/walk-search.ts"
import { walks } from "../../../../model-check/engine/walk/walks.ts"
import { paxosRegister } from "../../../../spec/stateright/index.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"
import { type AnyModel, encode, InvalidDefinition, range, type Trace, variables } from "../../../../src/index.ts"
import { naiveReplay, naiveTrace, naiveTwin, type TakenStep } from "../../../support/naive-twin.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"

const walked = (model: AnyModel, options: WalkOptions = {}): Report => {
  const search = new WalkSearch(model, options)
  while (!search.run(1_000));
  return search.report()
}

/** Whether a trace still decides the property with one of its steps removed. */
const isShorterWithout = (model: AnyModel, { steps }: Trace, decides: (trace: Trace) => boolean): boolean =>
  steps.slice(1).some((_, left) => {
    const others = steps.slice(1).filter((_, index) => index !== left) as ReadonlyArray<TakenStep>
    try {
      return decides(naiveTrace(model, others))
    } catch {
      return false
    }
  })

/** Expects every verdict to be correct, and every trace to be a minimal, replayable behaviour of the model. */
const expectSound = (model: AnyModel): number => {
  const report = walked(model, { walks: 30, depth: 20, keepGoing: true, seed: 5 })
  expect(report.verdict).not.toBe("holds")
  expect(report.walks).toBe(30)
  expect(report.stopped).toBe(report.verdict === "violated" ? "violation" : "max-walks")
  let decided = 0
  for (const { kind, name, parameters, replay, trace, verdict } of report.properties) {
    if (trace === undefined) {
      expect([verdict, replay]).toEqual(["incomplete", undefined])
      continue
    }
    decided++
    expect(verdict).toBe(kind === "reachable" ? "holds" : "violated")
    expect(naiveReplay(model, trace, name, parameters)).toBeUndefined()
    const again = walks(model)(replay ?? [])
    expect(encode(again.trace)).toBe(encode(trace))
    expect(kind === "reachable" ? again.reached.has(name) : again.violation?.property === name).toBe(true)
    // A walk ends with whatever is violated first.
    const isAlone = Object.values(model.properties).every((other) => other === model.properties[name])
    if (isAlone && model.initial.length === 1) {
      // A stuttering step does not count.
      const decides = (shorter: Trace) =>
        (kind !== "step" || shorter.steps.length > 1) &&
        new Set(shorter.steps.slice(-2).map(({ state }) => encode(state))).size === Math.min(2, shorter.steps.length) &&
        naiveReplay(model, shorter, name, parameters) === undefined
      expect(isShorterWithout(model, trace, decides)).toBe(false)
    }
  }
  return decided
}

describe("a search by walks", () => {
  slow("reports only correct verdicts and traces for random models", async () => {
    let decided = 0
    await fc.assert(
      fc.property(soundDescription, (description) => {
        const model = randomModel(description)
        decided += expectSound(model)
        for (const [name, property] of Object.entries(model.properties)) {
          expectSound({ ...model, properties: { [name]: property } })
        }
      }),
      reaching(20, { decided: 10 }, () => ({ decided })),
    )
  }, 600_000)

  it("reports only correct verdicts and traces for random systems", async () => {
    let decided = 0
    await fc.assert(
      fc.property(systemDescription, (description) => {
        decided += expectSound(randomSystem(description))
      }),
      reaching(15, { decided: 8 }, () => ({ decided })),
    )
  }, 600_000)

  slow("finds most of the violations that the naive twin finds in small models", async () => {
    let [found, wrong] = [0, 0]
    await fc.assert(
      fc.property(soundDescription, (description) => {
        const model = randomModel(description)
        const twin = naiveTwin(model, { maxStates: 300 })
        const isWrong = Object.entries(twin.properties).some(([name, { verdict }]) =>
          verdict === "violated" && model.properties[name]?.kind !== "reachable"
        )
        if (!isWrong) return
        wrong++
        if (walked(model, { walks: 100, depth: 20 }).verdict === "violated") found++
      }),
      reaching(60, { wrong: 5, mostFound: 1 }, () => ({ wrong, mostFound: found > 0.9 * wrong })),
    )
  }, 600_000)

  it("respects its limits, and never reports holds", () => {
    expect(walked(TwoPhase({ rms: 3 }), { walks: 50, depth: 7 })).toMatchObject({
      verdict: "incomplete",
      stopped: "max-walks",
      walks: 50,
      distinct: 0,
      depth: 8,
    })
    expect(walked(paxosRegister({ clients: 5 }), { memory: 100_000 })).toMatchObject({
      verdict: "incomplete",
      stopped: "memory",
    })
  })

  slow("makes the same walks for the same seed, whatever the slice length", () => {
    const options = { walks: 20, depth: 30, seed: 3 }
    const sliced = new WalkSearch(paxosRegister({ clients: 3 }), options)
    while (!sliced.run(0));
    const whole = walked(paxosRegister({ clients: 3 }), options)
    const untimed = (report: Report) => ({ ...report, seconds: 0 })
    expect(untimed(sliced.report())).toEqual(untimed(whole))
    expect(walked(paxosRegister({ clients: 3 }), { ...options, seed: 4 }).generated).not.toBe(whole.generated)
  })

  it("replays a single walk", () => {
    const { action, always, model } = variables({ n: Schema.Int })
    const counter = model({
      name: "counter",
      initial: [{ n: 0 }, { n: 10 }, { n: 20 }],
      actions: { up: action((s) => ({ n: s.n + 1 })), down: action((s) => ({ n: s.n - 1 })) },
      properties: { isNot: always((s) => s.n !== 13) },
    })
    const [{ replay, trace } = {}] = walked(counter, { walks: 1_000, depth: 50 }).properties
    const [start, ...rest] = trace?.steps.map(({ state }) => Number(state["n"])) ?? []
    expect(rest).toHaveLength(Math.abs(13 - (start ?? 13)))
    expect(rest.at(-1)).toBe(13)
    const again = walked(counter, { replay: replay ?? [] })
    expect(again).toMatchObject({ verdict: "violated", walks: 1, generated: rest.length })
    expect(again.properties[0]?.trace).toEqual(trace)
    expect(walked(counter, { replay: [0, 1] })).toMatchObject({ verdict: "incomplete", walks: 1, generated: 1 })
  })
})

describe("a violation that a walk has found", () => {
  const { action, always, model } = variables({ n: Schema.Int, last: Schema.Int })
  const counter = model({
    name: "counter",
    initial: { n: 0, last: 0 },
    actions: { add: action({ by: range(1, 40) }, (s, { by }) => ({ n: s.n + by, last: s.n })) },
    properties: { low: always((s) => s.n < 300) },
  })
  const whole = walked(counter)
  const expectReplayed = ({ properties: [{ replay, trace, verdict }] }: Report) => {
    expect(verdict).toBe("violated")
    expect(encode(walks(counter)(replay!).trace)).toBe(encode(trace))
  }

  it.each(["max-seconds", "memory", "interrupted"] as const)(
    "is in every report from then on, also after %s",
    (why) => {
      const search = new WalkSearch(counter)
      while (search.progress().walks !== whole.walks) search.run(0)
      expectReplayed(search.report())
      search.stop(why)
      search.run(0)
      expect(search.report().stopped).toBe(why)
      expectReplayed(search.report())
    },
  )

  it("ends the time slice, since the command may terminate a search that is still shortening it", () => {
    const search = new WalkSearch(counter)
    expect(search.run(3_600_000)).toBe(false)
    expectReplayed(search.report())
  })

  it("is reported if shortening it reaches the memory limit", () => {
    const reports = range(5, 20).map((part) => walked(counter, { memory: whole.peakMemoryBytes * part / 20 }))
    const cut = reports.filter(({ stopped, walks }) => stopped === "memory" && walks === whole.walks)
    expect(cut.length).toBeGreaterThan(0)
    cut.forEach(expectReplayed)
  })
})

describe("a search by walks rejects", () => {
  it.each([0, -1, 1.5, Number.NaN, Infinity])("%s as the number or depth of walks", (number) => {
    expect(() => new WalkSearch(TwoPhase({ rms: 1 }), { walks: number })).toThrow(InvalidDefinition)
    expect(() => new WalkSearch(TwoPhase({ rms: 1 }), { depth: number })).toThrow(/the depth of walks is .* at least 1/)
  })

  it("an invalid seed, a negative limit, and invalid replay numbers", () => {
    expect(() => new WalkSearch(TwoPhase({ rms: 1 }), { seed: Number.NaN })).toThrow("the seed of walks is NaN")
    expect(() => new WalkSearch(TwoPhase({ rms: 1 }), { memory: -1 })).toThrow("memory must be a non-negative")
    expect(() => new WalkSearch(TwoPhase({ rms: 1 }), { replay: [0, -1] })).toThrow(
      "a number of the walk to replay is -1",
    )
  })
})
