/** Random models that use the whole language, with random fairness and liveness properties. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { WalkSearch } from "../../../../model-check/engine/walk/walk-search.ts"
import {
  type Action,
  type Actions,
  type AnyModel,
  fair,
  type FairGroups,
  fault,
  faultsEnd,
  range,
  variables,
  variant,
} from "../../../../src/index.ts"
import { naiveLasso, naiveLiveness } from "../../../support/naive-liveness.ts"
import { naiveInitial } from "../../../support/naive-twin.ts"
import { constrained } from "../../../support/random-constraint.ts"
import { condition, holds, randomModel, soundDescription } from "../../../support/random-model.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"

/** The largest state count for which brute force can try every subset. */
const MAX_STATES = 9

const fairness = fc.record({
  strength: fc.constantFrom("weak" as const, "strong" as const, undefined),
  /** For each combination of arguments, or for the action as a whole. */
  each: fc.boolean(),
})

/** Fair groups: the actions by their positions, and whether fairness applies to each argument that they share. */
const groups = fc.array(
  fc.record({
    members: fc.subarray([0, 1, 2, 3, 4], { minLength: 2 }),
    strength: fc.constantFrom("weak" as const, "weak" as const, "strong" as const),
    each: fc.boolean(),
  }),
  { maxLength: 2 },
)
type Groups = typeof groups extends fc.Arbitrary<infer A> ? A : never

const groupsAmong = (all: Actions<any>, given: Groups, prefix = "group"): FairGroups =>
  Object.fromEntries(given.flatMap(({ each, members, strength }, index) => {
    const actions = Object.keys(all).filter((name, at) => members.includes(at) && all[name]?.fault === undefined)
    const [first, ...others] = actions.map((name) => Object.keys(all[name]?.parameters ?? {}))
    const shared = first?.filter((name) => each && others.every((names) => names.includes(name)))
    return shared === undefined ? [] : [[`${prefix} ${index}`, { actions, strength, each: shared }]]
  }))

const liveDescription = fc.record({
  description: soundDescription,
  fairness: fc.array(fairness, { minLength: 5, maxLength: 5 }),
  groups,
  conditions: fc.array(condition, { minLength: 6, maxLength: 6 }),
  faultsEnd: fc.boolean(),
  constraint: fc.option(fc.nat(), { freq: 3 }),
  /** The states with successors that the model omits. */
  goesOn: fc.option(condition, { freq: 3 }),
  /** The states in which a process has exhausted its budget. */
  isSpent: fc.option(condition, { freq: 3 }),
})
type LiveDescription = typeof liveDescription extends fc.Arbitrary<infer A> ? A : never

const modelOf = (
  { conditions, constraint, description, fairness, goesOn, isSpent, ...given }: LiveDescription,
): AnyModel => {
  const random = randomModel(description)
  const is = (at: number) => (s: any): boolean => holds(s, conditions[at])
  const model = variant(
    random,
    "promising",
    ({ eventually, eventuallyAlways, infinitelyOften, leadsTo, leadsToAlways }) => ({
      fairness: groupsAmong(random.actions, given.groups),
      actions: Object.fromEntries(
        Object.entries(random.actions).map(([name, action], index) => {
          const { each, strength } = fairness[index]
          return [name, strength === undefined ? action : fair(action as Action<any>, strength, ...(each ? [] : [[]]))]
        }),
      ),
      properties: {
        happens: eventually(is(0)),
        follows: leadsTo(is(1), is(2)),
        turns: infinitelyOften({ x: [0, 1, 2] }, (s, { x }) => s.x === x || is(3)(s)),
        returns: leadsTo({ key: [1, 2] }, (s, { key }) => s.z[key].on, (s, { key }) => !s.z[key].on || is(4)(s)),
        settles: eventuallyAlways(is(5)),
        lasts: leadsToAlways(is(1), is(5)),
        stays: leadsToAlways({ key: [1, 2] }, (s, { key }) => s.z[key].on, is(2)),
      },
    }),
  )
  const isOver = (s: any): boolean => goesOn !== null && holds(s, goesOn)
  const boundOf = (s: any) =>
    isOver(s) ? "the horizon" : isSpent !== null && holds(s, isSpent) ? "the budget" : undefined
  const bounds = goesOn === null && isSpent === null ? {} : { goesOn: isOver, boundOf }
  const assuming: AnyModel = { ...(given.faultsEnd ? faultsEnd(model) : model), ...bounds }
  const limited = constraint === null ? assuming : constrained(assuming, constraint)
  return naiveInitial(limited).every((state) => limited.constraint?.(state) !== false) ? limited : assuming
}

