import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import type { Transitions } from "../../../../model-check/engine/step/transitions.ts"
import { replay as replayed } from "../../../../model-check/testing/replay.ts"
import { type AnyModel, ignore, machine, named, system, unordered } from "../../../../src/index.ts"
import { models, replay } from "../../../support/replay.ts"

const { input, next, process, send } = machine({
  volatile: { phase: Schema.Literals(["idle", "asked"]) },
  messages: Schema.TaggedStruct("Ask", {}),
})
const node = process({
  initial: { phase: "idle" },
  inputs: {
    ask: input(({ phase }) => phase === "idle" ? next({ phase: "asked" }, send("hub", { _tag: "Ask" })) : ignore),
  },
})
const hub = process({ initial: { phase: "idle" }, receive: { Ask: () => next({ phase: "asked" }) } })

/** Nothing here prefers a node, in whatever order the processes are listed and whichever of them share a fault. */
const description = fc.constantFrom<Array<string>>(["n1", "n2"], ["n1", "n2", "n3"]).chain((nodes) =>
  fc.record({
    nodes: fc.shuffledSubarray(nodes, { minLength: nodes.length }),
    order: fc.shuffledSubarray([...nodes, "hub"], { minLength: nodes.length + 1 }),
    partitions: fc.constantFrom<number>(1, 1, 0),
    rack: fc.option(fc.shuffledSubarray([...nodes, "hub"], { minLength: 2 }), { nil: undefined, freq: 2 }),
  })
)
type Description = typeof description extends fc.Arbitrary<infer A> ? A : never

const modelOf = ({ nodes, order, partitions, rack }: Description): AnyModel => {
  const { always, model, reachable } = system({
    name: "nodes",
    processes: order.map((name) => named(name, name === "hub" ? hub : node)),
    symmetric: [nodes],
    network: unordered({ partitions }),
    faults: rack === undefined
      ? {}
      : { crashStop: { total: 2, of: rack, domains: [{ of: rack, total: 1, maxConcurrent: 1 }] } },
  }) as any
  const isAlone = (s: any, name: string) =>
    s.cut !== null && order.every((other) => other === name || s.cut.includes(other) !== s.cut.includes(name))
  return model({
    connected: always({ n: nodes }, (s: any, { n }: any) => !isAlone(s, n) || s.state[n].phase === "idle"),
    // Its witness is permuted, the side of the partition included.
    ...Object.fromEntries(nodes.map((n) => [`${n} alone`, reachable((s: any) => isAlone(s, n))])),
  })
}

const explored = (model: AnyModel, options: SearchOptions, parts = {}) => {
  const search = new ExplicitSearch(model, { keepGoing: true, ...options }, parts)
  while (!search.run(60_000));
  return search.report()
}

const permutations = (names: ReadonlyArray<string>): ReadonlyArray<ReadonlyArray<string>> =>
  names.length === 0
    ? [[]]
    : names.flatMap((name) => permutations(names.filter((other) => other !== name)).map((rest) => [name, ...rest]))

/** The least description of a state under all permutations of a list. It knows nothing of the engine's method. */
const canonical = (s: any, list: ReadonlyArray<string>, all: ReadonlyArray<string>): string =>
  permutations(list).map((images) => {
    const at = (name: string) => images[list.indexOf(name)] ?? name
    const local = all.map(at).map((name) => [
      s.state[name],
      s.status[name],
      s.network.some(({ from }: any) => from === name),
      s.cut && s.cut.includes(name) === s.cut.includes("hub"),
    ])
    return JSON.stringify([local, s.left])
  }).toSorted()[0]

it("accepts symmetric systems with partitions and fault groups, and explores exactly one state per orbit", async () => {
  const first = { nodes: ["n1", "n2", "n3"], order: ["n1", "n2", "n3", "hub"], partitions: 1, rack: undefined }
  await fc.assert(
    fc.property(description, (description) => {
      const model = modelOf(description)
      const states: Array<unknown> = []
      const observe = ({ layout }: Transitions) => ({
        found: (_state: number, _from: number, _instance: number, words: Int32Array, base: number) =>
          void states.push(layout.plain(words, base)),
      })
      const whole = explored(model, { symmetry: false }, { observe })
      const reduced = explored(model, { symmetry: true })
      // Of at most three nodes, at most one list has two.
      const [list = []] = reduced.symmetric ?? []
      expect(list).toEqual(model.alike?.[0] ?? [])
      expect(reduced.distinct).toBe(new Set(states.map((s) => canonical(s, list, description.order))).size)
      const verdicts = ({ properties }: typeof whole) =>
        properties.map(({ trace, verdict }) => [verdict, trace?.steps.length])
      expect(verdicts(reduced)).toEqual(verdicts(whole))
      for (const { trace } of reduced.properties) if (trace !== undefined) replayed({ ...model, properties: {} }, trace)
    }),
    {
      numRuns: 2 + models(12),
      examples: [[first], [{ ...first, partitions: 0, rack: first.nodes }]],
      ...replay,
    },
  )
}, 7_200_000)
