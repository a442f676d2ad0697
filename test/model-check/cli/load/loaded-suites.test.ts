import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { suitesFor } from "../../../../model-check/cli/load/loaded-suites.ts"
import { suites } from "../../../../model-check/suites/index.ts"
import { isOrderIndependent } from "../../../../src/model/reduction/order-independent.ts"
import { slow } from "../../../support/slow.ts"

const namesFor = async (...targets: ReadonlyArray<string>): Promise<ReadonlyArray<string>> =>
  (await Effect.runPromise(suitesFor(targets))).map(({ name }) => name)

describe("suite loading", () => {
  slow("loads the requested suite by its name, and few others", async () => {
    for (const { configurations, name } of suites) {
      expect(await namesFor(name)).toContain(name)
      expect(await namesFor(`${name}/${configurations[0]?.name}`)).toContain(name)
      expect((await namesFor(name)).length).toBeLessThanOrEqual(2)
    }
  })

  it("loads no suite for a file, and all suites for a missing or unknown target", async () => {
    const all = suites.map(({ name }) => name)
    expect(await namesFor("./lease.ts", "models/lock.mts/lock")).toEqual([])
    expect(await namesFor()).toEqual(all)
    expect(await namesFor("two-phase", "two-phaze")).toEqual(all)
  })
})

it("exempts a suite that is loaded alone from the audits", async () => {
  const [{ configurations: [{ constants, model }] }] = await Effect.runPromise(suitesFor(["tla/peterson"]))
  expect(isOrderIndependent(model(constants))).toBe(true)
})
