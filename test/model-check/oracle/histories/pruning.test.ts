import * as fc from "fast-check"
import { describe, expect, it, vi } from "vitest"
import { criterionOf } from "../../../../model-check/oracle/histories/consistency.ts"
import { conflictIn } from "../../../../model-check/oracle/histories/core.ts"
import { refutedWindow } from "../../../../model-check/oracle/histories/deciders/window.ts"
import { completedAt, isCompleted } from "../../../../model-check/oracle/histories/recorded-operation.ts"
import { compareAndSetRegister, judge, keyValueStore } from "../../../../model-check/oracle/index.ts"
import { Transitions } from "../../../../src/history/transitions.ts"
import { encode } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowGroup, slowRows } from "../../../support/slow.ts"
import { type History, historyOf, type Shape, type Spec, subjects } from "./register-histories.ts"

/** Searches one partition, in which only some results may be known. A copy of a specification is never pruned. */
const searched = (object: Spec, history: History, answers = history, steps = Infinity) => {
  const criterion = criterionOf(object, history, "linearizable", 0)
  const threads = criterion.threadsOf(history, new Set(answers), undefined)
  const search = criterion.search(new Transitions(object), threads)
  search.run(steps)
  return { ending: search.ending, steps: search.steps, order: search.order.map((entry) => threads.recorded[entry]) }
}

/** Whether an order respects real time and program order, skips no known result before its own, and gives them all. */
const isValid = (object: Spec, history: History, order: History, answers = history): boolean => {
  const known = new Set(answers.filter(isCompleted))
  const waiting = history.filter((one) => known.has(one))
  let state: unknown = object.initial
  return new Set(order).size === order.length && order.every((next) => {
    const precedes = (one: History[number]): boolean =>
      completedAt(one) < next.invoked || (one.process === next.process && history.indexOf(one) < history.indexOf(next))
    if (waiting.some(precedes)) return false
    if (known.has(next)) waiting.splice(waiting.indexOf(next), 1)
    const [after, result] = object.apply(state, next.operation)
    state = after
    return !known.has(next) || encode(result) === encode(Object(next.outcome).result)
  })
}

const isWitness = (object: Spec, history: History, order: History, answers = history): boolean =>
  isValid(object, history, order, answers) && answers.filter(isCompleted).every((one) => order.includes(one))

const shapes = (count: fc.Arbitrary<number>, timeouts: ReadonlyArray<number>, keys: number): fc.Arbitrary<Shape> =>
  fc.noBias(count.chain((count) =>
    fc.record({
      seed: fc.nat(),
      count: fc.constant(count),
      clients: fc.integer({ min: 2, max: 5 }),
      keys: fc.integer({ min: 1, max: keys }),
      values: fc.constantFrom(0, 0, 2, 4, 8),
      timeouts: fc.constantFrom(...timeouts),
      tick: fc.constantFrom(1, 1, 3, 8),
      stale: fc.array(fc.nat(count), { maxLength: 3 }),
    })
  ))

const short = fc.integer({ min: 3, max: 24 })

describe.each(Object.entries(subjects))("the pruned search of %s", (_, subject) => {
  const { object } = subject
  const { apply, initial } = object

  it("agrees with a search that knows only the transition function, also if some results are unknown", async () => {
    const seen = { found: 0, none: 0, usesTimeout: 0, shorter: 0 }
    const property = fc.property(shapes(short, [0, 0.1, 0.3], 1), fc.constantFrom(0, 0, 7), (shape, hidden) => {
      const history = historyOf(subject, shape)
      const answers = history.filter((_, index) => index % hidden !== 1)
      const { ending, order, steps } = searched(object, history, answers)
      expect(ending).toBe(searched({ apply, initial }, history, answers).ending)
      expect(ending === "none" || isWitness(object, history, order, answers)).toBe(true)
      seen[ending as "found" | "none"]++
      if (!order.every(isCompleted)) seen.usesTimeout++
      if (steps < searched({ ...object }, history, answers).steps) seen.shorter++
    })
    await fc.assert(property, reaching(400, { found: 100, none: 30, usesTimeout: 20, shorter: 20 }, () => seen))
  })

  const agreesOn = async (arbitrary: fc.Arbitrary<Shape>, runs: number): Promise<void> => {
    const seen = { consistent: 0, inconsistent: 0 }
    const property = fc.property(arbitrary, (shape) => {
      const history = historyOf(subject, shape)
      const verdict = judge(object, history)
      expect(verdict.verdict).toBe(judge({ ...object }, history).verdict)
      const partOf = ([first]: History): History =>
        history.filter(({ operation }) => first && object.part?.(operation) === object.part?.(first.operation))
      if (verdict.verdict === "consistent") {
        expect(verdict.witnesses.every((order) => isWitness(object, partOf(order), order))).toBe(true)
      } else if (verdict.verdict === "inconsistent" && (object.part === undefined || verdict.part !== undefined)) {
        const { core, longest, stuck } = verdict
        const operations = partOf(core)
        expect(isValid(object, operations, longest)).toBe(true)
        expect(stuck.filter(({ recorded }) => isValid(object, operations, [...longest, recorded]))).toEqual([])
      }
      seen[verdict.verdict as keyof typeof seen]++
    })
    await fc.assert(property, reaching(runs, { consistent: runs / 10, inconsistent: runs / 10 }, () => seen))
  }

  slow("gives the same verdicts, with valid witnesses and valid longest orders", async () => {
    expect.hasAssertions()
    await agreesOn(shapes(short, [0, 0.1, 0.3], 2), 100)
  })

  slow("does so on histories that windows refute", async () => {
    expect.hasAssertions()
    await agreesOn(shapes(fc.constant(300), [0, 0.01], 1), 20)
  })
})

