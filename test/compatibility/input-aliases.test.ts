/** Programs that restrict Raft's `change`, and were written before `addServer` and `removeServer` existed. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { changed, sabotaged } from "../../model-check/suites/sabotage.ts"
import { check } from "../../model-check/touchstone.ts"
import { fifo, ignore, type Model, register, variant } from "../../src/index.ts"
import { raftCluster, type ServiceProfile } from "../../src/replication/index.ts"

const clusterWith = (profile?: ServiceProfile) =>
  raftCluster({
    ...{ object: register(0), servers: ["s1", "s2"], members: ["s1"], terms: { s1: 1, s2: 0 }, clients: [] },
    ...{ changes: "unbounded", network: fifo(), profile },
  })

const isFirstChange = (state: any): boolean => state.log.every(({ members }: any) => members === null)

const modelOf = ({ always, model }: ReturnType<typeof clusterWith>): Model<any> =>
  model({ changesOnce: always((s: any) => s.state.s1.log.filter(({ members }: any) => members !== null).length < 2) })

/** Guards some actions, so that they make only the first change. */
const guards = ({ actions }: Model<any>, ...names: ReadonlyArray<string>) =>
  Object.fromEntries(names.map((name) => [name, {
    ...actions[name]!,
    run: (s: any, args: any) => isFirstChange(s.state.s1) && actions[name]!.run(s, args),
  }]))

const guarded = (model: Model<any>, ...names: ReadonlyArray<string>) =>
  variant(model, "guarded", () => ({ actions: guards(model, ...names) }))

/** The bound on the depth keeps the network finite. */
const checked = (model: Model<any>) => Effect.runPromise(check(model, { maxDepth: 16 }))

const plain = modelOf(clusterWith())

const overridden = sabotaged(
  clusterWith(),
  "guarded",
  (process) => changed(process, { inputs: { change: (usual, state) => isFirstChange(state) ? usual() : ignore } }),
)

it.each([
  ["a variant", guarded(plain, "s1.change")],
  ["a process", modelOf(overridden)],
])("the aliases do not bypass a guard in %s, and the report says so", async (_, model) => {
  const { assumptions, remarks, verdict } = await checked(model)
  expect(verdict).not.toBe("violated")
  expect(remarks).toBeUndefined()
  const description = expect.stringMatching(/^s1.addServer, s1.removeServer.* never occur.*pass profile: "full"/)
  expect(assumptions).toContainEqual({ kind: "guard", description })
})

it("a deployment keeps the aliases of a replaced input", () => {
  expect(overridden.definition.processes[0]!.process.inputs).toHaveProperty("addServer")
})

it("the aliases stay if the profile is explicit", async () => {
  const report = await checked(guarded(modelOf(clusterWith("full")), "s1.change"))
  expect(report.verdict).toBe("violated")
  expect(report.remarks).toBeUndefined()
})

it.each([
  ["one of them is guarded too", guarded(plain, "s1.change", "s1.addServer")],
  ["the actions were replaced without a variant", {
    ...plain,
    actions: { ...plain.actions, ...guards(plain, "s1.change") },
  }],
])("the report warns of the aliases if %s", async (_, model) => {
  expect(await checked(model)).toMatchObject({
    verdict: "violated",
    remarks: [expect.stringContaining("a guard on s1.change does not apply to s1.addServer, s1.removeServer")],
  })
})
