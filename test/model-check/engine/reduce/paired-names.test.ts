/** Symmetry reduction where a field relates two names, so that sorting the names does not suffice. */
import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it, vi } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { FactPermutation } from "../../../../model-check/engine/reduce/fact-permutation.ts"
import { NameOccurrences } from "../../../../model-check/engine/reduce/name-occurrences.ts"
import { Orbits } from "../../../../model-check/engine/reduce/orbits.ts"
import { Layout } from "../../../../model-check/engine/state/layout.ts"
import { SymmetricNames } from "../../../../model-check/engine/state/symmetric-names.ts"
import { type AnyModel, names, record, set, symmetric, variables } from "../../../../src/index.ts"
import { slots } from "../../../../src/model/variables/slot.ts"
import { naiveInitial, naiveReplay, naiveSteps, naiveTwin } from "../../../support/naive-twin.ts"
import { models, replay } from "../../../support/replay.ts"
import { slow } from "../../../support/slow.ts"

const permutations = <A>(items: ReadonlyArray<A>): ReadonlyArray<ReadonlyArray<A>> =>
  items.length === 0
    ? [[]]
    : items.flatMap((item, at) => permutations(items.toSpliced(at, 1)).map((rest) => [item, ...rest]))

type Edge = readonly [from: number, to: number]

/** Computes the fingerprints of the orbits of directed graphs. */
const graphOrbits = (count: number, seed: number): (edges: ReadonlyArray<Edge>) => string => {
  const nodes = names("n", count)
  const layout = new Layout(slots({ edges: set(Schema.Struct({ from: Schema.String, to: Schema.String })) }), seed)
  const orbits = new Orbits(new FactPermutation(layout, new SymmetricNames([nodes])))
  return (edges) => {
    const fields = edges.map(([from, to]) => layout.element(0, { from: nodes[from], to: nodes[to] }))
    layout.settle()
    const [words, own] = [new Int32Array(layout.stride), new Int32Array(2)]
    for (const field of fields) layout.set(words, 0, field, 1)
    layout.fingerprint(words, 0, own)
    orbits.find(words, own[0], own[1])
    return `${orbits.lo} ${orbits.hi}`
  }
}

it("gives one fingerprint to all namings of a graph whose nodes have equal degrees", async () => {
  const graphs = fc.integer({ min: 4, max: 10 }).chain((count) => {
    const order = fc.shuffledSubarray([...Array(count).keys()], { minLength: count })
    return fc.record({
      successors: fc.array(order, { minLength: 1, maxLength: 2 }),
      isUndirected: fc.boolean(),
      namings: fc.array(order, { minLength: 4, maxLength: 4 }),
    })
  })
  await fc.assert(
    fc.property(graphs, fc.nat(1_000), ({ isUndirected, namings, successors }, seed) => {
      const arcs = successors.flatMap((next) => next.map((to, from): Edge => [from, to]))
      const edges = isUndirected ? [...arcs, ...arcs.map(([from, to]): Edge => [to, from])] : arcs
      const orbitOf = graphOrbits(namings[0].length, seed)
      const all = namings.map((naming) => orbitOf(edges.map(([from, to]) => [naming[from], naming[to]])))
      expect(new Set(all)).toEqual(new Set([orbitOf(edges)]))
    }),
    { numRuns: models(150), ...replay },
  )
}, 7_200_000)

it("tries few of the 40,320 orders of eight pairs", () => {
  using delta = vi.spyOn(NameOccurrences.prototype, "delta")
  graphOrbits(16, 0)(Array.from({ length: 8 }, (_, pair) => [2 * pair, 2 * pair + 1]))
  expect(delta.mock.calls.length).toBeLessThan(2_000)
})

