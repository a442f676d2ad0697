/**
 * A weaker network or an added fault only adds behaviours. The test is a step-by-step simulation: in each reachable
 * state of the smaller system, the larger one can match every step.
 *
 * It runs on the reference simulator; random-systems.slow.test.ts shows that compiled systems agree with that.
 */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { restartDefaults, type SystemDescription, systemDescription, systemOf } from "../../support/random-system.ts"
import { models, replay } from "../../support/replay.ts"
import { type Core, reach, simulator, text } from "../../support/system-simulator.ts"

const MAX_STATES = 300

/** Whether every message in flight in one state is also in flight in the other. */
const isWithin = (one: Core, other: Core): boolean =>
  one.flying.every((envelope) => other.flying.some((found) => text(found) === text(envelope)))

/** Two systems, and the budgets that only the larger has. */
interface Pair {
  readonly smaller: SystemDescription
  readonly larger: SystemDescription
  readonly added?: string
}

/**
 * The steps of the smaller system that the larger cannot match; undefined if the smaller has too many states.
 *
 * In an `unordered` network with unbounded duplication, the larger may match a step by stuttering, and may end up with
 * more messages in flight and more loss budget; neither disables any step. Otherwise it must step to the same state
 * without spending the added budget.
 */
const unmatchedSteps = ({ added = "", larger, smaller }: Pair): ReadonlyArray<string> | undefined => {
  const { definition } = systemOf(larger)
  const { initial, steps, variables } = simulator(definition, restartDefaults(larger))
  const keepsCopies = definition.network.order === "unordered" && definition.network.duplication === "unbounded"
  const graph = reach(simulator(systemOf(smaller).definition, restartDefaults(smaller)), MAX_STATES)
  if (graph === undefined) return undefined
  const isAdded = Object.hasOwn(initial.left, added)
  const isOfProcesses = Object.hasOwn(initial.leftOf, added)
  const lifted = (state: Core): Core => ({
    ...state,
    ...(isAdded && { left: { ...state.left, [added]: initial.left[added] ?? 0 } }),
    ...(isOfProcesses && { leftOf: { ...state.leftOf, [added]: initial.leftOf[added] ?? {} } }),
    ...(keepsCopies && {
      flying: [...new Map(state.flying.map((envelope) => [text(envelope), envelope])).values()],
    }),
  })
  const named = (state: Core) =>
    text(variables({
      ...state,
      ...(keepsCopies && { flying: [], left: { ...state.left, loss: 0 } }),
      // Without crash-recovery, unforced writes are not tracked.
      ...(added === "crashRecovery" && { unforced: {} }),
    }))
  return graph.states.flatMap((state, index) => {
    const from = lifted(state)
    const following = [...(keepsCopies ? [from] : []), ...steps(from).map(({ to }) => to)]
      .map((to) => [named(to), to] as const)
    return (graph.steps[index] ?? []).flatMap(({ args, event, to }) => {
      const after = lifted(graph.states[to])
      const isMatched = following.some(([name, others]) =>
        name === named(after) && (!keepsCopies || isWithin(after, others))
      )
      return isMatched ? [] : [`${event}${text(args)} in ${graph.texts[index]}`]
    })
  })
}

/** Random pairs of systems, made of a description and a budget that is not 0. */
const pairs = (pair: (description: SystemDescription, budget: number | "unbounded") => Pair) =>
  fc.tuple(systemDescription, fc.constantFrom(1, 2, "unbounded" as const)).map((given) => pair(...given))

const withNetwork = (
  description: SystemDescription,
  network: Partial<SystemDescription["network"]>,
): SystemDescription => ({ ...description, network: { ...description.network, ...network } })

const withFault = (
  description: SystemDescription,
  fault: Partial<SystemDescription["faults"]>,
): SystemDescription => ({ ...description, faults: { ...description.faults, ...fault } })

type RandomClock = NonNullable<SystemDescription["clock"]>

/** Gives a description a clock that is exact except for the given options. */
const withClock = (description: SystemDescription, clock: Partial<RandomClock>): SystemDescription => ({
  ...description,
  clock: {
    horizon: description.clock?.horizon ?? 1,
    skew: 0,
    rate: { min: 1, max: 1 },
    late: 0,
    jumps: undefined,
    ...clock,
  },
})

