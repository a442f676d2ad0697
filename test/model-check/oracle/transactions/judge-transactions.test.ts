import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  type AnomalyName,
  explain,
  InvalidHistory,
  InvalidLimit,
  type IsolationLevel,
  judgeTransactions,
  type RecordedTransaction,
  type TransactionStep,
  type TransactionValue,
} from "../../../../model-check/oracle/index.ts"
import {
  type KeyedTransaction,
  type KeyStep,
  NO_DELETIONS,
} from "../../../../model-check/oracle/transactions/recorded-transaction.ts"
import { seededRandom } from "../../../src/balance/seeded-random.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"
import { slow, slowRows } from "../../../support/slow.ts"
import { bruteForce } from "./brute-force.ts"
import { record } from "./database.ts"

/** From the weakest to the strongest. */
const levels = [
  "read-uncommitted",
  "read-committed",
  "snapshot-isolation",
  "serializable",
  "strict-serializable-per-key",
  "strict-serializable",
] as const satisfies ReadonlyArray<IsolationLevel>

/** Consumes the given choices in order, then returns 0. */
const chooser = (choices: ReadonlyArray<number>) => {
  let next = 0
  return (count: number): number => (choices[next++] ?? 0) % count
}

/** Corrupts the result of one read. */
const withCorruptRead = (
  history: ReadonlyArray<KeyedTransaction>,
  which: number,
  choose: (count: number) => number,
) => {
  const reads = history.flatMap(({ steps }) => steps.filter(({ _tag }) => _tag === "Read" || _tag === "ReadList"))
  const lie = reads[which % Math.max(1, reads.length)]
  const written = history.flatMap(({ steps }) =>
    steps.flatMap((step) =>
      (step._tag === "Append" || step._tag === "Write") && step.key === lie?.key ? [step.value] : []
    )
  )
  const other = (step: KeyStep): KeyStep => {
    if (step !== lie) return step
    if (step._tag === "Read") return { ...step, value: [null, ...written][choose(written.length + 1)] ?? null }
    if (step._tag !== "ReadList") return step
    const at = choose(step.values.length + 1)
    const values = choose(2) === 0
      ? step.values.toSpliced(at, 1)
      : step.values.toSpliced(at, 0, ...written.slice(choose(written.length + 1)).slice(0, 1))
    return { ...step, values }
  }
  return history.map((transaction) => ({ ...transaction, steps: transaction.steps.map(other) }))
}

/** Histories from databases of every level, some with corrupted reads. They are small enough for brute force. */
const smallHistory = (isList: boolean): fc.Arbitrary<ReadonlyArray<RecordedTransaction>> =>
  fc.record({
    level: fc.constantFrom("nothing", ...levels),
    keys: fc.integer({ min: 1, max: 3 }),
    choices: fc.array(fc.nat(1_000), { minLength: 80, maxLength: 80 }),
    lies: fc.array(fc.tuple(fc.nat(100), fc.nat(100), fc.nat(100)), { maxLength: 2 }),
  }).map(({ choices, keys, level, lies }) => {
    const history = record({ level, isList, clients: 3, keys, steps: 3, events: 24, lost: 8 }, chooser(choices))
    return lies.reduce((history, [which, ...rest]) => withCorruptRead(history, which, chooser(rest)), history)
  })

/** Histories of blind writes and random reads, for which the checker must search for the version order. */
const blindHistory: fc.Arbitrary<ReadonlyArray<RecordedTransaction>> = fc.integer().map((seed) => {
  const nextRandom = seededRandom(seed)
  const choose = (choices: number): number => Math.floor(nextRandom() * choices)
  const keys = ["x", "y", "z"].slice(choose(3))
  const written = Array.from({ length: 4 + choose(3) }, () => keys.filter(() => choose(2) === 0))
  return written.map((own, index): RecordedTransaction => {
    const reads = keys.filter(() => choose(3) === 0).map((key): TransactionStep => {
      const others = [...written.keys()].filter((other) => other !== index && written[other]?.includes(key) === true)
      return { _tag: "Read", key, value: others[choose(others.length + 1)] ?? null }
    })
    const writes = own.map((key): TransactionStep => ({ _tag: "Write", key, value: index }))
    const invoked = choose(4)
    return {
      process: `p${index}`,
      steps: [...reads, ...writes],
      invoked,
      outcome: choose(10) === 0 ? { _tag: "Unknown" } : { _tag: "Ok", at: invoked + choose(4) },
    }
  })
})

