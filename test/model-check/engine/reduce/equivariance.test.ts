import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import { SymmetricModel } from "../../../../model-check/engine/reduce/symmetric-model.ts"
import {
  type AnyModel,
  bag,
  defer,
  list,
  machine,
  named,
  names,
  NotSymmetric,
  record,
  set,
  symmetric,
  system,
  unordered,
  variables,
} from "../../../../src/index.ts"
import { jobQueue } from "../../../bench/symmetric-models.ts"
import { naiveInitial, naiveState, naiveSteps, plain, type State, text } from "../../../support/naive-twin.ts"
import { reaching } from "../../../support/reaching.ts"
import { all } from "../../../support/replay.ts"
import { slow } from "../../../support/slow.ts"

const explored = (model: AnyModel, options: SearchOptions = {}) => {
  const search = new ExplicitSearch(model, options)
  while (!search.run(60_000));
  return search.report()
}

type Names = ReadonlyArray<string>

/** Independent parts of a state: how each changes, and what a function may observe of it and one name. */
const PARTS = {
  line: {
    step: (s: State, p: string) => s.line.length < 2 && !s.line.includes(p) && { line: [...s.line, p] },
    probes: [(s, p) => s.line.includes(p), (s, p) => s.line[1] === p, (s) => s.line.length, (s) => s.line.join()],
  },
  queue: {
    step: (s: State, p: string) => s.queue.length < 2 && { queue: [...s.queue, p] },
    probes: [(s, p) => s.queue[0] === p, (s) => s.queue[0] === s.queue[1], (s) => s.queue[1]],
  },
  seen: {
    step: (_: State, p: string) => ({ seen: { add: [p] } }),
    probes: [(s, p) => s.seen.has(p), (s) => s.seen.size, (s) => [...s.seen][1], (s) => [...s.seen].join()],
  },
  mail: {
    step: (s: State, to: string) => s.mail.size < 2 && { mail: { add: [{ to }] } },
    probes: [(s, to) => s.mail.some({ to }), (s, to) => s.mail.where({ to }).length, (s) => [...s.mail][1]?.to],
  },
  up: {
    step: (_: State, p: string) => ({ up: { [p]: true } }),
    probes: [
      (s, p) => s.up[p],
      (s, _, P) => P.some((p) => s.up[p]),
      (s, p, P) => P.some((q) => q !== p && s.up[q] && s.seen.has(q)),
      (s, _, P) => P.findLast((p) => s.up[p]),
    ],
  },
} satisfies {
  readonly [part: string]: {
    readonly step: unknown
    readonly probes: ReadonlyArray<(s: State, p: string, P: Names) => unknown>
  }
}

const description = fc.record({
  size: fc.constantFrom(3, 4, 4, 5),
  parts: fc.shuffledSubarray(Object.keys(PARTS) as Array<keyof typeof PARTS>, { minLength: 1, maxLength: 2 }),
  /** Each is about the argument of the action, or else about a fixed name. */
  probes: fc.array(fc.record({ part: fc.nat(1), probe: fc.nat(11), about: fc.option(fc.nat(4), { freq: 2 }) }), {
    minLength: 1,
    maxLength: 4,
  }),
  target: fc.nat(),
  hasArgument: fc.boolean(),
})

it("rejects an action if and only if it is asymmetric in some reachable state, however few those are", async () => {
  const seen = { rejected: 0, accepted: 0 }
  await fc.assert(
    fc.property(description, ({ hasArgument, parts, probes, size, target }) => {
      const P: Names = symmetric(names("p", parts.length > 1 ? Math.min(size, 4) : size))
      const { action, model } = variables({
        line: Schema.Array(Schema.String),
        queue: list(P, 2),
        seen: set(P),
        mail: bag(Schema.Struct({ to: Schema.String })),
        up: record(P, [false, true]),
      })
      const base: AnyModel = model({
        name: "needle",
        initial: { line: [], queue: [], seen: [], mail: [], up: () => false },
        actions: Object.fromEntries(
          parts.map((part) => [part, action({ p: P }, (s, { p }) => PARTS[part].step(s, p) as {})]),
        ),
      })
      const states = new Map(naiveInitial(base).map((state) => [text(state), state]))
      for (const state of states.values()) {
        for (const { state: after } of naiveSteps(base, state)) states.set(text(after), after)
      }
      const wanted = [...states.values()][target % states.size]
      const matches = (s: State, p = P[0]) =>
        probes.every(({ about, part, probe }) => {
          const some = PARTS[parts[part % parts.length]].probes
          const observe = some[probe % some.length] as (s: State, p: string, P: Names) => unknown
          const fixed = about === null ? undefined : P[about % P.length]
          return observe(s, fixed ?? p, P) === observe(wanted, fixed ?? P[0], P)
        })
      const isSymmetric = P.slice(1).every((other) => {
        const swap = (name: string) => name === other ? P[0] : name === P[0] ? other : name
        return states.values().every((s) => {
          const image = naiveState(base, JSON.parse(JSON.stringify(plain(s)).replaceAll(/p\d/g, swap)))
          return hasArgument ? P.every((p) => matches(s, p) === matches(image, swap(p))) : matches(s) === matches(image)
        })
      })
      const needle = hasArgument
        ? action({ p: P }, (s, { p }) => matches(s, p) && {})
        : action((s) => matches(s) && {})
      let isRejected = false
      try {
        explored({ ...base, actions: { ...base.actions, needle } })
      } catch (error) {
        if (!(error instanceof NotSymmetric)) throw error
        isRejected = true
      }
      expect(isRejected).toBe(!isSymmetric)
      seen[isRejected ? "rejected" : "accepted"]++
    }),
    reaching(30, { accepted: 5, rejected: 5 }, () => seen),
  )
}, 7_200_000)