it("a conflict among relaxed swaps is one for the unpruned search, whatever the other results were", async () => {
  const subject = subjects["a compare-and-set register"]
  const { apply, initial } = subject.object
  const seen = { none: 0, conflict: 0, withSwap: 0, withFailedSwap: 0 }
  const property = fc.property(shapes(fc.integer({ min: 3, max: 16 }), [0, 0.1, 0.3], 1), (shape) => {
    const operations = historyOf(subject, shape)
    const criterion = criterionOf(subject.object, operations, "linearizable", 0)
    const conflict = conflictIn(criterion, { operations, process: undefined })
    seen[conflict ? "conflict" : "none"]++
    if (conflict === undefined) return
    expect(searched({ apply, initial }, operations, conflict).ending).toBe("none")
    const written = new Set(conflict.map(({ outcome }) => Object(outcome).result.written))
    if (written.has(true)) seen.withSwap++
    if (written.has(false)) seen.withFailedSwap++
  })
  await fc.assert(property, reaching(2_000, { none: 500, conflict: 100, withSwap: 20, withFailedSwap: 5 }, () => seen))
})

slowGroup("stale results among 50 clients with timeouts", () => {
  const subject = subjects["a compare-and-set register"]
  const shape = { seed: 1, count: 3_000, clients: 50, timeouts: 0.05, lag: 100 }
  const history = () => historyOf(subject, { ...shape, stale: [2_000, 2_010, 2_020] })

  it("are refuted by a few operations, in little memory", () => {
    const verdict = judge(subject.object, history(), { bytes: 2 ** 20 })
    expect(verdict.verdict === "inconsistent" ? verdict.core.length : Infinity).toBeLessThanOrEqual(4)
  })

  it("do not keep the search of a window running after the time limit", () => {
    const operations = history()
    const criterion = criterionOf(subject.object, operations, "linearizable", 0)
    const search = vi.fn<typeof criterion.search>(criterion.search)
    const steps = (): number => search.mock.results.at(-1)?.value.steps ?? 0
    refutedWindow({ ...criterion, search }, operations, [operations[2_000]], 500_000, () => steps() < 10_000)
    expect(steps()).toBeGreaterThanOrEqual(10_000)
    expect(steps()).toBeLessThan(20_000)
  })
})

it("an independent register may be written back to its initial value", () => {
  const history = [1, null].map((value, at): History[number] => ({
    process: "p",
    operation: { _tag: "Write", object: "x", value },
    invoked: 2 * at,
    outcome: { _tag: "Ok", result: { _tag: "WriteOk" }, at: 2 * at + 1 },
  }))
  expect(judge(subjects["independent compare-and-set registers"].object, history).verdict).toBe("consistent")
})

