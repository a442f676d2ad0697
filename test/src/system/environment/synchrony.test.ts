import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { replay } from "../../../../model-check/testing/replay.ts"
import {
  type AnyModel,
  eventuallySynchronous,
  fair,
  faultsEnd,
  ignore,
  machine,
  named,
  system,
  unordered,
  variables,
  variant,
} from "../../../../src/index.ts"
import { slow } from "../../../support/slow.ts"

const verdictOf = (model: AnyModel) => {
  const { properties: [result], assumptions } = Effect.runSync(check(model))
  return {
    verdict: result?.verdict,
    again: result?.trace && replay(model, result.trace).violation?.property,
    assumptions,
  }
}

const Message = Schema.TaggedUnion({
  Ask: { attempt: Schema.Literals([0, 1]) },
  Answer: { attempt: Schema.Literals([0, 1]) },
})

/** A client that retries on a timeout, and ignores responses to its previous attempt. */
const impatient = () => {
  const asking = machine({
    volatile: { attempt: Schema.Literals([0, 1]), answered: Schema.Boolean },
    messages: Message,
    timers: ["retry"],
  })
  const ask = (attempt: 0 | 1) =>
    asking.next({ attempt, answered: false }, asking.send("server", { _tag: "Ask", attempt }), asking.setTimer("retry"))
  const client = asking.process({
    initial: { attempt: 0, answered: false },
    start: () => ask(0),
    receive: {
      Answer: (state, { attempt }) => attempt === state.attempt ? asking.next({ ...state, answered: true }) : ignore,
    },
    timers: { retry: ({ answered, attempt }) => answered ? ignore : ask(attempt === 0 ? 1 : 0) },
    observed: ["answered"],
  })
  const answering = machine({ messages: Message })
  const server = answering.process({
    initial: {},
    receive: {
      Ask: (state, { attempt }, { from }) => answering.next(state, answering.send(from, { _tag: "Answer", attempt })),
    },
  })
  return { processes: [named("client", client), named("server", server)] as const }
}

describe("eventual synchrony", () => {
  slow("assumes that faults and premature timeouts eventually stop", () => {
    const { eventually, model } = system({
      name: "impatient",
      ...impatient(),
      network: unordered({ loss: "unbounded", duplication: "unbounded" }),
      faults: { crashRecovery: { total: "unbounded", of: ["server"] } },
    })
    const responds = model({ answered: eventually((s) => s.answered.client) })
    expect(verdictOf(responds)).toMatchObject({ verdict: "violated", again: "answered" })
    // Even without faults, every response may arrive after the timeout.
    expect(verdictOf(faultsEnd(responds))).toMatchObject({ verdict: "violated", again: "answered" })
    const { assumptions, verdict } = verdictOf(eventuallySynchronous(responds))
    expect(verdict).toBe("holds")
    expect(assumptions).toContainEqual({
      kind: "fairness",
      description: "faults eventually stop, and from then on no timer fires while a message can be delivered",
    })
  })

  it("assumes that wrong suspicions eventually stop", () => {
    const { next, process, send, setTimer } = machine({
      volatile: { trusts: Schema.Boolean },
      messages: Message,
      timers: ["leader"],
    })
    const ask = send("leader", { _tag: "Ask", attempt: 0 })
    const follower = process({
      initial: { trusts: true },
      start: (state) => next(state, setTimer("leader")),
      receive: { Answer: () => next({ trusts: true }, setTimer("leader")) },
      timers: { leader: () => next({ trusts: false }, ask) },
      observed: ["trusts"],
    })
    const { processes: [, leader] } = impatient()
    const { eventuallyAlways, model } = system({
      name: "suspicious",
      processes: [named("follower", follower), named("leader", leader.process)],
      network: unordered(),
      detector: "unreliable",
    })
    const trusting = model({ trusts: eventuallyAlways((s) => s.trusts.follower) })
    expect(verdictOf(trusting)).toMatchObject({ verdict: "violated", again: "trusts" })
    expect(verdictOf(eventuallySynchronous(trusting)).verdict).toBe("holds")
  })

  slow("is preserved by variants and by withProperties", () => {
    const { eventually, model } = system({
      name: "impatient",
      ...impatient(),
      network: unordered({ duplication: "unbounded" }),
    })
    const responds = eventuallySynchronous(model({ answered: eventually((s) => s.answered.client) }))
    expect(verdictOf(variant(responds, "the same", () => ({}))).verdict).toBe("holds")
    const other = responds.withProperties?.({ answered: eventually((s) => s.answered.client) }) as AnyModel
    expect(verdictOf(other).verdict).toBe("holds")
  })

  it("is rejected for plain models and for systems with a clock", () => {
    const { action, model } = variables({ on: Schema.Boolean })
    const lamp = model({
      name: "lamp",
      initial: { on: false },
      actions: { light: fair(action(() => ({ on: true })), "weak") },
    })
    expect(() => eventuallySynchronous(lamp)).toThrow("needs the unmodified model of a system without a clock")
    const timed = system({ name: "timed", ...impatient(), network: unordered(), clock: {} }).model()
    expect(() => eventuallySynchronous(timed)).toThrow("give the network a delay")
  })
})