/** Compares the verdict with brute force, and requires that no level which the history satisfies forbids an anomaly. */
const expectAsBruteForce = (level: IsolationLevel, history: ReadonlyArray<RecordedTransaction>): boolean => {
  const verdict = judgeTransactions(level, history)
  expect(verdict.verdict).toBe(bruteForce(level, history) ? "consistent" : "inconsistent")
  if (verdict.verdict !== "inconsistent") return true
  for (const { explanation, name } of verdict.anomalies) {
    const weakest = examples.findLast((example) => example.name === name)!.level
    // Read uncommitted ignores the writes of transactions that may have aborted, even if they were read.
    const isIgnored = weakest === "read-uncommitted" && history.some(({ outcome }) => outcome._tag !== "Ok")
    // Brute force would take too long at the two weakest levels, where it tries every order of the blind writes.
    const weaker = judgeTransactions(isIgnored ? "read-committed" : weakest, history)
    expect(weaker.verdict, `${name}: ${explanation}`).toBe("inconsistent")
    expect(explanation).not.toContain("undefined")
  }
  return false
}

describe("histories of blind writes", () => {
  it.each(levels.slice(2))("get the same verdict as from brute force: %s", async (level) => {
    await fc.assert(
      fc.property(blindHistory, (history) => {
        expectAsBruteForce(level, history)
      }),
      { numRuns: models(1_500), ...replay },
    )
  })
})

describe.each([{ of: "lists", isList: true }, { of: "registers", isList: false }])("histories of $of", ({ isList }) => {
  it.each(levels)("get the same verdict as from brute force: %s", async (level) => {
    let [yes, no] = [0, 0]
    await fc.assert(
      fc.property(smallHistory(isList), (history) => {
        if (expectAsBruteForce(level, history)) yes++
        else no++
      }),
      reaching(1_000, { yes: 50, no: 50 }, () => ({ yes, no })),
    )
  })
})

it.each(levels.slice(-2))(
  "orders the transactions of one process although their times are equal: %s",
  async (level) => {
    let decidedByProgramOrder = 0
    await fc.assert(
      fc.property(blindHistory, (exact) => {
        const apart = exact.map((one) => ({ ...one, invoked: 0, outcome: { ...one.outcome, at: 0 } }))
        const history = apart.map((one, index) => ({ ...one, process: `p${index % 2}` }))
        const isPossible = bruteForce(level, history)
        expect(judgeTransactions(level, history).verdict).toBe(isPossible ? "consistent" : "inconsistent")
        if (isPossible !== bruteForce(level, apart)) decidedByProgramOrder++
      }),
      reaching(400, { decidedByProgramOrder: 1 }, () => ({ decidedByProgramOrder })),
    )
  },
)

