import { describe, expect, it } from "vitest"
import {
  appendLog,
  atomicCommit,
  consensus,
  explain,
  independentObjects,
  judge,
  type JudgedObject,
  keyValueStore,
  mutex,
  operationsOf,
  queue,
} from "../../../../model-check/oracle/index.ts"
import type { SequentialObject } from "../../../../src/index.ts"
import { slow } from "../../../support/slow.ts"

type Call = readonly [process: string, operation: object, result: object]

/** A history of sequential calls. */
const sequential = (...calls: ReadonlyArray<Call>) =>
  operationsOf<any, any>(calls.flatMap(([process, operation, result]) => [
    { process, _tag: "Invoked", operation },
    { process, _tag: "Ok", result },
  ]))

const violationOf = (object: JudgedObject, history: ReturnType<typeof sequential>, options = {}) => {
  const verdict = judge(object, history, options)
  if (verdict.verdict !== "inconsistent") throw new Error(`it is ${verdict.verdict}`)
  return verdict
}

describe("the core of conflicting results", () => {
  it("conflicts whatever the other operations returned", () => {
    const history = sequential(
      ["b", { _tag: "Lock", owner: "b" }, { _tag: "LockOk" }],
      ["a", { _tag: "TryLock", owner: "a" }, { _tag: "TryLockOk", locked: false }],
      ["a", { _tag: "Unlock", owner: "a" }, { _tag: "UnlockOk", unlocked: true }],
    )
    expect(violationOf(mutex(), history).core).toEqual(history.slice(1))
  })

  it("is a single impossible result, even under high concurrency", () => {
    const revisions: SequentialObject<number, unknown, number> = {
      initial: 0,
      apply: (revision) => [revision + 1, revision + 1],
    }
    const count = 14
    const history = Array.from({ length: count }, (_, put) => ({
      process: `p${put}`,
      operation: { put },
      invoked: put / 100,
      outcome: { _tag: "Ok", result: put === count - 1 ? count + 1 : put + 1, at: 1 + put } as const,
    }))
    expect(violationOf(revisions, history)).toMatchObject({ core: history.slice(-1), isCoreMinimal: true })
  })

  slow("is a single impossible result of a history with thousands of states, found in linear time", () => {
    let calls = 0
    const tally: SequentialObject<number, { adds: boolean }, { total: number }> = {
      initial: 0,
      apply: (total, { adds }) => (calls++, adds ? [total + 1, { total: 0 }] : [total, { total }]),
      isQuery: ({ adds }) => !adds,
    }
    const rounds = Array.from({ length: 5_000 }, (_, round): ReadonlyArray<Call> => [
      ["a", { adds: true }, { total: 0 }],
      ["b", { adds: false }, { total: round === 4_500 ? -1 : round + 1 }],
    ])
    const history = sequential(...rounds.flat())
    const verdict = violationOf(tally, history)
    calls = 0
    expect(verdict.core).toHaveLength(1)
    expect(verdict).toMatchObject({ core: [history[9_001]], isCoreMinimal: true })
    expect(calls).toBeLessThan(5 * history.length)
  })

  slow("is reported as non-minimal if shrinking hits its limit", () => {
    const members: SequentialObject<ReadonlyArray<number>, number, number> = {
      initial: [],
      apply: (members, member) => [[...members, member].toSorted(), members.length + 1],
    }
    const count = 18
    const history = Array.from({ length: count }, (_, member) => ({
      process: `p${member}`,
      operation: member,
      invoked: member / 100,
      outcome: { _tag: "Ok", result: member === count - 1 ? count + 1 : member + 1, at: 1 + member } as const,
    }))
    const verdict = violationOf(members, history)
    expect(verdict.isCoreMinimal).toBe(false)
    expect(explain(verdict)).toContain("The conflicting results are among these")
  })

  it("is reported with the operation whose result became unreachable", () => {
    const append = (value: number) => ({ _tag: "Append", value })
    const history = operationsOf<any, any>([
      { process: "c", _tag: "Invoked", operation: append(1) },
      { process: "b", _tag: "Invoked", operation: append(2) },
      { process: "c", _tag: "Ok", result: { _tag: "AppendOk", offset: 1 } },
      { process: "b", _tag: "Ok", result: { _tag: "AppendOk", offset: 0 } },
      { process: "a", _tag: "Invoked", operation: append(3) },
      { process: "a", _tag: "Ok", result: { _tag: "AppendOk", offset: 0 } },
    ])
    expect(explain(violationOf(appendLog(), history))).toMatch(
      /None of these can come next:\n {2}a {2}Append 3 → 0, but expected 2$/,
    )
  })
})

