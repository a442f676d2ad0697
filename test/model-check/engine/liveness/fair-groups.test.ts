/**
 * Fair groups and `leadsToAlways`, in everything that reads fairness. `random-liveness.test.ts` checks the verdicts.
 */
import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { difference, identityOf } from "../../../../model-check/engine/transfer/identity.ts"
import { validateLasso } from "../../../../model-check/engine/walk/lasso-validation.ts"
import { Explorer } from "../../../../model-check/explorer/explorer.ts"
import { checkResult, outcomeText, plain } from "../../../../model-check/index.ts"
import { lassoText } from "../../../../model-check/report/trace/lasso-text.ts"
import {
  type AnyModel,
  fair,
  type FairGroup,
  type FairGroups,
  fault,
  faultsEnd,
  ignore,
  InvalidDefinition,
  machine,
  named,
  record,
  system,
  unordered,
  variables,
  variant,
} from "../../../../src/index.ts"

const ps = ["p1", "p2"] as const
const language = variables({ flag: Schema.Boolean, done: record(ps, Schema.Boolean) })
const { action, infinitelyOften, leadsToAlways, model, refines } = language
const actions = {
  wave: action((s) => ({ flag: !s.flag })),
  ifUp: action({ p: ps }, (s, { p }) => s.flag && { done: { [p]: !s.done[p] } }),
  ifDown: action({ p: ps }, (s, { p }) => !s.flag && { done: { [p]: !s.done[p] } }),
}

/** Each process takes one action while a flag is up, and another while it is down. */
const workers = (fairness: FairGroups<any, any>, properties = {}, others = {}): AnyModel =>
  model({
    name: "workers",
    initial: { flag: false, done: () => false },
    actions: { ...actions, ...others },
    fairness,
    properties: { works: infinitelyOften({ p: ps }, (s, { p }) => s.done[p]), ...properties },
  })
const asWhole: FairGroup = { actions: ["ifUp", "ifDown"], strength: "weak" }
const perProcess = workers({ worker: { ...asWhole, each: ["p"] } })
const together = workers({ worker: asWhole })
const apart = workers({}, {}, { ifUp: fair(actions.ifUp, "weak"), ifDown: fair(actions.ifDown, "weak") })

const reportOf = (model: AnyModel) => Effect.runSync(check(model, { keepGoing: true }))
const verdictOf = (model: AnyModel) => reportOf(model).verdict

