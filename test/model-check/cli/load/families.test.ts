import { Effect } from "effect"
import { expect, it } from "vitest"
import { quickSelection, quickTargets } from "../../../../model-check/cli/check/quick-selection.ts"
import { withFiles } from "../../../../model-check/cli/load/found-files.ts"
import { suitesFor } from "../../../../model-check/cli/load/loaded-suites.ts"
import { plan, suitesNamed } from "../../../../model-check/cli/load/selection.ts"
import { familyNamed } from "../../../../model-check/cli/load/suite-names.ts"
import { overviewText } from "../../../../model-check/report/reporters/suite-list.ts"
import { suites } from "../../../../model-check/suites/index.ts"

const selectedBy = (target: string) =>
  Effect.runPromise(Effect.gen(function*() {
    const loaded = yield* suitesFor([target])
    const { targets } = yield* withFiles(loaded, [target])
    return (yield* suitesNamed(loaded, targets)).map(({ name }) => name)
  }))

it.each([
  ["lock", expect.arrayContaining(["lock/redlock", "lock/semaphore"])],
  ["consensus/", ["consensus/single-decree-paxos", "consensus/multi-paxos"]],
  ["consensus", ["tla/consensus"]],
  ["paxos", ["consensus/single-decree-paxos"]],
  ["paxos/sabotage-votes-ignored", ["consensus/single-decree-paxos"]],
  ["tla/paxos", ["tla/paxos"]],
  ["paxos-commit", ["commit/paxos-commit"]],
  ["two-phase", ["tla/two-phase"]],
  ["two-phase-commit", ["commit/two-phase-commit"]],
  ["round-robin", ["balance/round-robin"]],
  ["raft", ["replication/raft-cluster"]],
  ["raft/leader-crashes", ["replication/raft-cluster"]],
  ["2pc", ["commit/two-phase-commit"]],
  ["3pc", ["commit/three-phase-commit"]],
])("resolves the target %s", async (target, expected) => {
  expect(await selectedBy(target)).toEqual(expected)
})

it("keeps Paxos with a majority under --quick, and treats its suite as partial", () => {
  const all = Effect.runSync(plan(suites, quickTargets(suites), {}, false))
  const { planned, whole } = quickSelection(all.planned, all.whole)
  const paxos = planned.filter(({ suite }) => suite.endsWith("paxos")).map(({ configuration }) => configuration)
  expect(paxos).toContain("majority")
  expect(paxos).not.toContain("all-faults-5")
  expect(whole.find(({ name }) => name.endsWith("paxos"))?.isPart).toBe(true)
})

it("lists one suite per line within the width of a terminal", () => {
  const lines = overviewText(suites, 80).split("\n")
  expect(lines).toHaveLength(suites.length + 2)
  expect(lines.filter(({ length }) => length > 80)).toEqual([])
})

it("names the families of the suites that an overview leaves out", () => {
  const [first, ...others] = suites
  const families = overviewText([first], 80, others).split("\n").at(-2)!.trim().split(" ")
  expect(new Set(families.flatMap((family) => familyNamed(suites, family)))).toEqual(new Set(suites))
})

it("checks shipped configurations once if a setting makes them identical, and skips those that ignore it", () => {
  const names = (suite: string, settings: { readonly [name: string]: string }) =>
    Effect.runSync(plan(suites, [suite], settings, false)).planned.map(({ configuration }) => configuration)
  expect(names("service/deadline", { timeouts: "4,2" })).not.toContain("three-services")
  expect(names("balance/retrying", { more: "2" })).not.toContain("budget-half")
})