it("distinguishes names that seemed interchangeable until another permutation extended the read set", () => {
  const P = symmetric(names("p", 5))
  const { action, model } = variables({ up: set(P), seen: set(P), phase: [0, 1, 2] })
  const late = model({
    name: "late",
    initial: { up: [], seen: [], phase: 0 },
    actions: {
      start: action({ p: P.toReversed() }, (s, { p }) => s.phase === 0 && { up: { add: [p] }, phase: 1 }),
      see: action(
        { p: P.toReversed() },
        (s, { p }) => s.phase === 1 && !s.up.has(p) && { seen: { add: [p] }, phase: 2 },
      ),
      needle: action((s) => s.up.has("p1") && s.seen.has("p2") && {}),
    },
  })
  expect(() => explored(late)).toThrow("action needle is not symmetric")
})

for (const kind of ["array", "list"] as const) {
  slow(`calls the functions of a queue of jobs (${kind}) about as often as without the reduction`, () => {
    const model = jobQueue({ workers: 2, jobs: 4, kind })
    const [reduced, whole] = [explored(model), explored(model, { symmetry: false })]
    expect([reduced.distinct, whole.distinct]).toEqual([12, 253])
    expect(reduced.userCalls).toBeLessThan(1.1 * whole.userCalls + 40)
  })

  // The proof for 7 jobs tries more than 100,000 permutations in one state, and takes seconds.
  slow(`accepts a queue of symmetric jobs (${kind})`, () => {
    const model = jobQueue({ workers: 4, jobs: all ? 7 : 3, kind })
    expect(explored(model)).toMatchObject({ verdict: "holds", distinct: all ? 30 : 10 })
  }, 600_000)
}

slow("tries each subset of a set once, not each order of its members", () => {
  const P = symmetric(names("v", 9))
  const { action, always, model } = variables({ counted: set(P) })
  const votes = model({
    name: "votes",
    initial: { counted: [] },
    actions: { count: action({ v: P }, (_, { v }) => ({ counted: { add: [v] } })) },
    properties: { bounded: always((s) => s.counted.size <= 9) },
  })
  const { distinct, userCalls } = explored(votes)
  expect(distinct).toBe(10)
  expect(userCalls).toBeLessThan(2 ** 9 + 100)
})

it("reports too many permutations as unverifiable, not as asymmetric", () => {
  const model = jobQueue({ workers: 1, jobs: 4, kind: "array" })
  const { compiled } = new SymmetricModel(model, [names("j", 4)], { limit: 10, isExhaustive: true })
  expect(() => compiled.enabled(compiled.state({ queue: ["j2", "j1", "j3"], runs: { w1: "idle" } }))).toThrow(
    "the symmetry of action add cannot be verified: it distinguishes too many permutations of the names; declare fewer",
  )
})

