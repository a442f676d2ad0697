import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  compareAndSetRegister,
  type CounterOperation,
  type CounterResult,
  explain,
  type HistoryEvent,
  independentObjects,
  InvalidHistory,
  InvalidLimit,
  judge,
  type KeyValueOperation,
  type KeyValueResult,
  keyValueStore,
  operationsOf,
  type RecordedOperation,
  sharedCounter,
} from "../../../../model-check/oracle/index.ts"
import { encode, register, type RegisterOperation, type RegisterResult } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"
import { slow, slowRows } from "../../../support/slow.ts"
import {
  bruteForce,
  type BruteForceOptions,
  randomHistory,
  staleHistory,
  type Subject,
  subjects,
  wildHistory,
} from "./random-history.ts"

const consistencies = [
  "linearizable",
  "sequential",
  "causal",
  "monotonic-reads",
  "read-your-writes",
  "monotonic-writes",
  "convergent",
] as const
const request: ReadonlyArray<BruteForceOptions> = [
  ...consistencies.map((consistency) => ({ consistency })),
  { consistency: "linearizable", versions: 2 },
  { consistency: "linearizable", time: 3 },
]

const historyOf = (subject: Subject) => fc.oneof(randomHistory(subject), staleHistory(subject), wildHistory(subject))

/** Convergence without a stated time to settle, by brute force; `undefined` if that time would matter. */
const converges = (subject: Subject, history: ReadonlyArray<RecordedOperation<any, any>>): boolean | undefined => {
  const { isQuery, part } = subject.object
  const ordered = history.toSorted((one, other) => one.invoked - other.invoked)
  const [queries, updates] = [true, false].map((is) => ordered.filter(({ operation }) => isQuery?.(operation) === is))
  if (subject.name === "growOnlySet") {
    const added = new Set(updates.filter(({ outcome }) => outcome._tag !== "Failed").map((one) => one.operation.value))
    const reads = queries.map(({ outcome }): Array<unknown> => Object(outcome).result?.values ?? [])
    if (reads.some((values) => values.some((one, at) => !added.has(one) || values.indexOf(one) < at))) return false
  }
  const late = queries.filter(({ invoked }) =>
    updates.every((update) => update.outcome._tag !== "Unknown" || update.invoked < invoked)
  )
  const last = late.filter((one) =>
    one ===
    queries.findLast(({ operation, process }) => process === one.process && part?.(operation) === part?.(one.operation))
  )
  const [all, some] = [late, last].map((reads) =>
    bruteForce(subject, [...updates, ...reads], { consistency: "convergent" })
  )
  return all === false && some !== false ? undefined : all
}

