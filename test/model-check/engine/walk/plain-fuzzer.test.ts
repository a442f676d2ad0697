import { Effect } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { DrawingScheduler } from "../../../../model-check/engine/walk/drawing-scheduler.ts"
import { ScanningScheduler } from "../../../../model-check/engine/walk/scanning-scheduler.ts"
import { replayed } from "../../../../model-check/engine/walk/system-fuzzer.ts"
import { Walker } from "../../../../model-check/engine/walk/walker.ts"
import { type AnyModel, append, fault, list, range, record, set, variables } from "../../../../src/index.ts"
import { erc20 } from "../../../bench/erc20.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowGroup } from "../../../support/slow.ts"

const fuzzed = (model: AnyModel, options: CheckOptions = {}) =>
  Effect.runSync(check(model, { search: "walk", walks: 50, depth: 10, ...options }))

const { action, always, deadlockFree, each, model, reachable } = variables({
  n: range(0, 5_000),
  log: list(range(0, 9), 20),
  inbox: record(["a", "b"], set(range(0, 9))),
})
const initial = { n: 0, log: [], inbox: () => [3, 4] }

/** A model with `side` squared combinations. `next` gives the new `n`, unless the step is disabled. */
const square = (
  side: number,
  next: (n: number, x: number, y: number) => number | false,
  properties: NonNullable<Parameters<typeof model>[0]["properties"]>,
): AnyModel =>
  model({
    name: "square",
    initial,
    actions: {
      put: action({ x: range(1, side), y: range(1, side).map((y) => ({ y })) }, (s, { x, y: { y } }) => {
        const n = next(s.n, x, y)
        return n !== false && { n }
      }),
    },
    properties,
  })
const [MIDDLING, LARGE, WIDE] = [40, 91, 257]
/** Less than the bindings of a large model need. */
const LITTLE_MEMORY = 5_000_000

const climbing = (n: number, x: number) => n + x % 2

describe("a large model", () => {
  const counter = square(LARGE, climbing, { low: always((s) => s.n < 4) })

  it("is not compiled to find, shorten and replay a shallow bug", () => {
    const { peakMemoryBytes, properties: [found], walks } = fuzzed(counter)
    expect([walks, found.trace?.steps.length]).toEqual([0, 5])
    const again = fuzzed(counter, { replay: found.replay! })
    expect(again.properties).toEqual([found])
    expect(Math.max(peakMemoryBytes, again.peakMemoryBytes)).toBeLessThan(LITTLE_MEMORY)
  })

  it("has replay numbers that mean the same without their hints", () => {
    const [{ replay, trace }] = fuzzed(counter).properties
    const again = fuzzed(counter, { replay: replay!.map((choice) => choice % 2 ** 32) })
    expect(again.properties[0].trace).toEqual(trace)
    expect(again.peakMemoryBytes).toBeGreaterThan(LITTLE_MEMORY)
  })

  // Users store such numbers, so never change them.
  it.each([
    ["0.18.0", [0, 749, 1844, 5309, 837], [89, 41, 83, 65]],
    ["0.19.0", [753527174, 589667097440, 30683383862962, 17541191653155, 738225862519], [45, 45, 79, 79]],
  ])("replays the numbers that release %s printed", (_, replay, xs) => {
    const { properties: [{ trace, verdict }] } = fuzzed(counter, { replay })
    expect(verdict).toBe("violated")
    expect(trace?.steps.slice(1).map(({ parameters }) => parameters["x"])).toEqual(xs)
  })

  it("replays a walk from one of many initial states", () => {
    const many = model({
      name: "many",
      initial: range(0, 1_100).map((n) => ({ ...initial, n })),
      actions: { note: action((s) => s.n % 50 === 7 && { log: append(1) }) },
      properties: { short: always((s) => s.log.length < 2) },
    })
    const { properties, walks } = fuzzed(many)
    expect([walks, properties[0].verdict]).toEqual([0, "violated"])
    expect(fuzzed(many, { replay: properties[0].replay! }).properties).toEqual(properties)
  })

  it("raises the compiled model's error", () => {
    expect(() => fuzzed(square(LARGE, (n) => n + 1_000, { any: always(() => true) }))).toThrow(/put/)
  })
})