describe("accepts the histories of a correct database", () => {
  it.each(levels)("%s", async (level) => {
    await fc.assert(
      fc.property(fc.boolean(), fc.integer({ min: 1, max: 20 }), fc.integer(), (isList, keys, seed) => {
        const hasRevisions = seed % 2 === 0
        const nextRandom = seededRandom(seed)
        const choose = (choices: number): number => Math.floor(nextRandom() * choices)
        const history = record(
          { level, isList, clients: 6, keys, steps: 4, events: 600, lost: 20, hasRevisions },
          choose,
        )
        expect(judgeTransactions(level, history)).toMatchObject({ verdict: "consistent" })
      }),
      { numRuns: models(80), ...replay },
    )
  })

  it.each(slowRows([true, false]))("with 20,000 transactions and long dependency chains (lists: %s)", (isList) => {
    const nextRandom = seededRandom(1)
    const choose = (choices: number): number => Math.floor(nextRandom() * choices)
    const workload = { isList, clients: 10, keys: 100, steps: 4, events: 110_000, lost: 100 }
    const history = record({ level: "strict-serializable", ...workload }, choose)
    expect(history.length).toBeGreaterThan(19_000)
    expect(judgeTransactions("strict-serializable", history)).toMatchObject({ verdict: "consistent" })
  })
})

const append = (key: string, value: TransactionValue): TransactionStep => ({ _tag: "Append", key, value })
const list = (key: string, ...values: ReadonlyArray<TransactionValue>): TransactionStep => ({
  _tag: "ReadList",
  key,
  values,
})
const write = (key: string, value: TransactionValue): TransactionStep => ({ _tag: "Write", key, value })
const read = (key: string, value: TransactionValue | null): TransactionStep => ({ _tag: "Read", key, value })

/** Transactions that all run at the same time. */
const concurrent = (
  ...transactions: ReadonlyArray<ReadonlyArray<TransactionStep>>
): ReadonlyArray<RecordedTransaction> =>
  transactions.map((steps, index) => ({ process: `p${index}`, steps, invoked: 0, outcome: { _tag: "Ok", at: 1 } }))

/** Marks the first transaction as aborted. */
const firstFailed = ([first, ...others]: ReadonlyArray<RecordedTransaction>): ReadonlyArray<RecordedTransaction> => [
  { ...first, outcome: { _tag: "Failed", at: 1 } },
  ...others,
]

/** Retimes the transactions to run sequentially. */
const sequential = (history: ReadonlyArray<RecordedTransaction>): ReadonlyArray<RecordedTransaction> =>
  history.map((transaction, index) => ({
    ...transaction,
    invoked: 2 * index,
    outcome: { _tag: "Ok", at: 2 * index + 1 },
  }))

interface Example {
  readonly name: AnomalyName
  readonly phenomenon: string | undefined
  /** The weakest level that excludes it. */
  readonly level: IsolationLevel
  readonly history: ReadonlyArray<RecordedTransaction>
  readonly explanation: string
}