it("shows the fields of an operation in their declared order, whichever order they were recorded in", () => {
  const history = sequential(
    ["a", { value: "red", _tag: "Put", key: "colour" }, { _tag: "PutOk" }],
    ["b", { _tag: "Get", key: "colour" }, { _tag: "GetOk", value: null }],
  )
  expect(explain(violationOf(keyValueStore(), history))).toContain(`a  Put "colour" "red" → ok`)
})

describe("a queue history", () => {
  const put = (process: string, value: unknown, key: object = {}): Call => [
    process,
    { _tag: "Enqueue", value, ...key },
    { _tag: "EnqueueOk" },
  ]
  const take = (process: string, value: unknown, key: object = {}): Call => [
    process,
    { _tag: "Dequeue", ...key },
    { _tag: "DequeueOk", value },
  ]

  it("is refuted in one pass, without a longest order, if a value was never enqueued", () => {
    // Fully concurrent and with duplicate values, so trying all orders is infeasible.
    const busy = Array.from({ length: 60 }, (_, index) => {
      const [process, operation, result] = index < 40 ? put(`p${index}`, index % 20) : take(`p${index}`, index % 20)
      return { process, operation, invoked: 0, outcome: { _tag: "Ok", result, at: 1 } as const }
    })
    const [process, operation, result] = take("q", "nobody put it in")
    const wrong = { process, operation, invoked: 0, outcome: { _tag: "Ok", result, at: 1 } as const }
    for (const consistency of ["linearizable", "sequential", "causal"]) {
      const verdict = violationOf(queue(), [...busy, wrong], { consistency, milliseconds: 60_000 })
      expect(verdict).toMatchObject({ core: [wrong], longest: [], stuck: [] })
      expect(explain(verdict)).toMatch(
        /whatever the others were:\n {2}q {2}Dequeue → "nobody put it in" {3}\(index 60\)$/,
      )
    }
  })

  it("may dequeue a value twice under causal but not sequential consistency", () => {
    const history = sequential(put("a", 1), take("a", 1), take("b", 1))
    expect(judge(queue(), history, { consistency: "causal" }).verdict).toBe("consistent")
    expect(violationOf(queue(), history, { consistency: "sequential" }).core).toEqual(history.slice(1))
  })

  it("may not dequeue a value that was enqueued to another queue", () => {
    const history = sequential(put("a", 1, { object: "x" }), take("a", 1, { object: "y" }))
    for (const consistency of ["linearizable", "sequential", "causal"]) {
      expect(violationOf(independentObjects(queue()), history, { consistency }).core).toEqual(history.slice(1))
    }
  })
})

describe.each(["sequential", "causal", "monotonic-writes"])(
  "each instance has a state of its own: %s",
  (consistency) => {
    it("consensus", () => {
      const proposed: Call = ["a", { _tag: "Propose", instance: "i", value: 1 }, { _tag: "ProposeOk", value: 1 }]
      const learned = (value: unknown): Call => ["b", { _tag: "Learn", instance: "j" }, { _tag: "LearnOk", value }]
      expect(judge(consensus(), sequential(proposed, learned(null)), { consistency } as object).verdict).toBe(
        "consistent",
      )
      expect(violationOf(consensus(), sequential(proposed, learned(1)), { consistency }).core).toHaveLength(1)
    })

    it("atomic commit", () => {
      const history = sequential(
        ["a", { _tag: "Vote", transaction: "t1", participant: "a", yes: true }, { _tag: "VoteOk" }],
        ["a", { _tag: "Decide", transaction: "t2", participant: "a" }, { _tag: "DecideOk", committed: true }],
      )
      expect(violationOf(atomicCommit(["a"]), history, { consistency }).core).toEqual(history.slice(1))
    })
  },
)