describe("a wide action", () => {
  it("is not bound in a passing run, which has guided and direct walks, and finds witnesses beyond the sample", () => {
    const properties = { diagonal: reachable((s) => s.n === 1) }
    const report = fuzzed(square(WIDE, (n, x, y) => x === y && x > 200 ? 1 : n ^ 2, properties), { walks: 200 })
    expect(report).toMatchObject({ walks: 200, properties: [{ verdict: "holds" }] })
    expect(JSON.stringify(report.remarks)).toMatch(/ of 200 walks skipped memoisation.*sample of the arguments of put/)
    expect(report.peakMemoryBytes).toBeLessThan(LITTLE_MEMORY)
  })

  it.each([MIDDLING, WIDE])("of %i squared combinations is not bound to rule out a deadlock", (side) => {
    const toggling = square(side, (n, x) => n < 2 && (x > 1 ? 1 - n : 2), { live: deadlockFree((s) => s.n === 2) })
    const report = fuzzed(toggling)
    expect(report).toMatchObject({ verdict: "incomplete", walks: 50 })
    expect(report.userCalls).toBeLessThan(2 * side ** 2 + 10_000)
    expect(JSON.stringify(report.remarks)).toMatch(/sample of the arguments of put/)
  })

  it("is sampled beside a parameter that ranges over a set", () => {
    const reading = model({
      name: "reading",
      initial,
      actions: {
        read: action({ item: each(["inbox", "a"]), x: range(1, 2_000) }, (_, { item, x }) => ({ n: item + x })),
      },
      properties: { any: always(() => true) },
    })
    expect(JSON.stringify(fuzzed(reading).remarks)).toMatch(/sample of the arguments of read/)
  })

  it("is not scanned while the set over which it ranges is empty", () => {
    const waiting = model({
      name: "waiting",
      initial: { ...initial, inbox: () => [] },
      actions: {
        read: action({ x: range(1, 2_000), item: each(["inbox", "a"]) }, (_, { item, x }) => ({ n: item + x })),
        tick: action((s) => ({ n: s.n + 1 })),
      },
    })
    const drawing = new DrawingScheduler(waiting)
    new ScanningScheduler(waiting, drawing, 0).walk(0, 20)
    expect([drawing.direct.path.length, drawing.actions.get("read")?.tried]).toEqual([20, 0])
  })

  it("is no deadlock if one combination leaves each state, and is scanned once per state", () => {
    const next = (n: number, x: number, y: number) => x === 7 && y === n + 1 && (n + 1) % 3
    const { generated, remarks, userCalls, verdict } = fuzzed(square(MIDDLING, next, { live: deadlockFree() }))
    expect(verdict).toBe("incomplete")
    expect(generated).toBeGreaterThan(400)
    expect(userCalls).toBeLessThan(6 * MIDDLING ** 2)
    expect(JSON.stringify(remarks)).toMatch(/sample of the arguments of put/)
  })

  it.each([
    ["no combination is enabled", (n: number) => n < 2 && n + 1],
    ["no combination changes the state", (n: number) => Math.min(2, n + 1)],
    ["only rare steps lead there", (n: number, x: number, y: number) => n < 2 && x === 7 && y === n + 1 && n + 1],
  ])("has a deadlock that replays if %s", (_, next) => {
    const stuck = square(MIDDLING, next, { live: deadlockFree() })
    const [found] = fuzzed(stuck).properties
    expect([found.verdict, found.trace?.steps.length]).toEqual(["violated", 3])
    expect(fuzzed(stuck, { replay: found.replay! }).properties[0].trace).toEqual(found.trace)
  })

  it.each([["stuck", "violated"], ["allowed", "incomplete"]] as const)(
    "leads by a rare step to a state that only a fault can leave: with faults %s, that is %s",
    (faults, verdict) => {
      const rare = square(MIDDLING, (n, x, y) => n === 0 && x === 7 && y === 9 && 1, {
        live: deadlockFree(undefined, { faults }),
      })
      const actions = { ...rare.actions, reset: fault(action(() => ({ n: 0 }))) }
      expect(fuzzed({ ...rare, actions }, { walks: 2, depth: 1_000 }).verdict).toBe(verdict)
    },
  )

  it("takes a step whose guard accepts few combinations, while another action is enabled", () => {
    const rare = square(WIDE, (n, x, y) => x === 7 && y === n + 1 && n + 1, { low: always((s) => s.n < 2) })
    const actions = { ...rare.actions, note: action((s) => ({ log: s.log.length === 0 ? [1] : [] })) }
    const { peakMemoryBytes, verdict } = fuzzed({ ...rare, actions })
    expect(verdict).toBe("violated")
    expect(peakMemoryBytes).toBeLessThan(LITTLE_MEMORY)
  })

  it("takes a step whose guard accepts few combinations only in later states", () => {
    const next = (n: number, x: number, y: number) => (n === 0 || (x === 7 && y === n)) && n + 1
    expect(fuzzed(square(WIDE, next, { low: always((s) => s.n < 4) })).verdict).toBe("violated")
  })

  it.each([0, 1, 2])("finds a rare effect of a step that each walk takes once, with seed %i", (seed) => {
    const once = square(MIDDLING, (n, x, y) => n === 0 && (x === 7 && y === 9 ? 2 : 1), { low: always((s) => s.n < 2) })
    expect(fuzzed(once, { walks: MIDDLING ** 2, seed }).verdict).toBe("violated")
  })

  slow("finds a bug behind several particular arguments, by continuing earlier walks", () => {
    const code = [5, 31, 17, 2, 23]
    const lock = square(MIDDLING, (n, x) => x === code[n] ? n + 1 : 0, { isShut: always((s) => s.n < code.length) })
    expect(fuzzed(lock, { walks: 10_000 }).verdict).toBe("violated")
  })

  slow("is not scanned in every state if its guard reads a counter", () => {
    const closed = square(WIDE, (n) => n < 0 && n, { live: deadlockFree() })
    const actions = { ...closed.actions, tick: action({ by: range(1, 99) }, (s, { by }) => ({ n: s.n + by })) }
    expect(fuzzed({ ...closed, actions }).userCalls).toBeLessThan(50 * WIDE ** 2)
  })
})

