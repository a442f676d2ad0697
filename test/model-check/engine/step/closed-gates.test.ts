import { Effect, Schema } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { bag, fair, range, set, variables } from "../../../../src/index.ts"
import { naiveTwin } from "../../../support/naive-twin.ts"
import { slow } from "../../../support/slow.ts"

slow("evaluates gated instances whose count field widens long after the tables were built", () => {
  const { action, each, model } = variables({
    hour: range(0, 15),
    minute: range(0, 15),
    sent: bag(["one", "two", "three"]),
  })
  const crowded = model({
    name: "crowded",
    initial: { hour: 0, minute: 0, sent: ["one", "two", "three"] },
    actions: {
      tick: action((s) => s.minute < 15 ? { minute: s.minute + 1 } : s.hour < 15 && { hour: s.hour + 1, minute: 0 }),
      // Mostly nothing is received, so gates are closed.
      receive: action({ message: each("sent") }, (s, { message }) => s.minute === 9 && { sent: { remove: [message] } }),
      crowd: action((s) => s.hour === 14 && s.minute === 3 && s.sent.count("one") < 9 && { sent: { add: ["one"] } }),
    },
    properties: {},
  })
  const search = new ExplicitSearch(crowded)
  while (!search.run(Infinity));
  const { distinct, generated } = search.report()
  const twin = naiveTwin(crowded)
  expect([distinct, generated]).toEqual([twin.distinct, twin.generated])
})

it.each([
  { what: "set", sent: set(Schema.Int) },
  { what: "bag", sent: bag(Schema.Int) },
])("takes the steps over an element of a $what that the constraint has discovered", ({ sent }) => {
  const { action, always, each, model } = variables({ n: range(0, 3), sent, received: range(0, 3) })
  const probing = model({
    name: "probing",
    initial: { n: 0, sent: [], received: 0 },
    actions: {
      tick: action((s) => s.n < 3 && { n: s.n + 1 }),
      send: action((s) => s.n === 2 && s.sent.size === 0 && { sent: { add: [1] } }),
      receive: action({ message: each("sent") }, (_, { message }) => ({ received: message })),
    },
    // It is always true, but looks for the element 1 before any step has sent it.
    constraint: (s) => !s.sent.has(s.n),
    properties: { silent: always((s) => s.received === 0) },
  })
  for (const search of ["bfs", "dfs", "dfid", "symbolic"] as const) {
    expect([search, Effect.runSync(check(probing, { search })).verdict]).toEqual([search, "violated"])
  }
})

const READERS = ["constraint", "guard", "always", "step", "deadlockFree", "mapping", "eventually"] as const

/** A model in which one function looks for elements before they are sent. Its behaviours do not depend on which. */
const probedBy = (reader: typeof READERS[number]) => {
  const { action, always, deadlockFree, each, eventually, model, refines, step } = variables({
    n: range(0, 5),
    sent: set(Schema.Int),
    received: range(0, 100),
  })
  // The first probes share a word of the vector with other fields, and later ones make the vector grow.
  const probe = (by: typeof reader, s: { readonly n: number; readonly sent: { has(element: number): boolean } }) => {
    if (by === reader) { for (let at = 0; at < 10; at++) s.sent.has(10 * (s.n + 1) + at) }
    return true
  }
  const clock = variables({ n: range(0, 5) })
  const tick = clock.action((s) => s.n < 5 && { n: s.n + 1 })
  return model({
    name: "probed",
    initial: { n: 0, sent: [], received: 0 },
    actions: {
      tick: fair(action((s) => probe("guard", s) && s.n < 5 && { n: s.n + 1 }), "weak"),
      send: fair(action((s) => s.n > 1 && s.sent.size === 0 && { sent: { add: [10 * s.n] } }), "weak"),
      receive: fair(action({ message: each("sent") }, (_, { message }) => ({ received: message })), "weak"),
    },
    constraint: (s) => probe("constraint", s),
    properties: {
      invariant: always((s) => probe("always", s)),
      monotonic: step((before, after) => probe("step", after) && after.n >= before.n),
      ends: deadlockFree((s) => probe("deadlockFree", s) && s.received > 0),
      ticks: refines(clock.model({ name: "clock", initial: { n: 0 }, actions: { tick } }), {
        n: (s) => probe("mapping", s) ? s.n : 0,
      }),
      receives: eventually((s) => probe("eventually", s) && s.received > 0),
    },
  })
}

it.each(READERS)("finds the same states if elements are discovered by: %s", (reader) => {
  for (const kernel of [0, Infinity]) {
    const search = new ExplicitSearch(probedBy(reader), {}, { kernel })
    while (!search.run(0));
    // Six states have sent nothing. In the others, one of up to four messages was sent, and may have been received.
    expect(search.report()).toMatchObject({ verdict: "holds", distinct: 6 + 2 * (1 + 2 + 3 + 4) })
  }
})