describe.each(subjects)("$name", (subject) => {
  // Convergence is vacuous for an object without queries.
  const decidable = request.filter(({ consistency }) =>
    consistency !== "convergent" || subject.object.isQuery !== undefined
  )

  it("the prefix reported as explained at the memory limit is linearizable", async () => {
    await fc.assert(
      fc.property(historyOf(subject), fc.integer({ min: 1, max: 2_000 }), (history, bytes) => {
        const verdict = judge(subject.object, history, { bytes })
        const explained = verdict.verdict === "unknown" ? verdict.explained ?? 0 : 0
        const answers = history.flatMap(({ outcome }) => outcome._tag === "Ok" ? [outcome.at] : []).toSorted((a, b) =>
          a - b
        )
        const last = answers[explained - 1] ?? -Infinity
        const first = history.filter(({ invoked }) => invoked <= last).map((recorded): typeof recorded =>
          recorded.outcome._tag === "Ok" && recorded.outcome.at > last
            ? { ...recorded, outcome: { _tag: "Unknown" } }
            : recorded
        )
        expect(judge(subject.object, first).verdict).toBe("consistent")
      }),
      { numRuns: models(100), ...replay },
    )
  })

  it.each(slowRows(decidable))("agrees with brute force on random histories: %o", async (request) => {
    const { consistency, ...staleness } = request
    let [yes, no] = [0, 0]
    await fc.assert(
      fc.property(historyOf(subject), (history) => {
        const explained = consistency === "convergent"
          ? converges(subject, history)
          : bruteForce(subject, history, request)
        if (explained === true) yes++
        if (explained === false) no++
        const expected = explained === undefined ? "unknown" : explained ? "consistent" : "inconsistent"
        expect(judge(subject.object, history, { consistency, staleness }).verdict).toBe(expected)
      }),
      reaching(400, { yes: 1, no: 1 }, () => ({ yes, no })),
    )
  })

  it.each(consistencies.filter((one) => one !== "convergent"))(
    "reports valid witnesses and minimal cores for random histories: %s",
    async (consistency) => {
      await fc.assert(
        fc.property(historyOf(subject), (history) => {
          const verdict = judge(subject.object, history, { consistency })
          if (verdict.verdict === "unknown") throw new Error("there was no limit")
          // Replay the witness as a sequence of instantaneous operations.
          const isWhole = consistency === "linearizable" || consistency === "sequential"
          const inOrder = verdict.verdict === "inconsistent" || !isWhole ?
            [] :
            verdict.witnesses.flatMap((witness) =>
              witness.map((recorded, at) => {
                const { outcome } = recorded
                return { ...recorded, invoked: at, ...(outcome._tag === "Ok" && { outcome: { ...outcome, at } }) }
              })
            )
          expect(bruteForce(subject, inOrder, { consistency: "linearizable" })).toBe(true)
          if (verdict.verdict === "consistent") return true
          const { core, isCoreMinimal, process, stuck } = verdict
          for (const { expected, recorded: { outcome } } of stuck) {
            expect(outcome._tag === "Ok" && encode(outcome.result)).not.toBe(encode(expected))
          }
          /** The history with all other results made unknown. */
          const reduced = (known: ReadonlyArray<unknown>) =>
            history.map((recorded) =>
              known.includes(recorded) || recorded.outcome._tag === "Failed"
                ? recorded
                : { ...recorded, outcome: { _tag: "Unknown" as const } }
            )
          const isConsistent = (known: ReadonlyArray<unknown>) =>
            bruteForce(subject, reduced(known), { consistency, process })
          return isCoreMinimal === true && !isConsistent(core) &&
            core.every((one) => isConsistent(core.filter((other) => other !== one)))
        }),
        { numRuns: models(100), ...replay },
      )
    },
  )
})

const write = { _tag: "Write", value: 1 } as const
const read = { _tag: "Read" } as const
const ok = (process: string, invoked: number, at: number, operation: RegisterOperation, result: RegisterResult) => ({
  process,
  operation,
  invoked,
  outcome: { _tag: "Ok" as const, result, at },
})