slowGroup("only the pruned search refutes these concurrent operations in few steps", () => {
  type Call = readonly [operation: object, result: object]
  const write = (value: unknown): Call => [{ _tag: "Write", value }, { _tag: "WriteOk" }]
  const read = (value: unknown): Call => [{ _tag: "Read" }, { _tag: "ReadOk", value }]
  const failed = (expected: unknown): Call => [
    { _tag: "CompareAndSet", expected, value: 1 },
    { _tag: "CompareAndSetOk", written: false },
  ]
  const stored = (_tag: string, value: string): Call => [{ _tag, key: "k", value }, { _tag: `${_tag}Ok` }]
  const got = (value: string): Call => [{ _tag: "Get", key: "k" }, { _tag: "GetOk", value }]
  const many = (length: number, call: (index: number) => Call) => Array.from({ length }, (_, index) => call(index + 1))
  const [cell, store] = [compareAndSetRegister(0), keyValueStore()]

  it.each<readonly [string, Spec, ReadonlyArray<ReadonlyArray<Call>>]>([
    ["failed compare-and-sets", cell, [many(20, failed), [write(-1)], [read(0)]]],
    ["writes that nobody reads", cell, [many(20, write), [write(-1)], [read(0)]]],
    ["writes that all are read afterwards", cell, [many(20, write), many(20, read)]],
    ["puts that nobody reads", store, [many(20, (at) => stored("Put", `${at}`)), [stored("Put", "")], [got("0")]]],
    ["puts that all are read afterwards", store, [
      many(20, (at) => stored("Put", `${at}`)),
      many(20, (at) => got(`${at}`)),
    ]],
    ["appends that nobody reads", store, [many(7, (at) => stored("Append", `${at}`)), [stored("Put", "")], [got("0")]]],
  ])("%s", (_, object, rounds) => {
    const history = rounds.flatMap((calls, round) =>
      calls.map(([operation, result], index): History[number] => (
        { process: `p${index}`, operation, invoked: 2 * round, outcome: { _tag: "Ok", result, at: 2 * round + 1 } }
      ))
    )
    expect(searched(object, history, history, 5_000).ending).toBe("none")
    expect(searched({ ...object }, history, history, 5_000).ending).toBeUndefined()
  })
})

it.each(slowRows<readonly [string, keyof typeof subjects, Partial<Shape>]>([
  ["20 clients", "a compare-and-set register", { clients: 20 }],
  ["timeouts", "a compare-and-set register", { timeouts: 0.02 }],
  ["a coarse clock", "a compare-and-set register", { clients: 20, tick: 10 }],
  ["independent registers", "independent compare-and-set registers", { clients: 60, keys: 3 }],
]))("compare-and-sets of distinct values get their verdict with %s", (_, name, settings) => {
  const { object } = subjects[name]
  const verdictOf = (stale: ReadonlyArray<number>) =>
    judge(object, historyOf(subjects[name], { seed: 1, count: 3_000, clients: 10, lag: 500, stale, ...settings }), {
      bytes: 2 ** 24,
    })
  expect(verdictOf([]).verdict).toBe("consistent")
  expect(verdictOf(Array.from({ length: 10 }, (_, at) => 2_700 + 10 * at)).verdict).toBe("inconsistent")
})

slowGroup("a long history with one wrong read", () => {
  const subject = subjects["a compare-and-set register"]
  const correct = () => historyOf(subject, { seed: 1, count: 5_000, clients: 8 })
  const withRead = (valueIn: (history: History) => unknown) => {
    const history = correct()
    const at = history.findIndex(({ operation }, index) => index > 4_500 && operation._tag === "Read")
    const outcome = {
      _tag: "Ok",
      result: { _tag: "ReadOk", value: valueIn(history) },
      at: completedAt(history[at]),
    } as const
    const wrong = { ...history[at], outcome }
    return { wrong, verdict: judge(subject.object, history.with(at, wrong)) }
  }

  it("has its longest order end at that read, although the value was overwritten long before", () => {
    const { verdict, wrong } = withRead((history) =>
      history.find(({ operation }) => operation._tag === "Write")!.operation.value
    )
    expect(verdict).toMatchObject({
      isCoreMinimal: true,
      stuck: expect.arrayContaining([expect.objectContaining({ recorded: wrong })]),
    })
  })

  it("names that read alone if nobody wrote its value", () => {
    const { verdict, wrong } = withRead(() => -1)
    expect(verdict).toMatchObject({ core: [wrong], isCoreMinimal: true })
  })
})

slow("does not probe a long history for an impossible result while its search advances", () => {
  const subject = subjects["a compare-and-set register"]
  const history = historyOf(subject, { seed: 1, count: 10_000, clients: 2, values: 4 })
  using probe = vi.spyOn(Transitions.prototype, "impossible")
  expect(judge({ ...subject.object }, history).verdict).toBe("consistent")
  expect(probe).not.toHaveBeenCalled()
})

it.each([[0, undefined], [97, 2]])("follows a chain of compare-and-sets from %i to a result", (first, impossible) => {
  const object = compareAndSetRegister(0)
  const swaps = [[98, 99], [first, 98]].map(([expected, value], at) => ({
    process: `p${at}`,
    operation: { _tag: "CompareAndSet", expected, value },
    invoked: at,
    outcome: { _tag: "Unknown", at: 2 },
  } as const))
  const outcome = { _tag: "Ok", result: { _tag: "ReadOk", value: 99 }, at: 4 } as const
  const history = [...swaps, { process: "reader", operation: { _tag: "Read" }, invoked: 3, outcome }]
  const criterion = criterionOf(object, history, "linearizable", 0)
  const threads = criterion.threadsOf(history, new Set(history), undefined)
  const { transitions } = criterion.search(new Transitions(object), threads)
  expect(transitions.impossible(threads.threads.flat(), 1_000)).toBe(impossible)
})