const examples: ReadonlyArray<Example> = [
  {
    name: "garbage read",
    phenomenon: undefined,
    level: "read-uncommitted",
    history: concurrent([read("x", 7)]),
    explanation: "T0 read 7 from x, which no transaction wrote",
  },
  {
    name: "duplicate write",
    phenomenon: undefined,
    level: "read-uncommitted",
    history: concurrent([append("x", 1)], [list("x", 1, 1)]),
    explanation: "T0 appended 1 to x once, and T1 read it twice",
  },
  {
    name: "incompatible orders",
    phenomenon: undefined,
    level: "read-uncommitted",
    history: concurrent([append("x", 1)], [append("x", 2)], [list("x", 1, 2)], [list("x", 2)]),
    explanation: "T3 read [2] from x, and T2 read [1, …]: neither is a prefix of the other",
  },
  {
    name: "incompatible orders",
    phenomenon: undefined,
    level: "read-uncommitted",
    history: concurrent([append("x", 1), append("x", 2)], [list("x", 2)]),
    explanation: "T0 appended 1 to x before 2, and T1 read [2]",
  },
  {
    name: "internal inconsistency",
    phenomenon: undefined,
    level: "read-uncommitted",
    history: concurrent([write("x", 1), read("x", null)]),
    explanation: "T0 wrote 1 to x, and then read null",
  },
  {
    name: "internal inconsistency",
    phenomenon: undefined,
    level: "read-uncommitted",
    history: concurrent([list("x", 1), append("x", 1)]),
    explanation: "T0 read [1] from x before it appended 1 to it",
  },
  {
    name: "write cycle",
    phenomenon: "G0",
    level: "read-uncommitted",
    history: concurrent(
      [append("x", 1), append("y", 1)],
      [append("x", 2), append("y", 2)],
      [list("x", 1, 2), list("y", 2, 1)],
    ),
    explanation: "T0 appended 1 to x before T1 appended 2; T1 appended 2 to y before T0 appended 1",
  },
  {
    name: "aborted read",
    phenomenon: "G1a",
    level: "read-committed",
    history: firstFailed(concurrent([write("x", 1)], [read("x", 1)])),
    explanation: "T0 wrote 1 to x and was aborted, and T1 read it",
  },
  {
    name: "dirty update",
    phenomenon: undefined,
    level: "read-committed",
    history: firstFailed(concurrent([append("x", 1)], [append("x", 2)], [list("x", 1, 2)])),
    explanation: "T0 appended 1 to x and was aborted, and T1 appended 2 after it",
  },
  {
    name: "intermediate read",
    phenomenon: "G1b",
    level: "read-committed",
    history: concurrent([write("x", 1), write("x", 2)], [read("x", 1)]),
    explanation: "T0 wrote 1 and later 2 to x, and T1 read 1 in between",
  },
  {
    name: "circular information flow",
    phenomenon: "G1c",
    level: "read-committed",
    history: concurrent([write("x", 1), read("y", 2)], [write("y", 2), read("x", 1)]),
    explanation: "T0 wrote 1 to x, which T1 read; T1 wrote 2 to y, which T0 read",
  },
  {
    name: "non-repeatable read",
    phenomenon: "G-single",
    level: "snapshot-isolation",
    history: concurrent([write("x", 1)], [read("x", null), read("x", 1)]),
    explanation: "T1 read null from x, and then 1, without writing to it in between",
  },
  {
    name: "lost update",
    phenomenon: "G-single",
    level: "snapshot-isolation",
    history: concurrent([read("x", null), write("x", 1)], [read("x", null), write("x", 2)]),
    explanation: "T0 and T1 both read null from x; then T0 wrote 1 to it and T1 2, neither seeing the other's write",
  },
  {
    name: "read skew",
    phenomenon: "G-single",
    level: "snapshot-isolation",
    history: concurrent([write("x", 1), write("y", 1)], [read("x", null), read("y", 1)]),
    explanation: "T0 wrote 1 to y, which T1 read; T1 read null from x, to which T0 wrote 1, so T1 precedes T0",
  },
  {
    name: "long fork",
    phenomenon: "G-nonadjacent",
    level: "snapshot-isolation",
    history: concurrent([append("x", 1)], [append("y", 2)], [list("x", 1), list("y")], [list("x"), list("y", 2)]),
    explanation: "T0 appended 1 to x, which T2 read; T2 read y without 2, which T1 appended, so T2 precedes T1; " +
      "T1 appended 2 to y, which T3 read; T3 read x without 1, which T0 appended, so T3 precedes T0",
  },
  {
    name: "write skew",
    phenomenon: "G2",
    level: "serializable",
    history: concurrent([list("x"), append("y", 1)], [list("y"), append("x", 2)]),
    explanation:
      "T0 read x without 2, which T1 appended, so T0 precedes T1; T1 read y without 1, which T0 appended, so T1 precedes T0",
  },
  {
    // Fekete, O'Neil and O'Neil, A Read-Only Transaction Anomaly Under Snapshot Isolation (SIGMOD Record 33(3), 2004).
    name: "anti-dependency cycle",
    phenomenon: "G2",
    level: "serializable",
    history: concurrent(
      [read("savings", null), write("savings", 20)],
      [read("checking", null), read("savings", null), write("checking", -11)],
      [read("checking", null), read("savings", 20)],
    ),
    explanation:
      "T0 wrote 20 to savings, which T2 read; T2 read null from checking, to which T1 wrote -11, so T2 precedes T1; " +
      "T1 read null from savings, to which T0 wrote 20, so T1 precedes T0",
  },
  {
    name: "stale read",
    phenomenon: "G-single-realtime",
    level: "strict-serializable-per-key",
    history: sequential(concurrent([write("x", 1)], [read("x", null)])),
    explanation: "T0 completed before T1 started; T1 read null from x, to which T0 wrote 1, so T1 precedes T0",
  },
  {
    name: "real-time violation",
    phenomenon: "G0-realtime",
    level: "strict-serializable-per-key",
    history: sequential(concurrent([append("x", 1)], [append("x", 2)], [list("x", 2, 1)])),
    explanation: "T0 completed before T1 started; T1 appended 2 to x before T0 appended 1",
  },
  {
    // The reader sees only the later write, but transactions that share a key still respect real time.
    name: "real-time violation",
    phenomenon: "G-single-realtime",
    level: "strict-serializable",
    history: [
      ...sequential(concurrent([write("x", 1)], [write("y", 2)])),
      { process: "p2", steps: [read("x", null), read("y", 2)], invoked: 0, outcome: { _tag: "Ok", at: 9 } },
    ],
    explanation:
      "T0 completed before T1 started; T1 wrote 2 to y, which T2 read; T2 read null from x, to which T0 wrote 1, so T2 precedes T0",
  },
]

