import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { type AnyModel, type Clock, ignore, machine, named, system, unordered } from "../../../../src/index.ts"

const Message = Schema.TaggedUnion({ Ask: {}, Answer: {} })

/** A server, and a client that sends it up to `most` requests. */
const clientAndServer = (
  { isTold = true, most = Infinity }: { readonly isTold?: boolean; readonly most?: number } = {},
) => {
  const { next, process, send, setTimer } = machine({
    volatile: { asked: Schema.Literals([1, 2]), answered: Schema.Boolean },
    messages: Message,
    timers: ["retry"],
  })
  const ask = send("server", { _tag: "Ask" })
  const client = process({
    initial: { asked: 1, answered: false },
    start: (state) => next(state, ask, setTimer("retry", 1)),
    receive: { Answer: (state) => next({ ...state, answered: true }) },
    timers: {
      retry: (state) =>
        state.answered || state.asked === most
          ? ignore
          : next({ ...state, asked: most === Infinity ? 1 : 2 }, ask, setTimer("retry", 1)),
    },
    observed: ["answered"],
    ...(isTold && { exhausted: (state) => state.asked === most && !state.answered }),
  })
  const answering = machine({ messages: Message })
  const server = answering.process({
    initial: {},
    receive: { Ask: (state, _, { from }) => answering.next(state, answering.send(from, { _tag: "Answer" })) },
  })
  return [named("client", client), named("server", server)] as const
}

const outcomeOf = (model: AnyModel) => {
  const { properties: [result], remarks } = Effect.runSync(check(model))
  return [result?.verdict, ...remarks ?? []]
}
const undecided = (bound: string) => [
  "incomplete",
  `answered is undecided: ${bound} cuts off a behaviour that could still satisfy it; relax that bound`,
]

describe("a behaviour cut off by a bound", () => {
  const lossy = unordered({ loss: "unbounded", duplication: "unbounded" })

  it("leaves liveness undecided if a process reports that its budget is exhausted", () => {
    const limited = (isTold: boolean) => {
      const { eventually, model } = system({
        name: "asking",
        processes: clientAndServer({ isTold, most: 2 }),
        network: lossy,
      })
      return outcomeOf(model({ answered: eventually((s) => s.answered.client) }))
    }
    expect(limited(true)).toEqual(undecided("the budget of client"))
    // Without `exhausted`, giving up violates the property.
    expect(limited(false)).toEqual(["violated"])
  })

  it("is still a deadlock if the bound is a process's budget", () => {
    const { deadlockFree, model } = system({ name: "asking", processes: clientAndServer({ most: 2 }), network: lossy })
    expect(outcomeOf(model({ answered: deadlockFree((s) => s.answered.client) }))).toEqual(["violated"])
  })

  it("leaves liveness undecided at the clock's horizon, even while messages circulate", () => {
    const timed = (clock: Clock, isBusy: boolean) => {
      const talking = machine({ messages: Message })
      const talk = (to: string, begins: boolean) =>
        talking.process({
          initial: {},
          start: (state) => begins ? talking.next(state, talking.send(to, { _tag: "Ask" })) : talking.next(state),
          receive: { Ask: (state) => talking.next(state, talking.send(to, { _tag: "Ask" })) },
        })
      const waiting = machine({ volatile: { answered: Schema.Boolean }, messages: Message, timers: ["end"] })
      const client = waiting.process({
        initial: { answered: false },
        start: (state) => waiting.next(state, waiting.setTimer("end", 3)),
        timers: { end: () => waiting.next({ answered: true }) },
        observed: ["answered"],
      })
      const { eventually, model } = system({
        name: "timed",
        processes: [
          named("client", client),
          ...isBusy ? [named("one", talk("other", true)), named("other", talk("one", false))] : [],
        ],
        network: unordered(),
        clock,
      })
      return outcomeOf(model({ answered: eventually((s) => s.answered.client) }))
    }
    expect(timed({}, true)).toEqual(["holds"])
    expect(timed({ horizon: 3 }, true)).toEqual(["holds"])
    expect(timed({ horizon: 2 }, false)).toEqual(undecided("the horizon of the clock"))
    expect(timed({ horizon: 2 }, true)).toEqual(undecided("the horizon of the clock"))
  })

  it("leaves liveness undecided at the state constraint", () => {
    const { eventually, model } = system({ name: "asking", processes: clientAndServer(), network: unordered() })
    const few = model({ answered: eventually((s) => s.answered.client) }, (s) => s.network.size < 2)
    expect(outcomeOf(few)).toEqual(undecided("the constraint"))
  })
})
