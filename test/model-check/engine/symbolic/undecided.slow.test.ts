import * as fc from "fast-check"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { SymbolicSearch } from "../../../../model-check/engine/symbolic/symbolic-search.ts"
import { statusOf } from "../../../../model-check/report/outcome/judgement.ts"
import { renderOutcome } from "../../../../model-check/report/outcome/rendered.ts"
import { junit } from "../../../../model-check/report/reporters/junit.ts"
import { textRenderer } from "../../../../model-check/report/reporters/outcome-text.ts"
import type { Expected } from "../../../../model-check/suite-definition/expected.ts"
import { type AnyModel, names, record, variables } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"
import { finished, smallGraphs } from "../liveness/live-models.ts"

const keeping = (model: AnyModel, kept: ReadonlyArray<string>): AnyModel => ({
  ...model,
  properties: Object.fromEntries(kept.map((name) => [name, model.properties[name]])),
})

it("exits with 0 after an exhaustive search only if every property is decided, or named as undecided", async () => {
  const LIVENESS = ["happens", "settles"]
  const seen = { named: 0, unnamed: 0 }
  const choices = fc.record({
    kept: fc.subarray([...LIVENESS, "avoids", "visits"], { minLength: 1 }),
    named: fc.subarray(LIVENESS),
    violated: fc.nat(7),
  })
  await fc.assert(
    fc.property(smallGraphs, choices, (graph, { kept, named, violated }) => {
      const model = keeping(graph, kept)
      const [property, undecided] = [kept[violated], named.filter((name) => kept.includes(name))]
      const expected: Expected = property === undefined
        ? { verdict: "holds", undecided }
        : { verdict: "violated", property, undecided }
      const report = finished(new SymbolicSearch(model, { keepGoing: true }))
      const outcome = { suite: "graphs", configuration: "random", constants: {}, expected, model, report }

      const safety = keeping(model, kept.filter((name) => !LIVENESS.includes(name)))
      const wrong = finished(new ExplicitSearch(safety, { keepGoing: true })).properties
        .filter(({ verdict }) => verdict === "violated").map(({ name }) => name)
      const isMet = property === undefined ? wrong.length === 0 : wrong.includes(property)
      const isOpen = kept.some((name) => LIVENESS.includes(name) && (!named.includes(name) || name === property))
      const status = !isMet && (wrong.length > 0 || !isOpen) ? 1 : isOpen ? 2 : 0
      expect(statusOf(outcome)).toBe(status)
      const xml = junit([{ outcome: renderOutcome(outcome, textRenderer) }], [])
      expect(/<(failure|error) /.test(xml)).toBe(status !== 0)
      expect(xml.includes("<system-out>undecided: ")).toBe(status === 0 && undecided.length > 0)
      if (status === 2) seen.unnamed++
      if (status === 0 && undecided.length > 0) seen.named++
    }),
    reaching(200, { named: 5, unnamed: 5 }, () => seen),
  )
})

const lamp = variables({ isOdd: [false, true] })
const toggling = lamp.model({
  name: "toggling",
  initial: { isOdd: false },
  actions: { toggle: lamp.action((s) => ({ isOdd: !s.isOdd })) },
  properties: {},
})

/** Independent switches. The expensive properties read all of them, and so have a case for every state. */
const switches = (size: number, hasConstraint: boolean): AnyModel => {
  const keys = names("s", size)
  const { action, always, deadlockFree, model, reachable, refines, step } = variables({
    on: record(keys, [false, true]),
  })
  const lit = (s: { readonly on: { readonly [key: string]: boolean } }): number =>
    keys.filter((key) => s.on[key]).length
  return model({
    name: "switches",
    initial: { on: () => false },
    actions: { set: action({ key: keys }, (s, { key }) => !s.on[key] && { on: { [key]: true } }) },
    ...hasConstraint && { constraint: () => true },
    properties: {
      typed: always({ key: keys }, (s, { key }) => typeof s.on[key] === "boolean"),
      staysOn: step((s, next) => !s.on["s1"] || next.on["s1"]),
      ends: deadlockFree((s) => s.on["s1"]),
      allOn: reachable((s) => keys.every((key) => s.on[key])),
      someOff: always((s) => keys.some((key) => !s.on[key])),
      bounded: always((s) => lit(s) <= size),
      grows: step((s, next) => lit(next) >= lit(s)),
      toggles: refines(toggling, { isOdd: (s) => lit(s) % 2 === 1 }),
    },
  })
}

it("decides the cheap properties and counts the steps, long before an expensive property exhausts its budget", async () => {
  const CHEAP = ["typed", "staysOn", "ends", "allOn", "someOff"]
  const orders = fc.constantFrom("bounded", "grows", "toggles")
    .chain((expensive) => fc.shuffledSubarray([...CHEAP, expensive], { minLength: CHEAP.length + 1 }))
  await fc.assert(
    fc.property(orders, fc.integer({ min: 20, max: 24 }), fc.boolean(), (order, size, hasConstraint) => {
      const search = new SymbolicSearch(keeping(switches(size, hasConstraint), order), { keepGoing: true })
      const open = () => search.report().properties.filter(({ verdict }) => verdict === "incomplete")
      while (open().length > 1 && search.progress().userCalls < 30_000) {
        for (let unit = 0; unit < 100; unit++) search.run(0)
      }
      search.stop("max-seconds")
      const { coverage, properties } = search.report()
      expect(properties.map(({ verdict }) => verdict))
        .toEqual(order.map((name) => name === "someOff" ? "violated" : CHEAP.includes(name) ? "holds" : "incomplete"))
      expect(coverage[0].enabled).toBe(size * 2 ** (size - 1))
    }),
    { numRuns: models(16), ...replay },
  )
})
