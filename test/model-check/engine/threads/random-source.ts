/**
 * Random models that worker threads can load: each thread builds its own from the description.
 *
 * @module
 */
import { Schema } from "effect"
import * as fc from "fast-check"
import { plan } from "../../../../model-check/check/plan.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import { add, type AnyModel, bag, implies, variables } from "../../../../src/index.ts"
import { constrained } from "../../../support/random-constraint.ts"
import { modelDescription, randomModel } from "../../../support/random-model.ts"
import { symmetricDescription, symmetricModel } from "../../../support/random-symmetry.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { randomValueModel, valueModelDescription } from "../../../support/random-value-model.ts"
import { models } from "../../../support/replay.ts"

/** Random search options. */
export const options: fc.Arbitrary<SearchOptions> = fc.record({
  keepGoing: fc.boolean(),
  seed: fc.nat(),
  expectedStates: fc.constantFrom(0, 0, 20, 150, Infinity),
  maxDepth: fc.constantFrom(Infinity, Infinity, 4),
})

/** The successors of each node, a forbidden node and a goal node. Either may be unreachable. */
export const graphDescription = fc.record({
  edges: fc.array(fc.array(fc.nat(39), { maxLength: 3 }), { minLength: 1, maxLength: 40 }),
  bad: fc.nat(60),
  goal: fc.nat(60),
})

/**
 * A token that moves on a graph and changes colour. It is cheap to build, which allows many runs. Each property reads
 * the colour at one node only, which some threads may never visit.
 */
const graphModel = ({ bad, edges, goal }: typeof graphDescription extends fc.Arbitrary<infer A> ? A : never) => {
  const { action, always, deadlockFree, model, reachable } = variables({ at: Schema.Int, colour: Schema.Int })
  return model({
    name: "graph",
    initial: { at: 0, colour: 0 },
    actions: {
      go: action({ by: [0, 1, 2] }, (s, { by }) => {
        const to = edges[s.at]?.[by]
        return to !== undefined && { at: to % edges.length }
      }),
      paint: action((s) => s.colour < 2 && s.at % 3 === 1 && { colour: s.colour + 1 }),
    },
    properties: {
      never: always((s) => s.at !== bad || s.colour < 2),
      finds: reachable((s) => s.at === goal),
      painted: always(implies((s) => s.at === goal, (s) => s.colour >= 0)),
      ends: deadlockFree(() => true),
    },
  })
}

/** The bound of each counter, the steps that are blocked, and which kind of property is violated at which sum. */
const gridDescription = fc.record({
  bounds: fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 3, maxLength: 3 }),
  blocked: fc.array(fc.nat(63), { maxLength: 8 }),
  sum: fc.integer({ min: 2, max: 6 }),
  violated: fc.subarray(["state", "step", "end", "refinement"] as const, { minLength: 1 }),
  isConstrained: fc.boolean(),
})

/** Counters that advance independently, so that many states of one level violate a property, each by many paths. */
const gridModel = (
  { blocked, bounds, isConstrained, sum, violated }: typeof gridDescription extends fc.Arbitrary<infer A> ? A : never,
) => {
  const names = ["x", "y", "z"] as const
  type Point = { readonly [name in (typeof names)[number]]: number }
  const total = ({ x, y, z }: Point): number => x + y + z
  const abstract = variables({ n: Schema.Int })
  const counter = abstract.model({
    name: "counter",
    initial: { n: 0 },
    actions: { count: abstract.action((s) => s.n + 1 < sum && { n: s.n + 1 }) },
  })
  const { action, always, deadlockFree, model, refines, step } = variables({
    x: Schema.Int,
    y: Schema.Int,
    z: Schema.Int,
    tokens: bag(Schema.Int),
  })
  const properties = {
    state: always((s) => total(s) < sum),
    step: step((_, after) => total(after) < sum),
    end: deadlockFree(),
    refinement: refines(counter, { n: total }),
  }
  return model({
    name: "grid",
    initial: { x: 0, y: 0, z: 0, tokens: [] },
    actions: {
      advance: action({ name: names }, (s, { name }) => {
        const isOpen = !blocked.includes(16 * s.x + 4 * s.y + s.z) || total(s) === 0 || name === "y"
        const isFree = s[name] < bounds[names.indexOf(name)] && total(s) < sum
        return isOpen && isFree && { [name]: s[name] + 1, ...(name === "z" && { tokens: add(s.x % 2) }) }
      }),
    },
    properties: Object.fromEntries(violated.map((name) => [name, properties[name]])),
    ...(isConstrained && { constraint: (s: Point) => s.x !== 1 || s.y !== 1 }),
  })
}

const kinds = {
  grids: gridModel,
  graphs: graphModel,
  models: randomModel,
  "models with a constraint": ([description, choice]: [Parameters<typeof randomModel>[0], number]) =>
    constrained(randomModel(description), choice),
  "models of rich values": randomValueModel,
  systems: randomSystem,
  "symmetric models": symmetricModel,
}
export type Kind = keyof typeof kinds

const descriptions: { readonly [kind in Kind]: fc.Arbitrary<unknown> } = {
  grids: gridDescription,
  graphs: graphDescription,
  models: modelDescription,
  "models with a constraint": fc.tuple(modelDescription, fc.nat()),
  "models of rich values": valueModelDescription,
  systems: systemDescription,
  "symmetric models": symmetricDescription,
}

/**
 * Each kind of model with its generator, and its number of runs in the full tier (default: 5) and in this one. Grids are
 * included only on request.
 */
export const everyKind = (runs: { readonly [kind in Kind]?: number }) =>
  (Object.keys(kinds) as Array<Kind>).filter((kind) => kind !== "grids" || kind in runs).map((kind) => ({
    kind,
    described: descriptions[kind],
    fullRuns: runs[kind] ?? 5,
    runs: models(runs[kind] ?? 5),
  }))

/** Makes the model of a description. */
export const load = ({ described, kind }: { readonly kind: Kind; readonly described: any }): AnyModel =>
  kinds[kind](described)

/** Whether threads, checkpoints and clusters can divide the search of a model. */
export const isDivisible = (model: AnyModel): boolean =>
  plan(model, { threads: { count: 2, module: "" } }).full.on.has("threads")

/** Whether a variable's domain lists class instances. These have no Schema, so they cannot be checkpointed. */
export const listsInstances = (described: any): boolean =>
  described.kept?.some(({ kind, of }: { readonly kind: string; readonly of: unknown }) =>
    ["list", "set of", "line of"].includes(kind) && JSON.stringify(of).includes("point")
  ) === true