slow("verifies a refinement mapping in every state, also after the mapping has lost its decision tree", () => {
  const ps = symmetric(names("p", 2))
  const Flag = variables({ isRaised: Schema.Boolean })
  const neverRaised = Flag.model({ name: "flag", initial: { isRaised: false }, actions: {}, properties: {} })
  const { action, model, refines } = variables({
    warmUp: Schema.Int,
    x: record(ps, Schema.Boolean),
    y: record(ps, Schema.Boolean),
  })
  const lastWarmUp = 3_000
  const oneProcessSetsBoth = model({
    name: "one process sets both",
    initial: { warmUp: 0, x: () => false, y: () => false },
    actions: {
      warmUp: action((s) => s.warmUp < lastWarmUp && { warmUp: s.warmUp + 1 }),
      set: action(
        { p: ps, flag: ["x", "y"] },
        (s, { flag, p }) =>
          s.warmUp === lastWarmUp && ps.every((q) => q === p || !(s.x[q] || s.y[q])) && { [flag]: { [p]: true } },
      ),
    },
    properties: {
      // During the warm-up it reads the whole state. Afterwards it reads only x.p2 in the explored states.
      stays: refines(neverRaised, {
        isRaised: (s) => s.warmUp < lastWarmUp ? ps.some((p) => s.x[p] || s.y[p]) : s.x.p2 && s.y.p2,
      }),
    },
  })
  expect(explored(oneProcessSetsBoth, { symmetry: false }).verdict).toBe("violated")
  expect(() => explored(oneProcessSetsBoth)).toThrow(NotSymmetric)
})

describe("the tick of a system", () => {
  const { input, next, process, send, setTimer } = machine({
    messages: Schema.TaggedStruct("Hello", {}),
    timers: ["wait"],
  })
  /** Without `deliver`, only the tick calls the handler. */
  const ticking = (deferring: Names): AnyModel => {
    const one = (self: string) =>
      process({
        initial: {},
        inputs: { go: input({}, (state) => next(state, send(self, { _tag: "Hello" }), setTimer("wait", 3))) },
        receive: { Hello: (state) => deferring.includes(self) ? defer : next(state) },
        timers: { wait: (state) => next(state) },
      })
    const whole: AnyModel = system({
      name: "ticking",
      processes: ["p1", "p2"].map((name) => named(name, one(name))),
      network: unordered({ delay: { min: 0, max: 1 } }),
      clock: {},
      symmetric: [["p1", "p2"]],
    }).model({}, (s) => s.network.size < 2)
    const { deliver: _, ...actions } = whole.actions
    return { ...whole, actions }
  }

  slow("is rejected if a handler makes it asymmetric", () => {
    expect(explored(ticking(["p1", "p2"]), { symmetry: true }).symmetric).toEqual([["p1", "p2"]])
    expect(() => explored(ticking(["p2"]), { symmetry: true })).toThrow("action tick is not symmetric in p1, p2")
  })

  it("is proved in full once it is wrapped", () => {
    const model = ticking([])
    const { tick } = model.actions
    const run = (s: State, args: {}) => !s.timers.some({ process: "p2" }) && tick?.run(s, args)
    expect(() =>
      explored({ ...model, actions: { ...model.actions, tick: { parameters: {}, run } } }, { symmetry: true })
    )
      .toThrow("action tick is not symmetric")
  })
})

describe("an invariant with two quorums as parameters", () => {
  /** Each process votes once. Any list of all processes but one is a quorum. */
  const voting = (size: number, holds: (yes: Names, no: Names, vote: State) => boolean): AnyModel => {
    const P: Names = symmetric(names("p", size))
    const quorums = P.map((absent) => P.filter((p) => p !== absent))
    const { action, always, model } = variables({ vote: record(P, ["none", "yes", "no"]) })
    return model({
      name: "voting",
      initial: { vote: () => "none" },
      actions: {
        vote: action(
          { p: P, vote: ["yes", "no"] },
          (s, { p, vote }) => s.vote[p] === "none" && { vote: { [p]: vote } },
        ),
      },
      properties: { agreement: always({ yes: quorums, no: quorums }, (s, { no, yes }) => holds(yes, no, s.vote)) },
    })
  }

  slow("is verified without trying each permutation of the quorums", () => {
    const model = voting(10, (yes, no, vote) => yes.some((p) => vote[p] !== "yes") || no.some((p) => vote[p] !== "no"))
    expect(explored(model)).toMatchObject({ verdict: "holds", distinct: 66 })
  })

  it("is violated by the shortest trace", () => {
    const model = voting(4, (yes, no, vote) => yes.some((p) => vote[p] !== "yes") || no.every((p) => vote[p] !== "no"))
    expect(explored(model).properties).toMatchObject([{ verdict: "violated", trace: { steps: { length: 5 } } }])
  })

  it("is rejected if it is false only in a permutation of an explored state", () => {
    const model = voting(4, (_yes, _no, vote) => vote["p4"] === "none" || vote["p1"] !== "none")
    expect(() => explored(model)).toThrow(/property agreement.* is not symmetric/)
  })
})
