import * as fc from "fast-check"
import { expect, it } from "vitest"
import { compareWithEngine } from "../../../model-check/proof/checking/engine-walks.ts"
import { sagaProof } from "../../../spec/service/saga-proof.ts"
import { names } from "../../../src/model/variables/domain.ts"
import { instantiate } from "../../../src/system/proof/instance.ts"
import { models, replay } from "../../support/replay.ts"
import { proofsOf, ROOT, translationOf } from "./modules.ts"

/** Each service stores whether it owns a step, and that step's position in the saga. Every step is listed twice. */
const owners = (position: string): string => `
import { ownSteps, sagaSteps } from "${ROOT.href}src/service/saga/step.ts"
const { input, next, process } = machine({ durable: { owns: Schema.Boolean, at: Schema.Int } })
export const owners = proof({ name: "owners", module: import.meta.url }, (any) => {
  const all = any.names("t"), services = any.names("s"), serviceOf = any.choice("service", all, services)
  const steps = all.map((name, at) => ({ name, at, service: serviceOf(name), isRetriable: true }))
  const owner = (self) => {
    const own = ownSteps(self, [...steps, ...steps]), valid = sagaSteps(steps)
    const look = input({ t: all }, (_, { t }) => next({ owns: own.some(({ name }) => name === t), at: ${position} }))
    return process({ initial: { owns: false, at: 0 }, inputs: { look } })
  }
  const { always } = any.system({ processes: services.map((self) => named(self, owner(self))) })
  return { claim: always("", (s) => services.every((self) => s.state(self).at >= 0)) }
})`

const byName = <A>(prefix: string, values: ReadonlyArray<A>) =>
  Object.fromEntries(names(prefix, values.length).map((name, index) => [name, values[index]]))

it("the trusted translations of sagaSteps and ownSteps agree with the deployed functions", async () => {
  const [proof] = await proofsOf(owners("valid[all.indexOf(t)].at"))
  const translation = await translationOf(proof)
  const agrees = fc.property(fc.array(fc.constantFrom("s1", "s2", "s3"), { minLength: 1, maxLength: 5 }), (owners) => {
    const instance = instantiate(proof.define, { t: owners.length, s: 3, service: byName("t", owners) })
    const comparison = { steps: 0, states: 0, handlers: new Set<string>() }
    compareWithEngine(translation, instance, comparison)
    expect(comparison.handlers).toContain("s input look")
  })
  await fc.assert(agrees, { ...replay, numRuns: models(8) })
})

it("sagaSteps is not trusted inside a handler, where its exception would matter", async () => {
  const [proof] = await proofsOf(owners("sagaSteps(steps)[0].at"))
  await expect(translationOf(proof)).rejects.toMatchObject({ all: [{ within: "s input look" }] })
})

it("the deployed validators accept the steps of the saga's proof, whatever their number, kinds and pivot", async () => {
  const accepts = fc.property(fc.array(fc.nat(1), { minLength: 1, maxLength: 9 }), fc.nat(10), (kinds, pivot) => {
    const { system } = instantiate(sagaProof.define, { s: kinds.length, pivot, "kind of step": byName("s", kinds) })
    expect(system.processes).toHaveLength(2 + kinds.length)
  })
  await fc.assert(accepts, { ...replay, numRuns: models(40) })
})
