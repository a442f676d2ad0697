import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { shown, suite } from "../../../../model-check/suite-definition/suite.ts"
import { primaryBackupSuite } from "../../../../model-check/suites/replication/primary-backup.ts"
import {
  type AnyModel,
  composedSystem,
  fifo,
  machine,
  named,
  register,
  specification,
  standsFor,
  subsystem,
  system,
  variables,
  variant,
} from "../../../../src/index.ts"
import { atomicService } from "../../../../src/replication/index.ts"
import { models, replay } from "../../../support/replay.ts"
import { slow, slowRows } from "../../../support/slow.ts"

const { input, next, process } = machine({ volatile: { level: Schema.Int }, messages: Schema.Never })
/** A dial of four positions that turns by some of these amounts. */
const dial = (name: string, turns: ReadonlyArray<number>) =>
  system({
    name,
    processes: [named(
      "dial",
      process({
        initial: { level: 0 },
        inputs: { turn: input({ by: turns }, ({ level }, { by }) => next({ level: (level + by) % 4 })) },
      }),
    )],
    network: fifo(),
  })
const dials = () => specification((turns: ReadonlyArray<number>) => dial("a dial", turns).definition)

/** A suite that expects a real dial to refine a specification. */
const evidence = (of: ReturnType<typeof dials>, allowed: ReadonlyArray<number>, turns: ReadonlyArray<number>) => {
  const real = dial("the real dial", turns)
  const mapping = Object.fromEntries(Object.keys(real.model().variables).map((name) => [name, (s: any) => s[name]]))
  const model = () => real.model({ refines: of.refinement([allowed], mapping), anything: real.always(() => true) })
  return suite({
    name: "dials",
    description: "d",
    source: "s",
    constants: {},
    configurations: [{ name: "one", constants: {}, model, expected: { verdict: "holds" } }],
  })
}

const whole = (part: any): AnyModel => {
  const { always, model } = composedSystem({ name: "whole", subsystems: [subsystem("part", part)], network: fifo() })
  return model({ anything: always(() => true) })
}
const remarksOn = (model: AnyModel, options: CheckOptions = {}) => {
  const { remarks, verdict } = Effect.runSync(check(model, options))
  expect(verdict).toBe("holds")
  return remarks
}

it("reports a refinement as checked if and only if the evidence names it and it holds", async () => {
  const turns = fc.subarray([1, 2, 3], { minLength: 1 })
  const named = fc.constantFrom("refines", "refines", "anything", "of another specification")
  await fc.assert(
    fc.property(turns, turns, named, (allowed, real, named) => {
      const own = dials()
      const of = named === "of another specification" ? dials() : own
      const property = named === "anything" ? named : "refines"
      const by = `dials (one: ${property})`
      const part = standsFor(own, shown(evidence(of, allowed, real), "one", property))(allowed)
      expect(remarksOn(whole(part))).toEqual([
        named !== "refines"
          ? `part: a dial stands for a part: assumed, not checked; ${by} is not a refinement of it`
          : real.every((turn) => allowed.includes(turn))
          ? `part: a dial stands for the real dial, which refines it, as ${by} shows`
          : `part: a dial stands for the real dial, by ${by}: assumed, not checked; the refinement is violated in ${by}`,
      ])
    }),
    { numRuns: 2 + models(30), examples: [[[1], [1], "refines"], [[1], [2], "refines"]], ...replay },
  )
})

it("assumes the refinement if a limit ends its check, also in a variant", () => {
  const of = dials()
  const part = standsFor(of, shown(evidence(of, [1], [1]), "one", "refines"))([2])
  const changed = variant(whole(part), "changed", () => ({}))
  expect(remarksOn(changed, { maxStates: 3 })?.[0]).toMatch(/assumed, not checked; the check of .* is incomplete$/)
  expect(remarksOn(changed)?.[0]).toContain("which refines it")
})

/** A system whose obligation is this property of a counter, whose steps make two equal objects the same. */
const withObligation = (holds: (s: { n: number; a: object; b: object }) => boolean, steps: number): AnyModel => {
  const { action, always, model } = variables({
    n: Schema.Int,
    a: Schema.Array(Schema.Int),
    b: Schema.Array(Schema.Int),
  })
  const tick = action(({ a, n }) => n < steps && { n: n + 1, b: a })
  const initial = { n: 0, a: [], b: [] }
  const counter = model({ name: "counter", initial, actions: { tick }, properties: { safe: always(holds) } })
  const obligations = [{ model: counter, source: "counters", assumed: "assumed", checked: "checked" }]
  return whole({ ...dial("a dial", [1]).definition, obligations })
}

it("assumes an obligation whose verdict depends on object identity", () => {
  expect(remarksOn(withObligation(({ a, b }) => a !== b, 1))).toEqual([
    "part: assumed; the check of counters is incomplete",
  ])
})

slow("reports the calls that the audits of an obligation have left out, and audits them with auditAll", () => {
  const model = withObligation(({ n }) => n >= 0, 2_100)
  const run = (options: CheckOptions) => Effect.runSync(check(model, options)).sampledAudits?.[0]
  const sample = { audit: "purity", skipped: expect.any(Number), functions: ["property safe of counters"] }
  // The second check takes the obligation's result from a cache.
  expect([run({}), run({}), run({ auditAll: true })]).toEqual([sample, sample, undefined])
})

it.each([
  ...slowRows([["linearizable", "primary-backup replication, which refines it"]]),
  ["nobodyWaits", "a part: assumed, not checked"],
])("takes %s as evidence for an atomic service only if it is linearizability", (property, remark) => {
  const store = standsFor(atomicService, shown(primaryBackupSuite, "restarts", property))
  const clients = [{ operations: [{ _tag: "Read" }], requests: 1 }]
  expect(remarksOn(whole(store({ object: register(0), clients, network: fifo() })))?.[0])
    .toContain(`part: an atomic service stands for ${remark}`)
})