/**
 * The engine's verdicts for a model. Each counterexample is validated independently.
 *
 * @param partOf - the part of the model that a property is about.
 */
const verdictsOf = (
  model: AnyModel,
  order: "bfs" | "dfs",
  partOf: (property: string) => AnyModel = () => model,
): { readonly [property: string]: string } => {
  const search = new ExplicitSearch(model, { search: order, keepGoing: true })
  while (!search.run(1_000));
  const { properties } = search.report()
  for (const result of properties) {
    if (result.verdict === "violated") expect(naiveLasso(partOf(result.name), result)).toBeUndefined()
  }
  return Object.fromEntries(properties.map(({ name, verdict }) => [name, verdict]))
}

const orders = fc.constantFrom("bfs" as const, "bfs" as const, "bfs" as const, "dfs" as const)

slow("liveness verdicts agree with brute force on random models, and every lasso is fair", async () => {
  const seen = { holds: 0, violated: 0, incomplete: 0 }
  await fc.assert(
    fc.property(liveDescription, orders, (description, order) => {
      const model = modelOf(description)
      const expected = naiveLiveness(model, { least: 2, most: MAX_STATES })
      fc.pre(expected !== undefined)
      expect(verdictsOf(model, order)).toEqual(expected)
      for (const verdict of Object.values(expected)) seen[verdict]++
    }),
    reaching(250, { holds: 1, incomplete: 1, violated: 1 }, () => seen),
  )
})

/** A small graph with liveness properties. */
const graph = fc.integer({ min: 2, max: 7 }).chain((states) => {
  const state = fc.nat({ max: states - 1 })
  const some = fc.subarray([...range(0, states - 1)])
  return fc.record({
    initial: fc.uniqueArray(state, { minLength: 1, maxLength: 2 }),
    actions: fc.array(
      fc.record({
        steps: fc.uniqueArray(fc.tuple(state, state), { minLength: 1, maxLength: states + 1, selector: String }),
        fairness,
        isFault: fc.nat(4).map((number) => number === 0),
      }),
      { minLength: 1, maxLength: 4 },
    ),
    /** Whether all actions are fair, so that behaviours mostly cycle instead of stopping. */
    isFair: fc.boolean(),
    promises: fc.array(
      fc.record({
        kind: fc.constantFrom("eventually", "leadsTo", "infinitelyOften", "eventuallyAlways", "leadsToAlways"),
        after: some,
        // The goal is often empty, so that every cycle matters and all states have the same labels.
        holds: fc.oneof(fc.constant<Array<number>>([]), some),
      }),
      { minLength: 1, maxLength: 5, size: "max" },
    ),
  })
})
type Graph = typeof graph extends fc.Arbitrary<infer A> ? A : never

