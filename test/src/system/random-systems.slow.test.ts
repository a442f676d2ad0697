import * as fc from "fast-check"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../model-check/engine/explore/explicit-search.ts"
import { TooLarge } from "../../../model-check/engine/explore/graph.ts"
import { type AnyModel, isLinearizable, isSequentiallyConsistent, register, variant } from "../../../src/index.ts"
import { agree, choices } from "../../support/agreement.ts"
import { explore } from "../../support/explore.ts"
import {
  checked,
  namesOf,
  randomSystem,
  restartDefaults,
  type SystemDescription,
  systemDescription,
  systemOf,
} from "../../support/random-system.ts"
import { reaching } from "../../support/reaching.ts"
import { models, replay } from "../../support/replay.ts"
import { type Core, inOrder, reach, simulator, type SystemGraph, text } from "../../support/system-simulator.ts"

/** The simulator and the twin are slow. */
const MAX_STATES = 400

/** The text of a state of a model as the simulator writes it. */
const textOf = (state: any): string =>
  text({
    ...state,
    timers: inOrder(state.timers),
    replies: inOrder(state.replies),
    ...(state.broken !== undefined && { broken: inOrder(state.broken) }),
    ...(state.unforced !== undefined && { unforced: inOrder(state.unforced) }),
    ...(state.network !== undefined && { network: inOrder(state.network) }),
    ...(state["yet to arrive"] !== undefined && { "yet to arrive": inOrder(state["yet to arrive"]) }),
  })

/** All steps of a model, by the state in which they can be taken. */
const stepsOf = (model: AnyModel): ReadonlyMap<string, ReadonlySet<string>> => {
  const { edges, states } = explore(model, 2 * MAX_STATES)
  const texts = states.map(textOf)
  const steps = new Map(texts.map((state) => [state, new Set<string>()]))
  for (const { action, from, parameters, to } of edges) {
    steps.get(texts[from])?.add(`${action}${text(parameters)} to ${texts[to]}`)
  }
  return steps
}

/** The least of these depths, which is the length of the shortest trace. */
const shortest = (depths: ReadonlyArray<number>): number | undefined =>
  depths.length === 0 ? undefined : Math.min(...depths)

/** The expected verdicts for the properties of random-system.ts, computed from the simulator's state graph. */
const verdictsOf = (description: SystemDescription, { depths, states, steps, texts }: SystemGraph) => {
  const { forbidden, network, recorded } = description
  const { goesOn, variables } = simulator(systemOf(description).definition, restartDefaults(description), true)
  const names = namesOf(description)
  const depthsWhere = (holds: (s: Core, index: number) => boolean) =>
    depths.filter((_, index) => holds(states[index], index))
  const kept = (s: Core, name: string) => s.state[name]?.["kept"] as number
  const violated = (lengths: ReadonlyArray<number>) =>
    lengths.length === 0 ? { verdict: "holds" } : { verdict: "violated", steps: shortest(lengths) }
  const found = (lengths: ReadonlyArray<number>) =>
    lengths.length === 0 ? { verdict: "violated" } : { verdict: "holds", steps: shortest(lengths) }
  /** Whether a state is terminal, disregarding the steps that satisfy the predicate. */
  const isTerminal = (s: Core, index: number, isIgnored: (step: SystemGraph["steps"][number][number]) => boolean) =>
    !goesOn(s) && (steps[index] ?? []).every(isIgnored)
  const changes = (index: number) => (steps[index] ?? []).filter(({ to }) => texts[to] !== texts[index])
  return {
    agree: violated(
      depthsWhere((s) =>
        names.some((one) =>
          names.some((other) =>
            one !== other && kept(s, one) === forbidden.kept && s.state[other]?.["lost"] === forbidden.lost
          )
        )
      ),
    ),
    keeps: violated(
      depthsWhere((s, index) => changes(index).some(({ to }) => names.some((of) => kept(s, of) > kept(states[to], of))))
        .map((depth) => depth + 1),
    ),
    rings: found(depthsWhere((s) => s.timers.some(({ process }) => s.replies.some(({ from }) => from === process)))),
    quiet: found(depthsWhere((s) => s.replies.length > 1 && s.timers.length === 0)),
    lossless: violated(
      depthsWhere((s) => s.left["loss"] === 1 && s.cut === null && s.leftOf["pause"]?.["p"] !== 0),
    ),
    alone: violated(
      depthsWhere(({ flying }) => {
        const toP = flying.filter(({ to }) => to === "p").map((envelope) =>
          network.order !== "unordered" ? envelope.from : text(envelope)
        )
        return new Set(toP).size < toP.length
      }),
    ),
    ...(recorded !== null && {
      linearizable: violated(depthsWhere((s) => !isLinearizable(register(0), s.history))),
      sequential: violated(depthsWhere((s) => !isSequentiallyConsistent(register(0), s.history))),
    }),
    ...Object.fromEntries(
      Object.keys(states[0]?.ghosts ?? {}).map((ghost) => [
        `${ghost}Once`,
        violated(depthsWhere(({ ghosts }) => Object.values(ghosts[ghost] ?? {}).some((value) => value !== 0))),
      ]),
    ),
    ...(description.behaviours.some(({ unforced }) => unforced !== undefined) && {
      forced: violated(depthsWhere((s) => (variables(s)["unforced"] as ReadonlyArray<unknown>).length > 0)),
    }),
    ends: violated(
      depthsWhere((s, index) =>
        isTerminal(s, index, ({ isFault, to }) => isFault || texts[to] === texts[index]) &&
        kept(s, "p") !== forbidden.kept
      ),
    ),
    halts: violated(
      depthsWhere((s, index) => isTerminal(s, index, ({ isFault }) => isFault) && s.status["p"] === "up"),
    ),
    spent: violated(
      depthsWhere((s, index) =>
        isTerminal(s, index, ({ to }) => texts[to] === texts[index]) && kept(s, "p") !== forbidden.kept
      ),
    ),
  }
}

