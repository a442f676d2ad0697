import { Result } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { judgeTransactions, TransactionReader } from "../../../../model-check/oracle/index.ts"
import { models, replay } from "../../../support/replay.ts"

const read = (...lines: ReadonlyArray<string>) => {
  const reader = new TransactionReader("jepsen")
  for (const line of lines) reader.read(line)
  return { transactions: reader.end(), hasInvocations: reader.hasInvocations }
}
const event = (type: string, value: string, process?: number): string =>
  `{${process === undefined ? "" : `:process ${process} `}:type :${type} :value ${value}}`

describe("a completion", () => {
  it("must answer a read with a read", () => {
    expect(() => read(event("invoke", "[[:r 1 nil]]", 0), event("ok", "[[:append 1 []]]", 0)))
      .toThrow(`step 1 was invoked as "read 1", but completed as "append [] to 1"`)
  })

  it("must not read a single value from a list", () => {
    const { transactions } = read(
      event("invoke", "[[:append 1 5] [:r 1 nil]]", 0),
      event("ok", "[[:append 1 5] [:r 1 5]]", 0),
    )
    expect(() => judgeTransactions("serializable", transactions)).toThrow("1 is used both as a list and as a register")
  })

  it("is accepted exactly if it differs from its invocation in nothing but the values read", async () => {
    const step = fc.tuple(fc.constantFrom("r", "w", "append"), fc.nat(1), fc.nat(1))
    type Step = typeof step extends fc.Arbitrary<infer A> ? A : never
    const edn = (steps: ReadonlyArray<Step>, result: string) =>
      `[${steps.map(([f, key, value]) => `[:${f} ${key} ${f === "r" ? result : value}]`).join(" ")}]`
    await fc.assert(
      fc.property(
        fc.array(step, { minLength: 1, maxLength: 3 }),
        fc.nat(3),
        fc.nat(1),
        fc.array(step, { maxLength: 1 }),
        (invoked, at, removed, inserted) => {
          const completed = invoked.toSpliced(at, removed, ...inserted)
          const history = () => read(event("invoke", edn(invoked, "nil"), 0), event("ok", edn(completed, "[7]"), 0))
          const outcome = Result.match(Result.try(history), { onSuccess: () => "accepted", onFailure: String })
          expect(outcome).toMatch(
            edn(invoked, "nil") === edn(completed, "nil") ? /^accepted$/ : /was invoked (as|with)/,
          )
        },
      ),
      { numRuns: models(300), ...replay },
    )
  })
})

describe("a history of completions alone", () => {
  const cyclic = ["[[:append :a 1] [:r :b [1]]]", "[[:append :a 2] [:append :b 1]]", "[[:r :a [1 2]]]"]

  it.each([[undefined], [0]])("is checked, with process %s", (process) => {
    const { hasInvocations, transactions } = read(...cyclic.map((value) => event("ok", value, process)))
    expect(hasInvocations).toBe(false)
    expect(judgeTransactions("serializable", transactions).verdict).toBe("inconsistent")
  })

  it("does not order transactions of different processes by their lines", () => {
    const { transactions } = read(event("ok", "[[:append :a 1]]"), event("ok", "[[:r :a nil]]"))
    expect(judgeTransactions("strict-serializable", transactions).verdict).toBe("consistent")
  })

  it.each([["fail", "inconsistent"], ["info", "consistent"]])("accounts for the writes of :%s", (type, verdict) => {
    const { transactions } = read(event(type, "[[:append :a 1]]"), event("ok", "[[:r :a [1]]]"))
    expect(judgeTransactions("serializable", transactions).verdict).toBe(verdict)
  })

  it("cannot be mixed with invocations, which need a process", () => {
    expect(() => read(event("ok", "[]", 0), event("invoke", "[]", 0))).toThrow("is its beginning missing?")
    expect(() => read(event("invoke", "[]"))).toThrow("an operation needs a numeric :process")
    expect(() => read(event("invoke", "[]", 0), event("ok", "[]"))).toThrow("an operation needs a numeric :process")
  })
})

describe("an integer key in JSON Lines", () => {
  /** The second transaction starts after the first has committed, and finds nothing. */
  const judged = (written: string, sought: string) => {
    const reader = new TransactionReader()
    for (
      const [at, step] of [`"Append","key":${written},"value":7`, `"ReadList","key":${sought},"values":[]`].entries()
    ) {
      reader.read(`{"process":${at},"steps":[{"_tag":${step}}],"invoked":${at},"outcome":{"_tag":"Ok","at":${at}}}`)
    }
    return judgeTransactions("strict-serializable-per-key", reader.end())
  }

  it("identifies a key", () => {
    expect(judged("1", "2").verdict).toBe("consistent")
    expect(judged("1", "1")).toMatchObject({ anomalies: [{ name: "stale read" }] })
  })

  it("must not also be written as a string", () => {
    expect(() => judged("1", `"1"`)).toThrow(`a key is recorded both as 1 and as "1"`)
  })

  it("is never rounded to another key", () => {
    expect(() => judged("9007199254740992", "9007199254740993")).toThrow("is too large here; write it as a string")
  })
})