describe("a history", () => {
  it("is consistent if it is empty", () => {
    expect(judge(register(0), [])).toEqual({ verdict: "consistent", answered: 0, witnesses: [[]] })
    expect(judge(keyValueStore(), [])).toEqual({ verdict: "consistent", answered: 0, witnesses: [] })
  })

  it("is rejected with the stuck operations, their expected results and the core", () => {
    const written = ok("a", 0, 1, write, { _tag: "WriteOk" })
    const seen = ok("b", 2, 3, read, { _tag: "ReadOk", value: 1 })
    const stale = ok("c", 4, 5, read, { _tag: "ReadOk", value: 0 })
    const later = ok("a", 6, 7, read, { _tag: "ReadOk", value: 1 })
    expect(judge(register(0), [written, seen, stale, later])).toEqual({
      verdict: "inconsistent",
      answered: 4,
      part: undefined,
      operations: [written, seen, stale, later],
      longest: [written, seen],
      stuck: [{ recorded: stale, expected: { _tag: "ReadOk", value: 1 } }],
      core: [written, stale],
      isCoreMinimal: true,
    })
  })

  it("is shrunk to its one impossible result", () => {
    const writes = Array.from(
      { length: 40 },
      (_, n) => ok(`p${n}`, n, n + 20, { _tag: "Write", value: n }, { _tag: "WriteOk" }),
    )
    const wrong = ok("q", 70, 71, read, { _tag: "ReadOk", value: "never written" })
    expect(judge(register(0), [...writes, wrong])).toMatchObject({ verdict: "inconsistent", core: [wrong] })
  })

  slow("is rejected for a violation after thousands of correct results", () => {
    const reads = Array.from({ length: 6_000 }, () => [{ _tag: "Read" }, { _tag: "ReadOk", value: 0 }] as const)
    const sequential = [...reads, [{ _tag: "Add", amount: 1 }, { _tag: "AddOk" }] as const, ...reads.slice(0, 1)]
    const history = operationsOf<CounterOperation, CounterResult>([
      { process: "b", _tag: "Invoked", operation: { _tag: "Read" } },
      ...sequential.flatMap(([operation, result]) => [
        { process: "a", _tag: "Invoked", operation } as const,
        { process: "a", _tag: "Ok", result } as const,
      ]),
      { process: "b", _tag: "Ok", result: { _tag: "ReadOk", value: 1 } },
    ])
    expect(judge(sharedCounter(), history)).toMatchObject({ verdict: "inconsistent", core: history.slice(-2) })
  })

  it("converges if the reads after the last update agree, and is undecided without such reads", () => {
    const changes = [
      ok("a", 0, 3, write, { _tag: "WriteOk" }),
      ok("b", 0, 3, { _tag: "Write", value: 2 }, { _tag: "WriteOk" }),
    ]
    const seen = (process: string, invoked: number, value: number) =>
      ok(process, invoked, invoked + 1, read, { _tag: "ReadOk", value })
    const converges = { consistency: "convergent" } as const
    const during = [seen("c", 1, 0), seen("d", 2, 7)]
    expect(judge(register(0), [...changes, ...during], converges)).toEqual({
      verdict: "unknown",
      reached: "end",
      answered: 4,
    })
    expect(judge(register(0), [...changes, ...during, seen("e", 5, 2), seen("f", 6, 2)], converges).verdict).toBe(
      "consistent",
    )
    expect(judge(register(0), [...changes, ...during, seen("e", 5, 2), seen("f", 6, 1)], converges).verdict)
      .toBe("inconsistent")
  })

  it("is rejected with the process whose session guarantee is violated", () => {
    const history = [ok("a", 0, 1, write, { _tag: "WriteOk" }), ok("a", 2, 3, read, { _tag: "ReadOk", value: 0 })]
    const verdict = judge(register(0), history, { consistency: "read-your-writes" })
    expect(verdict).toMatchObject({ verdict: "inconsistent", process: "a", core: history })
    expect(explain(verdict)).toContain("No order of the operations explains the results of a.\n")
    expect(judge(register(0), history, { consistency: "monotonic-reads" }).verdict).toBe("consistent")
  })

  it("is not ordered by an indeterminate update under read-your-writes", () => {
    const history = [
      ok("b", 0, 1, write, { _tag: "WriteOk" }),
      ok("a", 0, 1, read, { _tag: "ReadOk", value: 1 }),
      { process: "a", operation: write, invoked: 2, outcome: { _tag: "Unknown" } as const },
      ok("a", 4, 5, read, { _tag: "ReadOk", value: 0 }),
    ]
    const judged = () => judge(register(0), history, { consistency: "read-your-writes" }).verdict
    expect(judged()).toBe("consistent")
    history[2] = ok("a", 2, 3, write, { _tag: "WriteOk" })
    expect(judged()).toBe("inconsistent")
  })

  it("is rejected with the offending partition", () => {
    const events = ["x", "y"].flatMap((key): ReadonlyArray<HistoryEvent<KeyValueOperation, KeyValueResult>> => [
      { process: key, _tag: "Invoked", operation: { _tag: "Get", key } },
      { process: key, _tag: "Ok", result: { _tag: "GetOk", value: key === "x" ? null : "nobody put it" } },
    ])
    expect(judge(keyValueStore(), operationsOf(events))).toMatchObject({ verdict: "inconsistent", part: "y" })
  })

  it("treats operations as concurrent if one is invoked exactly when the other returns", () => {
    const stale = ok("b", 1, 2, read, { _tag: "ReadOk", value: 0 })
    expect(judge(register(0), [ok("a", 0, 1, write, { _tag: "WriteOk" }), stale]).verdict).toBe("consistent")
  })

  it("may have reads that are stale up to the bound, but not beyond", () => {
    const history = [ok("a", 0, 1, write, { _tag: "WriteOk" }), ok("b", 4, 5, read, { _tag: "ReadOk", value: 0 })]
    const allowed = (time: number) => judge(register(0), history, { staleness: { time } }).verdict
    expect([2, 2.9, 3].map(allowed)).toEqual(["inconsistent", "inconsistent", "consistent"])
  })

  it("treats failed operations as no-ops, and lets indeterminate ones take effect at any later time", () => {
    const seen = ok("b", 9, 10, read, { _tag: "ReadOk", value: 1 })
    const request = { process: "a", operation: write, invoked: 0 } as const
    expect(judge(register(0), [{ ...request, outcome: { _tag: "Failed", at: 1 } }, seen]).verdict).toBe("inconsistent")
    expect(judge(register(0), [{ ...request, outcome: { _tag: "Unknown" } }, seen]).verdict).toBe("consistent")
    const before = ok("b", 4, 5, read, { _tag: "ReadOk", value: 0 })
    expect(judge(register(0), [{ ...request, outcome: { _tag: "Unknown" } }, before, seen]).verdict).toBe("consistent")
    // Even after later operations of the same process.
    const own = [before, seen].map((one) => ({ ...one, process: "a" }))
    expect(judge(register(0), [{ ...request, outcome: { _tag: "Unknown" } }, ...own]).verdict).toBe("consistent")
    const add = {
      process: "a",
      operation: { _tag: "Add", amount: 1 },
      invoked: 0,
      outcome: { _tag: "Unknown" },
    } as const
    expect(judge<any, any>(sharedCounter(), [add, ...own]).verdict).toBe("consistent")
  })

  it("gets the verdict unknown if a limit is reached", () => {
    // Fully concurrent, so trying all orders is infeasible.
    // The values that are read have two writers each, so that no read identifies its write.
    const many = Array.from(
      { length: 40 },
      (_, n) => ok(`p${n}`, 0, 1, { _tag: "Write", value: n % 37 }, { _tag: "WriteOk" }),
    )
    const seen = [1, 2].map((value) => ok(`r${value}`, 2, 3, read, { _tag: "ReadOk", value }))
    // With only reads and distinct writes, a fast path decides it immediately.
    expect(judge(register(0), [...many.slice(0, 37), ...seen]).verdict).toBe("inconsistent")
    const outcome = { _tag: "Ok", result: { _tag: "CompareAndSetOk", written: false }, at: 1 } as const
    // These make each written value a state of its own.
    const different = many.map((_, expected) => (
      {
        process: `c${expected}`,
        operation: { _tag: "CompareAndSet", expected, value: 0 },
        invoked: 0,
        outcome,
      } as const
    ))
    const hard = [...many, ...seen, ...different]
    const object = compareAndSetRegister(0)
    expect(judge(object, hard, { milliseconds: 50 })).toMatchObject({
      verdict: "unknown",
      reached: "time",
      answered: 82,
    })
    expect(judge(object, hard, { bytes: 100_000 })).toMatchObject({
      verdict: "unknown",
      reached: "memory",
      answered: 82,
    })
  })

  it("gives the memory to the partitions that need it", () => {
    const done = (process: string, operation: unknown, result: unknown) => ({
      process,
      operation,
      invoked: 0,
      outcome: { _tag: "Ok", result, at: 1 } as const,
    })
    const add = (object: string, amount: number) =>
      done(`${object} ${amount}`, { _tag: "Add", amount, object }, { _tag: "AddOk" })
    // A read observes two of eight concurrent additions.
    const hard = [
      ...Array.from({ length: 8 }, (_, n) => add("hard", 2 ** n)),
      done("reader", { _tag: "Read", object: "hard" }, { _tag: "ReadOk", value: 128 + 64 }),
    ]
    const easy = Array.from({ length: 200 }, (_, n) => add(`easy ${n}`, 1))
    const counters = independentObjects<any, any, any>(sharedCounter())
    expect(judge(counters, hard, { bytes: 2 ** 18 }).verdict).toBe("consistent")
    expect(judge(counters, [...easy, ...hard], { bytes: 2 ** 18 }).verdict).toBe("consistent")
    expect(judge(counters, [...easy, ...hard], { bytes: 2 ** 12 })).toMatchObject({
      verdict: "unknown",
      reached: "memory",
      answered: 209,
    })
  })

  it("uses a later read to avoid trying all orders of concurrent appends", () => {
    const append = (_: unknown, n: number): RecordedOperation<KeyValueOperation, KeyValueResult> => ({
      process: `p${n}`,
      operation: { _tag: "Append", key: "x", value: `${n};` },
      invoked: 0,
      outcome: { _tag: "Ok", result: { _tag: "AppendOk" }, at: 1 },
    })
    const read = (value: string): RecordedOperation<KeyValueOperation, KeyValueResult> => ({
      process: "reader",
      operation: { _tag: "Get", key: "x" },
      invoked: 2,
      outcome: { _tag: "Ok", result: { _tag: "GetOk", value }, at: 3 },
    })
    const appended = Array.from({ length: 50 }, append)
    const seen = Array.from(appended, (_, n) => `${(n * 7) % 50};`)
    const judged = (value: string) => judge(keyValueStore(), [...appended, read(value)], { bytes: 2 ** 20 }).verdict
    expect(judged(seen.join(""))).toBe("consistent")
    expect(judged(seen.with(49, seen[48]).join(""))).toBe("inconsistent")
  })
})