/** The disjoint union of several graphs, as one model. */
const together = (graphs: ReadonlyMap<number, Graph>): AnyModel => {
  const [of, at] = [[...graphs.keys()], range(0, 6)]
  const language = variables({ of, at })
  const each = <A>(make: (graph: Graph, g: number) => ReadonlyArray<readonly [string, A]>) =>
    Object.fromEntries(Array.from(graphs, ([g, graph]) => make(graph, g)).flat())
  return language.model({
    name: "graphs",
    initial: Array.from(graphs, ([of, { initial }]) => initial.map((at) => ({ of, at }))).flat(),
    actions: each(({ actions, isFair }, g) =>
      actions.map(({ fairness: { each, strength = isFair ? "weak" : undefined }, isFault, steps }, index) => {
        const step = language.action(
          { step: steps },
          (s, { step: [from, to] }) => s.of === g && s.at === from && { at: to },
        )
        const action = isFault ? fault(step) : step
        return [`${g}.${index}`, strength === undefined ? action : fair(action, strength, each ? ["step"] : [])]
      })
    ),
    properties: each(({ promises }, g) =>
      promises.map(({ after, holds, kind }, index) => {
        const isTriggered = (s: { readonly at: number }) => after.includes(s.at)
        const isDone = (s: { readonly of: number; readonly at: number }) => s.of !== g || holds.includes(s.at)
        return [
          `${g}: ${index}`,
          kind === "leadsTo" || kind === "leadsToAlways" ? language[kind](isTriggered, isDone) : language[kind](isDone),
        ]
      })
    ),
  })
}

it("liveness verdicts agree with brute force on disjoint unions of random graphs", async () => {
  const seen = { holds: 0, violated: 0, incomplete: 0 }
  await fc.assert(
    fc.property(
      fc.array(graph, { minLength: 1, maxLength: 10, size: "max" }),
      fc.boolean(),
      orders,
      (graphs, ends, order) => {
        const made = (graphs: Iterable<readonly [number, Graph]>) => {
          const model = together(new Map(graphs))
          return ends ? faultsEnd(model) : model
        }
        const parts = graphs.map((graph, g) => made([[g, graph]]))
        const expected = parts.map((part) => naiveLiveness(part, { most: 7 }))
        const verdicts = verdictsOf(made(graphs.entries()), order, (name) => parts[parseInt(name)])
        expect(verdicts).toEqual(Object.assign({}, ...expected))
        for (const one of expected) for (const verdict of Object.values(one ?? {})) seen[verdict]++
      },
    ),
    reaching(200, { holds: 1, violated: 1 }, () => seen),
  )
})

slow("walks report only fair lassos that no bound causes, and find most violations", async () => {
  const seen = { violated: 0, found: 0, holds: 0, incomplete: 0 }
  await fc.assert(
    fc.property(liveDescription, (described) => {
      const model = modelOf(described)
      const search = new WalkSearch(model, { walks: 30, depth: 30, keepGoing: true })
      while (!search.run(1_000));
      const expected = naiveLiveness(model, { most: MAX_STATES })
      for (const result of search.report().properties) {
        const verdict = expected?.[result.name]
        if (verdict !== undefined) seen[verdict]++
        if (result.verdict === "incomplete") continue
        expect([result.verdict, verdict ?? "violated", naiveLasso(model, result)])
          .toEqual(["violated", "violated", undefined])
        if (verdict !== undefined) seen.found++
      }
    }),
    reaching(
      60,
      { holds: 1, incomplete: 1, mostFound: 1 },
      () => ({ ...seen, mostFound: seen.found > 0.9 * seen.violated }),
    ),
  )
})

const PLACES = range(0, 3)
const PROCESSES = ["p", "q"]
const places = fc.subarray([...PLACES])

/** Two processes with three actions, and an environment that may move between any two states forever. */
const grouped = fc.record({
  steps: fc.array(
    fc.uniqueArray(fc.tuple(fc.constantFrom(...PROCESSES), fc.constantFrom(...PLACES), fc.constantFrom(...PLACES)), {
      minLength: 2,
      maxLength: 5,
      selector: String,
    }),
    { minLength: 3, maxLength: 3 },
  ),
  environment: fc.array(fc.tuple(fc.constantFrom(...PLACES), fc.constantFrom(...PLACES)), { maxLength: 2 }),
  groups: groups.filter(({ length }) => length > 0),
  after: places,
  holds: places,
  inTurns: fc.boolean(),
}).map(({ inTurns, ...given }) =>
  // Random actions are seldom enabled alternately, so give each its own state on a cycle of the environment.
  inTurns
    ? {
      ...given,
      steps: given.steps.map((own, index) => [["p", index, 3], ...own.slice(4)]),
      environment: [[0, 1], ...given.environment.slice(1)],
      groups: given.groups.map((group) => ({ ...group, members: [0, 1, ...group.members] })),
    }
    : given
)
type Grouped = typeof grouped extends fc.Arbitrary<infer A> ? A : never