describe("names each anomaly, and rejects it at exactly the levels that prohibit it", () => {
  it.each(examples)("$name: $explanation", ({ explanation, history, level, name, phenomenon }) => {
    for (const weaker of levels.slice(0, levels.indexOf(level))) {
      expect(judgeTransactions(weaker, history)).toMatchObject({ verdict: "consistent" })
    }
    for (const stronger of levels.slice(levels.indexOf(level))) {
      expect(judgeTransactions(stronger, history).verdict).toBe("inconsistent")
    }
    const verdict = judgeTransactions(level, history)
    const anomalies = verdict.verdict === "inconsistent" ? verdict.anomalies : []
    expect(anomalies.map(({ explanation, name, phenomenon }) => ({ explanation, name, phenomenon })))
      .toContainEqual({ explanation, name, phenomenon })
  })
})

slow("reports the shortest cycle of a component that is too large to search from each transaction", () => {
  const increments = Array.from(
    { length: 1_000 },
    (_, at) => [read("x", at === 0 ? null : at), write("x", at + 1), write(`k${at}`, 1)],
  )
  // Missing the first transaction puts all of them on a cycle, and missing the last makes a short one.
  const history = sequential(concurrent(...increments, [read("x", 1_000), read("k0", null), read("k999", null)]))
  expect(judgeTransactions("serializable", history)).toMatchObject({
    anomalies: [{ name: "read skew", transactions: { length: 2 } }],
  })
})

describe("revisions of a register", () => {
  const revised = (step: TransactionStep, revision: number) => ({ ...step, revision }) as TransactionStep

  it("determine the order of blind writes", () => {
    const history = (first: number, second: number) =>
      concurrent(
        [revised(write("x", 1), first)],
        [revised(write("x", 2), second)],
        [revised(read("x", 1), first), write("y", 3)],
        [read("y", 3), revised(read("x", 2), second)],
      )
    expect(judgeTransactions("serializable", history(5, 6))).toMatchObject({ verdict: "consistent" })
    expect(judgeTransactions("serializable", history(6, 5))).toMatchObject({ anomalies: [{ name: "read skew" }] })
  })

  const accepts = (level: IsolationLevel, history: ReadonlyArray<RecordedTransaction>): boolean => {
    try {
      return judgeTransactions(level, history).verdict === "consistent"
    } catch (error) {
      // The corrupted read has the revision of another value.
      if (error instanceof InvalidHistory) return false
      throw error
    }
  }

  it("never make an inconsistent history pass", async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...levels), fc.constantFrom(...levels), fc.integer(), (level, other, seed) => {
        const nextRandom = seededRandom(seed)
        const choose = (choices: number): number => Math.floor(nextRandom() * choices)
        const workload = {
          level,
          isList: false,
          clients: 3,
          keys: 2,
          steps: 3,
          events: 24,
          lost: 8,
          hasRevisions: true,
        }
        const history = withCorruptRead(record(workload, choose), choose(100), choose)
        expect(accepts(other, history) && !bruteForce(other, history)).toBe(false)
      }),
      { numRuns: models(1_000), ...replay },
    )
  })

  it("must agree between a write and its reads", () => {
    const history = concurrent([revised(write("x", 1), 5)], [revised(read("x", 1), 6)])
    expect(() => judgeTransactions("serializable", history)).toThrow(
      "operation 1: 1 was read from x with the revision 6, but its revision is 5",
    )
  })
})