describe("judge rejects", () => {
  const errorOf = (judged: () => unknown): string => {
    try {
      judged()
    } catch (error) {
      if (error instanceof InvalidHistory || error instanceof InvalidLimit) return error.message
      throw error
    }
    throw new Error("expected an error")
  }
  const a = { process: "a" } as const

  it("a response without an invocation, and overlapping operations of one process", () => {
    expect(errorOf(() => operationsOf([{ ...a, _tag: "Ok", result: 1 }]))).toBe(
      "event 0: a gets the outcome Ok, but has no pending operation",
    )
    expect(
      errorOf(() => operationsOf([{ ...a, _tag: "Invoked", operation: 1 }, { ...a, _tag: "Invoked", operation: 2 }])),
    )
      .toBe("event 1: a invokes an operation while another is pending; use a separate process for each")
    expect(errorOf(() =>
      judge(register(0), [
        ok("a", 0, 5, write, { _tag: "WriteOk" }),
        ok("a", 3, 6, read, { _tag: "ReadOk", value: 1 }),
      ])
    )).toBe(
      "operation 1: a invoked it at 3, while its previous operation was pending (until 5); use a separate process for each",
    )
  })

  it("a time that is NaN or goes backwards", () => {
    expect(errorOf(() => judge(register(0), [ok("a", 3, 2, write, { _tag: "WriteOk" })])))
      .toBe("operation 0: a invoked it at 3, but it completed earlier, at 2")
    expect(errorOf(() => judge(register(0), [ok("a", Number.NaN, 2, write, { _tag: "WriteOk" })])))
      .toContain("operation 0: a timestamp of a is not a number: invoked is NaN; give a number")
  })

  it.each([0, -1, Number.NaN])("a limit of %s", (value) => {
    expect(errorOf(() => judge(register(0), [], { milliseconds: value }))).toBe(
      `the limit milliseconds is ${value}; expected a positive number`,
    )
  })

  it("an unknown consistency model or option", () => {
    const history = [ok("a", 0, 1, read, { _tag: "ReadOk", value: 9 })]
    const checking = (options: object) => () => judge(register(0), history, options)
    expect(checking({ consistency: "linearisable" })).toThrow(
      `unknown consistency "linearisable"; expected one of: linearizable,`,
    )
    expect(checking({ consistancy: "causal" })).toThrow(
      "unknown key consistancy in the options of judge; did you mean consistency?",
    )
    expect(checking({ staleness: { version: 2 } })).toThrow(
      "unknown key version in staleness; did you mean versions?",
    )
  })

  it("an operation that is declared to overwrite the state, but depends on it", () => {
    const wrong = { ...sharedCounter(), overwrites: () => true }
    const add = { process: "a", operation: { _tag: "Add", amount: 1 }, invoked: 0 } as const
    const history = [0, 2].map((invoked) => ({ ...add, invoked, outcome: { _tag: "Unknown" } as const }))
    expect(() => judge(wrong, history)).toThrow(`{"_tag":"Add","amount":1}, but its result or its next state depends`)
  })

  it("a query that changes the state", () => {
    const wrong = { ...register(0), isQuery: () => true }
    expect(() => judge(wrong, [ok("a", 0, 1, write, { _tag: "WriteOk" })])).toThrow(
      `isQuery is true for {"_tag":"Write","value":1}, but it changes the state of the object`,
    )
  })
})