slowGroup("the extra walks of a plain model", () => {
  it("find a bug that needs matching arguments, long before the requested walks end", () => {
    const { verdict, walks } = fuzzed(erc20("boundaries"), { walks: 10_000, depth: 20, seed: 1 })
    expect(verdict).toBe("violated")
    expect(walks).toBeLessThan(1_000)
  })

  it("draw dependent parameters, and leave the guided walks as they are", () => {
    const reading = model({
      name: "reading",
      initial,
      actions: {
        read: action(
          { from: ["a", "b"], item: ({ from }) => each(["inbox", from]), x: range(1, 30), y: range(1, 30) },
          (s, { item, x, y }) => ({ n: x === y ? s.n + 1 : 0, log: append(item) }),
        ),
      },
      properties: { bounded: always(({ log, n }) => n <= log.length), lucky: reachable((s) => s.n > 0) },
    })
    const [mixed, swarm] = [fuzzed(reading, { walks: 40 }), fuzzed(reading, { walks: 40, scheduler: "swarm" })]
    expect(mixed.extraWalks).toBeGreaterThan(10)
    expect([mixed.generated, mixed.properties]).toEqual([swarm.generated, swarm.properties])
  })
})

it("a direct walk shows an update function the state before its step, and passes it the earlier writes", () => {
  const { action, model, sequence } = variables({ x: range(0, 9), y: range(0, 9) })
  const swapping = model({
    name: "swapping",
    initial: { x: 1, y: 2 },
    actions: { swap: action((s) => sequence({ x: () => s.y, y: () => s.x }, { x: (x) => x + s.x })) },
  })
  const scheduler = new DrawingScheduler(swapping)
  scheduler.walk(0, 2)
  expect({ ...scheduler.direct.state.view }).toEqual({ x: 4, y: 3 })
})

slow("a direct walk of a random model has the states and verdicts of the compiled model", async () => {
  const seen = { steps: 0, violations: 0 }
  await fc.assert(
    fc.property(soundDescription, fc.nat(), (description, seed) => {
      const whole = randomModel(description)
      const properties = Object.entries(whole.properties)
        .filter(([, one]) => one.about === "states" && Object.keys(one.parameters).length === 0)
      const model = { ...whole, properties: Object.fromEntries(properties) }
      const [scheduler, walker] = [new DrawingScheduler(model), new Walker(model)]
      scheduler.walk(seed, 20)
      const { path, state, violated } = scheduler.direct
      const { length, violation } = replayed(walker, walker.seedFor(scheduler.start), path)
      expect([length, violation === undefined]).toEqual([path.length, violated === undefined])
      expect(violation !== undefined || model.constraint !== undefined || state.equals(walker.state)).toBe(true)
      seen.steps += length
      seen.violations += Number(violation !== undefined)
    }),
    reaching(200, { steps: 200, violations: 5 }, () => seen),
  )
})

slow("a scanning walk of a random model finds the deadlocks of the compiled model, and no others", async () => {
  const seen = { steps: 0, deadlocks: 0 }
  const leniency = fc.constantFrom("stuck", "allowed")
  await fc.assert(
    fc.property(soundDescription, fc.record({ faults: leniency, stutters: leniency }), (description, options) => {
      const model = { ...randomModel(description), properties: { live: deadlockFree(undefined, options) } }
      const [drawing, walker] = [new DrawingScheduler(model), new Walker(model)]
      const scanning = new ScanningScheduler(model, drawing, 0)
      for (let seed = 0; seed < 10; seed++) {
        scanning.walk(seed, 10)
        const { path, violated } = drawing.direct
        const { length, violation } = replayed(walker, walker.seedFor(drawing.start), path)
        expect([length, violation?.property]).toEqual([path.length, violated])
        seen.steps += length
        seen.deadlocks += Number(violated !== undefined)
      }
    }),
    reaching(100, { steps: 200, deadlocks: 20 }, () => seen),
  )
})