describe("an unobserved version order", () => {
  // Either write may have overwritten the other.
  const blind = [[write("x", 1)], [write("x", 2)]]

  it("is found if there is one", () => {
    const history = concurrent(...blind, [read("x", 2), write("y", 3)], [read("y", 3), read("x", 1)])
    expect(judgeTransactions("serializable", history)).toMatchObject({ verdict: "consistent" })
  })

  it("is reported with the cycle that forces it", () => {
    const history = concurrent(
      ...blind,
      [read("x", 2), write("y", 3)],
      [read("y", 3), read("x", 1), write("z", 4)],
      [read("z", 4), read("x", 2)],
    )
    expect(judgeTransactions("serializable", history)).toMatchObject({
      verdict: "inconsistent",
      anomalies: [
        expect.objectContaining({
          name: "read skew",
          explanation:
            "T1 wrote 2 to x, which T2 read; T2 wrote 3 to y, which T3 read; T3 read 1 from x, which T1 replaced by 2, so T3 " +
            "precedes T1 (1 preceded 2; otherwise: T0 wrote 1 to x, which T3 read; T3 wrote 4 to z, which T4 read; " +
            "T4 read 2 from x, which T0 replaced by 1, so T4 precedes T0)",
        }),
      ],
    })
  })

  it("gives an anomaly that no satisfied level forbids, and lists each transaction that it cites", () => {
    const history = concurrent(
      [write("x", 1), write("y", 1)],
      [write("x", 2)],
      [read("y", 1), read("x", 2)],
      [read("x", 1), write("y", 2)],
    )
    expect(judgeTransactions("snapshot-isolation", history).verdict).toBe("consistent")
    const verdict = judgeTransactions("serializable", history)
    expect(verdict).toMatchObject({ anomalies: [{ phenomenon: "G2" }] })
    expect(explain(verdict).match(/^ {2}T\d/gm)).toHaveLength(4)
  })

  it("gives no G0 or G1c that rests on first-committer-wins", () => {
    const skew = concurrent([read("x", null), write("x", 1), read("y", 2)], [write("x", 2), write("y", 2)])
    expect(judgeTransactions("serializable", skew)).toMatchObject({ anomalies: [{ name: "read skew" }] })
    const circle = concurrent([read("x", 2), write("x", 1)], [read("x", 1), write("x", 2)])
    expect(judgeTransactions("serializable", circle)).toMatchObject({ anomalies: [{ phenomenon: "G1c" }] })
  })

  it("is not guessed when time runs out", () => {
    expect(judgeTransactions("serializable", concurrent(...blind), { milliseconds: 1e-9 })).toMatchObject({
      verdict: "unknown",
      reached: "time",
    })
  })
})

