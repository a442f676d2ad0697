import { describe, expect, it } from "vitest"
import { tutorialCommit, type TutorialCommitRules } from "../../../src/commit/index.ts"
import { fifo } from "../../../src/index.ts"
import { HandDriven } from "../hand-driven.ts"

type Answer = "Yes" | "No" | "Exception"

const start = (rules: TutorialCommitRules = {}, several: { readonly coordinators?: number } = {}) =>
  new HandDriven(tutorialCommit({ participants: 2, rules, network: fifo(), ...several }).definition)

/** Both participants give these responses, and all messages are delivered. */
const answer = (run: HandDriven, ...answers: readonly [Answer, Answer]) => {
  run.deliverAll()
  answers.forEach((answer, index) =>
    run.dispatch(`p${index + 1}`, { _tag: "Input", input: "answer", args: { answer } })
  )
  run.deliverAll()
}

const seen = (run: HandDriven) => ({
  told: run.answers,
  decisions: ["p1", "p2"].map((name) => run.states.get(name).decision),
})

describe("the two-phase commit of the tutorials", () => {
  it.each<[Answer, Answer, string]>([
    ["Yes", "Yes", "committed"],
    ["Yes", "No", "aborted"],
    ["Exception", "No", "aborted"],
  ])(
    "with all fixes, the responses %s and %s give the outcome %s",
    (one, other, outcome) => {
      const run = start()
      answer(run, one, other)
      expect(seen(run)).toEqual({ told: [outcome], decisions: [outcome, outcome] })
      expect(run.timers).toEqual(new Set())
    },
  )

  it.each<[TutorialCommitRules, Answer, ReadonlyArray<string>, string]>([
    [{ commit: "never" }, "Yes", [], "none"],
    [{ commit: "notAwaited" }, "Yes", ["committed"], "none"],
    [{ rollback: "notAwaited" }, "No", ["aborted"], "none"],
    [{ exception: "escapes" }, "Exception", [], "none"],
  ])("as taught, %j: p1 never learns the decision after the response %s", (rules, other, told, decision) => {
    const run = start(rules)
    answer(run, "Yes", other)
    expect(seen(run)).toMatchObject({ told, decisions: [decision, other === "Yes" ? "none" : "aborted"] })
  })

  it.each<[Answer, string]>([["Yes", "committed"], ["No", "aborted"], ["Exception", "aborted"]])(
    "as taught, lets a participant reject the commit: the second response %s is reported as %s",
    (second, outcome) => {
      const run = start({ commit: "asksAgain" })
      answer(run, "Yes", "Yes")
      expect(seen(run)).toEqual({ told: [], decisions: ["none", "none"] })
      answer(run, "Yes", second)
      expect(seen(run)).toEqual({ told: [outcome], decisions: ["committed", outcome] })
      // Its vote is still yes, which should have been binding.
      expect(run.states.get("p2").vote).toBe("yes")
    },
  )

  it("aborts when a participant times out, or waits forever if there is no timeout", () => {
    const run = start()
    run.timeout("c1", "answers")
    run.deliverAll()
    expect(seen(run)).toEqual({ told: ["aborted"], decisions: ["aborted", "aborted"] })
    expect(start({ timeout: "none" }).timers).toEqual(new Set())
  })

  it.each([["none", "aborted"], ["compared", "committed"]] as const)(
    "with identifier: %s, a transaction ends as %s when another one rolls back",
    (identifier, decision) => {
      const run = start({ identifier }, { coordinators: 2 })
      run.deliverAll()
      // Both are preparing for the first coordinator, and have rejected the second.
      expect(["p1", "p2"].map((name) => run.states.get(name).coordinator)).toEqual(["c1", "c1"])
      answer(run, "Yes", "Yes")
      expect(seen(run).decisions).toEqual([decision, decision])
    },
  )

  it("costs 3n messages in 3 rounds, or 4n in 4 with asksAgain", () => {
    const run = start()
    answer(run, "Yes", "Yes")
    expect([run.sent, run.rounds]).toEqual([6, 3])
    const again = start({ commit: "asksAgain" })
    answer(again, "Yes", "Yes")
    answer(again, "Yes", "Yes")
    expect([again.sent, again.rounds]).toEqual([8, 4])
  })
})