/** Each source may point to a target. The targets are a group of their own, or the sources. */
const pointers = fc.record({
  sizes: fc.constantFrom<readonly [number, number]>([4, 0], [5, 0], [6, 0], [3, 3], [4, 3], [3, 4]),
  /** Which nodes a new pointer may touch. The loosest rule would give six nodes too many states for the twin. */
  rule: fc.constantFrom("any", "unused target", "both unused"),
  isMutual: fc.boolean(),
  mayDrop: fc.boolean(),
  limit: fc.integer({ min: 2, max: 5 }),
  seed: fc.nat(1_000),
}).filter(({ rule, sizes: [count] }) => count <= 4 || rule === "both unused" || (count === 5 && rule !== "any"))

const pointerModel = (
  { isMutual, limit, mayDrop, rule }: typeof pointers extends fc.Arbitrary<infer A> ? A : never,
  sources: ReadonlyArray<string>,
  targets: ReadonlyArray<string>,
): AnyModel => {
  const { action, always, model } = variables({ to: record(sources, [...targets, "none"]) })
  type Pointers = { readonly [source: string]: string }
  const isTarget = (to: Pointers, name: string) => sources.some((source) => to[source] === name)
  const isUnused = (to: Pointers, name: string) =>
    !isTarget(to, name) && !(sources.includes(name) && to[name] !== "none")
  const allows = (to: Pointers, a: string, b: string) =>
    rule === "any" || (rule === "unused target" ? !isTarget(to, b) : isUnused(to, a) && isUnused(to, b))
  return model({
    name: "pointers",
    initial: { to: () => "none" },
    actions: {
      point: action({ a: sources, b: targets }, ({ to }, { a, b }) =>
        a !== b && to[a] === "none" && allows(to, a, b) &&
        { to: { [a]: b, ...isMutual && sources === targets && { [b]: a } } }),
      drop: action({ a: sources }, ({ to }, { a }) => mayDrop && to[a] !== "none" && { to: { [a]: "none" } }),
    },
    properties: { few: always(({ to }) => sources.filter((source) => to[source] !== "none").length <= limit) },
  })
}

/** Counts the orbits of the twin's states. It expands one state of each, and marks all its permutations as seen. */
const naiveOrbits = (model: AnyModel, groups: ReadonlyArray<ReadonlyArray<string>>): number => {
  const [[sources], all] = [groups, groups.flat()]
  const renamings = groups.reduce<ReadonlyArray<ReadonlyArray<string>>>(
    (orders, group) => orders.flatMap((order) => permutations(group).map((own) => [...order, ...own])),
    [[]],
  )
  const seen = new Set<string>()
  const queue = [...naiveInitial(model)]
  let count = 0
  for (const state of queue) {
    const textUnder = (order: ReadonlyArray<string>) =>
      sources.map((source, at) => `${order[at]}>${order[all.indexOf(state["to"][source])]}`).toSorted().join()
    if (seen.has(textUnder(all))) continue
    count++
    for (const order of renamings) seen.add(textUnder(order))
    queue.push(...naiveSteps(model, state).map((step) => step.state))
  }
  return count
}

slow("agrees with the naive twin on random models with pairs of names, for any seed", async () => {
  await fc.assert(
    fc.property(pointers, (description) => {
      const groups = description.sizes.filter((size) => size > 0).map((size, at) => symmetric(names("ab"[at], size)))
      const model = pointerModel(description, groups[0], groups.at(-1)!)
      const search = new ExplicitSearch(model, { keepGoing: true, seed: description.seed })
      while (!search.run(Infinity));
      const { depth, distinct, properties: [{ trace, verdict }] } = search.report()
      const twin = naiveTwin(model)
      expect({ depth, distinct }).toEqual({ depth: twin.depth, distinct: naiveOrbits(model, groups) })
      expect({ verdict, steps: trace && trace.steps.length - 1 }).toEqual(twin.properties["few"])
      if (trace !== undefined) expect(naiveReplay(model, trace, "few", {})).toBeUndefined()
    }),
    { numRuns: models(40), ...replay },
  )
}, 7_200_000)