describe("a history", () => {
  it("without transactions is consistent at every level", () => {
    for (const level of levels) expect(judgeTransactions(level, [])).toMatchObject({ verdict: "consistent" })
  })

  it("treats an indeterminate transaction as committed if one of its writes was read", () => {
    const [writer, reader] = concurrent([write("x", 1), write("y", 2)], [read("x", 1), read("y", null)])
    const history = [{ ...writer, outcome: { _tag: "Unknown" } as const }]
    expect(judgeTransactions("serializable", history)).toMatchObject({ verdict: "consistent" })
    expect(judgeTransactions("serializable", [...history, reader])).toMatchObject({
      anomalies: [{ name: "read skew" }],
    })
  })

  it("cannot be checked against an unknown level", () => {
    const history = concurrent([write("x", 1)], [read("x", 2)])
    expect(() => judgeTransactions("serialisable" as "serializable", history)).toThrow(
      `unknown isolation level "serialisable"; expected one of: read-uncommitted,`,
    )
  })

  const errorOf = (judged: () => unknown): string => {
    try {
      judged()
    } catch (error) {
      if (error instanceof InvalidHistory || error instanceof InvalidLimit) return error.message
      throw error
    }
    throw new Error("expected an error")
  }

  it.each<readonly [string, ReadonlyArray<RecordedTransaction>]>([
    [
      "operation 1: 1 is written to x, and operation 0 also writes it; write each value only once, so that a read identifies its writer",
      concurrent([append("x", 1)], [append("x", 1)]),
    ],
    [
      "operation 0: 1 is written to x, and operation 0 also writes it; write each value only once, so that a read identifies its writer",
      concurrent([write("x", 1), write("x", 1)]),
    ],
    [
      "operation 1: x is used both as a list and as a register; use separate keys",
      concurrent([append("x", 1)], [read("x", 1)]),
    ],
    [
      "operation 1: p0 invoked it at 0, while its previous operation was pending (until 1); use a separate process for each",
      concurrent([write("x", 1)], [write("x", 2)]).map((transaction) => ({ ...transaction, process: "p0" })),
    ],
    [
      `operation 0: a written value must be a string or a number (${NO_DELETIONS}), at the key x`,
      concurrent([write("x", null as unknown as string)]),
    ],
    [
      "operation 1: a list read must return an array of strings and numbers, at the key x",
      concurrent([append("x", 1)], [list("x", 1, Number.NaN)]),
    ],
    [
      "operation 0: a list read must return an array of strings and numbers, at the key x",
      concurrent([{ _tag: "ReadList", key: "x" } as unknown as TransactionStep]),
    ],
    [
      "operation 0: a read must return a string, a number or null, at the key x",
      concurrent([{ _tag: "Read", key: "x" } as unknown as TransactionStep]),
    ],
    [
      "operation 0: \"Swap\" is not a kind of transaction step, at the key x",
      concurrent([{ _tag: "Swap", key: "x" } as unknown as TransactionStep]),
    ],
    [
      "operation 1: a key is recorded both as 1 and as \"1\"; use one type for it",
      concurrent([write(1 as unknown as string, 1)], [read("1", null)]),
    ],
    [
      "operation 0: a key must be a string or a number, but is [1,2]",
      concurrent([write([1, 2] as unknown as string, 1)]),
    ],
  ])("is rejected: %s", (message, history) => {
    expect(errorOf(() => judgeTransactions("serializable", history))).toBe(message)
  })

  it.each<any>([[1.5, 2.5], [true, false]])("may have the keys %j and %j", (x, y) => {
    const skew = concurrent([read(x, null), write(y, 1)], [read(y, null), write(x, 1)])
    expect(judgeTransactions("serializable", skew)).toMatchObject({ anomalies: [{ name: "write skew" }] })
  })

  it.each<any>(["serializable", { consistency: "serializable" }])("must not precede the level %j", (level) => {
    expect(() => judgeTransactions(concurrent([write("x", 1)]) as any, level))
      .toThrow(/^pass a level and then an array, as in judgeTransactions\("serializable", transactions\)$/)
  })

  it("cannot be checked with an invalid limit", () => {
    expect(errorOf(() => judgeTransactions("serializable", [], { milliseconds: 0 }))).toBe(
      "the limit milliseconds is 0; expected a positive number",
    )
  })
})
