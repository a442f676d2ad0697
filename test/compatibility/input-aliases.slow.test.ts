/** Programs that restrict Raft's `change`, and were written before `addServer` and `removeServer` existed. */
import { Effect, Record } from "effect"
import { expect, it } from "vitest"
import { Oracle } from "../../model-check/oracle/traces/oracle.ts"
import { TraceReader } from "../../model-check/oracle/traces/trace-reader.ts"
import { changed, sabotaged } from "../../model-check/suites/sabotage.ts"
import { judgeTrace } from "../../model-check/testing/trace-assertion.ts"
import { check } from "../../model-check/touchstone.ts"
import { type AnyModel, fifo, ignore, register, variant } from "../../src/index.ts"
import { raftCluster, type ServiceProfile } from "../../src/replication/index.ts"

const clusterWith = (profile?: ServiceProfile) =>
  raftCluster({
    ...{ object: register(0), servers: ["s1", "s2"], members: ["s1"], terms: { s1: 1, s2: 0 }, clients: [] },
    ...{ changes: "unbounded", network: fifo(), profile },
  })

const isFirstChange = (state: any): boolean => state.log.every(({ members }: any) => members === null)

const modelOf = ({ always, model }: ReturnType<typeof clusterWith>): AnyModel =>
  model({ changesOnce: always((s: any) => s.state.s1.log.filter(({ members }: any) => members !== null).length < 2) })

/** Guards some actions, so that they make only the first change. */
const guards = ({ actions }: AnyModel, ...names: ReadonlyArray<string>) =>
  Object.fromEntries(names.map((name) => [name, {
    ...actions[name],
    run: (s: any, args: any) => isFirstChange(s.state.s1) && actions[name].run(s, args),
  }]))

const guarded = (model: AnyModel, ...names: ReadonlyArray<string>) =>
  variant(model, "guarded", () => ({ actions: guards(model, ...names) }))

/** The bound on the depth keeps the network finite. */
const checked = (model: AnyModel) => Effect.runPromise(check(model, { maxDepth: 16 }))

const plain = modelOf(clusterWith())

const overridden = sabotaged(
  clusterWith(),
  "guarded",
  (process) => changed(process, { inputs: { change: (usual, state) => isFirstChange(state) ? usual() : ignore } }),
)

const withoutChange = sabotaged(
  clusterWith(),
  "fixed",
  (process) => ({ ...process, inputs: Record.remove(process.inputs, "change") }),
)

const wrapped = Record.map(plain.actions, (action) => ({ ...action, run: (s: any, args: any) => action.run(s, args) }))

const RESTRICTED = [
  ["a variant", guarded(plain, "s1.change")],
  [
    "a variant of every action",
    variant(plain, "all", () => ({ actions: { ...wrapped, ...guards(plain, "s1.change") } })),
  ],
  ["a copy of the model", { ...plain, actions: { ...plain.actions, ...guards(plain, "s1.change") } }],
  ["a model without the action", { ...plain, actions: Record.remove(plain.actions, "s1.change") }],
  ["a process", modelOf(overridden)],
  ["a process without the input", modelOf(withoutChange)],
] as const

it("an unrestricted model makes a second change", async () => {
  expect(await checked(plain)).toMatchObject({ verdict: "violated" })
})

it.each(RESTRICTED)("the aliases do not bypass a restriction in %s, and the report says so", async (_, model) => {
  const { assumptions, remarks, verdict } = await checked(model)
  expect(verdict).not.toBe("violated")
  expect(remarks).toBeUndefined()
  const description = `addServer, removeServer never occur, only change; pass profile: "full" to explore them`
  expect(assumptions).toContainEqual({ kind: "guard", description })
})

it("a deployment keeps the aliases of a replaced input", () => {
  expect(overridden.definition.processes[0].process.inputs).toHaveProperty("addServer")
})

it("the aliases stay if the profile is explicit", async () => {
  const report = await checked(guarded(modelOf(clusterWith("full")), "s1.change"))
  expect(report.verdict).toBe("violated")
  expect(report.remarks).toBeUndefined()
})

const elected = { action: "timeout", state: { state: { s1: { role: { _tag: "Leader" } } } } }

const added = (learner: string) => ({
  action: "s1.addServer",
  parameters: { server: "s2" },
  state: { state: { s1: { role: { learner: { server: learner } } } } },
})

it("the trace of a deployment may have the aliases", () => {
  const reader = new TraceReader(plain)
  const events = [elected, added("s2")].flatMap((event) => reader.read(JSON.stringify(event)))
  expect(judgeTrace(plain, events).verdict.verdict).toBe("consistent")
  expect(judgeTrace(plain, [elected, added("s2"), added("s1")])).toMatchObject({
    verdict: { verdict: "inconsistent" },
    message: expect.stringContaining("s1.addServer"),
  })
})

it("traces need not cover the aliases", () => {
  expect(new Oracle(plain).unseen.actions).toEqual(Object.keys(plain.actions))
})

it.each(RESTRICTED)("a trace does not bypass a restriction in %s", (_, model) => {
  expect(() => new Oracle(model).judge([elected, added("s2")])).toThrow(/unknown action/)
})