describe("a fair group", () => {
  it("guarantees progress if its actions are enabled alternately, per argument if so declared", () => {
    expect([perProcess, together, apart].map(verdictOf)).toEqual(["holds", "violated", "violated"])
  })

  it("is named in the explanation of a lasso and in the assumptions", () => {
    const expected = { verdict: "holds" } as const
    const outcome = {
      suite: "",
      configuration: "",
      constants: {},
      expected,
      model: together,
      report: reportOf(together),
    }
    expect(outcomeText(outcome, plain)).toContain("the group worker is taken in step 1")
    expect(checkResult(outcome).properties[0]?.fairness).toEqual([
      { action: "worker", actions: ["ifUp", "ifDown"], parameters: {}, strength: "weak", kept: "taken", step: 1 },
    ])
    expect(reportOf(perProcess).assumptions).toEqual([
      { kind: "fairness", description: "weak fairness of the group worker (ifUp or ifDown), for each p" },
    ])
  })

  it("is reported as disabled, not absent, when a walk stops", () => {
    const stopping = variant(perProcess, "stopping", ({ action }) => ({
      actions: { ifUp: action({ p: ps }, () => false), ifDown: action({ p: ps }, () => false) },
    }))
    const [result] = Effect.runSync(check(stopping, { search: "walk", walks: 5 })).properties
    expect(lassoText(result)).toContain("then the behaviour stutters forever: no fair action is enabled there")
  })

  it("rules out a lasso that is fair to each of its actions", () => {
    const { trace } = reportOf(apart).properties[0]
    expect(validateLasso(apart, trace!).violation?.property).toBe("works")
    expect(validateLasso(perProcess, trace!).difference?.reason)
      .toBe("it cannot repeat forever, because the group worker is fair and none of its actions is taken")
  })

  it("of an abstract model must be met by a refinement", () => {
    const abstract = variant(perProcess, "abstract", () => ({ properties: {} }))
    const mapping: Parameters<typeof refines>[1] = { flag: (s) => s.flag, done: (s) => (p: "p1" | "p2") => s.done[p] }
    const refining = (of: AnyModel) =>
      variant(of, "refining", () => ({ properties: { refines: refines(abstract, mapping, { liveness: true }) } }))
    expect(verdictOf(refining(perProcess))).toBe("holds")
    const { parameters, trace } = reportOf(refining(apart)).properties[0]
    expect(parameters).toEqual({ promise: "weak fairness of worker(p: p1)" })
    expect(validateLasso(refining(apart), trace!).violation?.property).toBe("refines")
  })

  it("is assumed by the explorer", async () => {
    const find = (model: AnyModel) => Effect.runPromise(new Explorer(model).find([], { property: "works" }))
    expect(await find(perProcess)).toEqual({ none: "Not found in any of the 8 states reachable." })
    expect(await find(apart)).toEqual({ way: ["wave", "wave"] })
    const reasonIn = (model: AnyModel) => new Explorer(model).sceneAt(["wave", "wave"]).claims[0].reason
    expect(reasonIn(perProcess)).toBeUndefined()
    expect(reasonIn(apart))
      .toBe("steps 1 to 2 repeat forever, and the goal of works(p: p1) stays false, since done.p1 = false")
  })

  it("stays in a variant, unless that replaces the groups", () => {
    expect(verdictOf(variant(perProcess, "replaced", () => ({ actions: { ifUp: actions.ifUp } })))).toBe("holds")
    expect(verdictOf(variant(perProcess, "unfair", () => ({ fairness: {} })))).toBe("violated")
  })

  it("may be added to a system", () => {
    const { input, next, process } = machine({ volatile: { on: Schema.Boolean }, messages: Schema.Never })
    const press = input(({ on }) => on ? ignore : next({ on: true }))
    const lamp = process({ initial: { on: false }, inputs: { left: press, right: press } })
    const { eventually, model } = system({ name: "lamp", processes: [named("lamp", lamp)], network: unordered() })
    const shines = model({ shines: eventually((s) => s.state.lamp.on) })
    const user = { actions: ["lamp.left", "lamp.right"], strength: "weak" } as const
    expect([shines, variant(shines, "used", () => ({ fairness: { user } }))].map(verdictOf))
      .toEqual(["violated", "holds"])
  })

  it.each<readonly [unknown, string]>([
    [
      { ...asWhole, actions: ["ifUp", "ifDwn"] },
      `lists the unknown action "ifDwn"; expected one of: wave, ifUp, ifDown`,
    ],
    [{ ...asWhole, actions: ["toString"] }, "lists the unknown action"],
    [{ ...asWhole, actions: [] }, "has no actions; list at least one, or remove the group"],
    [{ ...asWhole, actions: [actions.ifUp] }, "needs the names of its actions"],
    [{ ...asWhole, actions: ["ifUp", "ifUp"] }, "lists ifUp twice"],
    [{ ...asWhole, actions: ["ifUp", "crash"] }, "lists the fault crash, but faults are optional; remove it"],
    [{ ...asWhole, actions: ["ifUp", "wave"], each: ["p"] }, "which is not a parameter of wave (it has: none)"],
    [{ ...asWhole, each: "p" }, "expected an array of parameter names"],
    [{ actions: ["ifUp"] }, `has the strength undefined; expected "weak" or "strong"`],
    [{ ...asWhole, per: ["p"] }, "unknown key per in the fair group worker of the model workers"],
    [["ifUp"], "expected an object with actions, strength, each"],
  ])("is rejected: %#", (worker, message) => {
    const define = () => workers({ worker: worker as FairGroup }, {}, { crash: fault(actions.wave) })
    expect(define).toThrow(InvalidDefinition)
    expect(define).toThrow(message)
  })

  it("needs a name of its own", () => {
    expect(() => workers({ wave: asWhole })).toThrow("has the name of an action; rename the group")
    for (const unnamed of [asWhole, [asWhole]] as ReadonlyArray<any>) {
      expect(() => workers(unnamed)).toThrow("must map names to groups")
    }
  })

  it("does not compile with a misspelled action or parameter", () => {
    const base = { name: "workers", initial: { flag: false, done: () => false }, actions }
    // @ts-expect-error
    expect(() => model({ ...base, fairness: { worker: { actions: ["ifDwn"], strength: "weak" } } })).toThrow("ifDwn")
    // @ts-expect-error
    expect(() => model({ ...base, fairness: { worker: { actions: ["ifUp"], strength: "weak", each: ["q"] } } }))
      .toThrow("not a parameter")
  })
})

