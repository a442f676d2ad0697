import { Effect } from "effect"
import { expect, it } from "vitest"
import { ineffectiveSettings } from "../../../../model-check/cli/load/unused-settings.ts"
import type { Configuration } from "../../../../model-check/suite-definition/suite.ts"
import steps from "../../fixtures/constants.ts"

it("gives a model only valid values of a setting that has an effect", async () => {
  const [eager] = steps.configurations
  const types = new Set<string>()
  const configuration: Configuration = {
    ...eager,
    model: (constants) => {
      types.add(typeof constants.step)
      return eager.model(constants)
    },
  }
  const constants = { ...eager.constants, step: 2 }
  expect(await Effect.runPromise(ineffectiveSettings({ configuration, constants, set: ["step"] }))).toEqual([])
  expect([...types]).toEqual(["number"])
})
