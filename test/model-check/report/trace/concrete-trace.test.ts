import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { sequenceDiagram } from "../../../../model-check/report/diagram/sequence-diagram.ts"
import { spaceTimeOf } from "../../../../model-check/report/diagram/space-time.ts"
import { checkResult } from "../../../../model-check/report/reporters/json.ts"
import { outcomeText } from "../../../../model-check/report/reporters/outcome-text.ts"
import { plain } from "../../../../model-check/report/text/paint.ts"
import { traceLines } from "../../../../model-check/report/trace/trace.ts"
import { replay } from "../../../../model-check/testing/replay.ts"
import { majority, singleDecreePaxos } from "../../../../src/consensus/index.ts"
import { type AnyModel, type CounterAbstraction, fair, set, unordered, variables, view } from "../../../../src/index.ts"
import { slow, slowRows } from "../../../support/slow.ts"

const checked = (model: AnyModel) => {
  const report = Effect.runSync(check(model))
  const outcome = {
    suite: "",
    configuration: "",
    constants: {},
    expected: { verdict: "holds" },
    model,
    report,
  } as const
  return { outcome, text: outcomeText(outcome, plain), trace: report.properties[0].trace! }
}

describe("a counterexample under a view", () => {
  const { action, always, each, eventually, model } = variables({
    waiting: set(Schema.Struct({ client: Schema.String, id: Schema.Int })),
    turn: [0, 1, 2],
  })
  const desk = (turns: number) => ({
    name: "desk",
    initial: { waiting: [{ client: "c1", id: 5 }], turn: 0 as const },
    actions: {
      renew: fair(
        action(
          { ticket: each("waiting") },
          (s, { ticket }) =>
            s.turn < turns && { waiting: [{ ...ticket, id: ticket.id + 1 }], turn: ([1, 2, 0] as const)[s.turn] },
        ),
        "weak",
      ),
    },
  })
  const early = model({ ...desk(2), properties: { early: always({ ticket: each("waiting") }, (s) => s.turn < 2) } })

  it.each<CounterAbstraction>([
    { difference: ["id"] },
    ...slowRows([{ order: ["id"] }, { nothing: ["id"] }]),
    ...slowRows([{ difference: ["id"], per: { owners: ["c1", "c2"], fields: ["client"] } }]),
  ])("is printed as it is without %j", (numbers) => {
    const viewed = view(early, numbers)
    const { text, trace } = checked(viewed)
    const { trace: actual } = checked(early)
    expect(trace.steps.map(({ renumbered }) => renumbered)).toEqual([undefined, true, true])
    expect(traceLines(viewed, trace)).toEqual(traceLines(early, actual))
    expect(spaceTimeOf(viewed, trace)).toEqual(spaceTimeOf(early, actual))
    expect(text).toMatch(/always for .*id: 7[^]*2 renew\(.*id: 6/)
  })

  slow("keeps the lowered numbers in JSON, which replays", () => {
    const viewed = view(early, { difference: ["id"] })
    const trace = checkResult(checked(viewed).outcome).properties[0].trace!
    const ticket = { client: "c1", id: 0 }
    expect(trace.steps[2]).toEqual({ action: "renew", parameters: { ticket }, state: { waiting: [ticket], turn: 2 } })
    expect(replay(viewed, trace).violation?.property).toBe("early")
  })

  slow("explains fairness with the printed numbers", () => {
    const endless = model({ ...desk(3), properties: { ends: eventually(() => false) } })
    const { text } = checked(view(endless, { difference: ["id"] }))
    expect(text).toContain("repeat forever with higher numbers")
    const [, taken, step] = /(renew.*) is taken in step (\d)/.exec(text)!
    expect(taken).toContain("id: 6")
    expect(text).toContain(`${step} ${taken}`)
  })

  slow("marks its renumbered steps if a domain cannot hold the actual numbers", () => {
    const { action, always, model } = variables({
      id: Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 1 })),
      steps: Schema.Int,
    })
    const narrow = model({
      name: "narrow",
      initial: { id: 0, steps: 0 },
      actions: { raise: action((s) => ({ id: s.id + 1, steps: s.steps + 1 })) },
      properties: { short: always((s) => s.steps < 2) },
    })
    expect(checked(view(narrow, { difference: ["id"] })).text).toContain("the view has renumbered the counters")
  })

  slow("never lowers the promise of a Paxos acceptor", () => {
    const { eventually, model } = singleDecreePaxos({
      proposals: [{ value: "v1", rounds: "unbounded" }, { value: "v2", rounds: "unbounded" }],
      quorums: majority(["a1"]),
      network: unordered(),
    })
    const decides = model(
      { decides: eventually((s) => s.decided.p1 !== null || s.decided.p2 !== null) },
      (s) => Math.max(s.highest.p1, s.highest.p2) < 4 && s.network.size <= 2,
    )
    const duel = view(decides, { difference: ["ballot", "highest", "promised"], multiplesOf: 2, nothing: ["begun"] })
    const { text, trace } = checked(duel)
    expect(text.match(/(?<=a1\.promised: ).*/g)).toEqual(["-1 → 1", "1 → 3"])
    expect(sequenceDiagram(duel, trace)).toContain("loop forever with higher numbers")
  })
})