describe("leadsToAlways", () => {
  it("is vacuous if its trigger is never true", () => {
    const { properties, vacuous } = reportOf(workers({}, { lasts: leadsToAlways(() => false, (s) => s.flag) }))
    expect(properties[1]?.verdict).toBe("holds")
    expect(JSON.stringify(vacuous)).toContain("its premise was never true")
  })

  it("is a property of systems too", () => {
    const { due, input, next, process } = machine({ volatile: { on: Schema.Boolean }, messages: Schema.Never })
    const lamp = process({ initial: { on: false }, inputs: { press: due(input(() => next({ on: true }))) } })
    const staysOn = (crashRecovery: 1 | "unbounded") => {
      const processes = [named("lamp", lamp)] as const
      const { leadsToAlways, model } = system({
        name: "lamp",
        processes,
        network: unordered(),
        faults: { crashRecovery },
      })
      return model({ staysOn: leadsToAlways((s) => s.state.lamp.on, (s) => s.state.lamp.on) })
    }
    expect([staysOn(1), staysOn("unbounded"), faultsEnd(staysOn("unbounded"))].map(verdictOf))
      .toEqual(["holds", "violated", "holds"])
  })

  it("of an abstract model must be met by a refinement", () => {
    const { action, leadsToAlways, model } = variables({ flag: Schema.Boolean })
    const abstract = model({
      name: "flag",
      initial: { flag: false },
      actions: { wave: action((s) => ({ flag: !s.flag })) },
      properties: { rests: leadsToAlways((s) => s.flag, (s) => !s.flag) },
    })
    const refining = workers({}, { refines: refines(abstract, { flag: (s) => s.flag }, { liveness: true }) })
    expect(reportOf(refining).properties[1]).toMatchObject({ verdict: "violated", parameters: { promise: "rests" } })
  })
})

describe("the identity of a search", () => {
  const changed = (before: AnyModel, after: AnyModel) => difference(identityOf(before, {}), identityOf(after, {}))

  it("includes the fairness and the triggers that liveness depends on", () => {
    const waving = (strength: "weak" | "strong") => workers({}, {}, { wave: fair(actions.wave, strength) })
    for (
      const [one, other] of [
        [perProcess, together],
        [together, faultsEnd(together)],
        [waving("weak"), waving("strong")],
      ]
    ) {
      expect(changed(one, other)).toBe("the fairness of the model has changed")
    }
    const after = (trigger: (s: { readonly flag: boolean }) => boolean) =>
      workers({}, { lasts: leadsToAlways(trigger, (s) => s.flag) })
    expect(changed(after((s) => s.flag), after((s) => !s.flag))).toBe("the function lasts.after has changed")

    const refining = (abstract: AnyModel) =>
      workers({}, { refines: refines(abstract, { flag: (s) => s.flag, done: (s) => s.done }, { liveness: true }) })
    expect(changed(refining(perProcess), refining(together))).toBe("the liveness that refines requires has changed")
    const other = variant(together, "workers", () => ({ properties: { works: infinitelyOften((s) => s.flag) } }))
    expect(changed(refining(together), refining(other))).toBe("the function refines.abstract.works.holds has changed")
  })

  it("has no groups without a liveness property", () => {
    expect(changed({ ...perProcess, properties: {} }, { ...together, properties: {} })).toBeUndefined()
  })
})