/** The description with a clock, and with a delay of messages. */
const withDelay = (
  description: SystemDescription,
  delay: SystemDescription["network"]["delay"],
): SystemDescription => ({
  ...withNetwork(description, { delay, duplication: 0 }),
  clock: { horizon: undefined, skew: 0, rate: { min: 1, max: 1 }, late: 0, jumps: undefined, ...description.clock },
})

const detecting = (description: SystemDescription, recovered: "trusted" | "suspected"): SystemDescription => ({
  ...withFault(description, {
    crashRecovery: { total: 2, each: 1, of: ["p", "q"], maxConcurrent: undefined, groups: [] },
  }),
  clock: null,
  detector: { kind: "perfect", wrongSuspicions: 0, recovered },
})

describe("every behaviour", () => {
  it.each<readonly [name: string, pairs: fc.Arbitrary<Pair>]>([
    [
      "on fifo is one on unordered",
      pairs((description) => ({
        smaller: withNetwork(description, { order: "fifo" }),
        larger: withNetwork(description, { order: "unordered", ignored: "dropped" }),
      })),
    ],
    [
      "where ignored messages are kept is one where they are dropped",
      pairs((description) => ({
        smaller: withNetwork(description, { order: "unordered", ignored: "kept" }),
        larger: withNetwork(description, { order: "unordered", ignored: "dropped" }),
      })),
    ],
    [
      "without disconnects is one with them",
      pairs((description, budget) => ({
        smaller: withNetwork(description, { order: "connections", disconnects: 0 }),
        larger: withNetwork(description, { order: "connections", disconnects: budget }),
        added: "disconnects",
      })),
    ],
    ...(["loss", "duplication", "partitions", "links"] as const).map((added) =>
      [
        `without ${added} is one with it`,
        pairs((description, budget) => ({
          smaller: withNetwork(description, { [added]: 0 }),
          larger: withNetwork(description, { [added]: budget }),
          added,
        })),
      ] as const
    ),
    ...(["crashStop", "crashRecovery", "replacement", "pause"] as const).map((added) =>
      [
        `without ${added} is one with it`,
        pairs((description, budget) => ({
          smaller: withFault(description, { [added]: 0 }),
          larger: withFault(description, { [added]: budget }),
          added,
        })),
      ] as const
    ),
    ...([
      ["failStop", "perfect"],
      ["perfect", "eventuallyPerfect"],
      ["eventuallyPerfect", "unreliable"],
    ] as const).map(([one, other]) =>
      [
        `with a ${one} detector is one with a detector that is ${other}`,
        pairs((description, budget) => ({
          smaller: {
            ...description,
            clock: null,
            detector: { kind: one, wrongSuspicions: Number(budget) || 3, recovered: "trusted" },
          },
          larger: {
            ...description,
            clock: null,
            detector: { kind: other, wrongSuspicions: Number(budget) || 3, recovered: "trusted" },
          },
          added: "wrongSuspicions",
        })),
      ] as const
    ),
    [
      "whose detector trusts recovered processes is one whose detector suspects them",
      pairs((description) => ({
        smaller: detecting(description, "trusted"),
        larger: detecting(description, "suspected"),
      })),
    ],
    [
      "without jumps is one with them",
      pairs((description, budget) => ({
        smaller: withClock(description, { jumps: undefined }),
        larger: withClock(description, { jumps: { total: budget as number, by: [-1, 2] } }),
        added: "jumps",
      })),
    ],
    [
      "without skew is one with it",
      pairs((description) => ({
        smaller: withClock(description, { skew: 0 }),
        larger: withClock(description, { skew: 1 }),
      })),
    ],
    [
      "with an exact rate is one with a rate within bounds",
      pairs((description) => ({
        smaller: withClock(description, { rate: { min: 1, max: 1 } }),
        larger: withClock(description, { rate: { min: 1, max: 2 } }),
      })),
    ],
    [
      "where timers are on time is one where they may be late",
      pairs((description) => ({
        smaller: withClock(description, { late: 0 }),
        larger: withClock(description, { late: 2 }),
      })),
    ],
    [
      "where messages take some time is one where they may take none",
      pairs((description) => ({
        smaller: withDelay(description, { min: 1, max: 2 }),
        larger: withDelay(description, { min: 0, max: 2 }),
      })),
    ],
  ])("%s", async (_, pairs) => {
    await fc.assert(
      fc.property(pairs, (pair) => {
        const steps = unmatchedSteps(pair)
        fc.pre(steps !== undefined)
        expect(steps).toEqual([])
      }),
      { numRuns: models(2), ...replay },
    )
  }, 3_600_000)
})