const compareWithSimulator = async (descriptions: fc.Arbitrary<SystemDescription>, runs: number): Promise<void> => {
  let large = 0
  await fc.assert(
    fc.property(descriptions, (description) => {
      const graph = reach(simulator(systemOf(description).definition, restartDefaults(description), true), MAX_STATES)
      fc.pre(graph !== undefined)
      const { depths, states, steps, texts } = graph
      const model = randomSystem(description)
      const compiled = stepsOf(model)
      // Compare in breadth-first order, so that the first difference is a shallowest one.
      for (const [index, state] of texts.entries()) {
        const simulated = steps[index]?.map(({ args, event, to }) => `${event}${text(args)} to ${texts[to]}`) ?? []
        expect([...compiled.get(state) ?? ["no such state"]].toSorted(), `steps from ${state}`).toEqual(
          simulated.toSorted(),
        )
      }
      expect(compiled.size).toBe(states.length)
      const onlyStutters = (index: number) => steps[index]?.every(({ to }) => to === index)
      expect(checked(model)).toEqual({
        distinct: states.length,
        generated: 1 + steps.flat().length,
        depth: 1 + Math.max(...depths),
        stuttering: steps.filter((some, index) => some.length > 0 && onlyStutters(index)).length,
        properties: verdictsOf(description, graph),
      })
      if (states.length > 5) large++
    }),
    reaching(runs, { large: 1 }, () => ({ large })),
  )
}

// oxlint-disable-next-line vitest/expect-expect -- `compareWithSimulator` asserts
it("compiled systems have the same states, steps and verdicts as the reference simulator", async () => {
  await compareWithSimulator(systemDescription, 15)
}, 3_600_000)

/** The same system without faults. */
const faultless = (description: SystemDescription): SystemDescription => ({
  ...description,
  network: { ...description.network, loss: 0, duplication: 0, partitions: 0, links: 0, disconnects: 0 },
  faults: { crashStop: 0, crashRecovery: 0, replacement: 0, pause: 0 },
  clock: description.clock && {
    ...description.clock,
    jumps: undefined,
    // A clock that has a skew has no rate.
    ...(description.clock.horizon !== undefined && description.clock.skew > 0 && {
      skew: 0,
      rate: { min: 1, max: 1 },
    }),
  },
  detector: description.detector && { ...description.detector, wrongSuspicions: 0 },
})

// Too few random systems have a domain that prevents a fault.
// oxlint-disable-next-line vitest/expect-expect -- `compareWithSimulator` asserts
it("a failure domain limits faults as in the reference simulator", async () => {
  const of = ["p", "q"] as const
  const budget = { total: 3, each: 2, of, maxConcurrent: undefined, groups: [{ of, maxConcurrent: 1, total: 2 }] }
  const kinds = fc.constantFrom("crashStop", "crashRecovery", "replacement", "pause")
  const limited = fc.tuple(systemDescription.map(faultless), kinds)
    .map(([description, kind]) => ({ ...description, faults: { ...description.faults, [kind]: budget } }))
  await compareWithSimulator(limited, 3)
}, 3_600_000)

it("adding faults never hides a deadlock", async () => {
  let deadlocks = 0
  let found = 0
  const verdictOf = (description: SystemDescription, property: string, maxStates: number) => {
    const model = randomSystem(description)
    const { [property]: selected } = model.properties
    const search = new ExplicitSearch(model.withProperties?.({ [property]: selected }) ?? model, {
      maxStates,
    })
    while (!search.run(60_000));
    return search.report().verdict
  }
  await fc.assert(
    fc.property(systemDescription, fc.constantFrom("ends", "halts"), (description, property) => {
      // Most deadlocks are shallow, so a small search suffices.
      if (verdictOf(faultless(description), property, 300) !== "violated") return
      deadlocks++
      const verdict = verdictOf(description, property, 5_000)
      expect(verdict).not.toBe("holds")
      if (verdict === "violated") found++
    }),
    reaching(60, { mostFound: 1 }, () => ({ mostFound: found > deadlocks / 2 })),
  )
}, 3_600_000)

it("the engine agrees with the naive twin on random systems", async () => {
  await fc.assert(
    fc.property(systemDescription, choices, (description, given) => {
      const states = agree(randomSystem(description), given, MAX_STATES)
      fc.pre(states !== undefined)
      expect(states).toBeGreaterThan(0)
    }),
    { numRuns: models(6), ...replay },
  )
}, 600_000)

/** The states of a small model, without the replies and the history, which no process can observe. */
const observableStates = (model: AnyModel): ReadonlySet<string> | undefined => {
  try {
    const { states } = explore(model, MAX_STATES)
    return new Set(states.map((state) => textOf({ ...state, history: null, replies: [] })))
  } catch (error) {
    if (error instanceof TooLarge) return undefined
    throw error
  }
}

it(
  "mid-step crashes add only lost replies to the behaviours of crashes that lose unsent messages",
  async () => {
    await fc.assert(
      fc.property(systemDescription, (description) => {
        const model = randomSystem(description)
        fc.pre("loseUnsent" in model.actions || "broken" in model.variables)
        const all = observableStates(model)
        fc.pre(all !== undefined)
        const later = variant(model, "crashes come afterwards", ({ action }) => ({
          actions: Object.fromEntries(
            Object.keys(model.actions).filter((name) => /And(Crash|Stop)$/.test(name))
              .map((name) => [name, action(() => false)]),
          ),
        }))
        expect(observableStates(later)).toEqual(all)
      }),
      { numRuns: models(6), ...replay },
    )
  },
  600_000,
)
