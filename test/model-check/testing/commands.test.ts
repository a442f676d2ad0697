import { Effect } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { commandsOf } from "../../../model-check/testing/testing.ts"
import { twoPhaseCommit } from "../../../src/commit/two-phase-commit/constructors.ts"
import { append, list, range, tail, unordered, variables } from "../../../src/index.ts"
import { runDetails } from "../../support/run-details.ts"
import { slow } from "../../support/slow.ts"

const { action, model } = variables({ waiting: list(["a", "b"], 4), served: ["nobody", "a", "b"] })
const queue = model({
  name: "queue",
  initial: { waiting: [], served: "nobody" },
  actions: {
    arrive: action({ who: ["a", "b"] }, (s, { who }) => s.waiting.length < 4 ? { waiting: append(who) } : {}),
    serve: action((s) => {
      const first = s.waiting[0]
      return first !== undefined && { waiting: tail, served: first }
    }),
  },
})

/** A bounded queue that drops arrivals when full. */
class BoundedQueue {
  readonly #capacity: number
  readonly #waiting: Array<"a" | "b"> = []
  constructor(capacity: number) {
    this.#capacity = capacity
  }
  arrive(who: "a" | "b") {
    if (this.#waiting.length < this.#capacity) this.#waiting.push(who)
  }
  async serve(): Promise<"nobody" | "a" | "b"> {
    return this.#waiting.shift() ?? "nobody"
  }
}

const { begin, command } = commandsOf(queue, {
  arrive: (places: BoundedQueue, { who }) => {
    places.arrive(who)
    return {}
  },
  serve: async (places) => ({ served: await places.serve() }),
})
const checked = (capacity: number) =>
  runDetails(
    fc.property(
      fc.commands([fc.nat().map(command)], { size: "+1" }),
      (commands) => fc.asyncModelRun(() => ({ model: begin(), real: new BoundedQueue(capacity) }), commands),
    ),
    { seed: 1, numRuns: 300 },
  )

describe("commands from a model", () => {
  slow("pass if the system matches the model", async () => {
    expect((await checked(4)).failed).toBe(false)
  })

  it("find a divergence, which fast-check shrinks to the necessary steps", async () => {
    const { counterexample, errorInstance } = await checked(1)
    expect(String(counterexample?.[0])).toMatch(/^arrive\(who: .\),arrive\(who: .\),serve,serve/)
    expect(String(errorInstance)).toMatch(
      /queue: the system diverges from the model\n[^]*4 serve\n[^]*served is nobody, expected ./,
    )
  })

  it("print the steps of the run that failed, although shrinking has run them in other states since", async () => {
    const { action, model } = variables({ n: range(0, 50) })
    const actions = Object.fromEntries(
      range(0, 2).map((turn) => [`turn${turn}`, action((s) => s.n < 50 && s.n % 3 === turn && { n: s.n + 1 })]),
    )
    // The real counter stops at 4, so every failing run is the same.
    const count = (real: any) => ({ n: real.n = Math.min(real.n + 1, 4) })
    const { begin, command } = commandsOf(
      model({ name: "turns", initial: { n: 0 }, actions }),
      { turn0: count, turn1: count, turn2: count },
    )
    const property = fc.property(
      fc.commands([fc.nat().map(command)]),
      (commands) => fc.asyncModelRun(() => ({ model: begin(), real: { n: 0 } }), commands),
    )
    for (const seed of range(1, 5)) {
      const { counterexample } = await runDetails(property, { seed })
      expect(String(counterexample?.[0]).replace(/ \/\*.*/, "")).toBe("turn0,turn1,turn2,turn0,turn1")
    }
  })

  it("run the Effect that a system returns", async () => {
    const wrong = () => Effect.succeed({ served: "b" } as const)
    const { begin, command } = commandsOf(queue, { arrive: wrong, serve: wrong })
    await expect(command(0).run(begin(), undefined)).rejects.toThrow("served is b, expected nobody")
  })

  it("include instances that are discovered later, such as message deliveries", async () => {
    const { begin, command } = commandsOf(
      twoPhaseCommit({ participants: 2, maxDecisionRequests: 0, network: unordered() }).model(),
      { deliver: () => ({}), timeout: () => ({}), "p1.vote": () => ({}), "p2.vote": () => ({}) } as never,
    )
    const run = begin()
    for (let number = 0; number < 50 && command(number).check(run); number++) await command(number).run(run, undefined)
    expect(new Set(run.steps.map(({ action }) => action)).size).toBeGreaterThan(2)
  })
})
