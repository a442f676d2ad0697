import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { hasAnchors, RunningWitness } from "../../../../model-check/oracle/histories/running-witness.ts"
import {
  compareAndSetRegister,
  type HistoryEvent,
  judge,
  mutex,
  OnlineJudge,
  operationsOf,
  type RecordedOperation,
  sharedCounter,
} from "../../../../model-check/oracle/index.ts"
import { register, type RegisterOperation, type RegisterResult } from "../../../../src/index.ts"
import { workloadEvents, WORKLOADS } from "../../../bench/growth-workloads.ts"
import { collectGarbage } from "../../../support/garbage.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowRows } from "../../../support/slow.ts"
import { type Lagging, laggingHistory } from "./lagging-history.ts"
import { randomHistory, subjects } from "./random-history.ts"

/** The events of a history, in real-time order. */
const eventsOf = (history: ReadonlyArray<RecordedOperation>): ReadonlyArray<HistoryEvent> =>
  history.flatMap(({ invoked, operation, outcome, process }) => [
    { at: invoked, event: { process, _tag: "Invoked" as const, operation } },
    // An indeterminate outcome is reported immediately.
    { at: outcome._tag === "Unknown" ? invoked + 0.5 : outcome.at, event: { process, ...outcome } },
  ]).toSorted((one, other) => one.at - other.at).map(({ event }) => event)

describe("a running witness", () => {
  const anchored = subjects.filter(({ name, object }) => hasAnchors(object) && !name.startsWith("independent"))

  it.each(anchored)("finds the first event at which the offline check fails: $name", async ({ object, operations }) => {
    const specification = object as Lagging["object"]
    const ofOneKey = operations.filter(({ key }) => key !== "y")
    const seen = { consistent: 0, inconsistent: 0 }
    const shapes = fc.record({
      seed: fc.integer({ min: 1, max: 2 ** 31 - 2 }),
      lag: fc.nat(1),
      clients: fc.integer({ min: 2, max: 6 }),
    })
    const property = fc.property(fc.noBias(shapes), fc.nat(99), (shape, disowned) => {
      const operationOf: Lagging["operationOf"] = (below) => ofOneKey[below(ofOneKey.length)]
      const history = laggingHistory({ ...shape, object: specification, operationOf, count: 50, faults: 15 })
        .map((one, at) =>
          at === disowned && "at" in one.outcome
            ? { ...one, outcome: { _tag: "Failed", at: one.outcome.at } as const }
            : one
        )
      const events = eventsOf(history)
      const witness = new RunningWitness(specification, object.initial, Infinity)
      const ids = new Map<string, number>()
      const failed = events.findIndex((event: any, at) => {
        if (event._tag === "Invoked") ids.set(event.process, at)
        return witness.take({ ...event, id: ids.get(event.process) }) !== true
      })
      const verdictBefore = (end: number) => judge(object, operationsOf(events.slice(0, end))).verdict
      expect(verdictBefore(failed < 0 ? Infinity : failed)).toBe("consistent")
      seen[failed < 0 ? "consistent" : "inconsistent"]++
      return failed < 0 || verdictBefore(failed + 1) === "inconsistent"
    })
    await fc.assert(property, reaching(60, { consistent: 5, inconsistent: 5 }, () => seen))
  })

  /** An operation with the fields of its result. One without a result times out. */
  type Call = readonly [operation: { readonly _tag: string; readonly [field: string]: unknown }, result?: object]

  /** The verdict on some rounds, in each of which all calls overlap. */
  const verdictOn = (object: Lagging["object"], rounds: ReadonlyArray<ReadonlyArray<Call>>, maxLength = Infinity) => {
    const witness = new RunningWitness(object, object.initial, maxLength)
    return rounds.flatMap((calls) => [
      ...calls.map(([operation], id) => ({ _tag: "Invoked", id, operation, result: undefined } as const)),
      ...calls.map(([operation, fields], id) =>
        ({
          _tag: fields ? "Ok" : "Unknown",
          id,
          operation,
          result: { _tag: `${operation._tag}Ok`, ...fields },
        }) as const
      ),
    ]).reduce<boolean | undefined>((holds, event) => holds && witness.take(event), true)
  }
  const read = (value: number): Call => [{ _tag: "Read" }, { value }]
  const write = (value: number): Call => [{ _tag: "Write", value }, {}]
  const swap = (expected: number, value: number): Call => [
    { _tag: "CompareAndSet", expected, value },
    { written: true },
  ]
  const repeated = <A>(length: number, round: (index: number) => A) => Array.from({ length }, (_, at) => round(at))

  it("reports a duplicated addition after it has forgotten the start", () => {
    const rounds = repeated(2_100, (at): ReadonlyArray<Call> => [[{ _tag: "Add", amount: 1 }, {}], read(at + 1)])
    expect(verdictOn(sharedCounter(), [...rounds, [read(2_101)]])).toBe(false)
  })

  it.each([
    { updates: "writes", round: [write(1), write(2)] },
    { updates: "compare-and-sets", round: [swap(0, 1), swap(1, 0), read(0)] },
  ])("reports a stale read after it has forgotten overlapping $updates", ({ round }) => {
    const rounds = repeated(4_200 / round.length, () => round)
    expect(verdictOn(compareAndSetRegister(0), [...rounds, [write(0)], [read(1)]])).toBe(false)
  })

  it("gives no verdict on a correct history if it has forgotten a wrong guess", () => {
    const lost = [1, 2, 3, 4].map((amount): Call => [{ _tag: "Add", amount }])
    const counts = [6, 7].map((last) =>
      verdictOn(sharedCounter(), [lost, ...repeated(4_200, () => [read(5)]), [read(last)]], 100)
    )
    const isOther: Call = [{ _tag: "CompareAndSet", expected: 0, value: 0 }, { written: false }]
    const values = [1, 2].map((last) =>
      verdictOn(compareAndSetRegister(0), [[write(1), write(2)], ...repeated(4_200, () => [isOther]), [read(last)]])
    )
    expect([counts.toSorted(), values.toSorted()]).toEqual([[true, undefined], [true, undefined]])
  })

  it.each([
    { title: "register", timeouts: 0 },
    ...slowRows([
      { title: "register", timeouts: 0.02 },
      { title: "counter", timeouts: 0 },
      { title: "store, appends and puts", timeouts: 0 },
    ]),
  ])("reports the offending event among 30 clients, after it has forgotten the start: %o", ({ timeouts, title }) => {
    const [correct, violated] = [false, true].map((
      isViolated,
    ) => [...workloadEvents(WORKLOADS[title], { count: 6_000, clients: 30, isViolated, timeouts })])
    const firstFailure = (events: ReadonlyArray<HistoryEvent>) => {
      const online = new OnlineJudge(WORKLOADS[title].object)
      const verdicts = events.map((event) => online.record(event).verdict)
      return [verdicts.at(-1), verdicts.findIndex((verdict) => verdict !== "consistent")]
    }
    const offending = violated.findIndex((event, at) => JSON.stringify(event) !== JSON.stringify(correct[at]))
    expect([firstFailure(correct), firstFailure(violated)]).toEqual([["consistent", -1], ["inconsistent", offending]])
  })

  slow("needs no more memory for a long history of 30 clients", () => {
    const online = new OnlineJudge(WORKLOADS["counter"].object)
    const events = workloadEvents(WORKLOADS["counter"], { count: 40_000, clients: 30, isViolated: false })
    const liveBytesAfter = (count: number): number => {
      for (let left = count; left > 0; left--) online.record(events.next().value)
      collectGarbage()
      return process.memoryUsage().heapUsed
    }
    const before = liveBytesAfter(10_000)
    // The generator keeps about 40 bytes for each operation.
    expect((liveBytesAfter(60_000) - before) / 30_000).toBeLessThan(120)
    expect(online.record(events.next().value).verdict).toBe("consistent")
  })
})

