import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { judge, recorded, type RecordedOperation } from "../../../model-check/oracle/index.ts"
import { objectOf } from "../../../model-check/testing/testing.ts"
import { record, variables } from "../../../src/index.ts"
import { reaching } from "../../support/reaching.ts"
import { runDetails } from "../../support/run-details.ts"
import { randomHistory, type Subject, subjects } from "../oracle/histories/random-history.ts"

const cell = variables({ value: [0, 1, 2] })

describe("a model as a sequential specification", () => {
  it("gives the same verdicts as the equivalent built-in object", async () => {
    const { action, model } = cell
    const register = objectOf(model({
      name: "register",
      initial: { value: 0 },
      actions: { Read: action(() => ({})), Write: action({ value: [0, 1, 2] }, (_, { value }) => ({ value })) },
    }))
    const subject = subjects.find(({ name }) => name === "register") as Subject
    const seen = { consistent: 0, inconsistent: 0, unknown: 0 }
    await fc.assert(
      fc.property(randomHistory(subject), (history) => {
        const { verdict } = judge(subject.object, history)
        seen[verdict]++
        const inItsWords = history.map((one: RecordedOperation<any, any>) =>
          one.outcome._tag === "Ok"
            ? {
              ...one,
              outcome: {
                ...one.outcome,
                result: "value" in one.outcome.result ? { value: one.outcome.result.value } : {},
              },
            }
            : one
        )
        expect(judge(register, inItsWords).verdict).toBe(verdict)
      }),
      reaching(1_000, { consistent: 100, inconsistent: 100 }, () => seen),
    )
  })

  it("may start in any initial state, until a result determines which", () => {
    const { action, model } = cell
    const { initial, operations, step } = objectOf(model({
      name: "any",
      initial: [{ value: 0 }, { value: 1 }],
      actions: { look: action(() => ({})), next: action((s) => s.value < 2 && { value: s.value + 1 as 1 | 2 }) },
    }))
    expect(operations).toEqual([{ _tag: "look" }, { _tag: "next" }])
    expect(step(initial, { _tag: "look" }, undefined)).toHaveLength(2)
    const [one = initial] = step(initial, { _tag: "look" }, { result: { value: 1 } })
    expect(step(one, { _tag: "look" }, { result: { value: 0 } })).toEqual([])
    const [two = initial] = step(one, { _tag: "next" }, undefined)
    expect(step(two, { _tag: "next" }, undefined)).toEqual([])
  })

  it("rejects unknown actions, parameters and variables", () => {
    const { action, model } = cell
    const { initial, step } = objectOf(model({
      name: "one",
      initial: { value: 0 },
      actions: { set: action({ to: [1, 2] }, (_, { to }) => ({ value: to })) },
    }))
    expect(() => step(initial, { _tag: "sett", to: 1 } as any, undefined)).toThrow(
      "unknown action sett; did you mean set?",
    )
    expect(() => step(initial, { _tag: "set", too: 1 } as any, undefined)).toThrow("unknown parameter too of set")
    expect(() => step(initial, { _tag: "set", to: 1 }, { result: { valu: 1 } as any })).toThrow("valu")
  })

  it("finds a race between overlapping calls under fast-check's scheduler", async () => {
    const { action, model } = variables({ seats: record(["a", "b"], ["nobody", "x", "y"]) })
    const seats = objectOf(model({
      name: "seats",
      initial: { seats: { a: "nobody", b: "nobody" } },
      actions: {
        book: action(
          { seat: ["a", "b"], who: ["x", "y"] },
          (s, { seat, who }) => s.seats[seat] === "nobody" && { seats: { [seat]: who } },
        ),
        refuse: action({ seat: ["a", "b"], who: ["x", "y"] }, (s, { seat }) => s.seats[seat] !== "nobody" && {}),
      },
    }))
    /** Checks that the history of two clients is linearizable under random schedules. */
    const tried = (isAtomic: boolean) =>
      runDetails(
        fc.property(
          fc.scheduler(),
          fc.array(fc.constantFrom("a", "b"), { maxLength: 4 }),
          async (scheduler, wanted) => {
            const taken = new Map<string, string>()
            const pause = scheduler.scheduleFunction(async () => {})
            const operations: Array<RecordedOperation<any, any>> = []
            let at = 0
            const client = async (who: "x" | "y") => {
              for (const seat of wanted) {
                const invoked = at++
                const isFree = !taken.has(seat)
                if (!isAtomic) await pause()
                if (isFree) taken.set(seat, who)
                await pause()
                // The response determines the operation: a booking or a rejection.
                const operation = { _tag: isFree ? "book" : "refuse", seat, who }
                operations.push({ process: who, operation, invoked, outcome: { _tag: "Ok", result: {}, at: at++ } })
              }
            }
            await scheduler.waitFor(Promise.all([client("x"), client("y")]))
            expect(judge(seats, operations).verdict).toBe("consistent")
          },
        ),
        // How far a schedule shrinks may depend on the seed.
        { numRuns: 100, seed: 2 },
      )
    expect((await tried(true)).failed).toBe(false)
    const { counterexample, failed } = await tried(false)
    expect(failed).toBe(true)
    expect(counterexample?.[1]).toHaveLength(1)
  })

  it("provides the operations of a recorded system", async () => {
    const { action, model } = cell
    const object = objectOf(model({
      name: "counter",
      initial: { value: 0 },
      actions: { next: action((s) => s.value < 2 && { value: s.value + 1 as 1 | 2 }) },
    }))
    let value: 0 | 1 | 2 = 0
    const system = recorded(object, { next: () => ({ value: ++value as 1 | 2 }) })
    await system.call("a", { _tag: "next" })
    await system.call("b", { _tag: "next" })
    expect(judge(object, system.operations).verdict).toBe("consistent")
  })
})