/** The model with its groups; or, if `apart`, with the same fairness for each of their actions instead. */
const groupedModel = ({ after, environment, groups, holds, steps }: Grouped, apart: boolean): AnyModel => {
  const { action, eventually, eventuallyAlways, infinitelyOften, leadsTo, leadsToAlways, model } = variables({
    at: PLACES,
  })
  const actions: Actions<any> = Object.fromEntries(steps.map((own, index) => [
    `a${index}`,
    action(
      { process: PROCESSES, to: PLACES },
      (s, { process, to }) => own.some((step) => String(step) === String([process, s.at, to])) && { at: to },
    ),
  ]))
  const together = Object.entries(groupsAmong(actions, groups))
    .map(([name, group]) => [name, { ...group, each: group.each?.slice(0, 1) ?? [] }] as const)
  const single = together.flatMap(([name, group]) =>
    group.actions.map((one) => [`${name} ${one}`, { ...group, actions: [one] }] as const)
  )
  const move = action(
    { to: PLACES },
    (s, { to }) =>
      environment.some((pair) => String(pair) === String([s.at, to]) || String(pair) === String([to, s.at])) &&
      { at: to },
  )
  const among = (some: ReadonlyArray<number>) => (s: { readonly at: number }) => some.includes(s.at)
  return model({
    name: "processes",
    initial: { at: 0 },
    actions: { ...actions, move } as Actions<any>,
    fairness: Object.fromEntries(apart ? single : together),
    properties: {
      reaches: eventually({ at: [3] }, (s, { at }) => s.at === at),
      ...Object.fromEntries(PLACES.map((at) => [`returns to ${at}`, infinitelyOften((s) => s.at === at)])),
      follows: leadsTo(among(after), among(holds)),
      settles: eventuallyAlways(among(holds)),
      lasts: leadsToAlways(among(after), among(holds)),
    },
  })
}

slow("fair groups agree with brute force, even where per-action fairness gives another verdict", async () => {
  const seen = { onlyTogether: 0, onlyApart: 0, unlikeLeadsTo: 0, unlikeEventuallyAlways: 0, violated: 0, walked: 0 }
  await fc.assert(
    fc.property(grouped, orders, (described, order) => {
      const model = groupedModel(described, false)
      const expected = naiveLiveness(model, { most: PLACES.length })!
      expect(verdictsOf(model, order)).toEqual(expected)

      const walks = new WalkSearch(model, { walks: 8, depth: 12, keepGoing: true })
      while (!walks.run(1_000));
      for (const result of walks.report().properties) {
        if (expected[result.name] === "violated") seen.violated++
        if (result.verdict === "incomplete") continue
        expect([result.verdict, expected[result.name], naiveLasso(model, result)])
          .toEqual(["violated", "violated", undefined])
        seen.walked++
      }

      const apart = naiveLiveness(groupedModel(described, true), { most: PLACES.length })!
      for (const [name, verdict] of Object.entries(expected)) {
        if (verdict !== apart[name]) seen[verdict === "holds" ? "onlyTogether" : "onlyApart"]++
      }
      if (expected["lasts"] !== expected["follows"]) seen.unlikeLeadsTo++
      if (expected["lasts"] !== expected["settles"]) seen.unlikeEventuallyAlways++
    }),
    reaching(
      80,
      { onlyTogether: 3, onlyApart: 3, unlikeLeadsTo: 3, unlikeEventuallyAlways: 3, mostWalked: 1 },
      () => ({ ...seen, mostWalked: seen.walked > 0.8 * seen.violated }),
    ),
  )
})