describe("OnlineJudge", () => {
  it.each(slowRows(subjects))("agrees with the offline check on every prefix: $name", async (subject) => {
    let [yes, no] = [0, 0]
    await fc.assert(
      fc.property(randomHistory(subject), (history) => {
        const events = eventsOf(history)
        const online = new OnlineJudge(subject.object)
        for (const [index, event] of events.entries()) {
          const { verdict } = online.record(event)
          const expected = judge(subject.object, operationsOf(events.slice(0, index + 1))).verdict
          if (expected === "inconsistent") no++
          else yes++
          expect(verdict).toBe(expected)
          if (expected === "inconsistent") return
        }
      }),
      reaching(150, { yes: 10, no: 10 }, () => ({ yes, no })),
    )
  })

  slow("needs no more memory for a long history than for a short one", () => {
    const online = new OnlineJudge<RegisterOperation, RegisterResult>(register(0), { maxCandidates: 50 })
    for (let value = 0; value < 20_000; value++) {
      online.record({ process: "a", _tag: "Invoked", operation: { _tag: "Write", value } })
      online.record({ process: "b", _tag: "Invoked", operation: { _tag: "Read" } })
      online.record({ process: "a", _tag: "Ok", result: { _tag: "WriteOk" } })
      online.record({ process: "b", _tag: "Ok", result: { _tag: "ReadOk", value } })
    }
    online.record({ process: "b", _tag: "Invoked", operation: { _tag: "Read" } })
    const response = { process: "b", _tag: "Ok", result: { _tag: "ReadOk", value: 5 } } as const
    expect(online.record(response)).toMatchObject({ verdict: "inconsistent", process: "b", result: response.result })
  })

  it("returns unknown if the number of configurations exceeds the limit", () => {
    const online = new OnlineJudge<RegisterOperation, RegisterResult>(register(0), { maxCandidates: 10 })
    for (let value = 0; value < 10; value++) {
      online.record({ process: `p${value}`, _tag: "Invoked", operation: { _tag: "Write", value } })
    }
    expect(online.record({ process: "p0", _tag: "Ok", result: { _tag: "WriteOk" } })).toEqual({
      verdict: "unknown",
      reached: "memory",
    })
  })

  it("rejects a response without an invocation", () => {
    expect(() => new OnlineJudge(mutex()).record({ process: "a", _tag: "Ok", result: { _tag: "LockOk" } })).toThrow(
      "event 0: a gets the outcome Ok, but has no pending operation",
    )
  })
})
